import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/unit/analysis/doctor/deployment-fixture";
import { setRoutes } from "#test/unit/analysis/reachability/fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { judgeStatus } from "./judge-status.ts";
import type { MutationRecording } from "./record-mutation.ts";

/** Describes the misses for a route with an unusable next hop in a recording without a lost flow. */
function judgeUnusableRoute(createFixture: () => DeploymentFixture): string {
  const mutated = setRoutes(createFixture(), "drop", { ip_prefix: "10.0.2.0/24", nexthop: "192.0.2.1" });
  const states = {
    before: new DeploymentState(createFixture().dumps),
    after: new DeploymentState(mutated.dumps),
  };
  const { misses } = judgeStatus(states as MutationRecording, [], false);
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
  const states = {
    before: new DeploymentState(createBroken().dumps),
    after: new DeploymentState(mutated.dumps),
  };
  expect(JSON.stringify(judgeStatus(states as MutationRecording, [], false).misses)).not.toContain(
    "lr2-ts1 is disabled",
  );
});

test("an earlier finding about a renamed row is not a false fault", () => {
  const createState = (name: string) => {
    const router = { _uuid: "lr9", name, options: { chassis: "gw2" } };
    return new DeploymentState(createDeploymentWithVms().add("az1.nb", "Logical_Router", router).dumps);
  };
  const states = { before: createState("lr9"), after: createState("renamed") };
  expect(judgeStatus(states as MutationRecording, [], false)).toEqual({ misses: [], accepted: [] });
});
