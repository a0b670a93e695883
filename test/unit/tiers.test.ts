import { expect, onTestFinished, test, vi } from "vitest";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { listFilesOutsideTier } from "#test/tiers";

test.each(["sid", "experimental"] as const)("a request for OVN from %s fails in the fast tier", (release) => {
  vi.stubEnv("OVSDB_TEST_TIER", "fast");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => ensureOvnRoot(release)).toThrow(`the fast tier cannot use OVN from Debian ${release}`);
});

test("the fast tier omits no unit test and no test of the client, and the tiers share no omitted file", () => {
  const omitted = listFilesOutsideTier("fast");
  const fast = listFilesOutsideTier("remainder");
  expect(omitted.filter((file) => /^(test\/unit|packages)\//.test(file) || fast.includes(file))).toEqual([]);
  expect(fast).toContain("test/unit/operations/pipeline/plan/joins.test.ts");
});

test("a single file of the fast tier runs there without the rest of its directory", () => {
  const omitted = listFilesOutsideTier("fast").filter((file) => file.startsWith("test/oracle/core/sync/"));
  expect(omitted).not.toContain("test/oracle/core/sync/mixed-zones.test.ts");
  expect(omitted).not.toEqual([]);
});
