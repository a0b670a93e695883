/**
 * Checks on random deployments that route explanations agree with the reconcilers. After convergence, each route's
 * state must match the results of its rule evaluation. Each suggested fix must also have the predicted
 * effect.
 * `OVSDB_TEST_SEED` sets the seed, and `OVSDB_TEST_WORLDS` sets the number of deployments.
 */
import { expect, test } from "vitest";
import type { RuleResult } from "#analysis/explain/index";
import { getDryRunView } from "#core/sync/plan/controller-view";
import type { Reconciler } from "#core/sync/plan/index";
import { planFullPass } from "#core/sync/plan/index";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import {
  collectRouteEvaluations,
  findFixableEvaluations,
  findInconsistentEvaluations,
  getCurrentStops,
  predictStopsAfterFix,
} from "#test/harness/analysis/route-evaluations";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import { FixtureError } from "#test/harness/memory/fixture-database";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import { ChangeGenerator } from "#test/unit/core/sync/reconcilers/random/change-generator";
import { generateInitialRows } from "#test/unit/core/sync/reconcilers/random/initial-state";
import { OperationConverter } from "#test/unit/core/sync/reconcilers/random/operation-converter";
import { RandomSource } from "#test/unit/core/sync/reconcilers/random/random-source";

const SEED_COUNT = Number(process.env.OVSDB_TEST_WORLDS ?? 15);
const CHANGES = 15;
/** The maximum number of fixes to try per deployment. */
const MAX_FIXES = 4;
/** Identifies the controller as a probe does. The random rows can look like those of OVN's controller. */
const LIVENESS = new DeploymentFixture().setLiveness("az1", { activeController: "ovn-ic-tools" }).dumps
  .liveness;

class RandomDeployment {
  readonly chance: RandomSource;
  readonly #world: MemoryZone;
  readonly #writer: OperationConverter;

  constructor(seed: number) {
    this.chance = new RandomSource(seed);
    this.#world = new MemoryZone(generateInitialRows(this.chance));
    this.chance.memoryZone = this.#world;
    this.#writer = new OperationConverter(this.#world.databases);
    this.settle(RECONCILERS);
    const changes = new ChangeGenerator(this.chance, this.#world);
    for (let i = 0; i < CHANGES; i++) {
      const { database, edits } = changes.next();
      try {
        this.#world.edit(database, edits);
      } catch (error) {
        if (!(error instanceof FixtureError)) throw error;
      }
    }
  }

  /** Runs the given reconcilers until they converge. The default is the two route reconcilers. */
  settle(
    planners: readonly Reconciler[] = [advertisedRouteReconciler, learnedRouteReconciler],
  ): DeploymentState {
    for (let i = 0; i < 10; i++) {
      const deployment = new DeploymentState({ ...toDeploymentState(this.#world).dumps, liveness: LIVENESS });
      const view = [...deployment.loadedZones.values()][0]?.view;
      const transactions = view ? planFullPass(getDryRunView(view), planners, { leader: true }) : [];
      if (transactions.length === 0) return deployment;
      for (const { database, parts } of transactions)
        for (const { operations } of parts)
          this.#world.edit(database, this.#writer.toEdits(database, operations));
    }
    throw new Error("the reconcilers did not converge");
  }

  /** Applies a fix and returns a function that reverts it. */
  applyFix({ table, uuid, column, key, value }: NonNullable<RuleResult["fix"]>): () => void {
    const now = this.#world.databases.nb.store(table).get(uuid)?.[column];
    const map = new Map<unknown, unknown>(now instanceof Map ? now : []);
    if (value === null) map.delete(key);
    else map.set(key, value);
    const write = (datum: unknown) =>
      this.#world.edit("nb", [{ update: table, uuid, row: { [column]: datum } }]);
    write(key === null ? value === "true" : map);
    return () => void write(now);
  }
}

test.each(Array.from({ length: SEED_COUNT }, (_, i) => SEED * 1000 + i))(
  "explanations and fixes match the reconcilers for seed %i",
  (seed) => {
    const world = new RandomDeployment(seed);
    const evaluations = collectRouteEvaluations(world.settle());
    expect(findInconsistentEvaluations(evaluations)).toEqual([]);
    const choices = findFixableEvaluations(evaluations);
    for (let i = 0; i < MAX_FIXES && choices.length > 0; i++) {
      const { evaluation, stop } = world.chance.pickOne(choices);
      if (stop.fix === undefined) continue;
      const takeBack = world.applyFix(stop.fix);
      const after = collectRouteEvaluations(world.settle());
      const expected = predictStopsAfterFix(evaluations, evaluation, stop);
      expect([stop.reason, getCurrentStops(after, expected.keys())]).toEqual([stop.reason, expected]);
      takeBack();
      world.settle();
    }
  },
);
