import {
  ATTACHED_TOPOLOGY,
  attachCommands,
  gatewayCommands,
  routerCommands,
  UNATTACHED_TOPOLOGY,
} from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

export const PORT_SCENARIOS: readonly Scenario[] = [
  { rule: "ports", name: "creates remote ports in the other zone", steps: ATTACHED_TOPOLOGY },
  {
    rule: "ports",
    name: "handles several routers on one switch",
    since: "25.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [...routerCommands("az1", 3), ...attachCommands("az1", 3)],
      ["az1 lsp-del ts1-lr1"],
    ],
  },
  {
    rule: "ports",
    name: "deletes the binding with the switch port",
    steps: [...ATTACHED_TOPOLOGY, ["az1 lsp-del ts1-lr1"]],
    differs: ["orphaned-advertised-routes"],
  },
  {
    rule: "ports",
    name: "handles deletion of the router",
    steps: [...ATTACHED_TOPOLOGY, ["az1 lr-del lr1"]],
    differs: ["orphaned-advertised-routes"],
  },
  {
    rule: "ports",
    name: "handles removal of options:router-port",
    differs: ["orphaned-advertised-routes", "no-router-port"],
    steps: [...ATTACHED_TOPOLOGY, ["az1 clear Logical_Switch_Port ts1-lr1 options"]],
  },
  {
    rule: "ports",
    name: "handles a port that never had options:router-port",
    differs: ["no-router-port"],
    steps: [
      ...UNATTACHED_TOPOLOGY,
      ["az1 lsp-add ts1 bare", "az1 lsp-set-type bare router", "az1 lsp-set-addresses bare router"],
    ],
  },
  {
    rule: "ports",
    name: "handles a change of port type",
    differs: ["orphaned-advertised-routes", "port-type-changed"],
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 lsp-set-type ts1-lr1 localport"],
      ["az1 lsp-set-type ts1-lr1 router"],
      ['az1 set Logical_Switch_Port ts1-lr1 type=""'],
    ],
  },
  {
    rule: "ports",
    name: "ignores other port types",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 lsp-add ts1 vm", "az1 lsp-set-addresses vm 'aa:aa:aa:aa:77:01 169.254.100.77'"],
    ],
  },
  {
    rule: "ports",
    name: "publishes ports of type switch",
    since: "25.03",
    steps: [
      ...UNATTACHED_TOPOLOGY,
      ["az1 lsp-add ts1 spine", "az1 lsp-set-type spine switch", "az1 lsp-set-addresses spine unknown"],
      ["az1.sb lsp-bind spine gw1"],
      ["az1 lsp-del spine"],
    ],
  },
  {
    rule: "ports",
    name: "propagates MAC and network changes",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ['az1 set Logical_Router_Port lr1-ts1 mac="aa:aa:aa:aa:99:01"'],
      ['az1 set Logical_Router_Port lr1-ts1 networks="169.254.100.11/24","fd00:1::11/64"'],
    ],
  },
  {
    rule: "ports",
    name: "propagates gateway changes",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az1 lrp-set-gateway-chassis lr1-ts1 gw1 10", ...gatewayCommands("az1", "gw3", "10.255.0.3")],
      ["az1.sb lsp-bind cr-lr1-ts1 gw1"],
      ["az1.sb lsp-unbind cr-lr1-ts1"],
      ["az1.sb lsp-bind cr-lr1-ts1 gw3"],
      ["az1.sb chassis-del gw3"],
    ],
  },
  {
    rule: "ports",
    name: "keeps a requested-chassis set by the CMS",
    since: "25.03",
    steps: [
      ...ATTACHED_TOPOLOGY,
      ["az2 set Logical_Switch_Port ts1-lr1 options:requested-chassis=gw2"],
      ["az1 lrp-set-gateway-chassis lr1-ts1 gw1 10"],
      ["az1.sb lsp-bind cr-lr1-ts1 gw1"],
      ["az2 remove Logical_Switch_Port ts1-lr1 options requested-chassis"],
    ],
  },
  {
    rule: "ports",
    name: "recreates a deleted remote port",
    steps: [...ATTACHED_TOPOLOGY, ["az2 lsp-del ts1-lr1"]],
  },
  {
    rule: "ports",
    name: "corrects a remote port and keeps the CMS's keys",
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        "az2 set Logical_Switch_Port ts1-lr1 external_ids:mine=1 options:other=2 options:requested-tnl-key=99",
      ],
      ["az2 lsp-set-addresses ts1-lr1 unknown"],
    ],
  },
  {
    rule: "ports",
    name: "recreates a deleted IC-SB binding",
    steps: [...ATTACHED_TOPOLOGY, ["ic.sb destroy Port_Binding {ic.sb Port_Binding logical_port=ts1-lr1}"]],
  },
  {
    rule: "ports",
    name: "restores the tunnel key of a local port",
    steps: [...ATTACHED_TOPOLOGY, ["az1 set Logical_Switch_Port ts1-lr1 options:requested-tnl-key=99"]],
  },
  {
    rule: "ports",
    name: "deletes ports with the transit switch",
    steps: [...ATTACHED_TOPOLOGY, ["ic ts-del ts1"]],
    differs: ["orphaned-advertised-routes"],
  },
  {
    rule: "ports",
    name: "handles a port that moves to another router",
    differs: ["orphaned-advertised-routes"],
    steps: [
      ...ATTACHED_TOPOLOGY,
      [
        ...routerCommands("az1", 3),
        "az1 lrp-del lr1-ts1",
        "az1 lrp-add lr3 lr1-ts1 aa:aa:aa:aa:11:01 169.254.100.1/24 fd00:1::1/64",
      ],
    ],
  },
];
