import { expect, test } from "vitest";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { overrideLiveness } from "#test/unit/deployment/override-liveness";
import { addRoutedNetworks } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, runTrace, summarizeVerdict } from "./fixtures.ts";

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
