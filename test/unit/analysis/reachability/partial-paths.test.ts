// Tests the paths that stop part of the way, or whose replies do not return.
import { expect, test } from "vitest";
import { analyzeReachability, evaluateAssertions } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { addPolicies } from "#test/harness/analysis/fixture-mutations";
import { addColumn } from "#test/harness/analysis/newer-schema";
import { addAssertion } from "../doctor/cases/ports.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";

test("a path whose replies return is not one-way", () => {
  const { groups } = analyzeReachability(new DeploymentState(createDeploymentWithVms().dumps));
  expect(groups.map(({ verdict, isOneWay }) => [verdict, isOneWay])).toEqual([
    ["reachable", undefined],
    ["reachable", undefined],
  ]);
});

test("a fault does not break a local path from a prefix that both routers have", async () => {
  const fixture = buildHubFixture({
    1: [
      { networks: ["10.1.1.1/24", "10.5.0.1/24"] },
      { networks: ["10.2.1.1/24", "10.5.0.1/24"], isDisabled: true },
    ],
    2: [],
  });
  const { groups } = analyzeReachability((await convergeFixture(fixture)).getState());
  const fromCommon = groups.filter(
    ({ sources, destinations }) =>
      sources.some(({ router, prefix }) => router === "r1-1" && prefix === "10.5.0.0/24") &&
      destinations.some(({ prefix }) => prefix === "10.2.1.0/24"),
  );
  expect(fromCommon).toMatchObject([{ verdict: "not-connected", causes: [{ cause: "shared-network" }] }]);
});

test("an unknown column behind a certain drop leaves the proof of isolation intact", () => {
  const fixture = addPolicies(1, { match: "ip4", action: "drop" })(createDeploymentWithVms());
  const dumps = addColumn(addAssertion(fixture, { expect: "unreachable" }).dumps, "nb.Gateway_Chassis");
  expect(evaluateAssertions(new DeploymentState(dumps))).toMatchObject([{ state: "satisfied" }]);
});
