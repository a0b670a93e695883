/** Decides which broken paths fail `status` and `doctor`, whatever the severity of their findings. */

import { listSummarizedPaths } from "../doctor/assessment/broken-paths.ts";
import { createRemovalTest } from "../doctor/assessment/removed-paths.ts";
import type { DoctorReport } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import { isLocalPath, listEndZones } from "../paths/paths.ts";

type Findings = Pick<DoctorReport, "findings">;

/**
 * Returns the member `hasFailingPaths` of a status. See `DeploymentStatus` for the rule.
 *
 * @param report must omit the muted findings, and those of unselected checks, tenants and zones
 * @param zones a path counts if it has an end in one of these zones, or if its fault is in one. Default: all.
 */
export function noteFailingPaths(
  report: Findings,
  zones: readonly string[] = [],
): { readonly hasFailingPaths?: true } {
  return hasFailingPaths(report, zones) ? { hasFailingPaths: true } : {};
}

function hasFailingPaths(report: Findings, zones: readonly string[]): boolean {
  const breaking = report.findings.filter(({ paths }) => paths !== undefined);
  if (breaking.some(({ severity }) => severity === "error")) return true;
  // A loss that is not an error is removed or narrowed.
  const others = breaking.filter(({ paths, grade }) => !paths?.isWaiting && grade === undefined);
  if (others.length === 0) return false;
  const isRemoved = createRemovalTest(report);
  const isSelected = (own: readonly string[]) =>
    zones.length === 0 || own.some((zone) => zones.includes(zone));
  return others.some((finding) =>
    listSummarizedPaths(finding.paths).some(
      (set) =>
        !isLocalPath(set) &&
        isSelected([...listEndZones(set), ...listFindingZones(finding)]) &&
        !isRemoved(set),
    ),
  );
}
