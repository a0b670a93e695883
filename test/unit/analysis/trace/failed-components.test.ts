import { expect, test } from "vitest";
import { findOutdatedFlows } from "#analysis/trace/index";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { DeploymentState } from "#deployment/state/deployment-state";
import { overrideLiveness } from "#test/unit/deployment/override-liveness";
import { addRoutedNetworks } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, runTrace, summarizeVerdict } from "./fixtures.ts";
import { traceBranches } from "./scenarios.ts";

const liveness = { state: "not-working", cause: "unresponsive", text: "is not responding" } as const;

test.each<[string, string, Partial<ZoneLiveness>, string[]]>([
  ["controller", "reachable -", { controller: liveness }, ["controller"]],
  ["ovn-northd", "unknown northd-not-working?", { northd: liveness }, ["northd"]],
  [
    "gateway on the path",
    "unknown gateway-not-working?",
    { gateways: [{ name: "gw2", liveness }] },
    ["gateway"],
  ],
  ["gateway off the path", "reachable -", { gateways: [{ name: "gw9", liveness }] }, []],
])("a failed %s in the target's zone gives the verdict %s", (_, verdict, states, kinds) => {
  const found = runTrace(overrideLiveness(createDeploymentWithVms().dumps, "az2", states));
  expect([found.forward, found.return].map(summarizeVerdict)).toEqual([verdict, verdict]);
  expect(found.failedComponents.map(({ kind }) => kind)).toEqual(kinds);
});

test.each([
  ["running", "gw2", "external leaves-ovn?"],
  ["stopped", null, "unreachable port-not-bound+leaves-ovn?"],
])("a trace through a next-hop VM that is %s (chassis %s) is %s", (_, chassis, verdict) => {
  const { dumps } = addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24"]).set(
    "az2.sb",
    "Port_Binding",
    "vm2",
    { chassis },
  );
  expect(summarizeVerdict(runTrace(dumps, "vm1", "172.16.1.1").forward)).toBe(verdict);
});

test.each<[string, string, string | undefined, Partial<ZoneLiveness>]>([
  ["ovn-northd", "az2", "northd-not-working", { northd: liveness }],
  ["ovn-northd", "az1", undefined, { northd: liveness }],
  ["controller", "az2", undefined, { controller: liveness }],
])("a failed %s in %s gives a path that ends in az2 the outdated flows %s", (_, zone, cause, states) => {
  const deployment = new DeploymentState(overrideLiveness(createDeploymentWithVms().dumps, zone, states));
  const { branches } = traceBranches([], "vm1 vm2");
  expect(branches.map((branch) => findOutdatedFlows(deployment, branch)?.cause)).toEqual([cause]);
});
