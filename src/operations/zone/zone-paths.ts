/** Finds the paths that depend on a zone. */

import { describeCause } from "#analysis/paths/descriptions";
import { listEndZones } from "#analysis/paths/paths";
import { countAllPaths } from "#analysis/paths/summary";
import { listTracedPaths } from "#analysis/reachability/index";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** The paths that start in, end in or cross a zone. The keys are the other zones at their ends, in sorted order. */
export interface ZonePaths {
  /** The number of paths on which all or some traffic arrives. */
  readonly working: ReadonlyMap<string, number>;
  /** The cause of the first path whose result is unknown. */
  readonly unknown: ReadonlyMap<string, string>;
}

/** Evaluates all paths, and selects those that would be affected by the removal of a zone. */
export function findZonePaths(deployment: DeploymentState, name: string): ZonePaths {
  const groups = listTracedPaths(deployment).filter(
    (group) => listEndZones(group).includes(name) || group.crossings.some(({ to }) => to.zone === name),
  );
  const byZone = groupByKeys(groups, (group) =>
    [...new Set(listEndZones(group))].filter((zone) => zone !== name),
  );
  const [working, unknown] = [new Map<string, number>(), new Map<string, string>()];
  for (const [zone, own] of [...byZone].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const count = countAllPaths(own.filter(({ crossings }) => crossings.length > 0));
    const cause = own.find(({ verdict }) => verdict === "unknown")?.causes[0];
    if (count > 0) working.set(zone, count);
    else if (cause !== undefined) unknown.set(zone, describeCause(cause));
  }
  return { working, unknown };
}
