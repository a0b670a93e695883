/** Divides the test files between `npm test` (the fast tier) and `scripts/test/run.sh remainder`. */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";

const ROOT = join(import.meta.dirname, "..");
const TEST_DIRECTORIES = ["packages/ovsdb-client-ts/test", "test"];

/**
 * The directories and files of the fast tier. A directory has no exceptions, so that a rule's tests run with each
 * change. The single files represent the other kinds of tests on real servers. These tests must need neither root
 * nor a program that `scripts/setup.sh` cannot unpack.
 */
const FAST_TIER = [
  "packages/ovsdb-client-ts/test",
  "test/unit",
  "test/oracle/core/sync/mixed-zones.test.ts",
  "test/integration/core/connection/interconnect-client.test.ts",
  "test/integration/core/connection/lock-probes.test.ts",
  "test/integration/core/controller",
  "test/integration/core/sync/commit.test.ts",
  "test/integration/core/sync/gateways.test.ts",
  "test/integration/core/sync/two-zones.test.ts",
  "test/integration/deployment/newer-columns.test.ts",
  "test/integration/operations",
  "test/integration/ping/ping-gateways.test.ts",
  "test/integration/sandbox/sandbox.test.ts",
];

/**
 * The files that run in both tiers: on the stable OVN releases in the fast tier, and on the others in the
 * remainder. Each test in these files must take its release from `selectReleases`.
 */
const SPLIT_BY_RELEASE = [
  "test/oracle/commands/ctl/differential.test.ts",
  "test/oracle/analysis/trace/packet-oracle.test.ts",
];

/** Checks whether a test file runs in both tiers. `file` is absolute or relative to the repository's root. */
export function isSplitByRelease(file: string): boolean {
  return SPLIT_BY_RELEASE.some((path) => join(ROOT, path) === resolve(ROOT, file));
}

/**
 * Lists the test files that a tier does not run, relative to the repository's root.
 *
 * @param tier "fast", "remainder" or "all"
 * @throws RangeError if the tier is unknown, or if an entry of the fast tier does not exist
 */
export function listFilesOutsideTier(tier: string): string[] {
  if (tier === "all") return [];
  if (tier !== "fast" && tier !== "remainder")
    throw new RangeError(`unknown test tier "${tier}": expected fast, remainder or all`);
  const missing = [...FAST_TIER, ...SPLIT_BY_RELEASE].find((path) => !existsSync(join(ROOT, path)));
  if (missing !== undefined) throw new RangeError(`test/tiers.ts lists ${missing}, which does not exist`);
  const isFast = (file: string) => FAST_TIER.some((path) => file === path || file.startsWith(`${path}/`));
  return TEST_DIRECTORIES.flatMap(listTestFiles).filter(
    (file) => !isSplitByRelease(file) && isFast(file) !== (tier === "fast"),
  );
}

function listTestFiles(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".test.ts"))
    .map((file) => join(directory, file));
}
