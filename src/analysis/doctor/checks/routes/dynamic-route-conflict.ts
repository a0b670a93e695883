import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import {
  isLearnedRoute,
  isStrict,
  listDynamicRoutes,
  networkKey,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
  staticRouteRef,
} from "#core/model/index";

export const dynamicRouteConflict = defineCheck({
  code: "IC0614",
  name: "dynamic-route-conflict",
  subject: "tenant",
  severity: "warning",
  title: "a prefix is learned from another zone and also from a routing protocol such as BGP",
  requires: [],
  *findIn(zone) {
    const { name, view } = zone;
    // The controller does not learn a prefix that the router has from a routing protocol. By default, it
    // compares strings, so it still learns 10.0.2.1/24 next to 10.0.2.0/24. Strict mode compares networks,
    // which prevents the conflict.
    if (isStrict(view)) return;
    for (const router of view.nb.Logical_Router) {
      const byPrefix = new Map(listDynamicRoutes(view, router).map((route) => [route.ip_prefix, route]));
      for (const [prefix, dynamic] of byPrefix) {
        const learned = STATIC_ROUTES_BY_NETWORK.find(view, router, networkKey(prefix)).find(
          (route) => isLearnedRoute(route) && !byPrefix.has(route.ip_prefix),
        );
        if (learned === undefined) continue;
        yield {
          zone: name,
          text: `router ${router.name} has learned ${networkKey(learned.ip_prefix)} from another zone and ${prefix} from a routing protocol`,
          rows: [{ database: "sb", table: "Learned_Route", uuid: dynamic._uuid, name: prefix }],
          key: [routerRef(router), prefix],
          fix: inspectRouteFixes(name, staticRouteRef(learned), prefix),
        };
      }
    }
  },
});
