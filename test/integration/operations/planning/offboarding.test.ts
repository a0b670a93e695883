// These scenarios take several plans. The other cases are in test/unit/operations/planning.
import { expect, test } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/index";
import type { Manifest } from "#operations/manifest/index";
import { usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { apply, attach, DELETE, onboard, RED } from "#test/unit/operations/planning/offboarding-fixtures";

const createDeployment = usePlannedDeployments();

test.each<[string, Manifest]>([
  ["the applied file", RED],
  ["a file that lists only some of the ports", { ...RED, zones: { az2: attach("red", "ts2") } }],
  ["an empty manifest", { version: 1, name: "red" }],
])(
  "the deletion of %s has the plan of an empty manifest, and a second run only warns",
  async (_, manifest) => {
    const deployment = await onboard(createDeployment);
    const { state } = deployment;
    const { digest } = (await apply(deployment, { version: 1, name: "red" }, { prune: true })).plan;
    deployment.state = state;
    expect(await apply(deployment, manifest, DELETE)).toMatchObject({
      plan: { digest },
      errors: [],
      warnings: [],
    });
    expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
    expect(await apply(deployment, manifest, DELETE)).toMatchObject({
      targets: [],
      warnings: [expect.stringContaining('"red"')],
    });
  },
);

test("an unreadable zone of the file must be excluded, and a later run completes the deletion", async () => {
  const deployment = await onboard(createDeployment);
  deployment.unreachable = ["az2.nb"];
  await expect(apply(deployment, RED, DELETE)).rejects.toMatchObject({ code: "unreachable" });
  expect((await apply(deployment, RED, { ...DELETE, zones: ["az1"] })).targets).toEqual(["icNb", "az1.nb"]);
  deployment.unreachable = [];
  expect((await apply(deployment, RED, DELETE)).errors).toEqual([]);
  expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
});

test("an assertion about a tenant with its own switch is satisfied, and becomes obsolete with the deletion", async () => {
  const deployment = await onboard(createDeployment);
  const assertions = [{ from: "az1/lr1", to: "az2/red", expect: "unreachable" }] as const;
  await apply(deployment, { version: 1, name: "audit", transit_switches: { ts1: { assertions } } });
  expect(evaluateAssertions(deployment.state)).toMatchObject([{ state: "satisfied" }]);
  const { plan, errors } = await apply(deployment, RED, DELETE);
  expect(errors).toEqual([]);
  expect(plan.warnings).toContainEqual(expect.objectContaining({ code: "IC0661" }));
  expect(evaluateAssertions(deployment.state)).toMatchObject([{ state: "obsolete" }]);
});
