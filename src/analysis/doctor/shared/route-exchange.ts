/** Decides whether a zone needs to advertise and learn routes. */

import { hasStaticTransitRoute, usesStaticRouting } from "#analysis/routing/static-routing";
import { listTransitRoutes } from "#analysis/routing/transit-routes";
import type { ReasonCode, ZoneView } from "#core/model/index";
import { isDrained, listAttachedTransitSwitches } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { ADVERTISE_OPTION, LEARN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import { listStaticTransitRoutes } from "#deployment/domains/peer-networks";
import type { DeploymentState, LoadedZone, PeerZone, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/**
 * Checks whether all neighbors of `zone` use static routes. A neighbor is a readable zone that shares a
 * transit switch with `zone`. If there are no neighbors, checks whether `zone` itself uses static routes.
 */
export function isReachedByStaticRoutes(zone: LoadedZone, { loadedZones }: DeploymentState): boolean {
  const listSwitches = (view: ZoneView) =>
    [...view.nb.Logical_Router].flatMap(({ _uuid }) => listAttachedTransitSwitches(view, _uuid));
  const own = new Set(listSwitches(zone.view));
  const peers = [...loadedZones.values()]
    .flatMap(({ name, view }) => (name === zone.name ? [] : [view]))
    .filter((view) => listSwitches(view).some((name) => own.has(name)));
  // If `zone` uses static routes, a neighbor with route learning disabled counts even without a static route.
  // It has probably lost that route, and would ignore an advertisement.
  const isStatic = (view: ZoneView) =>
    hasStaticTransitRoute(view) || (!LEARN_OPTION.get(view) && hasStaticTransitRoute(zone.view));
  return (peers.length > 0 ? peers : [zone.view]).every(isStatic);
}

/** Finds a router that has no route to another zone, because `zone` does not advertise or does not learn routes. */
export function findMissingRoutes(reason: ReasonCode, zone: LoadedZone, deployment: DeploymentState) {
  const isLearning = reason === "learning-off";
  if (!isLearning && (reason !== "advertising-off" || isDrained(zone.view))) return null;
  const { routeByZone, portByZone } = deployment.ic.icSbIndexes;
  for (const peer of deployment.zones.values()) {
    const [from, to] = isLearning ? [zone, peer] : [peer, zone];
    if (peer.name === zone.name || !isLoaded(from) || to.row === undefined) continue;
    const rows = (isLearning ? routeByZone : portByZone).find(to.row._uuid);
    const routedStatically = listStaticSwitches(from, to);
    const switches = rows.map((row) => row.transit_switch).filter((name) => !routedStatically.has(name));
    const [router] = listRoutersWithoutFallback(from.view, new Set(switches));
    if (router !== undefined) return { router: router.name, from: from.name, to: to.name };
  }
  return null;
}

/** Lists the routers of `zone` that have no route back to a zone that reaches them through static routes. */
export function listMissingReturnRoutes(zone: LoadedZone, { loadedZones }: DeploymentState) {
  return [...loadedZones.values()].flatMap((other) =>
    listRoutersWithoutFallback(zone.view, listStaticSwitches(zone, other)).map((router) => ({
      router,
      to: other.name,
    })),
  );
}

/**
 * Lists the transit switches of the routers in `to` that use static routes. The set is empty if `from` learns
 * routes, or if `to` advertises routes or is drained.
 */
function listStaticSwitches(from: LoadedZone, to: ZoneState): Set<string> {
  if (!isLoaded(to) || to.name === from.name) return new Set();
  const { view } = to;
  if (LEARN_OPTION.get(from.view) || ADVERTISE_OPTION.get(view) || isDrained(view)) return new Set();
  const routers = [...view.nb.Logical_Router].filter((router) => usesStaticRouting(view, router));
  return new Set(routers.flatMap(({ _uuid }) => listAttachedTransitSwitches(view, _uuid)));
}

/**
 * Finds a peer's port on a transit switch on which the peer advertises nothing, although a router in a
 * readable zone needs its routes there. A router does not need them in these cases:
 *
 * - The peer advertises routes on another transit switch of the router.
 * - The router has a static route to the peer.
 * - The router uses static routing, and its zone does not learn routes.
 */
export function findPortWithoutRoutes(
  { row }: PeerZone,
  { ic, loadedZones }: DeploymentState,
): PortBinding | undefined {
  const { portByZone, routeByZone } = ic.icSbIndexes;
  const peer = row?._uuid ?? "";
  const advertised = new Set(routeByZone.find(peer).map((route) => route.transit_switch));
  const idle = portByZone.find(peer).filter((port) => !advertised.has(port.transit_switch));
  if (idle.length === 0) return undefined;
  const waiting = new Set<string>();
  for (const { view } of loadedZones.values())
    for (const router of view.nb.Logical_Router) {
      const switches = listAttachedTransitSwitches(view, router._uuid);
      const hasRoutes =
        switches.some((name) => advertised.has(name)) ||
        listStaticTransitRoutes(view, router).some(([, port]) => port.availability_zone === peer) ||
        (!LEARN_OPTION.get(view) && usesStaticRouting(view, router));
      if (!hasRoutes) for (const name of switches) waiting.add(name);
    }
  return idle
    .filter((port) => waiting.has(port.transit_switch))
    .sort((left, right) => compareNatural(left.transit_switch, right.transit_switch))[0];
}

/** Lists the routers on the transit switches that have neither static routing nor a learned default route. */
function listRoutersWithoutFallback(view: ZoneView, switches: ReadonlySet<string>): LogicalRouter[] {
  if (switches.size === 0) return [];
  return [...view.nb.Logical_Router].filter(
    (router) =>
      listAttachedTransitSwitches(view, router._uuid).some((name) => switches.has(name)) &&
      !usesStaticRouting(view, router) &&
      ![...listTransitRoutes(view, router)].some(({ prefix }) => prefix.length === 0),
  );
}
