/** Evaluates the traffic between all groups of ends, and merges the paths that have the same results. */

import { memoizeByIdentity } from "#core/model/index";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { Steps } from "#core/util/steps";
import { memoizeSteps } from "#core/util/steps";
import { listNearestTransits } from "#deployment/domains/local-parts";
import { listTransits } from "#deployment/domains/routing-domains";
import { preferPrivate } from "#deployment/domains/shared-transits";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer, listUnavailableDatabases, withMemoizationInSteps } from "#deployment/state/deployment-state";
import type { PathNetwork } from "../paths/paths.ts";
import { compareNetworks } from "../paths/paths.ts";
import type { ChassisDependency, Lookup } from "../trace/index.ts";
import { listChassisDependencies } from "../trace/index.ts";
import type { DomainState } from "./ends/domains.ts";
import { groupDomains } from "./ends/domains.ts";
import type { EndGroup, PathRouter } from "./ends/end-groups.ts";
import { areTenantsLinked, listEndGroups } from "./ends/end-groups.ts";
import { isBehindGateway } from "./ends/hosts.ts";
import { usesInterconnection } from "./ends/local-paths.ts";
import type { LocatedNetwork, PathEnd } from "./ends/networks.ts";
import { isSource } from "./ends/networks.ts";
import { findNarrowResults, findPartialLoss, listWorkingProtocols } from "./losses/extent.ts";
import { markForbiddenTraffic } from "./losses/forbidden-traffic.ts";
import type { PacketField, PacketSet, PacketSpace } from "./packets/packet-space.ts";
import { NO_PACKETS } from "./packets/packet-space.ts";
import { SetTree } from "./packets/set-tree.ts";
import { describeUnreadZone } from "./probes/causes.ts";
import { separateCommonNetworks } from "./probes/common-networks.ts";
import type { ProbedPair, ProbedPaths, StateResults } from "./probes/pair-results.ts";
import type { ProbeResult } from "./probes/probes.ts";
import {
  createFailure,
  getResultKey,
  isIntended,
  recordNamedRules,
  runPathProbe,
  runProbe,
} from "./probes/probes.ts";
import type { Probe, TracedRequest, TrafficClass } from "./probes/traffic-classes.ts";
import { TrafficClassifier } from "./probes/traffic-classes.ts";
import type { GatewayMove } from "./sharing/gateway-moves.ts";
import { StoppedPairs } from "./sharing/stopped-pairs.ts";

/**
 * A state to evaluate. `index` is its position in `PathEnd.states`. `move` is set if the state is known to
 * differ from the first state only by that move of gateway ports.
 */
type IndexedState = readonly [index: number, deployment: DeploymentState, move?: GatewayMove | undefined];

/** The number of packet sets after which they are released. It limits the memory for a domain with many routers. */
const MAX_RETAINED_SETS = 1_000_000;

/** Selects the domains to evaluate. A domain that is selected in one state is evaluated in all. */
export type DomainFilter = (domain: DomainState) => boolean;

/** Evaluates one state. Each domain is evaluated at most once, so the verdicts and the failovers share the result. */
export function getProbedPairs(
  state: DeploymentState,
  isSelected: DomainFilter = () => true,
): Steps<ProbedPair[]> {
  function* probeSelected(): Steps<ProbedPair[]> {
    const pairs: ProbedPair[][] = [];
    for (const group of getDomainGroups(state)) {
      if (group.domains.some(isSelected)) pairs.push(yield* getGroupPairs(group));
      yield;
    }
    return pairs.flat();
  }
  return withMemoizationInSteps(state, probeSelected());
}

/** Returns the domains of one state, grouped as `probeDomains` expects them. */
export const getDomainGroups = memoizeByIdentity((state: DeploymentState) =>
  groupDomains([state]).map((domains) => ({ state, domains })),
);

/** Evaluates one item of `getDomainGroups`. */
export const getGroupPairs = memoizeSteps(
  ({ state, domains }: { state: DeploymentState; domains: DomainState[] }) =>
    probeDomains(domains, [[0, state]]),
);

/** Evaluates a pair of `getProbedPairs` in its state, and in a copy that differs only in its port bindings. */
export function comparePairWith(
  pair: ProbedPair,
  deployment: DeploymentState,
  moved: DeploymentState,
): readonly ProbedPaths[] {
  return probePair(new TrafficClassifier(pair.from.family), pair, [
    [0, deployment],
    [0, moved],
  ]).paths;
}

/**
 * Traces the same requests in each state of a deployment.
 * @param move the only difference between the first and the second state, if it is known
 */
export function probePairs(
  deployments: readonly DeploymentState[],
  isSelected: (domains: readonly DomainState[]) => boolean = () => true,
  move?: GatewayMove,
): Steps<ProbedPair[]> {
  const states = deployments.map(
    (deployment, i): IndexedState => [i, deployment, i === 1 ? move : undefined],
  );
  function* probeAll(): Steps<ProbedPair[]> {
    const pairs: ProbedPair[][] = [];
    for (const domains of groupDomains(deployments))
      if (isSelected(domains)) pairs.push(yield* probeDomains(domains, states));
    return pairs.flat();
  }
  let steps = probeAll();
  for (const deployment of deployments) steps = withMemoizationInSteps(deployment, steps);
  return steps;
}

/**
 * Checks whether two groups have paths in any state. Such a pair is traced in all states that have both ends, because
 * two routers that no longer meet on a transit can still reach each other within their zone.
 */
export function hasPaths(from: EndGroup, to: EndGroup, states: readonly IndexedState[]): boolean {
  return (
    areTenantsLinked(from, to) &&
    states.some(([i]) => findPathEnds(from.states[i], to.states[i]) && usesInterconnection(from, to, i))
  );
}

/** Traces the pairs of one group of domains. */
function* probeDomains(
  domains: readonly DomainState[],
  states: readonly IndexedState[],
): Steps<ProbedPair[]> {
  const pairs: ProbedPair[] = [];
  for (const [family, groups] of groupByKeys(listEndGroups(domains), ({ family }) => [family])) {
    let classifier = new TrafficClassifier(family);
    // The first destination of a shared result supplies its text, which must not depend on the order of the rows.
    const sorted = groups.toSorted((left, right) => compareNetworks(left.networks[0], right.networks[0]));
    for (const from of groups.filter((group) => group.states.some((state) => state && isSource(state)))) {
      // A result is shared on the basis of its lookups, which are kept only while its source is evaluated.
      const trace = memoizeByIdentity((probe: Probe) => traceInStates(probe, states));
      const stopped = new StoppedPairs(trace);
      for (const to of sorted.filter((group) => hasPaths(from, group, states))) {
        if (classifier.space.size > MAX_RETAINED_SETS) classifier = new TrafficClassifier(family);
        // The destinations of a shared result must have their paths in the same states.
        const canShare = states.every(
          ([i]) => usesInterconnection(from, to, i) || !findPathEnds(from.states[i], to.states[i]),
        );
        if (canShare && stopped.addDestination(classifier, to)) continue;
        const pair = probePair(classifier, { transits: listPathTransits(from, to), from, to }, states, trace);
        pairs.push(canShare ? stopped.addPair(pair) : pair);
        yield;
      }
    }
  }
  return pairs;
}

/** Lists the transit switches and routers that the paths between two groups count against. */
export function listPathTransits(from: EndGroup, to: EndGroup): readonly string[] {
  const state = from.states.findLast((endState) => endState !== undefined)?.domain;
  if (state === undefined) return [];
  const all = getDomainTransits(state);
  if (all.length === 1 && to.states[state.index]?.domain === state) return all;
  const listOwn = ({ router, states }: EndGroup) => {
    const ofHost = TRANSIT_SWITCH_KEY.get(states[state.index]?.host?.ls);
    if (ofHost !== undefined) return [ofHost];
    const lost = state.lostAttachments.find((attachment) => attachment === states[state.index]?.owner);
    if (lost !== undefined) return [lost.transit];
    return router === null ? all : getNearestTransits(state.deployment)(router);
  };
  const near = listOwn(from);
  const far = listOwn(to);
  const common = near.filter((name) => far.includes(name));
  return common.length > 0 ? preferPrivate(state.deployment, common) : [...near, ...far];
}

const getDomainTransits = memoizeByIdentity(({ domain }: DomainState) => listTransits(domain));

/** Cached, because a router of a mesh is an end of many pairs. */
const getNearestTransits = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((router: PathRouter) => listNearestTransits(deployment, router)),
);

/** Traces each class of the traffic between two groups. */
export function probePair(
  classifier: TrafficClassifier,
  { transits, from, to }: Pick<ProbedPair, "transits" | "from" | "to">,
  states: readonly IndexedState[],
  trace = (probe: Probe) => traceInStates(probe, states),
): ProbedPair {
  const dependencies: ChassisDependency[][] = [];
  const classes = classifier.classify(from, to, (probe) => {
    const traced = trace(probe);
    if (states.length === 1) dependencies.push(listChassisDependencies(traced.lookups[0]?.lookups ?? []));
    return traced;
  });
  const { space } = classifier;
  const after = states.find(([i]) => i > 0)?.[1];
  const marked = after ? markForbiddenTraffic(after, space, [from, to], classes) : classes;
  const indexes = states.map(([i]) => i);
  const paths = groupPaths(space, from, to, marked)
    .map(({ sources, destinations, own }) => ({
      transits,
      sources,
      destinations,
      results: states.map((_, i) =>
        own[0]?.result[i] ? own.flatMap(({ result }) => result[i] ?? []) : null,
      ),
      protocols: states.length === 1 ? listWorkingProtocols(space, own) : undefined,
    }))
    .flatMap((own) => (from.zone === to.zone ? separateCommonNetworks(own, from, to, indexes) : own));
  return {
    transits,
    from,
    to,
    paths,
    dependencies: dependencies.flat(),
    ...(classes.length > 1 &&
      after && {
        partialLoss: findPartialLoss(space, marked),
        narrowResults: findNarrowResults(space, classes),
      }),
    classes: classes.map(({ result, probes }) => ({ result, probes })),
  };
}

/** Traces a request in each state. The result is null in a state that lacks its path. */
export function traceInStates(probe: Probe, states: readonly IndexedState[]): TracedRequest<StateResults> {
  const lookups: { domain: DomainState; lookups: Lookup[] }[] = [];
  const isChange = states.some(([i]) => i > 0);
  const result: (ProbeResult | null)[] = [];
  const evaluate = ([i, deployment, move]: IndexedState) => {
    const ends = findPathEnds(probe.from.states[i], probe.to.states[i]);
    if (ends === null) return findUnreadDatabase(deployment, probe);
    const earlier = result[0];
    const recorded = lookups[0]?.lookups;
    const moved = earlier && recorded && move?.relocate(earlier, listChassisDependencies(recorded));
    if (moved) return moved;
    const own = { domain: ends[0].domain, lookups: [] };
    lookups.push(own);
    const [source, destination] = ends;
    const probed = runPathProbe(deployment, source, destination, probe, own.lookups);
    if (isChange && earlier?.works) recordNamedRules(own.lookups, probed.causes.filter(isIntended));
    // A network whose prefix several zones use has no paths. A change can still deliver another tenant's
    // requests to it, so trace the request again as if the prefix were unique.
    if (!isChange || destination.kind !== "connected" || destination.localZones.length === 0) return probed;
    const { delivery } = runProbe(deployment, source, { ...destination, localZones: [] }, probe, own.lookups);
    return { ...probed, delivery, isStoppedAtSource: false };
  };
  for (const state of states) result.push(evaluate(state));
  return {
    result,
    lookups,
    getKey: () => result.map((probeResult) => probeResult && getResultKey(probeResult)).join(),
  };
}

/** Groups the paths whose traffic consists of the same classes. */
function groupPaths<R>(
  space: PacketSpace,
  from: EndGroup,
  to: EndGroup,
  classes: readonly TrafficClass<R>[],
) {
  if (classes.length === 1) return [{ sources: from.networks, destinations: to.networks, own: classes }];
  const group = (ends: readonly PathEnd[], field: PacketField, sets: readonly TrafficClass<R>[]) => {
    const groups = new Map<string, { networks: PathNetwork[]; rest: TrafficClass<R>[] }>();
    const tree = new SetTree(
      space,
      sets.map(({ packets }, position) => ({ packets, position })),
    );
    for (const { network, addresses } of ends) {
      const project = (set: PacketSet) => space.project(set, field, addresses);
      const own = tree.filter((set) => project(set) !== NO_PACKETS);
      const key = own
        .map(({ packets, position }) =>
          field === "client" ? `${position} ${project(packets).id}` : position,
        )
        .join();
      const listRest = () =>
        own
          .flatMap(({ position }) => sets[position] ?? [])
          .map((set) => ({ ...set, packets: project(set.packets) }));
      getOrCreate(groups, key, () => ({ networks: [], rest: listRest() })).networks.push(network);
    }
    return [...groups.values()];
  };
  return group(from.ends, "client", classes).flatMap(({ networks: sources, rest }) =>
    group(to.ends, "server", rest).map(({ networks: destinations, rest: own }) => ({
      sources,
      destinations,
      own,
    })),
  );
}

/** Returns two networks if they form a path in their state, and null otherwise. */
export function findPathEnds(
  source: LocatedNetwork | undefined,
  destination: LocatedNetwork | undefined,
): [LocatedNetwork, LocatedNetwork] | null {
  if (source === undefined || source.domain !== destination?.domain) return null;
  if (source.peer !== undefined && destination.owner === null) return null;
  const isPath =
    source.host?.link === destination.host?.link ||
    isBehindGateway(source, destination) ||
    isBehindGateway(destination, source);
  return isPath ? [source, destination] : null;
}

/** Returns a result if a path may be missing from a state only because a database was not read. */
function findUnreadDatabase(deployment: DeploymentState, { from, to }: Probe): ProbeResult | null {
  // A peer counts as unread if the end is known only from a state in which that zone was read. Such an end
  // cannot be matched with the networks of the peer.
  const isUnread = ({ network: { zone }, states }: PathEnd) =>
    listUnavailableDatabases(deployment).some((database) => database.zone === zone) ||
    (isPeer(deployment.zones.get(zone)) && !states.some((state) => state?.peer));
  const zone = [from, to].find(isUnread)?.network.zone;
  if (zone !== undefined) return createFailure(describeUnreadZone(zone));
  if (deployment.isAvailable("icSb")) return null;
  const text = "IC-SB was not read";
  return createFailure({ verdict: "unknown", cause: "zone-unavailable", zone: null, text, trace: null });
}
