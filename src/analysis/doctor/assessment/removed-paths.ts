/** Keeps the paths with the grade `removed` in a report, because a mute or a selection of checks can omit their finding. */

import type { LossGrade, PathNetwork, PathSet } from "#analysis/paths/paths";
import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";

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
  const removed = (report[REMOVED_PATHS] ?? []).map(({ sources, destinations }) => ({
    sources,
    destinations: new Set(destinations.map(getNetworkKey)),
  }));
  const bySource = groupByKeys(removed, ({ sources }) => sources.map(getNetworkKey));
  return ({ sources, destinations }) =>
    sources.every((from) => {
      const own = bySource.get(getNetworkKey(from)) ?? [];
      return destinations.every((to) => own.some((set) => set.destinations.has(getNetworkKey(to))));
    });
}

function getNetworkKey({ zone, router, switch: name, prefix }: PathNetwork): string {
  return joinKey(zone, router ?? "", name ?? "", prefix);
}
