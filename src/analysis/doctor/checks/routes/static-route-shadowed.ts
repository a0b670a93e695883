import { defineCheck } from "#analysis/doctor/framework/check";
import { findSwitchMissingNexthop } from "#analysis/doctor/shared/missing-nexthops";
import { selectBestRoute } from "#analysis/explain/index";
import { addCondition, denyRouteFixes, removeRouteFixes } from "#analysis/fixes/fixes";
import {
  getLearnedRouteSource,
  isAggregateRoute,
  listOwnStaticRoutes,
  networkKey,
  routerRef,
  staticRouteRef,
} from "#core/model/index";
import { findOutputPort } from "#core/model/next-hops";
import { hostKey } from "#core/net/port-addresses";

/** ovn-northd ranks another zone's connected routes above static routes. */
export const staticRouteShadowed = defineCheck({
  code: "IC0618",
  name: "static-route-shadowed",
  subject: "tenant",
  severity: "warning",
  title: "a learned route overrides a static route",
  *findIn(zone, _planned, deployment) {
    const { name, view } = zone;
    for (const router of view.nb.Logical_Router) {
      for (const own of listOwnStaticRoutes(view, router)) {
        if (own.policy === "src-ip") continue;
        // The check `duplicate-prefix` reports another zone's route to the prefix of an aggregate.
        if (isAggregateRoute(own)) continue;
        const network = networkKey(own.ip_prefix);
        // Fast path: most networks have only one route.
        if (view.nbIndexes.routeByNetwork.count(network) < 2) continue;
        const { candidates, northd } = selectBestRoute(view, router, network);
        const winner = candidates.find(({ kind, best }) => kind === "learned" && best);
        const loses = candidates.some(({ row, best }) => row.uuid === own._uuid && !best);
        const learned = view.nb.Logical_Router_Static_Route.get(winner?.row.uuid);
        if (!northd.certain || !loses || learned === undefined) continue;
        // If both routes lead to the same router, it does not matter which route is selected.
        if (hostKey(own.nexthop) === hostKey(learned.nexthop)) continue;
        const row = staticRouteRef(own);
        yield {
          zone: name,
          text:
            `static route ${own.ip_prefix} via ${own.nexthop} on router ${router.name} ` +
            `is overridden by learned route ${networkKey(learned.ip_prefix)} via ${learned.nexthop}`,
          rows: [row, routerRef(router)],
          // Without the learned route, the traffic would go to the static route's next hop.
          fix:
            findSwitchMissingNexthop(deployment, view, findOutputPort(view, router, own), own.nexthop) ===
            null
              ? denyRouteFixes("learn", zone, router, getLearnedRouteSource(learned), learned.ip_prefix).map(
                  (fix) => addCondition(fix, `the traffic should go to ${own.nexthop}`),
                )
              : removeRouteFixes(name, view, own._uuid, {
                  condition: `next hop ${own.nexthop} will not return`,
                }),
        };
      }
    }
  },
});
