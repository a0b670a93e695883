import { denyRouteFixes } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { selectBestRoute } from "#core/explain/index";
import type { RowRef, ZoneView } from "#core/model/index";
import { getLearnedRouteSource, isLearnedRoute, networkKey, routerPortRef } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { isDefaultRoute, parsePrefix, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";

/** A part of a connected network, or all of it, is sent to another zone. What is larger does no harm. */
export const learnedOverConnected: ZoneCheck = {
  code: "IC0610",
  name: "learned-over-connected",
  severity: "error",
  title: "a learned route leads away from a network that the router is connected to",
  *findIn({ name, view }) {
    for (const router of view.nb.Logical_Router) {
      const connected = router.ports.flatMap((uuid) => {
        const port = view.nb.Logical_Router_Port.get(uuid);
        const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
        return port === undefined ? [] : networks.map((network) => ({ port, network }));
      });
      if (connected.length === 0) continue;
      for (const uuid of router.static_routes) {
        const route = view.nb.Logical_Router_Static_Route.get(uuid);
        if (route === undefined || !isLearnedRoute(route)) continue;
        const prefix = parseRoutePrefix(route.ip_prefix);
        const hit = prefix && connected.find(({ network }) => covers(network, prefix));
        // To one and the same network northd mostly takes the connected port: then the route does no harm.
        if (prefix === null || !hit || !isBestRoute(view, router, route)) continue;
        const subject: RowRef = {
          database: "nb",
          table: "Logical_Router_Static_Route",
          uuid,
          name: route.ip_prefix,
        };
        yield {
          zone: name,
          text: `router ${router.name} has learned ${route.ip_prefix} via ${route.nexthop}, and port ${hit.port.name} is connected to ${hit.port.networks.join(" ")}`,
          rows: [subject, routerPortRef(hit.port)],
          fix: denyRouteFixes("learn", name, view, router, getLearnedRouteSource(route), route.ip_prefix),
        };
      }
    }
  },
};

/** Whether packets take this route, of all that the router has to the same network. */
function isBestRoute(
  view: ZoneView,
  router: LogicalRouter,
  { _uuid, ip_prefix }: LogicalRouterStaticRoute,
): boolean {
  const { candidates } = selectBestRoute(view, router, networkKey(ip_prefix));
  return candidates.some(({ row, best }) => best && row.uuid === _uuid);
}

function covers(network: Prefix, prefix: Prefix): boolean {
  return !isDefaultRoute(prefix) && prefixContains(network, prefix);
}
