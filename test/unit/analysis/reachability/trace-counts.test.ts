/** Tests how many traces the classes of traffic need. */
import { expect, test } from "vitest";
import { getProbedPairs, traceInStates } from "#analysis/reachability/probed-paths";
import { runSteps } from "#core/util/steps";
import { buildDeployment, countTraces, range } from "./subnet-fixture.ts";

test("50 source policies behind an allow policy need one trace in each direction", () => {
  const reroute = (n: number) =>
    range(50).map((i) => ({
      priority: 1,
      match: `ip4.src == 10.${n}.0.${i + 2}`,
      action: "reroute",
      nexthops: [`10.${n}.0.${i + 100}`],
    }));
  const allow = { priority: 2, match: "ip4.dst == 10.0.0.0/8", action: "allow" };
  expect(countTraces(buildDeployment(1, 24, (n) => ({ policies: [allow, ...reroute(n)] })))).toBe(2);
});

test("50 allow ACLs for different hosts and ports, and a drop ACL, need two traces in each direction", () => {
  const allow = (n: number) =>
    range(50).map((i) => ({
      direction: "to-lport",
      priority: 2 + i,
      match: `ip4.dst == 10.${n}.0.${i + 2} && tcp.dst == ${i + 1}`,
      action: "allow-related",
    }));
  const drop = { direction: "to-lport", priority: 1, match: "ip4", action: "drop" };
  expect(countTraces(buildDeployment(1, 24, (n) => ({ acls: [...allow(n), drop] })))).toBe(4);
});

test("30 distinct networks in each zone need 59 traces for the 900 paths of a direction", () => {
  expect(countTraces(buildDeployment(30, 24, () => ({}), true))).toBe(2 * 59);
});

test.each([
  ["vm1", false],
  ["s0", true],
])("a path between networks evaluates an ACL for port %s: %s", (port, isEvaluated) => {
  const acl = { direction: "to-lport", priority: 1, match: `outport == "${port}" && tcp`, action: "drop" };
  const state = buildDeployment(1, 24, () => ({ acls: [acl] }));
  const lookups = runSteps(getProbedPairs(state))
    .flatMap(({ classes }) => classes.flatMap(({ probes }) => probes))
    .flatMap((probe) => traceInStates(probe, [[0, state]]).lookups.flatMap((traced) => traced.lookups));
  expect(lookups.some(({ table }) => table.kind === "rules")).toBe(isEvaluated);
});
