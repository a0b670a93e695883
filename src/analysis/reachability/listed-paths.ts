/** Grades the paths that are known to have worked, if the rows with which they worked are not known. */

import { PathDivider } from "#analysis/paths/path-divider";
import type {
  LossGrade,
  PathCause,
  PathGroup,
  PathNetwork,
  PathSet,
  PathVerdict,
  TransportProtocol,
} from "#analysis/paths/paths";
import { getCauseKey, getNetworkKey, listEndZones, PROTOCOLS } from "#analysis/paths/paths";
import { ignoreUnknownColumns } from "#analysis/paths/simulated-result";
import { deliversAll, deliversAny, mayDeliver } from "#analysis/paths/total-loss";
import { omitObservedFaults } from "#analysis/trace/index";
import { groupByKeys } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import {
  listDrainedZones,
  listUnavailableDatabases,
  withMemoizationInSteps,
} from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { EndGroup } from "./ends/end-groups.ts";
import { listEndGroups } from "./ends/end-groups.ts";
import { isSource } from "./ends/networks.ts";
import { selectForbiddenPaths } from "./losses/forbidden-traffic.ts";
import { endsAtStoppedVms, selectGrade } from "./losses/grader.ts";
import { getDomainGroups, hasPaths, listPathTransits, probePair } from "./probed-paths.ts";
import { TrafficClassifier } from "./probes/traffic-classes.ts";
import { buildPathGroups } from "./reachability.ts";

/** Paths that have worked. */
export interface ListedPaths extends PathSet {
  readonly transits: readonly string[];
  /** Set if only some traffic worked: the protocols of that traffic, and the keys of the causes that stopped the rest. */
  readonly partial?:
    | { readonly protocols: readonly TransportProtocol[]; readonly causes: readonly string[] }
    | undefined;
  /** Set if a comparison with the rows has shown a loss, which the list alone may not show. */
  readonly lost?:
    | { readonly grade: LossGrade; readonly causes: readonly { readonly key: string }[] }
    | undefined;
}

/** The current state of some listed paths. */
export interface GradedPaths<T> extends PathSet {
  readonly listed: T;
  /** `isolated` means that an assertion forbids the lost traffic. */
  readonly grade: LossGrade | "working" | "isolated";
  readonly after: PathVerdict | null;
  readonly hasDrainedEnd: boolean;
  readonly transits: readonly string[];
  readonly causes: readonly PathCause[];
}

const ALL_PROTOCOLS: readonly TransportProtocol[] = ["tcp", "udp"];

/** Lists the paths that deliver any traffic, or would do so if their tunnels were up. */
export function listWorkingPaths(groups: readonly PathGroup[]): ListedPaths[] {
  return groups.filter(mayDeliver).map((group) => {
    const { sources, destinations, transits, causes } = group;
    if (deliversAll(group)) return { sources, destinations, transits };
    const partial = { protocols: listProtocols(group), causes: causes.map(getCauseKey).sort() };
    return { sources, destinations, transits, partial };
  });
}

/**
 * Traces the listed paths, and grades them by the rules of a comparison. A path that no longer exists is retired.
 * Without the earlier rows, a loss shows only if it stops a whole protocol between two networks.
 */
export function* gradeListedPaths<T extends ListedPaths>(
  deployment: DeploymentState,
  list: readonly T[],
): Steps<GradedPaths<T>[]> {
  const state = omitObservedFaults(omitIgnoredOptions(deployment.withOptionalIc()));
  return yield* withMemoizationInSteps(state, gradeAll(state, list));
}

interface TracedPaths extends PathGroup {
  readonly ends: readonly [from: EndGroup, to: EndGroup];
}

function* gradeAll<T extends ListedPaths>(
  state: DeploymentState,
  list: readonly T[],
): Steps<GradedPaths<T>[]> {
  const current = new PathDivider(yield* tracePaths(state, list));
  const drained = listDrainedZones(state);
  const graded: GradedPaths<T>[] = [];
  for (const listed of list) {
    const hasDrainedEnd = listEndZones(listed).some((zone) => drained.includes(zone));
    for (const { match, ...paths } of current.divide(listed)) {
      const { transits } = match ?? listed;
      const base = { ...paths, listed, hasDrainedEnd, transits, after: match?.verdict ?? null, causes: [] };
      if (match) for (const part of gradeTraced(state, base, match)) graded.push(part);
      else
        graded.push({
          ...base,
          grade: hasDrainedEnd || isKnownAbsence(state, listed) ? "retired" : "unknown",
        });
    }
    yield;
  }
  return graded;
}

/** Traces each pair separately, because the causes of a shared result describe only its first destination. */
function* tracePaths(state: DeploymentState, list: readonly ListedPaths[]): Steps<TracedPaths[]> {
  const ends = getDomainGroups(state).flatMap(({ domains }) => listEndGroups(domains));
  const byNetwork = groupByKeys(ends, ({ networks }) => networks.map(getNetworkKey));
  const findEnds = (networks: readonly PathNetwork[]) =>
    networks.flatMap((network) => byNetwork.get(getNetworkKey(network)) ?? []);
  const states = [[0, state]] as const;
  const traced: TracedPaths[] = [];
  for (const [from, own] of groupByKeys(list, ({ sources }) => [...new Set(findEnds(sources))])) {
    if (!from.states.some((end) => end && isSource(end))) continue;
    const classifier = new TrafficClassifier(from.family);
    for (const to of new Set(own.flatMap(({ destinations }) => findEnds(destinations)))) {
      if (to.family !== from.family || !hasPaths(from, to, states)) continue;
      const pair = probePair(classifier, { transits: listPathTransits(from, to), from, to }, states);
      for (const group of buildPathGroups([pair], 0))
        traced.push({ ...ignoreUnknownColumns(group), ends: [from, to] });
      yield;
    }
  }
  return traced;
}

/** Checks whether the databases that would show a missing path were read. */
function isKnownAbsence(state: DeploymentState, paths: PathSet): boolean {
  const unavailable = listUnavailableDatabases(state);
  // An unread zone can lack its name.
  const isUnread = (name: string) =>
    state.zones.has(name) ? state.zones.get(name)?.kind === "unread" : unavailable.length > 0;
  return state.hasIc && !listEndZones(paths).some(isUnread);
}

function gradeTraced<T extends ListedPaths>(
  state: DeploymentState,
  paths: Omit<GradedPaths<T>, "grade">,
  group: TracedPaths,
): GradedPaths<T>[] {
  const { partial, lost } = paths.listed;
  const remaining = listProtocols(group);
  const protocols = (partial?.protocols ?? ALL_PROTOCOLS).filter((own) => !remaining.includes(own));
  const losesProtocol = protocols.length > 0 || !deliversAny(group);
  const recorded = group.causes.filter((cause) => lost?.causes.some(({ key }) => key === getCauseKey(cause)));
  // A path that was never fully reachable is repaired when the causes of its loss are gone.
  const isStillLost = lost !== undefined && !deliversAll(group) && (!partial || recorded.length > 0);
  if (!losesProtocol && !isStillLost) return [{ ...paths, grade: "working" }];
  const added = group.causes.filter((cause) => !partial?.causes.includes(getCauseKey(cause)));
  const causes = [recorded, added].find(({ length }) => length > 0) ?? group.causes;
  const grade = selectGrade({
    isEndRetired: paths.hasDrainedEnd || (recorded.length === 0 && mayBeRetired(causes)),
    isConnectionRemoved: lost?.grade === "removed",
    isUnknown: causes.some(({ verdict }) => verdict === "unknown"),
    losesProtocol: losesProtocol || lost?.grade !== "narrowed",
    lacksRunningVm: endsAtStoppedVms([state, state], causes),
    isRemainderUnknown: false,
  });
  const forbidden = new PathDivider(selectForbiddenPaths(state, group.ends, paths, protocols));
  return forbidden
    .divide(paths)
    .map(({ match, ...part }) => ({ ...paths, ...part, causes, grade: match ? "isolated" : grade }));
}

/**
 * Checks for the causes that only the earlier rows can distinguish from a retirement. The switch of an end may have
 * been deleted, or two ports may have shared a gateway only during a failover.
 */
function mayBeRetired(causes: readonly PathCause[]): boolean {
  return (
    causes.some(({ cause, verdict }) => cause === "no-switch-port" && verdict === "not-connected") ||
    causes.every(({ cause }) => cause === "gateways-differ")
  );
}

function listProtocols(group: PathGroup): readonly TransportProtocol[] {
  return deliversAny(group) ? (group[PROTOCOLS] ?? ALL_PROTOCOLS) : [];
}
