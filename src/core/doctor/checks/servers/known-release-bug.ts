import type { ZoneCheck } from "#core/doctor/framework/check";
import type { RowRef } from "#core/model/index";
import { getZoneFilter, isTrue, nbGlobalRef, routerRef } from "#core/model/index";
import type { LoadedZone } from "#core/state/fleet-state";
import { compareNatural } from "#core/util/natural-order";

interface KnownBug {
  /** The first release of each branch that is without it; later branches never had it. */
  readonly fixedIn: readonly string[];
  /** What its controller does wrong, as the end of a sentence. */
  readonly text: string;
  /** The rows by which it comes to that. */
  readonly rows: (zone: LoadedZone) => readonly RowRef[];
}

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    fixedIn: ["24.03.8", "26.03.0"],
    text: "inserts the learned routes of a router that is disabled again and again, without end",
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
    // Seen in 23.03, and not in 26.03; of what lies between nothing is said.
    fixedIn: ["24.03.0"],
    text: "takes an IPv6 entry of the zone's deny list for all IPv6 prefixes that are no shorter",
    rows: ({ view }) =>
      getZoneFilter(view, "ic-route-blacklist").list.prefixes.some(({ family }) => family === 6)
        ? [nbGlobalRef(view)]
        : [],
  },
  {
    fixedIn: ["24.09.0"],
    text: "does not know ic-route-denylist, only its old name ic-route-blacklist, and so denies nothing",
    rows: ({ view }) => {
      const isSet = (option: string) => getZoneFilter(view, option).list.exists;
      return isSet("ic-route-denylist") && !isSet("ic-route-blacklist") ? [nbGlobalRef(view)] : [];
    },
  },
];

/** OVN's ovn-ic does not report its release, so this check assumes that it matches ovn-northd's. */
export const knownReleaseBug: ZoneCheck = {
  code: "IC0912",
  name: "known-release-bug",
  severity: "warning",
  title: "a release of OVN has a fault that matters here",
  *findIn(zone) {
    const release = /^\d+\.\d+\.\d+/.exec(zone.view.options.get("northd_internal_version") ?? "")?.[0];
    if (release === undefined) return;
    for (const [i, { fixedIn, text, rows }] of KNOWN_BUGS.entries()) {
      const found = isFixedIn(release, fixedIn) ? [] : rows(zone);
      if (found.length === 0) continue;
      const names = found.map(({ name }) => name).join(", ");
      yield {
        zone: zone.name,
        text: `ovn-northd is of OVN ${release}; the ovn-ic that came with it, if that is what runs, ${text} (${names}): mended in ${fixedIn.join(" and ")}`,
        rows: found,
        key: `${zone.name} ${i}`,
        fix: [],
      };
    }
  },
};

/** Whether a release is a later one of a branch in which it was mended, or of a branch after all of these. */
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

/** Whether a release is another one or a later one. */
function isAtLeast(release: string, other: string): boolean {
  return compareNatural(release, other) >= 0;
}
