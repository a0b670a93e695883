import {
  findIncompatibilities,
  isHarmful,
  subtractIncompatibilities,
} from "#analysis/compatibility/compatibility-table";
import { detectReleaseMix } from "#analysis/compatibility/release-mix";
import { isOvnLeftover } from "#analysis/doctor/dry-run/ovn-differences";
import type { PlannedRowChange } from "#analysis/doctor/dry-run/zone-dry-run";
import { dryRunZone } from "#analysis/doctor/dry-run/zone-dry-run";
import { listZoneRows } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { isSignificantChange } from "#analysis/doctor/reporting/pending-changes";
import type { ChangeFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { createLagId } from "#core/model/diagnostics/faults";
import type { DatabaseName } from "#core/model/index";
import type { ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, withMemoization } from "#deployment/state/deployment-state";

/** OVN's controller does not report its release, so only rows can make a finding an error. */
const SEVERITY_BY_HARM = {
  confirmed: "error",
  expected: "warning",
  possible: "warning",
  none: "note",
} as const;

export const releaseIncompatible = defineCheck({
  code: "IC0220",
  leadsTo: "IC0205",
  name: "release-incompatible",
  subject: "interconnection",
  severity: "error",
  degrades: "failure-foreseeable",
  title: "a zone's OVN release is incompatible with another zone, a schema or a feature",
  inChange: {
    // Simulated rows do not show the releases.
    validation: "skip",
    find: findReleaseConflicts,
  },
  find(deployment) {
    const mix = detectReleaseMix(deployment);
    const found = findIncompatibilities({ deployment, mix, listWrites });
    return found.map(({ name, zone, harm, text, hint, fix }) => {
      const state = deployment.zones.get(zone);
      return {
        zone,
        severity: SEVERITY_BY_HARM[harm],
        text: `${text}; ${hint}`,
        rows: state === undefined ? [] : listZoneRows(state),
        key: [name],
        // A release explains pending changes only under OVN's controller.
        faults: harm === "confirmed" && !mix.zones.get(zone)?.runsOwnController ? [createLagId(zone)] : [],
        fix,
      };
    });
  },
});

function listWrites(zone: ZoneState, database: DatabaseName): PlannedRowChange[] {
  if (!isLoaded(zone)) return [];
  return dryRunZone(zone).changes.filter(
    (change) => change.database === database && isSignificantChange(change) && !isOvnLeftover(zone, change),
  );
}

/**
 * Reports the incompatibilities that a change adds or uses. The releases are detected in the current state, because
 * the simulation runs this project's controller in every zone.
 */
function findReleaseConflicts(change: SimulatedChange): ChangeFinding[] {
  const { current, unchanged, after, isControllerOptional } = change;
  const mix = detectReleaseMix(current);
  const added = subtractIncompatibilities(
    withMemoization(after, () =>
      findIncompatibilities({ deployment: after, mix, listWrites: change.listWrites }),
    ),
    withMemoization(unchanged, () => findIncompatibilities({ deployment: unchanged, mix })),
  );
  return added
    .filter(({ harm }) => harm !== "none")
    .map((incompatibility) => ({
      zone: incompatibility.zone,
      // Only warn if the change does not need the zone's controller, as in a repair.
      severity:
        isHarmful(incompatibility) && !isControllerOptional(incompatibility.zone) ? "error" : "warning",
      key: [incompatibility.name],
      text: incompatibility.text,
      rows: [],
      hints: [incompatibility.hint],
    }));
}
