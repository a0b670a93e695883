import { expect } from "vitest";
import { isSplitByRelease } from "../tiers.ts";
import type { OvnRelease } from "./programs/ovn-releases.ts";
import { isStableRelease, OVN_RELEASES } from "./programs/ovn-releases.ts";

/**
 * Returns the releases on which the current test file runs. The comma-separated list OVSDB_TEST_RELEASES
 * replaces `defaults`; `npm run test:long` sets it to all releases. A file that `tiers.ts` splits by release
 * gets only the releases of the current tier.
 *
 * @throws RangeError if OVSDB_TEST_RELEASES contains an unknown release
 * @example describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) => {});
 */
export function selectReleases(...defaults: OvnRelease[]): OvnRelease[] {
  const releases = process.env.OVSDB_TEST_RELEASES?.split(",").map(parseRelease) ?? defaults;
  const tier = process.env.OVSDB_TEST_TIER ?? "all";
  if (tier === "all" || !isSplitByRelease(expect.getState().testPath ?? "")) return releases;
  return releases.filter((release) => isStableRelease(release) === (tier === "fast"));
}

function parseRelease(name: string): OvnRelease {
  const release = OVN_RELEASES.find((known) => known === name);
  if (release !== undefined) return release;
  throw new RangeError(
    `unknown release "${name}" in OVSDB_TEST_RELEASES: expected ${OVN_RELEASES.join(", ")}`,
  );
}
