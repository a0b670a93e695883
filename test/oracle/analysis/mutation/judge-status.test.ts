import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addRoutedNetworks, setRoutes } from "#test/unit/analysis/reachability/fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { judgeStatus } from "./judge-status.ts";
import type { MutationRecording } from "./record-mutation.ts";

/** Judges a recording in which no flow between zones is lost. */
function judgeChange(before: DeploymentFixture, after: DeploymentFixture, cutOffVms: readonly string[] = []) {
  const states = { before: new DeploymentState(before.dumps), after: new DeploymentState(after.dumps) };
  return judgeStatus({ ...states, cutOffVms } as MutationRecording, [], false);
}

/** Describes the misses for a route with an unusable next hop. */
function judgeUnusableRoute(createFixture: () => DeploymentFixture): string {
  const mutated = setRoutes(createFixture(), "drop", { ip_prefix: "10.0.2.0/24", nexthop: "192.0.2.1" });
  const { misses } = judgeChange(createFixture(), mutated);
  return misses.map(({ name, detail }) => `${name}: ${detail}`).join();
}

test("a new error on paths that worked is a false fault if no flow is lost", () => {
  expect(judgeUnusableRoute(createDeploymentWithVms)).toMatch(/^false-fault: .*failed by broken-path/);
});

test("another cause for paths that already had an error is not a false fault", () => {
  const createBroken = () =>
    createDeploymentWithVms().set("az2.nb", "Logical_Switch_Port", "ls2-lr2", { enabled: false });
  expect(judgeUnusableRoute(createBroken)).not.toContain("broken-path");
});

test("a disabled port on paths that already had an error is not a false fault", () => {
  const createBroken = () =>
    createDeploymentWithVms().set("az2.nb", "Logical_Switch_Port", "ls2-lr2", { enabled: false });
  const mutated = createBroken().set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false });
  expect(JSON.stringify(judgeChange(createBroken(), mutated).misses)).not.toContain("lr2-ts1 is disabled");
});

test("an earlier finding about a renamed row is not a false fault", () => {
  const addRouter = (name: string) => {
    const router = { _uuid: "lr9", name, options: { chassis: "gw2" } };
    return createDeploymentWithVms().add("az1.nb", "Logical_Router", router);
  };
  expect(judgeChange(addRouter("lr9"), addRouter("renamed"))).toEqual({ misses: [], accepted: [] });
});

test.each([
  { cutOffVms: [], isFalse: true },
  { cutOffVms: ["vm2"], isFalse: true },
  { cutOffVms: ["vm1"], isFalse: false },
])("with local losses to $cutOffVms, an unreachable vm1 is a false fault: $isFalse", (row) => {
  const diverted = addRoutedNetworks(createDeploymentWithVms(), ["10.0.1.0/25"]);
  const { misses } = judgeChange(createDeploymentWithVms(), diverted, row.cutOffVms);
  expect(misses.some(({ detail }) => detail.includes("learned-over-connected"))).toBe(row.isFalse);
});
