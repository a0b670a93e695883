/**
 * Checks that plans predict the outcome of random changes on random layouts:
 *
 * - The simulated port bindings equal those of the real ovn-northd and ovn-controller.
 * - A flow of real packets keeps working, unless the plan lists its loss or is refused.
 * - An accepted change is verified.
 *
 * OVSDB_TEST_PLAN_SEEDS is the number of seeds for each release. `-t "seeds 1008 "` repeats one trial.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { SEED } from "#test/harness/random";
import { selectReleases } from "#test/harness/select-releases";
import { MAX_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { ZONES } from "../../analysis/assertions/tenants.ts";
import { Counts, SEEDS_PER_TRIAL, Trial } from "./trial.ts";

const TRIAL_COUNT = Math.ceil(Number(process.env.OVSDB_TEST_PLAN_SEEDS ?? SEEDS_PER_TRIAL) / SEEDS_PER_TRIAL);

describe.each(selectReleases("sid"))("OVN %s", (release) => {
  const counts = new Counts();
  let oracle: PacketOracle;

  beforeAll(async () => {
    oracle = await PacketOracle.start(release, ZONES);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  afterAll(() => console.log(`OVN ${release}: ${JSON.stringify(Object.fromEntries([...counts].sort()))}`));

  for (let i = 0; i < TRIAL_COUNT; i++) {
    const first = SEED * 1000 + (i + 1) * SEEDS_PER_TRIAL;
    const title = `the plans of seeds ${first} to ${first + SEEDS_PER_TRIAL - 1} predict the bindings and the lost flows`;
    test(title, { timeout: MAX_TEST_TIMEOUT_MS }, async () => {
      const disagreements = await new Trial(oracle, counts, first).run();
      expect(disagreements.length, disagreements.join("\n")).toBe(0);
    });
  }

  // A network that delivers nothing, or changes that do nothing, would cause no disagreement either.
  test("the flows work before the changes, and the changes affect bindings", () => {
    const perSeed = (name: string) => (counts.get(name) ?? 0) / (counts.get("seeds") ?? 1);
    expect(perSeed("flows that worked before a change")).toBeGreaterThan(10);
    expect(perSeed("bindings changed")).toBeGreaterThan(1);
  });
});
