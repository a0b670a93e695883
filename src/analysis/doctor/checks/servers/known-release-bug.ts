import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { hasStatefulAcls } from "#analysis/routing/switch-acls";
import { createLagId } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";
import { getZoneFilter, nbGlobalRef, switchRef } from "#core/model/index";
import { NORTHD_BEHAVIORS } from "#core/model/releases/release-table";
import type { Behavior } from "#core/model/releases/releases";
import { findNextChange, getNorthdVersion, versionHasBehavior } from "#core/model/releases/releases";
import { findMarkedTransitSwitch, listAttachedRouters } from "#core/model/transit/transit-ports";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import { ADVERTISE_OPTION, BLACKLIST_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { detectController } from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

interface KnownBug {
  /** The behavior of the releases that contain the fix. */
  readonly fixed: Behavior;
  /** The symptom of the bug. In the message, this text follows the subject, ovn-ic or ovn-northd. */
  readonly text: string;
  /** Returns the rows that trigger the bug. */
  readonly rows: (zone: LoadedZone) => readonly RowRef[];
  /** Set if the bug keeps routes out of IC-SB, so that their paths wait for the controller in vain. */
  readonly omitsRoutes?: true;
}

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    fixed: "ipv6-deny-list-matches-address",
    text: "matches IPv6 deny list entries incorrectly, and denies unrelated IPv6 prefixes of equal or greater length",
    rows: ({ view }) =>
      getZoneFilter(view, BLACKLIST_OPTION).list.prefixes.some(({ family }) => family === 6)
        ? [nbGlobalRef(view)]
        : [],
  },
  {
    fixed: "advertises-every-router",
    text: "advertises the routes of only one of the zone's routers on a transit switch",
    rows: ({ view }) =>
      ADVERTISE_OPTION.get(view)
        ? [...view.nb.Logical_Switch]
            .filter((ls) => listAttachedRouters(view, TRANSIT_SWITCH_KEY.get(ls) ?? "").length > 1)
            .map(switchRef)
        : [],
    omitsRoutes: true,
  },
  {
    fixed: "untracked-switch-ports",
    text: "drops the replies from other zones if a switch has stateful ACLs and a port of type switch",
    rows: ({ view }) => {
      const links = view.nbIndexes.switchPortByType.find("switch");
      if (!links.some((port) => findMarkedTransitSwitch(view, port))) return [];
      const switches = new Set(links.flatMap((port) => findPortSwitch(view, port) ?? []));
      return [...switches].filter((ls) => hasStatefulAcls(view, ls)).map(switchRef);
    },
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
  findIn: (zone) => findBugs(zone),
  // Write commands skip the checks of servers, so a new trigger needs its own warning.
  inChange: {
    *find({ current, after }) {
      for (const zone of after.loadedZones.values()) {
        const now = current.loadedZones.get(zone.name) ?? zone;
        const known = new Set([...findBugs(now)].map(({ text }) => text));
        for (const bug of findBugs(zone, now))
          if (!known.has(bug.text)) yield { ...bug, severity: "warning" };
      }
    },
  },
});

/**
 * Reports the known bugs that a zone's configuration triggers.
 *
 * @param controlled the zone from which the controller's release is detected. If `zone` is simulated, pass
 * the zone as it was read, because a simulation always runs this project's controller.
 */
function* findBugs(zone: LoadedZone, controlled = zone): Generator<Finding> {
  for (const { fixed, text, rows, omitsRoutes } of KNOWN_BUGS) {
    const isInNorthd = fixed in NORTHD_BEHAVIORS;
    const release = isInNorthd ? getNorthdVersion(zone.view) : detectController(controlled).release;
    if (release === null) continue;
    const found = versionHasBehavior(release, fixed) ? [] : rows(zone);
    if (found.length === 0) continue;
    const names = found.map(({ name }) => name).join(", ");
    yield {
      zone: zone.name,
      text: `ovn-northd is from OVN ${release}; ${isInNorthd ? "" : "if ovn-ic is from the same release, "}it ${text} (${names}); fixed in ${findNextChange(release, fixed)}`,
      rows: found,
      key: [fixed],
      faults: omitsRoutes ? [createLagId(zone.name)] : [],
      fix: [],
    };
  }
}
