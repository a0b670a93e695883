/** Scenarios for transit switches and transit routers. */
import { ATTACHED_TOPOLOGY, gatewayCommands } from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

/** Transit router tr1 with a port on a chassis in az1. */
const TRANSIT_ROUTER_TOPOLOGY: readonly (readonly string[])[] = [
  [
    ...gatewayCommands("az1", "gw1", "10.255.0.1"),
    ...gatewayCommands("az2", "gw2", "10.255.0.2"),
    "ic tr-add tr1",
  ],
  ["ic trp-add tr1 trp1 00:00:00:00:00:01 192.168.1.1/24 chassis=gw1"],
];

export const TRANSIT_SWITCH_SCENARIOS: readonly Scenario[] = [
  {
    rule: "transit switches",
    name: "creates and deletes transit switches",
    steps: [["ic ts-add ts1", "ic ts-add ts2"], ["ic ts-del ts1"]],
  },
  {
    rule: "transit switches",
    name: "recreates a deleted datapath",
    steps: [
      ["ic ts-add ts1"],
      ["ic.sb destroy Datapath_Binding {ic.sb Datapath_Binding transit_switch=ts1}"],
    ],
  },
  {
    rule: "transit switches",
    name: "identifies a switch by interconn-ts instead of by name",
    steps: [
      ["ic ts-add ts1", "az1 ls-add ts2", "az1 ls-add own"],
      ["az1 set Logical_Switch ts1 name=renamed"],
      ["ic ts-add ts2"],
      ["az1 set Logical_Switch own other_config:interconn-ts=ts3"],
    ],
  },
  {
    rule: "transit switches",
    name: "restores the tunnel key",
    steps: [["ic ts-add ts1"], ["az1 set Logical_Switch ts1 other_config:requested-tnl-key=77"]],
  },
  {
    rule: "transit switches",
    name: "does not manage a switch without interconn-ts",
    steps: [["ic ts-add ts1"], ["az1 remove Logical_Switch ts1 other_config interconn-ts"]],
  },
  {
    rule: "transit switches",
    name: "handles deletion and recreation in one transaction",
    since: "26.03",
    steps: [["ic ts-add ts1"], ["ic ts-del ts1", "ic ts-add ts1"]],
    differs: ["stale-identity"],
  },
  {
    rule: "transit switches",
    name: "enables and disables VXLAN mode",
    since: "25.03",
    steps: [
      ["ic ts-add ts1"],
      ["ic set IC_NB_Global . options:vxlan_mode=true"],
      gatewayCommands("az1", "gw1", "10.255.0.1", "vxlan"),
      ["ic ts-add ts2"],
      ["ic set IC_NB_Global . options:vxlan_mode=false"],
    ],
  },
  {
    rule: "transit switches",
    name: "disables VXLAN mode with the last VXLAN encap",
    since: "25.03",
    steps: [
      [
        "ic ts-add ts1",
        "ic set IC_NB_Global . options:vxlan_mode=true",
        ...gatewayCommands("az1", "gw1", "10.255.0.1", "vxlan"),
      ],
      ["az1.sb chassis-del gw1"],
    ],
  },
  {
    rule: "transit switches",
    name: "distinguishes names that are prefixes of each other",
    steps: [
      [...["ts1", "ts11", "ts", "t"].map((name) => `ic ts-add ${name}`)],
      ["ic ts-del ts"],
      ["ic ts-del ts1"],
    ],
  },
  {
    rule: "transit switches",
    name: "keeps other clients' keys in IC-NB and NB",
    steps: [
      ["ic ts-add ts1"],
      [
        "ic set Transit_Switch ts1 other_config:mcast_snoop=true external_ids:a=b",
        "az1 set Logical_Switch ts1 other_config:mcast_snoop=false external_ids:c=d",
      ],
    ],
  },
  {
    rule: "transit switches",
    name: "deletes unused datapaths",
    steps: [
      ["ic ts-add ts1"],
      [
        "ic.sb create Datapath_Binding transit_switch=gone tunnel_key=77",
        "ic.sb create Datapath_Binding transit_switch=ts1 tunnel_key=16777000",
      ],
    ],
  },
  {
    rule: "transit switches",
    name: "follows a change of a datapath's tunnel key",
    steps: [
      ["ic ts-add ts1"],
      ["ic.sb set Datapath_Binding {ic.sb Datapath_Binding transit_switch=ts1} tunnel_key=16777111"],
    ],
  },
  {
    rule: "transit switches",
    name: "fills in columns omitted by an older controller",
    since: "26.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "ic.sb clear Datapath_Binding {ic.sb Datapath_Binding transit_switch=ts1} nb_ic_uuid type",
        "ic.sb create Datapath_Binding transit_switch=gone tunnel_key=77 type=transit-switch",
      ],
    ],
  },
  {
    rule: "transit switches",
    name: "corrects ic-vxlan_mode only if it is wrong",
    since: "25.03",
    steps: [
      ["ic ts-add ts1"],
      ["az1 set Logical_Switch ts1 other_config:ic-vxlan_mode=true"],
      ["az1 remove Logical_Switch ts1 other_config ic-vxlan_mode"],
      ["az1 set Logical_Switch ts1 other_config:ic-vxlan_mode=nonsense"],
      [
        "az1 set Logical_Switch ts1 other_config:ic-vxlan_mode=FALSE",
        "ic set IC_NB_Global . options:vxlan_mode=True",
        ...gatewayCommands("az1", "gw1", "10.255.0.1", "vxlan"),
      ],
      ["az1 remove Logical_Switch ts1 other_config ic-vxlan_mode"],
      ["az1 set Logical_Switch ts1 other_config:ic-vxlan_mode=TRUE"],
      ["ic remove IC_NB_Global . options vxlan_mode"],
    ],
  },
];

export const TRANSIT_ROUTER_SCENARIOS: readonly Scenario[] = [
  {
    rule: "transit routers",
    name: "creates and deletes transit routers",
    since: "26.03",
    steps: [["ic tr-add tr1", "ic tr-add tr2"], ["ic tr-del tr1"]],
  },
  {
    rule: "transit router ports",
    name: "assigns a port to the zone of its chassis",
    since: "26.03",
    steps: [
      [
        ...gatewayCommands("az1", "gw1", "10.255.0.1"),
        ...gatewayCommands("az2", "gw2", "10.255.0.2"),
        "ic tr-add tr1",
      ],
      ["ic trp-add tr1 trp1 00:00:00:00:00:01 192.168.1.1/24 chassis=gw1"],
      ["ic trp-add tr1 trp2 00:00:00:00:00:02 192.168.2.1/24 chassis=gw2"],
      ["ic trp-del trp1"],
    ],
  },
  {
    rule: "transit router ports",
    name: "creates a port without a chassis in every zone",
    since: "26.03",
    steps: [["ic tr-add tr1"], ["ic trp-add tr1 trp1 00:00:00:00:00:01 192.168.1.1/24 192.168.3.1/24"]],
    differs: ["router-port-without-chassis"],
  },
  {
    rule: "transit router ports",
    name: "handles a port with an unknown chassis",
    since: "26.03",
    steps: [
      [...gatewayCommands("az1", "gw1", "10.255.0.1"), "ic tr-add tr1"],
      ["ic trp-add tr1 trp2 00:00:00:00:00:02 192.168.2.1/24 chassis=nowhere"],
    ],
  },
  {
    rule: "transit router ports",
    name: "handles deletion and recreation of the chassis",
    since: "26.03",
    steps: [
      [...gatewayCommands("az1", "gw1", "10.255.0.1"), "ic tr-add tr1"],
      ["ic trp-add tr1 trp1 00:00:00:00:00:01 192.168.1.1/24 chassis=gw1"],
      ["az1.sb chassis-del gw1"],
      gatewayCommands("az1", "gw1", "10.255.0.1"),
    ],
    differs: ["port-of-missing-chassis"],
  },
  {
    rule: "transit router ports",
    name: "deletes ports with the router",
    since: "26.03",
    steps: [
      [...gatewayCommands("az1", "gw1", "10.255.0.1"), "ic tr-add tr1"],
      ["ic trp-add tr1 trp1 00:00:00:00:00:01 192.168.1.1/24 chassis=gw1"],
      ["ic tr-del tr1"],
    ],
  },
  {
    rule: "transit routers",
    name: "corrects a modified router and keeps other clients' keys",
    since: "26.03",
    steps: [
      ["ic tr-add tr1"],
      [
        "az1 set Logical_Router tr1 options:requested-tnl-key=5 options:mine=1 external_ids:a=b",
        "az2 remove Logical_Router tr1 options requested-tnl-key",
        "az1 lr-add extra",
        "az1 set Logical_Router extra options:interconn-tr=gone",
      ],
      ["az1 set Logical_Router tr1 name=renamed"],
      ["ic.sb --all destroy Datapath_Binding"],
      ["az1 remove Logical_Router {az1 Logical_Router options:interconn-tr=tr1} options interconn-tr"],
    ],
  },
  {
    rule: "transit routers",
    name: "handles a name shared with a logical router and a transit switch",
    since: "26.03",
    steps: [["az1 lr-add tr1"], ["ic tr-add tr1"], ["ic ts-add tr1"], ["ic tr-del tr1"]],
  },
  {
    rule: "transit router ports",
    name: "follows IC-NB and keeps other clients' keys",
    since: "26.03",
    steps: [
      ...TRANSIT_ROUTER_TOPOLOGY,
      [`ic set Transit_Router_Port trp1 'networks=["192.168.1.1/24","fd00:9::1/64"]'`],
      [
        "az1 set Logical_Router_Port trp1 options:mine=1 external_ids:a=b options:requested-chassis=wrong",
        `az2 set Logical_Router_Port trp1 'networks=["192.168.7.1/24"]' options:requested-tnl-key=77`,
      ],
      ["az1 lrp-del trp1"],
    ],
  },
  {
    rule: "transit router ports",
    name: "updates the IC-SB address when the MAC changes",
    since: "26.03",
    steps: [
      ...TRANSIT_ROUTER_TOPOLOGY,
      [`ic set Transit_Router_Port trp1 'mac="00:00:00:00:00:AA"'`],
      ["ic.sb set Port_Binding {ic.sb Port_Binding logical_port=trp1} address=wrong"],
    ],
    differs: ["router-port-address"],
  },
  {
    rule: "transit router ports",
    name: "recreates deleted ports",
    since: "26.03",
    steps: [
      ...TRANSIT_ROUTER_TOPOLOGY,
      ["ic.sb destroy Port_Binding {ic.sb Port_Binding logical_port=trp1}"],
    ],
  },
];
