/**
 * Finds and evaluates the local paths: those between two routers of one zone that are connected through a transit
 * switch or transit router. They are not part of `analyzeReachability`, so they affect no finding and no state.
 */

import { memoizeByIdentity } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { runSteps } from "#core/util/steps";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import { findLocalPart } from "#deployment/domains/local-parts";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import type { PathGroup, PathNetwork, PathSet } from "../paths/paths.ts";
import { countPaths } from "../paths/paths.ts";
import { getEdgeNetworks } from "../routing/edge-networks.ts";
import type { DomainState } from "./ends/domains.ts";
import type { EndGroup } from "./ends/end-groups.ts";
import type { PairFilter } from "./probed-paths.ts";
import { getDomainGroups, hasSelectedPair, probeDomains } from "./probed-paths.ts";
import type { ProbedPair } from "./probes/pair-results.ts";
import { isIntended } from "./probes/probes.ts";
import { buildPathGroup } from "./reachability.ts";

/** The verdict of a set of local paths. */
export interface LocalPathGroup extends PathGroup {
  /** Whether any traffic works. `crossings` cannot show that, because the traffic need not leave the zone. */
  readonly works: boolean;
}

/** Selects paths by the zones and routers of their ends. */
export type PathSetFilter = (paths: PathSet) => boolean;

/** Evaluates the selected local paths like `analyzeReachability`. */
export function analyzeLocalPaths(deployment: DeploymentState, isSelected: PathSetFilter): LocalPathGroup[] {
  const state = deployment.withOptionalIc();
  const isPairSelected = selectLocalPairs(state, isSelected);
  return withMemoization(state, () =>
    listCandidateDomains(state)
      .flatMap((domains) => runSteps(probeDomains(domains, [[0, state]], isPairSelected)))
      .flatMap(buildLocalGroups),
  );
}

/** Returns the verdicts of a pair that was probed in one state. */
export function buildLocalGroups(pair: ProbedPair): LocalPathGroup[] {
  return pair.paths.flatMap((paths) => {
    const [results] = paths.results;
    if (!results) return [];
    const group = { ...buildPathGroup(paths, results), works: results.some(({ works }) => works) };
    return group.works || group.causes.every(isIntended) ? group : separateSharedNetworks(group, pair);
  });
}

/**
 * Gives the verdict `not-connected` to the failed paths that start or end in a prefix that both routers have, such
 * as a common uplink. Such a prefix needs no route, so its failure is not a fault. The probes apply this rule only
 * to a prefix that several zones use.
 */
function separateSharedNetworks(group: LocalPathGroup, { from, to }: ProbedPair): LocalPathGroup[] {
  const divide = (networks: readonly PathNetwork[], other: EndGroup) => {
    const owner = other.states[0]?.owner;
    const isShared = ({ prefix }: PathNetwork) =>
      owner && getEdgeNetworks(owner.view, owner.router).get(prefix)?.kind === "connected";
    return { shared: networks.filter(isShared), own: networks.filter((network) => !isShared(network)) };
  };
  const [sources, destinations] = [divide(group.sources, to), divide(group.destinations, from)];
  const text = "both routers use the same network locally";
  const separated: LocalPathGroup = {
    ...group,
    verdict: "not-connected",
    causes: [{ verdict: "not-connected", cause: "shared-network", zone: from.zone, text, trace: null }],
  };
  return [
    { ...group, sources: sources.own, destinations: destinations.own },
    { ...separated, sources: sources.shared, destinations: destinations.own },
    { ...separated, destinations: destinations.shared },
  ].filter((set) => countPaths(set) > 0);
}

/** Checks whether `analyzeLocalPaths` would return any path. Traces no packet. */
export function hasLocalPaths(deployment: DeploymentState, isSelected: PathSetFilter): boolean {
  const state = deployment.withOptionalIc();
  const isPairSelected = selectLocalPairs(state, isSelected);
  return withMemoization(state, () =>
    listCandidateDomains(state).some((domains) => hasSelectedPair(domains, [[0, state]], isPairSelected)),
  );
}

/** Skips the domains that have at most one router in each zone, as most tenants do. */
function listCandidateDomains(state: DeploymentState): DomainState[][] {
  const hasNeighbors = ({ routers, lostAttachments }: DomainState) =>
    [...groupByKeys([...routers, ...lostAttachments], ({ zone }) => [zone]).values()].some(
      (own) => own.length > 1,
    );
  return getDomainGroups(state).flatMap(({ domains }) => (domains.some(hasNeighbors) ? [domains] : []));
}

/**
 * Returns a filter for the pairs of ends that form local paths. Two routers that are linked within their zone, such
 * as a tenant's router and its gateway router, form a pair only if both have a port on one transit switch or router.
 */
export function selectLocalPairs(state: DeploymentState, isSelected: PathSetFilter): PairFilter {
  const locate = memoizeByIdentity((owner: ZoneRouter) => ({
    part: findLocalPart(state, { kind: "router", zone: owner.zone, uuid: owner.router._uuid }),
    transits: listOwnTransits(owner),
  }));
  return (from, to) => {
    const [source, target] = [from.states[0]?.owner, to.states[0]?.owner];
    if (!source || !target || from.zone !== to.zone || source.router === target.router) return false;
    const [near, far] = [locate(source), locate(target)];
    // The zone's copy of a transit router is in no part.
    const meets =
      near.part === null ||
      near.part !== far.part ||
      near.transits.some((name) => far.transits.includes(name));
    return meets && isSelected({ sources: from.networks, destinations: to.networks });
  };
}

/** Lists the transit switches and transit routers on which the router itself has a port. */
function listOwnTransits({ view, router }: ZoneRouter): string[] {
  const { routerPortByName, routerByPort } = view.nbIndexes;
  return listInterconnectionPorts(view, router).flatMap(
    (port) =>
      findTransitSwitchOfRouterPort(view, port) ??
      TRANSIT_ROUTER_OPTION.get(routerByPort.get(routerPortByName.get(port.peer)?._uuid)) ??
      [],
  );
}
