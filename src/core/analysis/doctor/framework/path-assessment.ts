/** Combines the findings of the checks with the reachability analysis, which decides whether traffic is lost. */

import { analyzeReachability, isBroken, summarizeReachability } from "#core/analysis/reachability/index";
import type { PathGroup, PathNetwork, PathSet } from "#core/analysis/reachability/paths";
import type { CausePaths, PathCounts } from "#core/analysis/reachability/summary";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { groupByKeys } from "#core/model/index";
import type { DoctorCheck, PathCheck } from "./check.ts";
import { findExplanation } from "./path-explanations.ts";
import type { DoctorProblem } from "./problem.ts";
import { toProblem } from "./problem.ts";

interface CheckResults {
  readonly checks: readonly DoctorCheck[];
  /** The problems that the checks have found, with each cause before its effects. */
  readonly problems: readonly DoctorProblem[];
  /** The keys of the pending changes, by problem ID. */
  readonly pending: ReadonlyMap<string, readonly string[]>;
  /** If given, only these paths can count as broken. */
  readonly earlierPaths: readonly PathSet[] | undefined;
}

interface PathAssessment extends Pick<CheckResults, "problems" | "pending"> {
  readonly counts: PathCounts;
  readonly brokenPaths: readonly PathSet[];
}

/**
 * Adds one problem for each fault that breaks paths, and corrects the severity of the other problems. A problem that
 * explains a broken path is an error, unless it is a change on its way; the path then shares its severity and waits
 * for the same changes. A predicted loss that the analysis refutes is a warning.
 */
export function assessPaths(fleet: FleetState, check: PathCheck, results: CheckResults): PathAssessment {
  const { groups: found, unreadZones } = analyzeReachability(fleet);
  const { groups, brokenPaths } = confirmPaths(found, results.earlierPaths);
  const { counts, causes } = summarizeReachability({ groups });
  const pending = new Map(results.pending);
  const isPending = ({ id }: DoctorProblem) => results.pending.has(id);
  const faults = new Map<DoctorProblem | CausePaths, [CausePaths, ...CausePaths[]]>();
  for (const cause of causes.filter(({ verdict }) => verdict === "broken")) {
    const ends = cause.paths.flatMap(listEnds);
    const zones = new Set([cause.zone, ...ends.map(({ zone }) => zone)]);
    const fault = findExplanation(cause, zones, results.problems, isPending) ?? cause;
    const known = faults.get(fault);
    if (known === undefined) faults.set(fault, [cause]);
    else known.push(cause);
  }
  const added = [...faults].map(([fault, own]) => {
    if ("cause" in fault) return toProblem(check, check.describePaths(own, undefined));
    const finding = check.describePaths(own, fault);
    const severity = isPending(fault) ? fault.severity : "error";
    const problem = toProblem(check, {
      ...finding,
      zone: fault.zone ?? finding.zone,
      severity,
      key: fault.id,
    });
    const changes = pending.get(fault.id);
    if (changes !== undefined) pending.set(problem.id, changes);
    return problem;
  });
  const predicting = new Set(results.checks.flatMap(({ code, predictsLoss }) => (predictsLoss ? code : [])));
  const corrected = results.problems.map((problem): DoctorProblem => {
    if (faults.has(problem)) return isPending(problem) ? problem : { ...problem, severity: "error" };
    // The paths that start in a zone that was not read are not evaluated.
    const isPrediction = problem.severity === "error" && predicting.has(problem.code);
    return isPrediction && unreadZones.length === 0 && isLossRefuted(problem, groups)
      ? { ...problem, severity: "warning" }
      : problem;
  });
  return { problems: [...corrected, ...added], pending, counts, brokenPaths };
}

/**
 * Checks whether the paths of a problem's router, or else of its zone, are known to work. A blocked path refutes
 * nothing, because a check can show that a drop policy or a filter stops more traffic than intended.
 */
function isLossRefuted({ zone, rows }: DoctorProblem, groups: readonly PathGroup[]): boolean {
  const router = zone === null ? undefined : rows.find(({ table }) => table === "Logical_Router")?.name;
  const isOwn = (end: PathNetwork) =>
    end.zone === (zone ?? end.zone) && end.router === (router ?? end.router);
  const own = groups.filter(
    (group) => listEnds(group).some(isOwn) || group.causes.some((cause) => cause.zone === zone),
  );
  return (
    own.some(({ verdict }) => verdict === "reachable") &&
    own.every(({ verdict }) => verdict === "reachable" || verdict === "not-connected")
  );
}

/** Returns one source and one destination, which represent the zones and routers of a set. */
function listEnds({ sources, destinations }: PathSet): PathNetwork[] {
  return [...sources.slice(0, 1), ...destinations.slice(0, 1)];
}

/**
 * Changes the verdict of a broken group to unknown if none of its paths was broken earlier. While routes keep
 * changing, each observation has other paths whose routes are on their way.
 */
function confirmPaths(all: readonly PathGroup[], earlier: readonly PathSet[] | undefined) {
  if (earlier === undefined)
    return { groups: all, brokenPaths: all.filter(({ verdict }) => isBroken(verdict)) };
  const getKey = (set: PathSet) => JSON.stringify(listEnds(set).map(({ zone, router }) => [zone, router]));
  const earlierByRouters = groupByKeys(earlier, (set) => [getKey(set)]);
  const brokenPaths: PathSet[] = [];
  const groups = all.map((group): PathGroup => {
    if (!isBroken(group.verdict)) return group;
    const common = (earlierByRouters.get(getKey(group)) ?? []).flatMap((set) => intersectPaths(group, set));
    for (const set of common) brokenPaths.push(set);
    return common.length > 0 ? group : { ...group, verdict: "unknown", causes: [] };
  });
  return { groups, brokenPaths };
}

/** Returns the common paths of two sets between the same routers, as a list of at most one set. */
function intersectPaths(one: PathSet, other: PathSet): PathSet[] {
  const intersect = (end: keyof PathSet) => {
    const prefixes = new Set(other[end].map(({ prefix }) => prefix));
    return one[end].filter(({ prefix }) => prefixes.has(prefix));
  };
  const sources = intersect("sources");
  const destinations = sources.length === 0 ? [] : intersect("destinations");
  return destinations.length === 0 ? [] : [{ sources, destinations }];
}
