/** Counts paths by verdict, by pair of zones and by cause. */

import { joinKey } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type {
  LossGrade,
  PathCause,
  PathGroup,
  PathNetwork,
  PathSet,
  PathVerdict,
  Reachability,
} from "./paths.ts";
import { compareNetworks, countPaths, getCauseKey, isLocalPath, PATH_VERDICTS } from "./paths.ts";

/** The number of paths that have each verdict. */
export type PathCounts = Readonly<Record<PathVerdict, number>>;

/** The number of paths that deliver less than before, by grade. */
export type LossCounts = Readonly<Record<LossGrade, number>>;

/** The paths from the networks of one zone to the networks of another. */
export interface ZonePairPaths {
  readonly from: string;
  readonly to: string;
  readonly counts: PathCounts;
}

/** A cause with the paths that it affects. The text and the `trace` arguments are those of the first path. */
export interface CausePaths extends PathCause {
  readonly pathCount: number;
  readonly paths: readonly PathSet[];
}

/** The result of `summarizeReachability`. */
export interface ReachabilitySummary {
  readonly counts: PathCounts;
  /** The pairs of zones that have a path, sorted by name. */
  readonly zonePairs: readonly ZonePairPaths[];
  /**
   * The causes that decide the verdict of a path, sorted by severity and then by the number of paths. A path can
   * have several causes.
   */
  readonly causes: readonly CausePaths[];
}

/**
 * Counts the paths, and groups them by pair of zones and by cause. The order of the result does not depend on the
 * order of the rows.
 *
 * @example
 * const { counts, causes } = summarizeReachability(analyzeReachability(deployment));
 * if (counts.broken > 0) console.log(causes[0]?.text);
 */
export function summarizeReachability(reachability: Pick<Reachability, "groups">): ReachabilitySummary {
  requireArguments([reachability], {
    reachability: is.having("the result of analyzeReachability", "groups"),
  });
  const { groups } = reachability;
  const sorted = sortPathSets(groups);
  const pairs = groupByKeys(sorted, (group) => [joinKey(...getZones(group))]);
  const zonePairs = [...pairs.values()].map((own) => {
    const [from, to] = getZones(own[0]);
    return { from, to, counts: countByVerdict(own) };
  });
  return { counts: countByVerdict(groups), zonePairs, causes: groupByCause(sorted) };
}

/** Returns the number of paths in several sets. */
export function countAllPaths(sets: readonly PathSet[]): number {
  return sets.reduce((sum, set) => sum + countPaths(set), 0);
}

/** Sorts the networks of each set, and the sets by their zones and their first networks. */
export function sortPathSets<T extends PathSet>(sets: readonly T[]): T[] {
  // Many sets share a list of networks.
  const lists = new Map<readonly PathNetwork[], readonly PathNetwork[]>();
  const sortList = (list: readonly PathNetwork[]) =>
    getOrCreate(lists, list, () => list.toSorted(compareNetworks));
  return sets
    .map((set) => ({ ...set, sources: sortList(set.sources), destinations: sortList(set.destinations) }))
    .sort(comparePathSets);
}

function comparePathSets(left: PathSet, right: PathSet): number {
  for (const field of ["zone", "router", "prefix"] as const)
    for (const end of ["sources", "destinations"] as const) {
      const order = compareNatural(left[end][0]?.[field] ?? "", right[end][0]?.[field] ?? "");
      if (order !== 0) return order;
    }
  return 0;
}

function getZones(set: PathSet | undefined): [from: string, to: string] {
  return [set?.sources[0]?.zone ?? "", set?.destinations[0]?.zone ?? ""];
}

/** Returns the number of paths that have each verdict. */
export function countByVerdict(groups: readonly PathGroup[]): PathCounts {
  const counts = {
    broken: 0,
    "partly-broken": 0,
    unknown: 0,
    blocked: 0,
    "not-connected": 0,
    peer: 0,
    reachable: 0,
  };
  for (const group of groups) counts[group.verdict] += countPaths(group);
  return counts;
}

/** Returns the member with which a report shows that its counts include local paths. */
export function noteLocalPaths(groups: readonly PathGroup[]): { readonly hasLocalPaths?: true } {
  return groups.some(isLocalPath) ? { hasLocalPaths: true } : {};
}

/** Returns the number of paths that have each grade. */
export function countByGrade(losses: readonly (PathSet & { readonly grade: LossGrade })[]): LossCounts {
  const counts = { closed: 0, removed: 0, unknown: 0, narrowed: 0, retired: 0 };
  for (const loss of losses) counts[loss.grade] += countPaths(loss);
  return counts;
}

function groupByCause(groups: readonly PathGroup[]): CausePaths[] {
  const found = new Map<string, { cause: PathCause; paths: PathSet[] }>();
  for (const { sources, destinations, causes } of groups)
    for (const cause of causes.filter(({ verdict }) => verdict === causes[0]?.verdict)) {
      const entry = getOrCreate(found, getCauseKey(cause), () => ({ cause, paths: [] }));
      entry.paths.push({ sources, destinations });
    }
  return [...found.values()]
    .map(({ cause, paths }) => ({ ...cause, pathCount: countAllPaths(paths), paths }))
    .sort(
      (left, right) =>
        PATH_VERDICTS.indexOf(left.verdict) - PATH_VERDICTS.indexOf(right.verdict) ||
        right.pathCount - left.pathCount,
    );
}
