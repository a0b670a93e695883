/** Finds the branches that end somewhere else because a filter rejects the route to their network. */

import type { AdvertiseResult } from "#analysis/explain/index";
import type { PathCause } from "#analysis/paths/paths";
import { leadsToRouter } from "#analysis/routing/route-lookup";
import { hasTransitPort } from "#analysis/routing/transit-routes";
import type { PacketPath, RouterStep, TraceStep } from "#analysis/trace/index";
import { explainMissingRoute } from "#analysis/trace/index";
import type { RowRef } from "#core/model/index";
import { memoizeByIdentity, routerRef } from "#core/model/index";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { findRouteTenant, hasSharedTransit } from "#deployment/domains/tenants";
import { findConnectedRouter } from "#deployment/ports/resolved-ports";
import type { DomainRouter } from "../ends/domains.ts";
import type { LocatedNetwork } from "../ends/networks.ts";
import { isConnected } from "../ends/networks.ts";
import { describeRouteRejection, findRouteFilter } from "./causes.ts";

/**
 * Returns the route filter that causes a branch to miss the network `target`. For example, a filter rejects
 * the route to the network, and the packet follows the default route to an uplink instead.
 *
 * Returns null if the branch still leads toward the network, as with a static route or an aggregate. The
 * faults on that branch then decide the verdict.
 */
export function findBlockingFilter(
  path: PacketPath,
  target: LocatedNetwork,
): Omit<PathCause, "trace"> | null {
  if (mayReachNetwork(path, target)) return null;
  const step = findStrayStep(path, target);
  if (step?.route == null) return null;
  // A translated packet does not need a route to the network.
  if (path.steps.slice(0, path.steps.indexOf(step)).some(isDestinationTranslation)) return null;
  const { zone, row, route } = step;
  const filter = findNetworkFilter(zone, row.name, target);
  if (filter === null) return null;
  // Several zones can offer one default route or VIP. A prefix filter or a drain then only selects another
  // zone's copy, and does not block the traffic. A tag rule does block it, because tags separate tenants.
  const usesCopy =
    path.verdict !== "unreachable" && !isConnected(target) && getLastZone(path) !== target.zone;
  if (usesCopy && filter.reason !== "tag") return null;
  const text = `router ${row.name} sends the packet elsewhere with route ${route.network}; ${describeRouteRejection(filter)}`;
  return { verdict: "blocked", cause: "no-route", zone, row: filter.decidedBy ?? row, text };
}

/** Returns the filter that keeps the route to a network from a router, or null if no filter does. */
export function findNetworkFilter(zone: string, router: string, target: LocatedNetwork) {
  const { deployment } = target.domain;
  const { paths } = explainMissingRoute(deployment, zone, router, target.key, findTenantRow(target));
  return findRouteFilter(paths.filter((offer) => isRouteToNetwork(offer, target)));
}

/** Returns a row of a network's tenant, so that the explanation includes that tenant if the switch is shared. */
export function findTenantRow({
  domain: { deployment, domain },
  owner,
  peer,
}: LocatedNetwork): RowRef | null {
  if (!hasSharedTransit(deployment, domain)) return null;
  const port = peer?.ports[0];
  if (port === undefined) return owner && routerRef(owner.router);
  return { database: "icSb", table: "Port_Binding", uuid: port._uuid, name: port.logical_port };
}

export function isDestinationTranslation(step: TraceStep): boolean {
  return step.kind === "load-balancer" || (step.kind === "nat" && step.side === "destination");
}

function getLastZone({ steps }: PacketPath): string | undefined {
  return steps.map((step) => (step.kind === "transit" ? step.to : step.zone)).at(-1);
}

/** Distinguishes the route to a network from the routes of other tenants that have the same prefix. */
export function isRouteToNetwork(
  { zone, router: name, advertised }: AdvertiseResult,
  target: LocatedNetwork,
): boolean {
  if (zone !== target.zone) return false;
  if (target.owner === null) {
    const { deployment } = target.domain;
    const route = deployment.ic.icSb.Route.get(advertised?.uuid);
    const owner = route && findRouteTenant(deployment, route);
    return !owner || !target.peer?.tenant || owner.tenantName === target.peer.tenant.tenantName;
  }
  const routers = target.owner.view.nb.Logical_Router.index("name").find(name ?? "");
  return routers.some((router) => servesNetwork(router, target));
}

/** Checks whether a branch passes a router of the network, or may arrive without one. */
export function mayReachNetwork(path: PacketPath, target: LocatedNetwork): boolean {
  const { verdict, steps, obstacles } = path;
  if (obstacles.some(({ cause }) => cause === "unsupported")) return true;
  if (target.owner === null) return mayReachUnreadZone(path, target);
  // Any router on a network's switch can deliver the packet.
  if (verdict === "reachable" && isConnected(target)) return true;
  // A device outside of OVN can forward the packet, unless it is the host of another connected network.
  const lastRoute = steps.findLast((step) => step.kind === "router")?.route;
  const endsAtOtherHost = target.kind === "connected" && lastRoute?.kind === "connected";
  if (verdict === "unknown" && !endsAtOtherHost) return true;
  return listPassedRouters(path, target.owner).some((router) => servesNetwork(router, target));
}

function mayReachUnreadZone({ verdict, steps }: PacketPath, { peer }: LocatedNetwork): boolean {
  if (peer === undefined || verdict === "unknown") return true;
  return steps.some(
    (step) => step.kind === "transit" && peer.ports.some((port) => port.logical_port === step.port),
  );
}

/** Lists the routers of a zone that a branch passes, or to whose transit port it is sent. */
export function listPassedRouters({ steps }: PacketPath, { zone, view }: DomainRouter): LogicalRouter[] {
  return steps.flatMap((step) => {
    if (step.kind === "transit" && step.to === zone) return findConnectedRouter(view, step.port) ?? [];
    if (step.kind === "router" && step.zone === zone) return view.nb.Logical_Router.get(step.row.uuid) ?? [];
    return [];
  });
}

function servesNetwork(router: LogicalRouter, target: LocatedNetwork): boolean {
  const { owner, prefix } = target;
  if (owner === null) return false;
  return getOrCreate(getServingCache(target), router, () =>
    leadsToRouter(owner.view, router, owner.router, prefix),
  );
}

/** The results of `servesNetwork`. Each probe to a network tests all routers that have an equal prefix. */
const getServingCache = memoizeByIdentity((_: LocatedNetwork) => new Map<LogicalRouter, boolean>());

/**
 * Finds the step at which a router sent the packet away from `target`. That router either kept the packet in
 * its own zone, or sent it over a transit switch to a router that has another network or VIP with the same
 * address.
 */
function findStrayStep({ steps, obstacles }: PacketPath, target: LocatedNetwork): RouterStep | undefined {
  // These causes already take the filters into account.
  if (obstacles.some(({ cause }) => cause === "no-route" || cause === "policy-diverts")) return undefined;
  const hops = steps.flatMap((step) => {
    const view = target.domain.deployment.loadedZones.get(step.zone)?.view;
    return step.kind === "router" && view !== undefined ? { step, view } : [];
  });
  const crossing = hops.findLast(({ step, view }) =>
    isOnTransitSwitch(view, view.nbIndexes.routerPortByName.get(step.port)),
  );
  if (crossing === undefined) {
    if (steps.some(({ kind }) => kind === "transit")) return undefined;
    const learner = hops.findLast(({ step, view }) =>
      hasTransitPort(view, view.nb.Logical_Router.get(step.row.uuid)),
    );
    return learner?.step;
  }
  const { step, view } = crossing;
  // The advertiser of a connected network or a VIP has the address itself, even if the packet does not get there.
  const origin = ORIGIN_OPTION.get(view.nb.Logical_Router_Static_Route.get(step.route?.row.uuid));
  if (step.route?.kind === "learned" && (origin === "connected" || origin === "loadbalancer")) return step;
  const lastHop = hops.at(-1);
  const lastRoute = lastHop === crossing ? undefined : lastHop?.step.route;
  const endsAtOtherNetwork =
    lastRoute?.kind === "connected" || (target.kind === "routed" && lastRoute?.network === target.key);
  return endsAtOtherNetwork ? step : undefined;
}
