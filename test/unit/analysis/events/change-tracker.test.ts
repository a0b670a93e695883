/**
 * Checks that computing differences incrementally gives the same result as a full comparison. The test uses
 * random deployments and random changes.
 * `OVSDB_TEST_SEED` sets the seed, and `OVSDB_TEST_WORLDS` sets the number of deployments.
 */
import { expect, test } from "vitest";
import { ChangeTracker, compareDeployments } from "#analysis/events/index";
import type { DatabaseName } from "#core/model/index";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import { FixtureError } from "#test/harness/memory/fixture-database";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import { ChangeGenerator } from "#test/unit/core/sync/reconcilers/random/change-generator";
import { generateInitialRows } from "#test/unit/core/sync/reconcilers/random/initial-state";
import { RandomSource } from "#test/unit/core/sync/reconcilers/random/random-source";

const SEED_COUNT = Number(process.env.OVSDB_TEST_WORLDS ?? 5);
const ROUNDS = 20;

test.each(Array.from({ length: SEED_COUNT }, (_, i) => SEED * 1000 + i))(
  "matches compareDeployments for seed %i",
  (seed) => {
    const chance = new RandomSource(seed);
    const world = new MemoryZone(generateInitialRows(chance));
    const changes = new ChangeGenerator(chance, world);
    let before = toDeploymentState(world);
    const tracker = new ChangeTracker(before);
    for (let round = 0; round < ROUNDS; round++) {
      for (let i = chance.below(5); i >= 0; i--) {
        const { database, edits } = changes.next();
        // Moving a route between routers is not supported, and no OVN program does it.
        const holders = edits.filter((edit) => "update" in edit && "static_routes" in edit.row);
        if (holders.length > 1) continue;
        const zone = database === "nb" || database === "sb" ? 0 : null;
        for (const { table, uuid } of applyEdits(world, database, edits))
          tracker.markChanged({ database, zone }, new Map([[table, new Set([uuid])]]));
      }
      const now = toDeploymentState(world);
      expect(tracker.takeDifferences(now)).toEqual(compareDeployments(before, now).differences);
      before = now;
    }
  },
);

function applyEdits({ databases }: MemoryZone, database: DatabaseName, edits: readonly AnyEdit[]) {
  try {
    return databases[database].edit(edits);
  } catch (error) {
    if (error instanceof FixtureError) return [];
    throw error;
  }
}
