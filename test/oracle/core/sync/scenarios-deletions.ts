/** Scenarios in which another client deletes rows that the controller uses or owns. */
import { gatewayCommands, STATIC_ROUTE_TOPOLOGY } from "#test/harness/lab/topology";
import type { Scenario } from "./scenario.ts";

export const DELETION_SCENARIOS: readonly Scenario[] = (
  [
    ["a gateway", ["az1.sb chassis-del gw1"]],
    ["the router's own network", ["az1 lrp-del lr1-ls"]],
    ["the router", ["az1 lr-del lr1"]],
    ["the transit switch", ["ic ts-del ts1"]],
    ["all IC-SB port bindings", ["ic.sb --all destroy Port_Binding"]],
    ["all IC-SB routes", ["ic.sb --all destroy Route"]],
    ["all IC-SB datapaths", ["ic.sb --all destroy Datapath_Binding"]],
    ["all IC-SB gateways", ["ic.sb --all destroy Gateway"]],
    [
      "all IC-SB rows",
      [
        "ic.sb --all destroy Route",
        "ic.sb --all destroy Port_Binding",
        "ic.sb --all destroy Datapath_Binding",
        "ic.sb --all destroy Gateway",
        "ic.sb --all destroy Availability_Zone",
      ],
    ],
  ] as const
).map(([name, commands]) => ({
  rule: "deletions",
  name: `converges after deleting ${name}`,
  steps: [...STATIC_ROUTE_TOPOLOGY, gatewayCommands("az1", "gw5", "10.255.0.5"), commands],
  ...(name.startsWith("the") && name !== "the router's own network"
    ? { differs: ["orphaned-advertised-routes" as const] }
    : {}),
}));
