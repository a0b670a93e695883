/** Decides whether an obstacle stops traffic by intent or because of a fault. */

import type { FailedRule, RouteExplanation, RoutePath } from "#analysis/explain/index";
import { listFailedRules } from "#analysis/explain/index";
import { FAULT_CATALOG } from "#analysis/faults/catalog";
import { explainRouteFix, showRowFix } from "#analysis/fixes/fixes";
import { ROUTE_REJECTIONS } from "#analysis/fixes/route-fixes";
import type { PathCause } from "#analysis/paths/paths";
import { isAggregateDiscardRow } from "#analysis/routing/aggregate-discards";
import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import { lookupCoveringRoutes } from "#analysis/routing/route-lookup";
import type { TraceObstacle, TraceResult } from "#analysis/trace/index";
import { explainMissingRoute } from "#analysis/trace/index";
import { createFaultId, createLagId } from "#core/model/diagnostics/faults";
import { listRouterPorts } from "#core/model/gateways/gateway-ports";
import { isLearnedRoute, listOwnStaticRoutes, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import { matchesDestination } from "#core/model/tables/enumerations";
import { isConnectedOrigin } from "#core/model/tables/southbound-enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { formatPrefix, parsePrefix, prefixContains } from "#core/net/prefix";
import { describeRejection } from "#core/sync/reconcilers/index";
import { getOrCreate } from "#core/util/maps";
import { listPeerNetworks } from "#deployment/domains/peer-networks";
import type { DomainRouter, DomainState } from "../ends/domains.ts";
import { isTransitAddress } from "../ends/domains.ts";
import type { LocatedNetwork } from "../ends/networks.ts";
import { isOnlyAdvertised } from "../ends/networks.ts";
import { hasStrandedHosts } from "../ends/stranded-hosts.ts";

type CauseVerdict = PathCause["verdict"];

/** The rule in the zone `zone` that rejects the route of the zone `origin`. */
type RouteRejection = FailedRule & { readonly origin: string; readonly zone: string };

type Classification = CauseVerdict | RouteRejection;

/**
 * Adds the verdict to an obstacle. If a rule rejects a missing route, the row that decides the rule becomes the subject.
 * @param target the network to which the packet was sent
 * @param isTranslated whether NAT or a load balancer has replaced the address in `target` with another one
 */
export function assessObstacle(
  obstacle: TraceObstacle,
  target: LocatedNetwork,
  isTranslated: boolean,
): Omit<PathCause, "trace"> {
  const found = classifyObstacle(obstacle, target, isTranslated);
  const { certain: _certain, after: _after, explanation, fix, ...fault } = obstacle;
  const verdict = getVerdict(found);
  const assessed = {
    verdict,
    ...fault,
    ...(fix && (verdict === "broken" || verdict === "unknown" || fault.cause === "stateless-acl") && { fix }),
  };
  if (verdict === "broken" && (fault.cause === "discard-route" || fault.cause === "not-advertised"))
    assessed.cause = "no-route";
  if (typeof found === "string") return assessed;
  const { reason, decidedBy, zone } = found;
  const rejection = describeRouteRejection(found);
  const text = `${fault.text}; ${rejection}`;
  if (verdict !== "broken")
    return decidedBy?.option === undefined ? assessed : { ...assessed, text, row: decidedBy };
  const { awaits } = ROUTE_REJECTIONS[reason];
  const explain = explainRouteFix(explanation?.prefix ?? target.key);
  if (awaits !== undefined) return { ...assessed, fix: explain, causedBy: [createLagId(zone, awaits)] };
  if (decidedBy === undefined) return { ...assessed, text, fix: explain };
  return {
    ...assessed,
    zone,
    text: zone === fault.zone ? text : `${rejection}, so in ${fault.zone}, ${fault.text}`,
    row: decidedBy,
    fix:
      found.fix === undefined
        ? explain
        : { zone, argv: found.fix.command, ...(found.fix.condition && { condition: found.fix.condition }) },
    causedBy: [createFaultId(reason, zone, decidedBy.uuid)],
  };
}

/** Returns the cause of a path that has no trace, because a zone at its end was not read. */
export function describeUnreadZone(zone: string): PathCause {
  const text = `the databases of zone ${zone} were not read`;
  return { verdict: "unknown", cause: "zone-unavailable", zone: null, text, trace: null };
}

/** Returns the filter that rejects a route. The result is null if any path of the route works or has a fault. */
export function findRouteFilter(paths: readonly RoutePath[]): RouteRejection | null {
  const found = classifyRoutePaths(paths);
  return typeof found !== "string" && getVerdict(found) === "blocked" ? found : null;
}

/** Checks whether a fault withholds a route on a path that no filter rejects. */
export function hasRouteFault(paths: readonly RoutePath[]): boolean {
  return listRouteRejections(paths).some(
    (rejection) => typeof rejection !== "string" && getVerdict(rejection) === "broken",
  );
}

export function describeRouteRejection(rejection: RouteRejection): string {
  return `the route of ${rejection.origin} is ${describeRejection(rejection)}`;
}

/**
 * Like `assessObstacle`, for an obstacle of a reply. If SNAT has given the client an address to which the
 * reply has no route, the SNAT rule is reported as the fault.
 */
export function assessReplyObstacle(
  obstacle: TraceObstacle,
  client: LocatedNetwork,
  traced: TraceResult,
): Omit<PathCause, "trace"> {
  const address = obstacle.explanation?.query ?? traced.return.destination;
  const snat = traced.forward.paths
    .flatMap(({ steps }) => steps)
    .findLast((step) => step.kind === "nat" && step.side === "source" && step.to === address);
  const certain = obstacle.certain || isolatesClient(obstacle, client);
  const assessed = assessObstacle({ ...obstacle, certain }, client, snat !== undefined);
  if (obstacle.cause !== "no-route" || !obstacle.certain) return assessed;
  if (snat === undefined)
    return assessed.verdict === "broken" && routesToPeerNat(obstacle, client)
      ? {
          ...assessed,
          verdict: "unknown",
          text: `${assessed.text}; the reply is lost unless peer ${client.zone} translates the source of the request`,
        }
      : assessed;
  const isCausedBySnat =
    isOnNoNetwork(obstacle) || (assessed.verdict === "not-connected" && routesToClient(obstacle, client));
  if (!isCausedBySnat) return assessed;
  const { zone, row } = snat;
  const text = `NAT rule ${row.name} translates the source of the request, and in ${obstacle.zone}, ${obstacle.text}`;
  return { verdict: "broken", cause: "no-route", zone, row, text, fix: showRowFix(zone, row) };
}

/**
 * Checks whether the client's VMs have lost their router, so that no setting on the path can change the
 * result. The obstacle of a reply is then certain even after a setting that is not simulated. For requests,
 * see `isolatesRouter`.
 */
function isolatesClient({ cause, row }: TraceObstacle, { owner, key }: LocatedNetwork): boolean {
  if (cause !== "no-switch-port" || owner === null) return false;
  const port = getEdgeNetworks(owner.view, owner.router).get(key)?.port;
  return port !== undefined && port._uuid === row?.uuid && hasStrandedHosts(owner.view, port);
}

/**
 * Checks whether the router at which a reply has no route can reach any network of the client's router over a
 * transit switch.
 */
function routesToClient({ zone, row }: TraceObstacle, { domain, owner }: LocatedNetwork): boolean {
  const holder = findRouter(domain, zone, row?.uuid);
  if (holder === undefined || owner === null) return false;
  return [...getEdgeNetworks(owner.view, owner.router).values()].some(({ prefix }) =>
    lookupCoveringRoutes(holder.view, holder.router, prefix, "").some(({ port }) =>
      isOnTransitSwitch(holder.view, port),
    ),
  );
}

/**
 * Checks whether a reply without a route could still arrive if the client's zone, a peer, applied SNAT to the
 * request. The peer's NAT rules are not visible. Any other network of the peer whose origin is not
 * `connected` could contain the SNAT address, so a route to such a network over a transit switch is enough.
 */
function routesToPeerNat({ zone, row }: TraceObstacle, { domain, peer }: LocatedNetwork): boolean {
  const holder = findRouter(domain, zone, row?.uuid);
  if (holder === undefined || peer === undefined) return false;
  const { view, router } = holder;
  return listPeerNetworks(domain.deployment, domain.domain)
    .filter((other) => other.zone === peer.zone && other.key !== peer.key && !isConnectedOrigin(other.origin))
    .flatMap(({ key }) => parsePrefix(key) ?? [])
    .flatMap((prefix) => lookupCoveringRoutes(view, router, prefix, ""))
    .some(({ port }) => isOnTransitSwitch(view, port));
}

function findRouter({ routers }: DomainState, zone: string | null, uuid: string | undefined) {
  return routers.find((candidate) => candidate.zone === zone && candidate.router._uuid === uuid);
}

function getVerdict(found: Classification): CauseVerdict {
  return typeof found === "string" ? found : ROUTE_REJECTIONS[found.reason].verdict;
}

function classifyObstacle(
  obstacle: TraceObstacle,
  target: LocatedNetwork,
  isTranslated: boolean,
): Classification {
  const { cause, certain, row, explanation } = obstacle;
  if (cause === "not-advertised") {
    const paths = explanation?.paths.map((path) => ({ ...path, learnResults: [] })) ?? [];
    return classifyRoutePaths(paths);
  }
  if (!certain) return "unknown";
  switch (cause) {
    case "discard-route":
      return classifyDiscard(obstacle, target);
    case "no-route":
      if (isTranslated && isOnNoNetwork(obstacle)) return "broken";
      if (explanation !== undefined)
        return classifyMissingRoute(obstacle.zone, row?.uuid, explanation, target);
      // Here, the obstacle names the router only if the route exists, but not in the route table of the
      // ingress port. That separation counts as intended.
      return row?.table === "Logical_Router" ? "not-connected" : "broken";
    case "no-neighbor":
      return !isTranslated && obstacle.zone === target.zone && isOnlyAdvertised(target)
        ? "not-connected"
        : "broken";
    case "no-switch-port":
      return isHostless(obstacle, target) ? "not-connected" : "broken";
    default:
      return FAULT_CATALOG[cause].verdict;
  }
}

/** Checks whether no zone has a network for an address. A default route counts only if it is meant to be exchanged. */
function isOnNoNetwork({ explanation }: TraceObstacle): boolean {
  if (!explanation?.prefix?.endsWith("/0")) return explanation?.prefix === null;
  return getVerdict(classifyRoutePaths(explanation.paths)) === "not-connected";
}

/**
 * Classifies a drop by a discard route. An ordinary discard route blocks the traffic by intent. That of an
 * aggregate matches only because a more specific route is missing, so the missing route is classified
 * instead.
 */
function classifyDiscard({ zone, row }: TraceObstacle, target: LocatedNetwork): Classification {
  const { deployment, routers } = target.domain;
  const holder = routers.find(
    (candidate) =>
      candidate.zone === zone && candidate.router.static_routes.some((uuid) => uuid === row?.uuid),
  );
  if (holder === undefined || !isAggregateDiscardRow(holder.view, row)) return "blocked";
  // The unused part of an aggregate does not belong to a less specific network, such as a default route.
  if ((parsePrefix(row?.name ?? "")?.length ?? 0) > target.prefix.length) return "blocked";
  const explanation = explainMissingRoute(
    deployment,
    holder.zone,
    holder.router.name,
    formatPrefix(target.prefix),
  );
  return classifyMissingRoute(zone, holder.router._uuid, explanation, target);
}

function classifyMissingRoute(
  zone: string | null,
  routerUuid: string | undefined,
  { prefix, paths }: RouteExplanation,
  { domain }: LocatedNetwork,
): Classification {
  const holder = findRouter(domain, zone, routerUuid);
  if (holder === undefined || prefix === null) return "not-connected";
  const configured = STATIC_ROUTES_BY_NETWORK.find(holder.view, holder.router, prefix);
  // The router has a row for the network, but ovn-northd ignores it.
  const ignored = configured.filter(
    ({ policy, route_table: table }) => matchesDestination(policy) && table === "",
  );
  if (!ignored.every(isLearnedRoute) || hasIgnoredCoveringRoute(domain, holder, prefix)) return "broken";
  const found = classifyRoutePaths(paths);
  return ignored.length > 0 && getVerdict(found) !== "broken" ? "broken" : found;
}

/**
 * Checks whether a static route toward other zones would be the best route for a network, if ovn-northd
 * installed it.
 *
 * A route leads toward other zones if its next hop is the address of a transit port. In a router without a
 * transit port, any next hop counts, because that router reaches other zones only through static routes.
 */
function hasIgnoredCoveringRoute(domain: DomainState, { view, router }: DomainRouter, text: string): boolean {
  const network = parsePrefix(text);
  if (network === null) return false;
  const [best] = lookupCoveringRoutes(view, router, network, "");
  const bestLength = parsePrefix(best?.route?.network ?? "")?.length ?? -1;
  const isAttached = listRouterPorts(view, router).some((port) => isOnTransitSwitch(view, port));
  return listOwnStaticRoutes(view, router)
    .filter(({ policy, route_table: table }) => matchesDestination(policy) && table === "")
    .filter(({ ip_prefix }) => {
      const prefix = parsePrefix(ip_prefix);
      return prefix !== null && prefix.length > bestLength && prefixContains(prefix, network);
    })
    .some(({ nexthop }) => !isAttached || isTransitAddress(domain, nexthop));
}

/** Cached, because all probes that miss a route share its explanation, which has a path for each tenant with the prefix. */
function classifyRoutePaths(paths: readonly RoutePath[]): Classification {
  return getOrCreate(classifications, paths, () => selectClassification(listRouteRejections(paths)));
}

const classifications = new WeakMap<readonly RoutePath[], Classification>();

function listRouteRejections(paths: readonly RoutePath[]): Classification[] {
  return paths.flatMap((path) => {
    const listRejections = ({ zone, checks }: Pick<RoutePath, "zone" | "checks">) =>
      listFailedRules(checks).map((rule) => ({ ...rule, zone, origin: path.zone }));
    // The aggregate has its own path. A route that an earlier rule rejects does not contribute to it.
    if (path.suppressedBy !== undefined) return [];
    const advertising = listRejections(path).filter(({ reason }) => reason !== "aggregated");
    return (path.learnResults.length === 0 ? [[]] : path.learnResults.map(listRejections))
      .map((learning) => [...advertising, ...learning])
      .map(
        (rules): Classification =>
          rules.find((rule) => getVerdict(rule) !== "broken") ?? rules[0] ?? "broken",
      );
  });
}

function selectClassification(candidates: readonly Classification[]): Classification {
  const find = (verdict: CauseVerdict) => candidates.find((candidate) => getVerdict(candidate) === verdict);
  return find("broken") ?? find("blocked") ?? candidates[0] ?? "not-connected";
}

/** Checks whether a packet has reached the port of its network, which has neither a switch nor hosts. */
function isHostless({ zone, row }: TraceObstacle, { owner }: LocatedNetwork): boolean {
  if (owner?.zone !== zone) return false;
  const port = owner.view.nb.Logical_Router_Port.get(row?.uuid);
  if (port === undefined || port.peer !== null) return false;
  return owner.router.ports.includes(port._uuid) && !hasStrandedHosts(owner.view, port);
}
