import { expect, test, vi } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import {
  cacheDeployments,
  createMemoryDeployment,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";

test("the cache creates one deployment for each list of arguments", async () => {
  const deployment = await createMemoryDeployment();
  const create = vi.fn(async (..._names: string[]) => deployment);
  const createCached = cacheDeployments(create);
  const lists = [["a"], ["a", "b"], ["a", "c"], []];
  for (const names of [...lists, ...lists]) await createCached(...names);
  expect(create.mock.calls).toEqual(lists);
});

test("a change of a cached deployment does not reach the next caller", async () => {
  const createCached = cacheDeployments(createMemoryDeployment);
  for (let call = 0; call < 3; call++) {
    const deployment = await createCached();
    expect(deployment.unreachable).toEqual([]);
    deployment.unreachable = ["az2.sb"];
  }
});

const createRuleDeployment = useRuleDeployments();

test("the deployments of rules are in memory, except in a run of all combinations", () => {
  expect(createRuleDeployment).toBeDefined();
  expect(createRuleDeployment === createMemoryDeployment).toBe(!RUNS_ALL_COMBINATIONS);
});
