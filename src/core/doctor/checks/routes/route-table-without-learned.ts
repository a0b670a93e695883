import { removeOptionFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { detectNorthdRelease, isInAllRouteTables } from "#core/explain/index";
import type { ZoneView } from "#core/model/index";
import {
  isLearnedRoute,
  isTransitPort,
  networkKey,
  routerPortRef,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
} from "#core/model/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";

export const routeTableWithoutLearned: ZoneCheck = {
  code: "IC0617",
  name: "route-table-without-learned",
  severity: "warning",
  title: "a router port uses a route table that lacks learned routes",
  *findIn({ name: zone, view }) {
    const { release, certain } = detectNorthdRelease(view);
    if (!certain) return;
    for (const router of view.nb.Logical_Router) {
      for (const uuid of router.ports) {
        const port = view.nb.Logical_Router_Port.get(uuid);
        const table = port?.options.get("route_table") ?? "";
        if (port === undefined || table === "" || isTransitPort(view, router, port)) continue;
        const isOut = (route: LogicalRouterStaticRoute) =>
          route.route_table !== table &&
          !isInAllRouteTables(view, router, route, release) &&
          !hasOwnRoute(view, router, table, route.ip_prefix);
        const example = findLearnedRoute(view, router, isOut);
        if (example === undefined) continue;
        const subject = routerPortRef(port);
        yield {
          zone,
          text:
            `port ${port.name} uses route table ${table}, which lacks routes that router ${router.name} learned, ` +
            `e.g. ${networkKey(example.ip_prefix)}`,
          rows: [subject, routerRef(router)],
          fix: [
            {
              ...removeOptionFix({ name: zone, view }, subject, "route_table"),
              condition: "hosts on this port need to reach other zones",
            },
          ],
        };
      }
    }
  },
};

/** Returns the router's first learned route that satisfies `predicate`. */
function findLearnedRoute(
  { nb }: ZoneView,
  router: LogicalRouter,
  predicate: (route: LogicalRouterStaticRoute) => boolean,
): LogicalRouterStaticRoute | undefined {
  for (const uuid of router.static_routes) {
    const route = nb.Logical_Router_Static_Route.get(uuid);
    if (route !== undefined && isLearnedRoute(route) && predicate(route)) return route;
  }
  return undefined;
}

function hasOwnRoute(view: ZoneView, router: LogicalRouter, table: string, prefix: string): boolean {
  return STATIC_ROUTES_BY_NETWORK.find(view, router, networkKey(prefix)).some(
    (route) => route.route_table === table,
  );
}
