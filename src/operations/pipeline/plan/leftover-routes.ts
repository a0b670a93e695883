/**
 * Finds the routes that OVN's controller leaves behind when a transit port is deleted. That controller visits only
 * the routers that still have a port, and in some releases only the transit switches on which its zone has one.
 *
 * It recreates such routes until it has processed the deletion of the port. They are therefore deleted only after it
 * has removed the port from IC-SB, and not in the transaction that deletes the port.
 */

import type { ZoneView } from "#core/model/index";
import { getLearnedRouteSource, groupByKeys, isLearnedRoute, listStaticRoutes } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { isSameNetwork, parseAddress, parsePrefix } from "#core/net/prefix";
import { ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { ForwardingDiff } from "#core/sync/impact/forwarding-state";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { listZoneTransitPorts, resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import { hasControllerBehavior } from "#deployment/state/controller-release";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { Detachment } from "./change.ts";

/** Lists the router ports that a change removes from IC-SB. `before` is the state before the change. */
export function listDetachments(before: DeploymentState, { removed }: ForwardingDiff): Detachment[] {
  return [...removed.values()].flatMap(({ kind, zone, name }) => {
    const binding = kind === "port" ? before.ic.icSbIndexes.portByName.get(name) : undefined;
    if (binding === undefined) return [];
    const { transit, router, addresses } = resolveRegisteredPort(before, binding);
    return router === undefined ? [] : { zone, transit, router: router.name, addresses };
  });
}

/** Returns the edits that delete the leftover routes of the detachments that the controllers have processed. */
export function planLeftoverRouteRemoval(
  deployment: DeploymentState,
  detachments: readonly Detachment[],
): DatabaseEdit[] {
  return [...groupByKeys(detachments, ({ zone }) => [zone])].flatMap(([name, own]) => {
    const zone = deployment.zones.get(name);
    if (!isLoaded(zone) || hasControllerBehavior(zone, "deletes-routes-of-detached-router")) return [];
    const ports = listZoneTransitPorts(deployment, zone);
    return [...planLearnedRemoval(name, zone.view, ports, own), ...planWithdrawal(zone, ports, own)];
  });
}

function planLearnedRemoval(
  zone: string,
  view: ZoneView,
  ports: readonly ResolvedTransitPort[],
  detachments: readonly Detachment[],
): DatabaseEdit<"nb">[] {
  const portsByRouter = groupByKeys(ports, ({ routerId }) => (routerId === null ? [] : [routerId]));
  const leftovers = [...view.nb.Logical_Router].flatMap((router) => {
    const remaining = (portsByRouter.get(router._uuid) ?? []).filter(({ kind }) => kind === "router");
    // The controller still maintains the routes of a router that has a port with an address.
    if (remaining.some(({ binding }) => binding !== undefined && binding.address !== "")) return [];
    const isProcessed = (detachment: Detachment) =>
      includesRouter(detachment, router) && !remaining.some(({ transit }) => transit === detachment.transit);
    const routes = listStaticRoutes(view, router).filter(
      (route) =>
        isLearnedRoute(route) &&
        detachments.some(
          (detachment) => isProcessed(detachment) && wasLearnedThrough(view, route, detachment),
        ),
    );
    return routes.length === 0 ? [] : { router: router._uuid, routes: routes.map(({ _uuid }) => _uuid) };
  });
  const fill: DatabaseEdit<"nb">["fill"] = (txn) => {
    for (const { router, routes } of leftovers)
      if (txn.get("Logical_Router", router) !== undefined)
        txn.mutate("Logical_Router", router, "static_routes", "delete", routes);
  };
  return leftovers.length === 0 ? [] : [{ database: "nb", zone, fill }];
}

function planWithdrawal(
  zone: LoadedZone,
  ports: readonly ResolvedTransitPort[],
  detachments: readonly Detachment[],
): DatabaseEdit<"icSb">[] {
  if (hasControllerBehavior(zone, "withdraws-routes-of-deleted-ports")) return [];
  const { view } = zone;
  const attached = new Set(ports.map(({ transit }) => transit));
  const routes = detachments
    .filter(({ transit }) => !attached.has(transit))
    .flatMap((detachment) =>
      view.icSbIndexes.routeBySwitch.find(detachment.transit).filter((route) => {
        // Also delete a route whose router is unknown. The router may have been deleted, and releases before
        // 23.09 do not record the router in the route.
        const router = view.nb.Logical_Router.get(ROUTE_ROUTER_KEY.get(route));
        return view.isOwnRow(route) && (router === undefined || includesRouter(detachment, router));
      }),
    );
  const fill: DatabaseEdit<"icSb">["fill"] = (txn) => {
    for (const { _uuid } of routes) if (txn.get("Route", _uuid) !== undefined) txn.delete("Route", _uuid);
  };
  return routes.length === 0 ? [] : [{ database: "icSb", zone: null, fill }];
}

function includesRouter({ router }: Detachment, { name }: LogicalRouter): boolean {
  return router === undefined || router === name;
}

/** Identifies a route's transit switch by its advertisement or, if that has been withdrawn, by its next hop. */
function wasLearnedThrough(
  { icSb, icSbIndexes }: ZoneView,
  route: LogicalRouterStaticRoute,
  { transit, addresses = [] }: Detachment,
): boolean {
  const source = icSb.Route.get(getLearnedRouteSource(route));
  if (source !== undefined) return source.transit_switch === transit;
  const nexthop = parseAddress(route.nexthop);
  const peers = icSbIndexes.portBySwitch.find(transit).flatMap(({ address }) => address.split(" "));
  const networks = [...addresses, ...peers].flatMap((text) => parsePrefix(text) ?? []);
  return nexthop !== null && networks.some((network) => isSameNetwork(network, nexthop, network.length));
}
