/** What a router has to a network, and what is advertised to it on a transit switch. */
import { setHas } from "ovsdb-client-ts";
import { listVipPrefixes } from "../net/vips.ts";
import type { Route } from "../schema/ic-sb.ts";
import type {
  LoadBalancer,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
} from "../schema/nb.ts";
import type { LearnedRoute } from "../schema/sb.ts";
import { findRouterIdByDatapath, listDynamicRoutes } from "./datapaths.ts";
import { isLearnedRoute, joinKey, networkKey, prefixKey } from "./keys.ts";
import {
  countVips,
  findRoutersByLoadBalancer,
  listLoadBalancers,
  listOwnerAndGroups,
} from "./load-balancers.ts";
import { MAX_LINEAR_SCAN_ROWS, RouterRowIndex } from "./router-row-index.ts";
import { listAttachedTransitSwitches } from "./transit-ports.ts";
import type { ZoneView } from "./zone-view.ts";

/** Unlike a port, one static route may be several routers', and counts for each. */
export function findRoutersByStaticRoute(
  view: ZoneView,
  { _uuid }: Pick<LogicalRouterStaticRoute, "_uuid">,
): readonly LogicalRouter[] {
  return view.nbIndexes.routersByRoute.find(_uuid);
}

const staticRouteAccessors = {
  getRouters: findRoutersByStaticRoute,
  has: (_: ZoneView, router: LogicalRouter, { _uuid }: LogicalRouterStaticRoute) =>
    setHas(router.static_routes, _uuid),
  getRows: (view: ZoneView, router: LogicalRouter) =>
    router.static_routes.flatMap((uuid) => view.nb.Logical_Router_Static_Route.get(uuid) ?? []),
  countKeys: (_: ZoneView, router: LogicalRouter) => router.static_routes.length,
};

export const STATIC_ROUTES_BY_NETWORK = new RouterRowIndex<LogicalRouterStaticRoute>({
  ...staticRouteAccessors,
  index: (view) => view.nbIndexes.routeByNetwork,
  getKeys: (route) => [networkKey(route.ip_prefix)],
});

/** Those that are not learned. */
export const OWN_ROUTES_BY_PREFIX = new RouterRowIndex<LogicalRouterStaticRoute>({
  ...staticRouteAccessors,
  index: (view) => view.nbIndexes.ownRouteByPrefix,
  getKeys: (route) => (isLearnedRoute(route) ? [] : [prefixKey(route.ip_prefix)]),
});

export const PORTS_BY_PREFIX = new RouterRowIndex<LogicalRouterPort>({
  index: (view) => view.nbIndexes.routerPortByNetwork,
  getKeys: (port) => [...new Set(port.networks.map(prefixKey))],
  getRouters: (view, port) => view.nbIndexes.routerByPort.find(port._uuid).slice(0, 1),
  // A port that two routers name is one's, as for northd.
  getRows: (view, router) =>
    router.ports
      .filter((uuid) => view.nbIndexes.routerByPort.get(uuid) === router)
      .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? []),
  countKeys: (_, router) => router.ports.length,
});

export const LOAD_BALANCERS_BY_VIP = new RouterRowIndex<LoadBalancer>({
  index: (view) => view.nbIndexes.loadBalancerByVip,
  getKeys: listVipPrefixes,
  getRouters: findRoutersByLoadBalancer,
  has: (view, router, { _uuid }) =>
    listOwnerAndGroups(view, router).some((one) => setHas(one.load_balancer, _uuid)),
  getRows: listLoadBalancers,
  countKeys: (view, router) => countVips(listLoadBalancers(view, router)),
});

/** What northd has learned by a routing protocol. */
export const DYNAMIC_ROUTES_BY_NETWORK = new RouterRowIndex<LearnedRoute>({
  index: (view) => view.sbIndexes.learnedRouteByNetwork,
  getKeys: (route) => [networkKey(route.ip_prefix)],
  getRouters(view, route) {
    const router = view.nb.Logical_Router.get(findRouterIdByDatapath(view, route.datapath) ?? "");
    return router === undefined ? [] : [router];
  },
  getRows: listDynamicRoutes,
  countKeys: ({ sbIndexes }, router) =>
    sbIndexes.learnedRouteByDatapath.count(sbIndexes.datapathByRouter.get(router._uuid)?._uuid ?? null),
});

/** The routes of all zones to a network on one transit switch. */
export function findIcRoutesOnSwitch(
  view: ZoneView,
  transitSwitch: string,
  network: string,
): readonly Route[] {
  const { routeByNetwork, routeBySwitchAndNetwork } = view.icSbIndexes;
  // An index is made when it is first used, of all routes: most zones never need the second one.
  if (routeByNetwork.count(network) > MAX_LINEAR_SCAN_ROWS)
    return routeBySwitchAndNetwork.find(joinKey(transitSwitch, network));
  return routeByNetwork.find(network).filter((route) => route.transit_switch === transitSwitch);
}

/** Those on the transit switches of a router, and perhaps some on others. */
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
