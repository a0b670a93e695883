import { expect, onTestFinished, test, vi } from "vitest";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";

test.each(["sid", "experimental"] as const)("a request for OVN from %s fails in the fast tier", (release) => {
  vi.stubEnv("OVSDB_TEST_TIER", "fast");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => ensureOvnRoot(release)).toThrow(`the fast tier cannot use OVN from Debian ${release}`);
});
