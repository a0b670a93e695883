/**
 * Applies random sequences of configuration changes (walks) to deployments with two to four zones. After each
 * batch of changes, this controller must have no pending writes, and its rows must match those of OVN's
 * ovn-ic. At the end of a walk, a new controller must write nothing. The output of the `route`
 * subcommand must also agree with the databases, and the suggested fix must have the predicted effect.
 * `OVSDB_TEST_SEED` selects the walks, `OVSDB_TEST_WALKS` sets the number of walks, and `OVSDB_TEST_ROUNDS`
 * sets the length of each walk. A walk takes about a second, and many short walks find more bugs than a few
 * long ones. `npm run test:long` runs 300.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { expectAccurateExplanations } from "#test/harness/analysis/cross-checks/route-fixes";
import { startLab } from "#test/harness/lab/releases";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { SEED } from "#test/harness/random";
import { selectReleases } from "#test/harness/select-releases";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { LabPair } from "./compare.ts";
import { applyToBothLabs, diffWithUpstream, expectNothingToWrite, resetLabs } from "./compare.ts";
import { generateRandomWalk } from "./random-walk.ts";

const ZONES = ["az1", "az2", "az3", "az4"];
/**
 * The number of zones for each walk, in order. Most walks use two zones, because those walks are the fastest.
 */
const ZONE_COUNTS = [2, 2, 3, 2, 2, 4, 2, 3];
const ROUNDS = Number(process.env.OVSDB_TEST_ROUNDS ?? 2);
const firstSeed = SEED * 100_000;
const seeds = Array.from({ length: Number(process.env.OVSDB_TEST_WALKS ?? 6) }, (_, i) => firstSeed + i);

/** The walks use features that older releases lack, such as transit routers. */
const RELEASES = selectReleases("sid").filter((release) => isAtLeast(release, "26.03"));

describe.each(RELEASES)("random walks on OVN %s", (release) => {
  let labs: LabPair;

  beforeAll(async () => {
    const [toolkit, upstream] = await Promise.all([startLab(release, ZONES), startLab(release, ZONES)]);
    labs = { toolkit, upstream };
  }, INSTALL_TIMEOUT_MS);

  afterAll(() => Promise.all([labs?.toolkit.stop(), labs?.upstream.stop()]));

  it.each(seeds)("walk %i", { timeout: 2 * WAIT_TIMEOUT_MS }, async (seed) => {
    const zones = ZONES.slice(0, ZONE_COUNTS[seed % ZONE_COUNTS.length]);
    const walk = generateRandomWalk(seed, zones, ROUNDS);
    await resetLabs(labs, zones);
    for (const [i, commands] of walk.rounds.entries()) {
      const { toolkit, forgiven } = await applyToBothLabs(labs, commands);
      const history = `seed ${seed}, after\n${walk.rounds
        .slice(0, i + 1)
        .map((round) => round.join("\n"))
        .join("\n--\n")}\n`;
      expect(diffWithUpstream(toolkit, forgiven), history).toEqual([]);
    }
    await expectAccurateExplanations(labs.toolkit, ZONES, seed);
    await expectNothingToWrite(labs.toolkit);
  });
});
