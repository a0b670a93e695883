/**
 * Checks on random deployments that reading only the selected rows gives the same results as reading all rows.
 * `OVSDB_TEST_SEED` sets the seed, and `OVSDB_TEST_WORLDS` sets the number of deployments.
 */

import { expect, test } from "vitest";
import {
  collectStoredPrefixes,
  explainRoute,
  listRoutes,
  needsAllRoutes,
  PREFIX_TABLES,
  selectRelatedPrefixes,
} from "#analysis/explain/index";
import { EVERYTHING, readDeployment } from "#deployment/reader/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState, filterDeploymentDumps } from "#deployment/state/deployment-state";
import type { TableSelection } from "#deployment/state/table-selection";
import { toDatabaseDump } from "#test/harness/deployment/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import { generateInitialRows } from "#test/unit/core/sync/reconcilers/random/initial-state";
import { RandomSource } from "#test/unit/core/sync/reconcilers/random/random-source";

const SEED_COUNT = Number(process.env.OVSDB_TEST_WORLDS ?? 5);

test.each(Array.from({ length: SEED_COUNT }, (_, i) => SEED * 1000 + i))(
  "selected rows give the same explanations for seed %i",
  async (seed) => {
    const { nb, sb, icNb, icSb } = new MemoryZone(generateInitialRows(new RandomSource(seed))).databases;
    const captures = {
      nb: toDatabaseDump(nb),
      sb: toDatabaseDump(sb),
      icNb: toDatabaseDump(icNb),
      icSb: toDatabaseDump(icSb),
    };
    const dumps: DeploymentDumps = {
      icNb: captures.icNb,
      icSb: captures.icSb,
      zones: [{ name: null, nb: captures.nb, sb: captures.sb }],
    };
    const read = (selection: TableSelection) => filterDeploymentDumps(dumps, selection);
    const whole = new DeploymentState(dumps);
    const prefixes = new Set(listRoutes(whole).map(({ prefix }) => prefix));
    const written = collectStoredPrefixes(read(PREFIX_TABLES));
    for (const text of [...prefixes, "10.2.0.77", "10.9.9.0/24", "fd02::5"]) {
      const routePrefixes = selectRelatedPrefixes(written, text);
      const some = await readDeployment({ dumps }, { ...EVERYTHING, routePrefixes });
      const world = needsAllRoutes(some) ? whole : some;
      const question = { text, from: null, to: null };
      expect(explainRoute(world, question, written.destinations)).toEqual(explainRoute(whole, question));
    }
  },
);
