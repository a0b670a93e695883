import { defineCheck } from "#analysis/doctor/framework/check";
import { getZoneName } from "#analysis/doctor/shared/advertised-networks";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { selectBestRoute } from "#analysis/routing/best-route";
import type { ZoneView } from "#core/model/index";
import {
  getLearnedRouteSource,
  isLearnedRoute,
  listStaticRoutes,
  memoizePerPass,
  networkKey,
  routerPortRef,
  staticRouteRef,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { isDefaultRoute, parsePrefix, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import { OVERRIDE_CONNECTED_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";

/**
 * A learned route can divert traffic from a connected network only if the route's prefix is equal to or more
 * specific than the network's prefix.
 */
export const learnedOverConnected = defineCheck({
  code: "IC0610",
  name: "learned-over-connected",
  subject: "tenant",
  severity: "warning",
  title: "a learned route overrides a connected network",
  inChange: { validation: "local-harm" },
  *findIn(zone, _planned, deployment) {
    const { name, view } = zone;
    for (const router of view.nb.Logical_Router) {
      const connected = router.ports.flatMap((uuid) => {
        const port = view.nb.Logical_Router_Port.get(uuid);
        const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
        return port === undefined ? [] : networks.map((network) => ({ port, network }));
      });
      if (connected.length === 0) continue;
      for (const route of listStaticRoutes(view, router)) {
        const prefix = parseRoutePrefix(route.ip_prefix);
        const hit = prefix && connected.find(({ network }) => covers(network, prefix));
        // If a learned route and a connected route have the same prefix, ovn-northd usually prefers the
        // connected route.
        if (prefix === null || !hit || !isLearnedRoute(route)) continue;
        if (!findBestRoutes(view, router, networkKey(route.ip_prefix)).has(route._uuid)) continue;
        const rows = [staticRouteRef(route), routerPortRef(hit.port)];
        const text = `router ${router.name} learned ${networkKey(route.ip_prefix)} via ${route.nexthop}, which overrides connected network ${hit.port.networks.join(" ")} on port ${hit.port.name}`;
        const source = view.icSb.Route.get(getLearnedRouteSource(route));
        // Only on a static route does `override-connected` show the operator's intent. A controller also sets
        // the option by itself, on its copies of connected routes.
        if (source?.origin === "static" && OVERRIDE_CONNECTED_OPTION.get(route)) {
          const intent = `zone ${getZoneName(deployment, source)} advertises it with ${OVERRIDE_CONNECTED_OPTION.name}`;
          yield { zone: name, severity: "info", text: `${text}: ${intent}`, rows, fix: [] };
          continue;
        }
        yield {
          zone: name,
          text,
          rows,
          fix: inspectRouteFixes(name, staticRouteRef(route), route.ip_prefix),
        };
      }
    }
  },
});

/** Returns the UUIDs of the routes that the router prefers over its other routes to a network. */
const findBestRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter, network: string) => {
  const { candidates } = selectBestRoute(view, router, network);
  return new Set(candidates.filter(({ best }) => best).map(({ row }) => row.uuid));
});

function covers(network: Prefix, prefix: Prefix): boolean {
  return !isDefaultRoute(prefix) && prefixContains(network, prefix);
}
