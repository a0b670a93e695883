/**
 * Computes which networks can reach each other through the interconnection, and how two states differ.
 *
 * The number of paths grows with the square of the number of networks, so several mechanisms let one trace
 * stand for many. A mechanism that needs an invariant of its own is worth maintaining only if it halves the
 * time or the memory of a benchmark (bench/README.md). Port traits gain less, but need no invariant.
 *
 * The table shows the CPU seconds with all mechanisms, and without the one in that row.
 *
 * | Mechanism                  | Benchmark                                         | With | Without |
 * |----------------------------|---------------------------------------------------|-----:|--------:|
 * | `traffic-classes.ts`       | `status`, 100 subnets in each zone                |  1.3 |    16.4 |
 * | `port-traits.ts`           | `status`, 100 subnets in each zone                |  1.3 |     2.0 |
 * | `stopped-pairs.ts`         | `status`, 150 tagged tenants and a service        |  3.6 |    37.5 |
 * | `gateway-moves.ts`         | `gateway list`, a mesh of 50 routers in each zone |  4.0 |    12.6 |
 * | `possible-dependencies.ts` | `gateway list`, 1,000 tenants                     |  4.8 |    12.4 |
 */

import { requireArguments } from "#core/util/arguments";
import { selectDistinct } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import { runSteps } from "#core/util/steps";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import {
  DEPLOYMENT,
  DeploymentState,
  isPeer,
  listPeerZones,
  withMemoizationInSteps,
} from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { PathCause, PathGroup, PathVerdict, Reachability, ReachabilityChange } from "../paths/paths.ts";
import {
  EFFECTS_BY_SEVERITY,
  getCauseKey,
  isLocalPath,
  isTraced,
  PATH_VERDICTS,
  PROTOCOLS,
} from "../paths/paths.ts";
import { ignoreUnknownColumns } from "../paths/simulated-result.ts";
import { omitObservedFaults } from "../trace/index.ts";
import { restrictBackendLosses } from "./backends.ts";
import { selectComparedDomains } from "./compared-domains.ts";
import type { DomainState } from "./ends/domains.ts";
import type { PathRouter } from "./ends/end-groups.ts";
import { usesInterconnection } from "./ends/local-paths.ts";
import type { SharedPairs, ZoneChange } from "./idle-zones.ts";
import { sharePairsOfIdleZones } from "./idle-zones.ts";
import { workedByChance } from "./losses/chance-colocation.ts";
import type { ComparedStates } from "./losses/compared-states.ts";
import { withMemoizationInBoth } from "./losses/compared-states.ts";
import { LossGrader } from "./losses/grader.ts";
import type { DomainFilter } from "./probed-paths.ts";
import { getProbedPairs, probePairs } from "./probed-paths.ts";
import {
  collectCrossings,
  compareProbe,
  listNewCauses,
  mayDropMore,
  omitKnownCauses,
  subtractCrossings,
} from "./probes/compare-probes.ts";
import type { ProbedPair, ProbedPaths } from "./probes/pair-results.ts";
import type { ProbeResult } from "./probes/probes.ts";
import { getResultKey, isUnknown } from "./probes/probes.ts";
import type { RouterPair } from "./router-pairs.ts";
import { listRoutedPairs } from "./router-pairs.ts";
import { findGatewayMove } from "./sharing/gateway-moves.ts";
import { listUnreadPaths } from "./unread-paths.ts";

/**
 * Evaluates every path of a routing domain with the pipeline of `ovn-icctl trace`: between two zones, and between two
 * routers of one zone that meet on a transit. No packets are sent. The cost follows the number of address classes
 * that the routers distinguish, not the number of paths.
 *
 * @example
 * const broken = analyzeReachability(deployment).groups.filter(({ verdict }) => verdict === "broken");
 */
export function analyzeReachability(deployment: DeploymentState): Reachability {
  requireArguments(arguments, { deployment: DEPLOYMENT });
  return runSteps(analyzeReachabilityInSteps(deployment));
}

/** Like `analyzeReachability`, with which it shares the result. It yields between the pairs of routers. */
export function* analyzeReachabilityInSteps(deployment: DeploymentState): Steps<Reachability> {
  const known = analyses.get(deployment);
  if (known !== undefined) return known;
  const state = deployment.withOptionalIc();
  const traced = buildReachability(state, yield* getProbedPairs(state), 0);
  const inferred = yield* withMemoizationInSteps(state, listUnreadPaths(state));
  const reachability = { ...traced, groups: [...traced.groups, ...inferred] };
  analyses.set(deployment, reachability);
  return reachability;
}

/** Lists the evidence for a finding or a refusal: the paths that were traced, as they are without unknown columns. */
export function listTracedPaths(deployment: DeploymentState): PathGroup[] {
  return analyzeReachability(deployment).groups.filter(isTraced).map(ignoreUnknownColumns);
}

/** The checks, the topology and the plan of one state share the result. */
const analyses = new WeakMap<DeploymentState, Reachability>();

/** @param index the position of `deployment` among the states in which the pairs were probed */
export function buildReachability(
  deployment: DeploymentState,
  pairs: readonly ProbedPair[],
  index: number,
): Reachability {
  const unread = new Set(listRoutingDomains(deployment).flatMap(({ unreadZones }) => unreadZones));
  for (const peer of listPeerZones(deployment)) unread.delete(peer);
  return { groups: buildPathGroups(pairs, index), unreadZones: [...unread].sort() };
}

/** Lists the verdicts of some pairs in the state at `index`. */
export function buildPathGroups(pairs: readonly ProbedPair[], index: number): PathGroup[] {
  return pairs
    .filter(({ from, to }) => usesInterconnection(from, to, index))
    .filter(({ from, to }) => from.states[index] !== undefined && to.states[index] !== undefined)
    .flatMap(({ from, paths }) =>
      paths.flatMap((own) => {
        const results = own.results[index];
        return results ? buildPathGroup(own, results, from.states[index]?.peer !== undefined) : [];
      }),
    );
}

/** Combines the results of all classes of traffic on some paths, in one state. */
function buildPathGroup(
  { transits, sources, destinations, protocols }: ProbedPaths,
  results: readonly ProbeResult[],
  startsAtPeer: boolean,
): PathGroup {
  const published = results.map(addUnknownColumn);
  return {
    transits,
    sources,
    destinations,
    verdict: getVerdict(published),
    causes: listCauses(published),
    crossings: [...collectCrossings(results).values()],
    ...(protocols && { [PROTOCOLS]: protocols }),
    ...(!startsAtPeer && results.some(isUnanswered) && { isOneWay: true }),
    ...(results.some(({ unknownColumn }) => unknownColumn) && {
      simulated: { verdict: getVerdict(results), causes: listCauses(results) },
    }),
  };
}

function addUnknownColumn(result: ProbeResult): ProbeResult {
  const { causes, unknownColumn } = result;
  return unknownColumn === undefined ? result : { ...result, causes: [...causes, unknownColumn] };
}

function isUnanswered(result: ProbeResult): boolean {
  return result.delivery === "delivered" && !result.works && !isUnknown(result);
}

/**
 * Lists the paths whose traffic differs between two states of a deployment. Both states are evaluated with the same
 * packets, so a loss is found even if it affects only a part of a network, or one protocol. Each loss has a
 * `grade`. A zone that is a peer in `after` is compared as a peer. The gateways' records of their tunnels are ignored.
 * A routing domain whose rows are known to be equal is not evaluated, so its unknown paths are not listed.
 *
 * @example
 * const lost = compareReachability(yesterday, today).filter(({ effect }) => effect === "lost");
 */
export function compareReachability(before: DeploymentState, after: DeploymentState): ReachabilityChange[] {
  requireArguments(arguments, { before: DEPLOYMENT, after: DEPLOYMENT });
  return runSteps(compareReachabilityInSteps(before, after));
}

/** Like `compareReachability`. It yields between the pairs of routers. */
export function* compareReachabilityInSteps(
  before: DeploymentState,
  after: DeploymentState,
): Steps<ReachabilityChange[]> {
  const prepare = (state: DeploymentState) => omitObservedFaults(omitIgnoredOptions(state.withOptionalIc()));
  const states = [prepare(omitRowsOfPeers(before, after)), prepare(after)] as const;
  const pairs = yield* probePairs(states, selectComparedDomains(states));
  return comparePairs(states, pairs).flatMap(({ changes }) => changes);
}

/**
 * Returns the baseline without the NB and SB of the zones that are peers now. The networks of such a zone can
 * be matched only if it is a peer in both states.
 */
function omitRowsOfPeers(baseline: DeploymentState, { zones }: DeploymentState): DeploymentState {
  const peers = [...zones.values()].filter(isPeer).map(({ name }) => baseline.getConfigIndex(name));
  if (peers.every((index) => index === -1)) return baseline;
  const isKept = (_: unknown, index: number) => !peers.includes(index);
  const { dumps, rows } = baseline;
  return new DeploymentState(
    // The results of the liveness analysis refer to zones by position.
    { ...dumps, zones: dumps.zones.filter(isKept), liveness: undefined },
    { ...rows, zones: rows.zones.filter(isKept) },
  );
}

function comparePairs(states: ComparedStates, pairs: readonly ProbedPair[]) {
  const grader = new LossGrader(states);
  return withMemoizationInBoth(states, () =>
    pairs.map((pair) => ({
      pair,
      changes: pair.paths.flatMap((paths) =>
        comparePaths(paths)
          .flatMap((change) => grader.grade(pair, paths, change))
          .map((change) => withholdDelivery(change, paths)),
      ),
    })),
  );
}

/** Replaces a working verdict after a change if it depends on an unknown column. The effect and the grade stay. */
function withholdDelivery(
  change: ReachabilityChange,
  { results: [, after] }: ProbedPaths,
): ReachabilityChange {
  const works = change.after === "reachable" || change.after === "peer";
  return works && after?.some(({ unknownColumn }) => unknownColumn)
    ? { ...change, after: "unknown" }
    : change;
}

/** Paths that are broken in a later state, with only the causes that the earlier state does not have. */
export interface NewlyBrokenPaths extends PathGroup {
  /** Whether the affected traffic worked, or may have worked, in the earlier state. */
  readonly wasUsed: boolean;
}

/** A loss with the grade `closed`, and the routers at its ends. A router is null for a VM, or if it is not known. */
export interface ClosedPaths extends ReachabilityChange {
  readonly from: PathRouter | null;
  readonly to: PathRouter | null;
}

/** The result of `predictReachability`. */
export interface PathPrediction {
  readonly changes: readonly ReachabilityChange[];
  readonly closed: readonly ClosedPaths[];
  readonly broken: readonly NewlyBrokenPaths[];
  readonly routed: readonly RouterPair[];
}

/**
 * Like `compareReachability`, but also lists the paths that become broken or partly broken. These include the paths
 * that are new, and therefore lose no traffic. An unknown path is omitted if the change does not alter its trace.
 *
 * Afterwards, `analyzeReachability` returns the traced paths of the selected domains for both states.
 * The backends of load balancers are also checked only in these domains.
 *
 * @param isSelected selects the domains in which the states can differ; default: all
 * @param onlyMovesPorts whether the states differ only in the gateways of their ports, so that they can share traces
 */
export function predictReachability(
  before: DeploymentState,
  after: DeploymentState,
  isSelected: DomainFilter = () => true,
  onlyMovesPorts = false,
): PathPrediction {
  const selected: (readonly DomainState[])[] = [];
  const select = (domains: readonly DomainState[]) => {
    if (!domains.some(isSelected)) return false;
    selected.push(domains);
    return true;
  };
  const states = [before.withOptionalIc(), after.withOptionalIc()] as const;
  const all = runSteps(
    probePairs(states, select, onlyMovesPorts ? findGatewayMove(before, after) : undefined),
  );
  restrictBackendLosses([before, after], selected.flat());
  for (const [index, state] of [before, after].entries())
    analyses.set(state, buildReachability(state.withOptionalIc(), all, index));
  return buildPrediction(states, all);
}

/**
 * Like `predictReachability` for all domains, but traces a domain in only one state if the other must have the same
 * results. `routed` omits the pairs of such a domain.
 */
export function predictZoneChange(
  before: DeploymentState,
  after: DeploymentState,
  change: ZoneChange,
): PathPrediction {
  const states = [before.withOptionalIc(), after.withOptionalIc()] as const;
  const share = sharePairsOfIdleZones(states, change);
  const shared: SharedPairs[] = [];
  const needsTrace = (domains: readonly DomainState[]) => {
    const pairs = share(domains);
    if (pairs !== null) shared.push(pairs);
    return pairs === null;
  };
  const traced = runSteps(probePairs(states, needsTrace));
  for (const [index, state] of [before, after].entries()) {
    const { groups, unreadZones } = buildReachability(state.withOptionalIc(), traced, index);
    const kept = shared.flatMap((pairs) => buildPathGroups(pairs[index] ?? [], 0));
    analyses.set(state, { groups: [...groups, ...kept], unreadZones });
  }
  return buildPrediction(states, traced);
}

/** Compares the results of pairs that were probed in two states. */
export function buildPrediction(states: ComparedStates, all: readonly ProbedPair[]): PathPrediction {
  const pairs = all.map((pair) => ({ ...pair, paths: pair.paths.filter(mayDiffer) }));
  const compared = comparePairs(states, pairs);
  return {
    changes: compared.flatMap(({ changes }) => changes),
    closed: compared.flatMap(({ pair: { from, to }, changes }) =>
      changes
        .filter(({ grade }) => grade === "closed")
        .map((change) => ({ ...change, from: from.router, to: to.router })),
    ),
    broken: pairs.flatMap(({ paths }) => paths.flatMap((own) => findNewlyBrokenPaths(states[0], own))),
    routed: listRoutedPairs(all),
  };
}

/** Checks whether the probes have different results in two states, or were not traced to their end. */
function mayDiffer({ results: [before, after] }: ProbedPaths): boolean {
  if (after?.some(({ causes }) => causes.some(({ cause }) => cause === "too-many-paths"))) return true;
  const getKey = ({ unknownColumn: _, ...simulated }: ProbeResult) => getResultKey(simulated);
  return before?.map(getKey).join() !== after?.map(getKey).join();
}

function findNewlyBrokenPaths(
  earlier: DeploymentState,
  { transits, sources, destinations, results: [before, after] }: ProbedPaths,
): NewlyBrokenPaths[] {
  const affected = (after ?? []).flatMap((now, i) => {
    const old = before?.[i] ?? NO_PATH;
    const causes = listNewFaults(old, now);
    if (causes.length === 0) return [];
    const wasUsed =
      (old.works || isUnknown(old)) && !workedByChance(earlier, [...old.crossings.values()], causes);
    return { ...now, causes, wasUsed: wasUsed && !old.isForbidden };
  });
  if (affected.length === 0) return [];
  return [
    {
      transits,
      sources,
      destinations,
      verdict: getVerdict(after ?? []),
      causes: listCauses(affected),
      crossings: [...collectCrossings(after ?? []).values()],
      wasUsed: affected.some(({ wasUsed }) => wasUsed),
    },
  ];
}

/**
 * Lists the faults that a probe has in `now` but not in `old`. The list is empty if the old trace already had
 * a fault and no further traffic is lost.
 */
export function listNewFaults(old: ProbeResult, now: ProbeResult): PathCause[] {
  const isFault = ({ verdict }: PathCause) => verdict === "broken";
  // An old fault without a trace, such as a `LostAttachment`, does not count here. It has hidden the other
  // faults on the path, which must be reported once it is repaired.
  const hadFault = old.causes.some((cause) => isFault(cause) && cause.trace !== null);
  if (hadFault && compareProbe(old, now) !== "lost") return [];
  return listNewCauses(old, now).filter(isFault);
}

/** The cause of the loss of a path that has disappeared. */
const NO_PATH_CAUSE: PathCause = {
  verdict: "not-connected",
  cause: "no-path",
  zone: null,
  text: "a network or a VM was removed, withdrawn or detached",
  trace: null,
};

const NO_PATH: ProbeResult = { works: false, crossings: new Map(), causes: [NO_PATH_CAUSE] };

function comparePaths({
  sources,
  destinations,
  results: [before = null, after = null],
}: ProbedPaths): ReachabilityChange[] {
  const probes = (before ?? after ?? []).map((_, i) => {
    const old = before?.[i] ?? NO_PATH;
    const now = after?.[i] ?? NO_PATH;
    return { old, now, effect: compareProbe(old, now) };
  });
  const effect = EFFECTS_BY_SEVERITY.find((candidate) => probes.some((probe) => probe.effect === candidate));
  if (effect === undefined) return [];
  const affected = probes.filter((probe) => probe.effect === effect);
  const old = affected.map((probe) => probe.old);
  const now = affected.map((probe) => probe.now);
  const oldCrossings = collectCrossings(old);
  const newCrossings = collectCrossings(now);
  // Traffic that uses a link within the zone neither starts nor ends with the attachment of its routers.
  const isOverLink = oldCrossings.size + newCrossings.size === 0 && isLocalPath({ sources, destinations });
  if (isOverLink && (before === null || after === null)) return [];
  // The first cause is reported as the reason, so it should belong to a probe that has changed.
  const worse = affected.filter((probe) => mayDropMore(probe.old, probe.now)).map((probe) => probe.now);
  const unknown = [...worse, ...now, ...old].filter(isUnknown);
  let causes: readonly PathCause[] = [];
  if (effect === "unknown") causes = listCauses(unknown.length > 0 ? unknown : now);
  else if (effect === "lost") causes = listCauses(affected.map(({ old, now }) => omitKnownCauses(old, now)));
  return [
    {
      sources,
      destinations,
      effect,
      before: before && getVerdict(before),
      after: after && getVerdict(after.map((result) => result.traced ?? result)),
      causes,
      removedCrossings: subtractCrossings(oldCrossings, newCrossings),
      addedCrossings: subtractCrossings(newCrossings, oldCrossings),
    },
  ];
}

function getVerdict(results: readonly ProbeResult[]): PathVerdict {
  const [worst] = listCauses(results);
  if (worst === undefined) return results.some(({ usesPeer }) => usesPeer) ? "peer" : "reachable";
  return worst.verdict === "broken" && results.some(({ works }) => works) ? "partly-broken" : worst.verdict;
}

/** Lists the distinct causes, the most severe first. */
function listCauses(results: readonly ProbeResult[]): PathCause[] {
  const all = results.flatMap(({ causes }) => causes);
  return selectDistinct(all, getCauseKey).sort(
    (left, right) => PATH_VERDICTS.indexOf(left.verdict) - PATH_VERDICTS.indexOf(right.verdict),
  );
}
