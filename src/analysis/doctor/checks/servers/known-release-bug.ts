import { defineCheck } from "#analysis/doctor/framework/check";
import type { RowRef } from "#core/model/index";
import { getZoneFilter, nbGlobalRef, routerRef } from "#core/model/index";
import type { ControllerBehavior } from "#core/model/releases";
import { findNextChange } from "#core/model/releases";
import { BLACKLIST_OPTION, LEARN_OPTION } from "#core/schema/keys/index";
import { detectController, hasControllerBehavior } from "#deployment/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

interface KnownBug {
  /** The behavior of the releases that contain the fix. */
  readonly fixed: ControllerBehavior;
  /** The symptom of the bug. In the message, this text follows the subject "ovn-ic". */
  readonly text: string;
  /** Returns the rows that trigger the bug. */
  readonly rows: (zone: LoadedZone) => readonly RowRef[];
}

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    fixed: "stable-routes-on-disabled-router",
    text: "reinserts the learned routes of a disabled router in an endless loop",
    rows: ({ view }) =>
      LEARN_OPTION.get(view)
        ? [...view.nb.Logical_Router]
            .filter(
              ({ _uuid: uuid, enabled }) => enabled === false && view.icSbIndexes.portByRouter.has(uuid),
            )
            .map(routerRef)
        : [],
  },
  {
    fixed: "ipv6-deny-list-matches-address",
    text: "matches IPv6 deny list entries incorrectly, and denies unrelated IPv6 prefixes of equal or greater length",
    rows: ({ view }) =>
      getZoneFilter(view, BLACKLIST_OPTION).list.prefixes.some(({ family }) => family === 6)
        ? [nbGlobalRef(view)]
        : [],
  },
];

/**
 * OVN's ovn-ic does not report its version, so this check assumes that ovn-ic and ovn-northd are from the
 * same release.
 */
export const knownReleaseBug = defineCheck({
  code: "IC0912",
  name: "known-release-bug",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a known bug in the zone's OVN release affects this configuration",
  *findIn(zone) {
    const { release } = detectController(zone);
    if (release === null) return;
    for (const { fixed, text, rows } of KNOWN_BUGS) {
      const found = hasControllerBehavior(zone, fixed) ? [] : rows(zone);
      if (found.length === 0) continue;
      const names = found.map(({ name }) => name).join(", ");
      yield {
        zone: zone.name,
        text: `ovn-northd is from OVN ${release}; if ovn-ic is from the same release, it ${text} (${names}); fixed in ${findNextChange(release, fixed)}`,
        rows: found,
        key: [fixed],
        fix: [],
      };
    }
  },
});
