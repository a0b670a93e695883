import { findIncompatibilities } from "#analysis/compatibility/compatibility-table";
import { detectReleaseMix } from "#analysis/compatibility/release-mix";
import { defineCheck } from "#analysis/doctor/framework/check";
import { isOvnLeftover } from "#analysis/doctor/framework/ovn-differences";
import { isSignificantChange } from "#analysis/doctor/framework/pending-changes";
import type { PlannedRowChange } from "#analysis/doctor/framework/zone-dry-run";
import { dryRunZone } from "#analysis/doctor/framework/zone-dry-run";
import { listZoneRows } from "#analysis/doctor/shared/zone-liveness";
import { createLagId } from "#core/model/faults";
import type { DatabaseName } from "#core/model/index";
import type { ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** OVN's controller does not report its release, so only rows can make a finding an error. */
const SEVERITY_BY_HARM = {
  confirmed: "error",
  expected: "warning",
  possible: "warning",
  none: "info",
} as const;

export const releaseIncompatible = defineCheck({
  code: "IC0220",
  leadsTo: "IC0205",
  name: "release-incompatible",
  subject: "interconnection",
  severity: "error",
  degrades: "failure-foreseeable",
  title: "a zone's OVN release is incompatible with another zone, a schema or a feature",
  // Simulated rows do not show the releases. See `findReleaseConflicts`.
  validation: "skip",
  requires: ["icNb", "icSb"],
  find(deployment) {
    const found = findIncompatibilities({ deployment, mix: detectReleaseMix(deployment), listWrites });
    return found.map(({ name, zone, harm, text, hint, fix }) => {
      const state = deployment.zones.get(zone);
      return {
        zone,
        severity: SEVERITY_BY_HARM[harm],
        text: `${text}; ${hint}`,
        rows: state === undefined ? [] : listZoneRows(state),
        key: [name],
        faults: harm === "confirmed" ? [createLagId(zone)] : [],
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
