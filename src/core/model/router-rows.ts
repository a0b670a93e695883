/** What a router has to a network, and what is advertised to it on a transit switch. */
import { setHas } from "ovsdb-client-ts";
import { vipPrefixes } from "../net/vips.ts";
import type { Route } from "../schema/ic-sb.ts";
import type {
  LoadBalancer,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
} from "../schema/nb.ts";
import type { LearnedRoute } from "../schema/sb.ts";
import { FEW, Held } from "./held.ts";
import { isLearned, joinKey, networkKey, prefixKey } from "./keys.ts";
import { balancersOf, countVips, routersOfBalancer, withGroups } from "./load-balancers.ts";
import { dynamicRoutesOf, routerOfDatapath, transitSwitchesOfRouter } from "./topology.ts";
import type { View } from "./view.ts";

/** Unlike a port, one static route may be several routers', and counts for each. */
export function routersOfRoute(
  view: View,
  { _uuid }: Pick<LogicalRouterStaticRoute, "_uuid">,
): readonly LogicalRouter[] {
  return view.nbIndexes.routersByRoute.find(_uuid);
}

const staticRoutes = {
  routersOf: routersOfRoute,
  has: (_: View, router: LogicalRouter, { _uuid }: LogicalRouterStaticRoute) =>
    setHas(router.static_routes, _uuid),
  rowsOf: (view: View, router: LogicalRouter) =>
    router.static_routes.flatMap((uuid) => view.nb.Logical_Router_Static_Route.get(uuid) ?? []),
  countOf: (_: View, router: LogicalRouter) => router.static_routes.length,
};

export const STATIC_ROUTES_BY_NETWORK = new Held<LogicalRouterStaticRoute>({
  ...staticRoutes,
  index: (view) => view.nbIndexes.routeByNetwork,
  keysOf: (route) => [networkKey(route.ip_prefix)],
});

/** Those that are not learned. */
export const OWN_ROUTES_BY_PREFIX = new Held<LogicalRouterStaticRoute>({
  ...staticRoutes,
  index: (view) => view.nbIndexes.ownRouteByPrefix,
  keysOf: (route) => (isLearned(route) ? [] : [prefixKey(route.ip_prefix)]),
});

export const PORTS_BY_PREFIX = new Held<LogicalRouterPort>({
  index: (view) => view.nbIndexes.routerPortByNetwork,
  keysOf: (port) => [...new Set(port.networks.map(prefixKey))],
  routersOf: (view, port) => view.nbIndexes.routerByPort.find(port._uuid).slice(0, 1),
  // A port that two routers name is one's, as for northd.
  rowsOf: (view, router) =>
    router.ports
      .filter((uuid) => view.nbIndexes.routerByPort.get(uuid) === router)
      .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? []),
  countOf: (_, router) => router.ports.length,
});

export const BALANCERS_BY_VIP = new Held<LoadBalancer>({
  index: (view) => view.nbIndexes.balancerByVip,
  keysOf: vipPrefixes,
  routersOf: routersOfBalancer,
  has: (view, router, { _uuid }) => withGroups(view, router).some((one) => setHas(one.load_balancer, _uuid)),
  rowsOf: balancersOf,
  countOf: (view, router) => countVips(balancersOf(view, router)),
});

/** What northd has learned by a routing protocol. */
export const DYNAMIC_ROUTES_BY_NETWORK = new Held<LearnedRoute>({
  index: (view) => view.sbIndexes.learnedRouteByNetwork,
  keysOf: (route) => [networkKey(route.ip_prefix)],
  routersOf(view, route) {
    const router = view.nb.Logical_Router.get(routerOfDatapath(view, route.datapath) ?? "");
    return router === undefined ? [] : [router];
  },
  rowsOf: dynamicRoutesOf,
  countOf: ({ sbIndexes }, router) =>
    sbIndexes.learnedRouteByDatapath.count(sbIndexes.datapathByRouter.get(router._uuid)?._uuid ?? null),
});

/** The routes of all zones to a network on one transit switch. */
export function routesOnSwitch(view: View, transitSwitch: string, network: string): readonly Route[] {
  const { routeByNetwork, routeBySwitchAndNetwork } = view.icSbIndexes;
  // An index is made when it is first used, of all routes: most zones never need the second one.
  if (routeByNetwork.count(network) > FEW)
    return routeBySwitchAndNetwork.find(joinKey(transitSwitch, network));
  return routeByNetwork.find(network).filter((route) => route.transit_switch === transitSwitch);
}

/** Those on the transit switches of a router, and perhaps some on others. */
export function routesAround(view: View, { _uuid }: LogicalRouter, network: string): readonly Route[] {
  const { routeByNetwork, portByRouter } = view.icSbIndexes;
  const count = routeByNetwork.count(network);
  if (count <= FEW || count <= portByRouter.count(_uuid)) return routeByNetwork.find(network);
  return transitSwitchesOfRouter(view, _uuid).flatMap((name) => routesOnSwitch(view, name, network));
}
