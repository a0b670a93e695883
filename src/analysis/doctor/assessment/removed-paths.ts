/** Keeps the paths with the grade `removed` in a report, because a mute or a selection of checks can omit their finding. */

import { PathDivider } from "#analysis/paths/path-divider";
import type { LossGrade, PathSet } from "#analysis/paths/paths";

/** A symbol keeps the paths out of JSON. */
const REMOVED_PATHS = Symbol("removedPaths");

interface TrackedReport {
  readonly [REMOVED_PATHS]?: readonly PathSet[];
}

/** Returns the member with which a report keeps the removed paths among `losses`. */
export function noteRemovedPaths(losses: readonly (PathSet & { readonly grade: LossGrade })[]): object {
  const removed = losses.filter(({ grade }) => grade === "removed");
  return removed.length === 0 ? {} : { [REMOVED_PATHS]: removed };
}

/** Returns a function that checks whether all paths of a set have the grade `removed` in a report. */
export function createRemovalTest(report: object & TrackedReport): (set: PathSet) => boolean {
  const removed = new PathDivider(report[REMOVED_PATHS] ?? []);
  return (set) => removed.subtract(set).length === 0;
}
