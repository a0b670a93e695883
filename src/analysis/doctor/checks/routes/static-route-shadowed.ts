import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { selectBestRoute } from "#analysis/routing/best-route";
import {
  isAggregateRoute,
  listOwnStaticRoutes,
  networkKey,
  normalizeRouteName,
  routerRef,
  staticRouteRef,
} from "#core/model/index";
import { formatRouteTarget } from "#core/model/routing/next-hops";
import { hostKey } from "#core/net/port-addresses";

/** ovn-northd ranks another zone's connected routes above static routes. */
export const staticRouteShadowed = defineCheck({
  code: "IC0618",
  name: "static-route-shadowed",
  subject: "tenant",
  severity: "warning",
  title: "a learned route overrides a static route",
  requires: [],
  *findIn(zone) {
    const { name, view } = zone;
    for (const router of view.nb.Logical_Router) {
      const routes = view.nb.Logical_Router_Static_Route;
      const networks = listOwnStaticRoutes(view, router).map((own) => networkKey(own.ip_prefix));
      for (const network of new Set(networks)) {
        // Fast path: most networks have only one route.
        if (view.nbIndexes.routeByNetwork.count(network) < 2) continue;
        const { candidates, northd } = selectBestRoute(view, router, network);
        const winner = candidates.find(({ kind, best }) => kind === "learned" && best);
        const learned = routes.get(winner?.row.uuid);
        if (!northd.certain || learned === undefined) continue;
        const losers = candidates.filter(({ kind, best }) => kind === "static" && !best);
        for (const own of losers.flatMap(({ row }) => routes.get(row.uuid) ?? [])) {
          // The check `duplicate-prefix` reports another zone's route to the prefix of an aggregate.
          if (isAggregateRoute(own)) continue;
          // If both routes lead to the same router, it does not matter which route is selected.
          if (hostKey(own.nexthop) === hostKey(learned.nexthop)) continue;
          const row = staticRouteRef(own);
          yield {
            zone: name,
            text:
              `static route ${normalizeRouteName(own.ip_prefix)} via ${formatRouteTarget(own.nexthop, own.output_port)} on router ${router.name} ` +
              `is overridden by learned route ${networkKey(learned.ip_prefix)} via ${learned.nexthop}`,
            rows: [row, routerRef(router)],
            fix: inspectRouteFixes(name, row, network),
          };
        }
      }
    }
  },
});
