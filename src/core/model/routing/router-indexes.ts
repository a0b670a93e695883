/**
 * Functions that look up a router's rows by network. Other functions in this file look up the IC-SB routes on
 * a router's transit switches.
 */
import { setHas } from "ovsdb-client-ts/internal";
import { networkKey } from "../../net/prefix.ts";
import { listVipPrefixes } from "../../net/vips.ts";
import type { Route } from "../../schema/ic-sb.ts";
import type {
  LoadBalancer,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
} from "../../schema/nb.ts";
import type { LearnedRoute } from "../../schema/sb.ts";
import { isLearnedRoute, joinKey, prefixKey } from "../tables/keys.ts";
import { memoizePerPass } from "../tables/memoize.ts";
import { findRouterIdByDatapath, listDynamicRoutes } from "../transit/datapaths.ts";
import { listAttachedTransitSwitches } from "../transit/transit-ports.ts";
import {
  countVips,
  findRoutersByLoadBalancer,
  listLoadBalancers,
  listOwnerAndGroups,
} from "../workloads/load-balancers.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { MAX_LINEAR_SCAN_ROWS, RouterRowIndex } from "./router-row-index.ts";

/**
 * Returns the routers that reference a static route. Unlike a port, a route can belong to several routers.
 */
export function findRoutersByStaticRoute(
  view: ZoneView,
  { _uuid }: Pick<LogicalRouterStaticRoute, "_uuid">,
): readonly LogicalRouter[] {
  return view.nbIndexes.routersByRoute.find(_uuid);
}

/** Returns all static routes of a router, sorted by UUID. */
export const listStaticRoutes = memoizePerPass(
  (view: ZoneView, router: LogicalRouter): readonly LogicalRouterStaticRoute[] =>
    view.nb.Logical_Router_Static_Route.follow(router.static_routes),
);

/** Returns the static routes of a router that are not learned routes, sorted by UUID. */
export const listOwnStaticRoutes = memoizePerPass(
  (view: ZoneView, router: LogicalRouter): readonly LogicalRouterStaticRoute[] =>
    listStaticRoutes(view, router).filter((route) => !isLearnedRoute(route)),
);

const staticRouteAccessors = {
  getRouters: findRoutersByStaticRoute,
  has: (_: ZoneView, router: LogicalRouter, { _uuid }: LogicalRouterStaticRoute) =>
    setHas(router.static_routes, _uuid),
  getRows: listStaticRoutes,
  countKeys: (_: ZoneView, router: LogicalRouter) => router.static_routes.length,
};

export const STATIC_ROUTES_BY_NETWORK = new RouterRowIndex<LogicalRouterStaticRoute>({
  ...staticRouteAccessors,
  index: (view) => view.nbIndexes.routeByNetwork,
  getKeys: (route) => [networkKey(route.ip_prefix)],
});

/** Lists a router's static routes to a network, excluding learned routes. `network` is a `networkKey`. */
export function listOwnRoutesTo(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
): LogicalRouterStaticRoute[] {
  return STATIC_ROUTES_BY_NETWORK.find(view, router, network).filter((route) => !isLearnedRoute(route));
}

/** The static routes, excluding learned routes. */
export const OWN_ROUTES_BY_PREFIX = new RouterRowIndex<LogicalRouterStaticRoute>({
  ...staticRouteAccessors,
  index: (view) => view.nbIndexes.ownRouteByPrefix,
  getKeys: (route) => (isLearnedRoute(route) ? [] : [prefixKey(route.ip_prefix)]),
});

export const PORTS_BY_PREFIX = new RouterRowIndex<LogicalRouterPort>({
  index: (view) => view.nbIndexes.routerPortByNetwork,
  getKeys: (port) => [...new Set(port.networks.map(prefixKey))],
  getRouters: (view, port) => view.nbIndexes.routerByPort.find(port._uuid).slice(0, 1),
  // If two routers reference the same port, the port belongs to only one of them. This matches northd's
  // behavior.
  getRows: (view, router) =>
    view.nb.Logical_Router_Port.follow(
      router.ports.filter((uuid) => view.nbIndexes.routerByPort.get(uuid) === router),
    ),
  countKeys: (_, router) => router.ports.length,
});

export const LOAD_BALANCERS_BY_VIP = new RouterRowIndex<LoadBalancer>({
  index: (view) => view.nbIndexes.loadBalancerByVip,
  getKeys: listVipPrefixes,
  getRouters: findRoutersByLoadBalancer,
  has: (view, router, { _uuid }) =>
    listOwnerAndGroups(view, router).some((owner) => setHas(owner.load_balancer, _uuid)),
  getRows: listLoadBalancers,
  countKeys: (view, router) => countVips(listLoadBalancers(view, router)),
});

/** The routes that northd has learned through a routing protocol. */
export const DYNAMIC_ROUTES_BY_NETWORK = new RouterRowIndex<LearnedRoute>({
  index: (view) => view.sbIndexes.learnedRouteByNetwork,
  getKeys: (route) => [networkKey(route.ip_prefix)],
  getRouters(view, route) {
    const router = view.nb.Logical_Router.get(findRouterIdByDatapath(view, route.datapath));
    return router === undefined ? [] : [router];
  },
  getRows: listDynamicRoutes,
  countKeys: ({ sbIndexes }, router) =>
    sbIndexes.learnedRouteByDatapath.count(sbIndexes.datapathByRouter.get(router._uuid)?._uuid ?? null),
});

/** Returns all routes on a transit switch that have the given destination network, regardless of zone. */
export function findIcRoutesOnSwitch(
  view: ZoneView,
  transitSwitch: string,
  network: string,
): readonly Route[] {
  const { routeByNetwork, routeBySwitchAndNetwork } = view.icSbIndexes;
  // Use the (switch, network) index only if there are many routes to this network. The index covers all
  // routes and is built on first use, so most zones avoid the cost of building it.
  if (routeByNetwork.count(network) > MAX_LINEAR_SCAN_ROWS)
    return routeBySwitchAndNetwork.find(joinKey(transitSwitch, network));
  return routeByNetwork.find(network).filter((route) => route.transit_switch === transitSwitch);
}

/**
 * Returns the routes on a router's transit switches that have the given destination network. The result may
 * also include routes on other switches.
 */
export function findIcRoutesForRouter(
  view: ZoneView,
  { _uuid }: LogicalRouter,
  network: string,
): readonly Route[] {
  const { routeByNetwork, portByRouter } = view.icSbIndexes;
  const count = routeByNetwork.count(network);
  if (count <= MAX_LINEAR_SCAN_ROWS || count <= portByRouter.count(_uuid))
    return routeByNetwork.find(network);
  return listAttachedTransitSwitches(view, _uuid).flatMap((name) =>
    findIcRoutesOnSwitch(view, name, network),
  );
}
