import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import type { RowRef } from "#core/model/index";
import { detectController, getZoneFilter, isTrue, nbGlobalRef, routerRef } from "#core/model/index";
import { compareNatural } from "#core/util/natural-order";

interface KnownBug {
  /**
   * For each release branch, the first release that contains the fix. The list is sorted from oldest to
   * newest. Branches that are newer than all listed releases do not have the bug.
   */
  readonly fixedIn: readonly string[];
  /** The symptom of the bug. In the message, this text follows the subject "ovn-ic". */
  readonly text: string;
  /** Returns the rows that trigger the bug. */
  readonly rows: (zone: LoadedZone) => readonly RowRef[];
}

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    fixedIn: ["24.03.8", "26.03.0"],
    text: "reinserts the learned routes of a disabled router in an endless loop",
    rows: ({ view }) =>
      isTrue(view.options.get("ic-route-learn"))
        ? [...view.nb.Logical_Router]
            .filter(
              ({ _uuid: uuid, enabled }) => enabled === false && view.icSbIndexes.portByRouter.has(uuid),
            )
            .map(routerRef)
        : [],
  },
  {
    // This bug occurs in 23.03 but not in 26.03. Releases from 24.03 to 25.09 have not been tested, so the
    // check does not warn about them.
    fixedIn: ["24.03.0"],
    text: "ignores the address of an IPv6 deny list entry, and denies every IPv6 prefix of equal or greater length",
    rows: ({ view }) =>
      getZoneFilter(view, "ic-route-blacklist").list.prefixes.some(({ family }) => family === 6)
        ? [nbGlobalRef(view)]
        : [],
  },
];

/**
 * OVN's ovn-ic does not report its version, so this check assumes that ovn-ic and ovn-northd are from the
 * same release.
 */
export const knownReleaseBug: ZoneCheck = {
  code: "IC0912",
  name: "known-release-bug",
  severity: "warning",
  title: "a known bug in the zone's OVN release affects this configuration",
  *findIn(zone) {
    const { release } = detectController(zone.view);
    if (release === null) return;
    for (const [i, { fixedIn, text, rows }] of KNOWN_BUGS.entries()) {
      const found = isFixedIn(release, fixedIn) ? [] : rows(zone);
      if (found.length === 0) continue;
      const names = found.map(({ name }) => name).join(", ");
      yield {
        zone: zone.name,
        text: `ovn-northd is from OVN ${release}; if ovn-ic is from the same release, it ${text} (${names}); fixed in ${fixedIn.join(" and ")}`,
        rows: found,
        key: `${zone.name} ${i}`,
        fix: [],
      };
    }
  },
};

/**
 * Returns whether a release contains a bug fix. If `fixedIn` lists a release on the same branch, that release
 * and later ones contain the fix. Branches that are newer than all branches in `fixedIn` also contain the
 * fix.
 */
function isFixedIn(release: string, fixedIn: readonly string[]): boolean {
  const last = fixedIn.at(-1) ?? "";
  if (isAtLeast(release, last)) return true;
  return fixedIn.some(
    (one) => getReleaseBranch(one) === getReleaseBranch(release) && isAtLeast(release, one),
  );
}

function getReleaseBranch(release: string): string {
  return release.split(".").slice(0, 2).join(".");
}

function isAtLeast(release: string, other: string): boolean {
  return compareNatural(release, other) >= 0;
}
