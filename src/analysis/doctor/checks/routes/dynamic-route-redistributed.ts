import { getZoneName } from "#analysis/doctor/facts/routes/advertised-networks";
import { defineCheck } from "#analysis/doctor/model/check";
import { isRedistributed } from "#analysis/routing/redistribution";
import {
  getLearnedRouteSource,
  groupByKeys,
  hasDynamicRouting,
  isDynamicIcRoute,
  listStaticRoutes,
  networkKey,
  routerRef,
} from "#core/model/index";
import { summarizeNames } from "#core/util/summarize-names";

export const dynamicRouteRedistributed = defineCheck({
  code: "IC0641",
  name: "dynamic-route-redistributed",
  subject: "tenant",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a route can circulate between the zones and a routing protocol such as BGP",
  requires: ["icSb"],
  *findIn({ name, view }, _planned, deployment) {
    for (const router of [...view.nb.Logical_Router].filter(hasDynamicRouting)) {
      const bySourceZone = groupByKeys(listStaticRoutes(view, router), (route) => {
        const source = view.icSb.Route.get(getLearnedRouteSource(route));
        const isReturned =
          source !== undefined && isDynamicIcRoute(source) && isRedistributed(view, router, route);
        return isReturned ? [getZoneName(deployment, source)] : [];
      });
      for (const [sourceZone, routes] of bySourceZone) {
        const prefixes = [...new Set(routes.map((route) => networkKey(route.ip_prefix)))].sort();
        yield {
          zone: name,
          text:
            `router ${router.name} redistributes ${summarizeNames("route", prefixes)}, which zone ${sourceZone} ` +
            "learned from a routing protocol: such a route can circulate without a source, and its traffic then loops",
          rows: [routerRef(router)],
          key: [routerRef(router), sourceZone],
          fix: [],
        };
      }
    }
  },
});
