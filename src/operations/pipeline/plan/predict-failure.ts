/** Predicts whether the monitor will report the result of a change as failed, which pages. */

import { findCutOffZones } from "#analysis/doctor/index";
import { countAllPaths } from "#analysis/paths/summary";
import type { PathPrediction } from "#analysis/reachability/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { formatNameList } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Returns the reason for the failure, or null if none is expected.
 *
 * @param unscoped the current state, with all routing domains that were read
 * @param errorCodes the checks that report a new error in `after`
 */
export function predictFailure(
  unscoped: DeploymentState,
  after: DeploymentState,
  paths: PathPrediction | null,
  errorCodes: readonly string[],
): string | null {
  if (errorCodes.length > 0) return `the change causes ${formatNameList(errorCodes)}`;
  const losses = paths?.changes.flatMap(({ grade, ...change }) => (grade ? { ...change, grade } : [])) ?? [];
  if (losses.length === 0) return null;
  const closed = countAllPaths(losses.filter(({ grade }) => grade === "closed"));
  if (closed > 0) return `the change closes ${formatCountedNoun(closed, "path")}`;
  // Only the affected routing domains were evaluated. A zone's ports in the others are assumed to work.
  const { groups } = analyzeReachability(after);
  const evaluated = new Set([
    ...groups.flatMap(({ transits }) => transits),
    ...losses.flatMap(({ removedCrossings }) => removedCrossings.map(({ transit }) => transit)),
  ]);
  const { ic, zones, scope } = unscoped;
  // Likewise, a zone is assumed to have a path in the domains that were not read.
  if (scope !== null && scope.transitCount > evaluated.size) return null;
  const cutOff = findCutOffZones({ scope: null, loadedZones: after.loadedZones }, losses, groups).filter(
    (zone) =>
      ic.icSbIndexes.portByZone
        .find(zones.get(zone)?.row?._uuid)
        .every((port) => evaluated.has(port.transit_switch)),
  );
  return cutOff.length === 0 ? null : `no path of ${formatNameList(cutOff)} remains`;
}
