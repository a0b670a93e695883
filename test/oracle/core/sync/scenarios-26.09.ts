/** Scenarios for the features that OVN 26.09 added. */
import {
  ATTACHED_TOPOLOGY,
  STATIC_ROUTE_TOPOLOGY,
  setPortOption,
  setZoneOption,
  UNATTACHED_TOPOLOGY,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

const SCENARIOS: readonly Scenario[] = [
  {
    rule: "transit switch ports in IC-NB",
    name: "creates, updates and deletes a port on a chassis",
    steps: [
      ...UNATTACHED_TOPOLOGY,
      ["ic tsp-add ts1 vm chassis=gw1"],
      ["ic tsp-set-addr vm '0a:00:00:00:00:01 10.9.0.1'"],
      ["ic tsp-set-addr vm '0a:00:00:00:00:02 10.9.0.2'"],
      ["ic tsp-del vm"],
    ],
  },
  {
    rule: "transit switch ports in IC-NB",
    name: "handles a port that moves to another zone",
    steps: [
      ...UNATTACHED_TOPOLOGY,
      ["ic tsp-add ts1 vm chassis=gw1"],
      ["ic tsp-set-addr vm '0a:00:00:00:00:01 10.9.0.1'"],
      ["ic --may-exist tsp-add ts1 vm chassis=gw2"],
    ],
  },
  {
    rule: "transit switch ports in IC-NB",
    name: "handles deletion of the chassis",
    steps: [
      ...UNATTACHED_TOPOLOGY,
      ["ic tsp-add ts1 vm chassis=gw1"],
      ["ic tsp-set-addr vm '0a:00:00:00:00:01 10.9.0.1'"],
      ["az1.sb chassis-del gw1"],
    ],
    differs: ["port-of-missing-chassis"],
  },
  {
    rule: "transit switch ports in IC-NB",
    name: "handles a port with an unknown chassis",
    steps: [...UNATTACHED_TOPOLOGY, ["ic tsp-add ts1 vm chassis=nowhere"]],
  },
  {
    rule: "transit switch ports in IC-NB",
    name: "connects a transit switch to a transit router",
    steps: [
      ...UNATTACHED_TOPOLOGY,
      ["ic tr-add tr1", "ic trp-add tr1 trp1 0a:00:00:00:00:09 10.9.0.254/24 chassis=gw1"],
      ["ic tsp-add ts1 uplink type=router peer=trp1 chassis=gw1"],
      ["ic tsp-set-addr uplink router"],
    ],
  },
  {
    rule: "address sets",
    name: "advertises, updates and withdraws an address set",
    steps: [
      [setZoneOption("az1", "ic-as-adv=true"), setZoneOption("az2", "ic-as-learn=true")],
      [
        "az1 create Address_Set name=web addresses=10.0.1.5 options:ic-adv=true",
        "az1 create Address_Set name=private addresses=10.0.1.6",
      ],
      ["az1 add Address_Set web addresses 10.0.1.7"],
      [setZoneOption("az2", "ic-as-learn=false")],
      [setZoneOption("az2", "ic-as-learn=true")],
      [setZoneOption("az1", "ic-as-adv=false")],
      [setZoneOption("az1", "ic-as-adv=true")],
      ["az1 destroy Address_Set web"],
    ],
  },
  {
    rule: "route options",
    name: "applies ic-route-ipv4-next-hop-ipv6 of the router and the port",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az1 set Logical_Router lr1 options:ic-route-ipv4-next-hop-ipv6=true"],
      [setPortOption("az1", 1, "ic-route-ipv4-next-hop-ipv6=false")],
    ],
  },
  {
    rule: "route options",
    name: "propagates override-connected of a static route",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9"],
      ...["true", "false"].map((value) => [
        `az1 set Logical_Router_Static_Route {az1.nb Logical_Router_Static_Route nexthop=10.0.1.9} options:override-connected=${value}`,
      ]),
    ],
  },
];

export const OVN_26_09_SCENARIOS: readonly Scenario[] = SCENARIOS.map((scenario) => ({
  ...scenario,
  since: "26.09",
}));
