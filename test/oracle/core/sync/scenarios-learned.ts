import {
  ATTACHED_TOPOLOGY,
  attachCommands,
  routerCommands,
  STATIC_ROUTE_TOPOLOGY,
  setPortOption,
  setZoneOption,
  TWO_SWITCH_TOPOLOGY,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

const PORT = "Logical_Router_Port";

const learn: Omit<Scenario, "rule">[] = [
  {
    name: "learns nothing without ic-route-learn",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneOption("az2", "ic-route-learn=false")],
      [setZoneOption("az2", "ic-route-learn=true")],
    ],
  },
  {
    name: "recreates a deleted learned route",
    steps: [...STATIC_ROUTE_TOPOLOGY, ["az2 lr-route-del lr2 172.16.0.0/16"]],
  },
  {
    name: "skips a prefix for which the router has a static route",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["az2 --may-exist lr-route-add lr2 172.20.0.0/16 10.0.2.9"],
      ["az1 lr-route-add lr1 172.20.0.0/16 10.0.1.9"],
      ["az2 lr-route-del lr2 172.20.0.0/16"],
    ],
  },
  {
    name: "applies ic-route-blacklist",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneOption("az2", "ic-route-blacklist=172.16.0.0/12")],
      ["az2 remove NB_Global . options ic-route-blacklist"],
    ],
  },
  {
    name: "applies ic-route-denylist",
    since: "25.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setZoneOption("az2", "ic-route-denylist=172.16.0.0/12")],
      ["az2 remove NB_Global . options ic-route-denylist"],
    ],
  },
  {
    name: "applies ic-route-deny-learn on the port and the router",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setPortOption("az2", 2, "ic-route-deny-learn=172.16.0.0/12")],
      ["az2 set Logical_Router lr2 options:ic-route-deny-learn=10.0.0.0/8"],
      [`az2 remove ${PORT} lr2-ts1 options ic-route-deny-learn`],
    ],
  },
  {
    name: "applies ic-route-filter-learn on the port and the router",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [setPortOption("az2", 2, "ic-route-filter-learn=172.16.0.0/12")],
      ["az2 set Logical_Router lr2 options:ic-route-filter-learn=fd02::/16"],
      [`az2 remove ${PORT} lr2-ts1 options ic-route-filter-learn`],
    ],
  },
  {
    name: "skips next hops outside the port's networks",
    since: "26.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [`az2 set ${PORT} lr2-ts1 networks="192.168.7.2/24","fd00:7::2/64"`],
      [`az2 set ${PORT} lr2-ts1 networks="169.254.0.2/16","fd00:1::2/48"`],
    ],
  },
  {
    name: "prefers local load balancer VIPs",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 lr-route-add lr1 172.30.0.0/24 10.0.1.9", "az1 lr-route-add lr1 172.30.0.1/32 10.0.1.9"],
      ["az2 lb-add lb2 172.30.0.1:80 10.0.2.5:80", "az2 lr-lb-add lr2 lb2"],
      ["az2 lb-del lb2"],
    ],
  },
  {
    name: "learns ECMP routes through several transit switches",
    steps: [...TWO_SWITCH_TOPOLOGY, ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9"], ["az2 lsp-del ts2-lr2"]],
    differs: ["orphaned-advertised-routes"],
  },
  {
    name: "deletes learned routes with the last transit port",
    steps: [...STATIC_ROUTE_TOPOLOGY, ["az2 lsp-del ts1-lr2"]],
    differs: ["leftover-learned-routes"],
  },
  {
    name: "exchanges routes between two routers of one zone",
    since: "25.03",
    steps: [...STATIC_ROUTE_TOPOLOGY, [...routerCommands("az1", 3), ...attachCommands("az1", 3)]],
  },
  {
    name: "deletes malformed learned routes",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [
        "az2 -- --id=@r create Logical_Router_Static_Route ip_prefix=nonsense nexthop=169.254.100.1 external_ids:ic-learned-route=11111111-1111-1111-1111-111111111111 -- add Logical_Router lr2 static_routes @r",
      ],
    ],
  },
  {
    name: "restores a modified learned route",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      [
        'az2 set Logical_Router_Static_Route {az2 Logical_Router_Static_Route ip_prefix="172.16.0.0/16"} nexthop=169.254.100.55',
      ],
    ],
  },
  {
    name: "does not advertise learned routes",
    since: "25.03",
    steps: [
      ...STATIC_ROUTE_TOPOLOGY,
      ["ic ts-add ts2"],
      [...routerCommands("az2", 4), ...attachCommands("az2", 2, 2), ...attachCommands("az2", 4, 2)],
    ],
  },
];

export const LEARNED_ROUTE_SCENARIOS: readonly Scenario[] = learn.map((scenario) => ({
  rule: "learned routes",
  ...scenario,
}));
