import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { defineRejectedRouteCheck } from "#core/analysis/doctor/framework/rejected-route-check";
import type { Finding } from "#core/analysis/fixes/finding";
import { denyRouteFixes } from "#core/analysis/fixes/fixes";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import {
  findRouterIdByDatapath,
  getLearnedRouteSource,
  isLearnedRoute,
  isStrict,
  listDynamicRoutes,
  networkKey,
  STATIC_ROUTES_BY_NETWORK,
} from "#core/model/index";
import type { Fix } from "#core/util/problem";

const SUPPRESSED_DUPLICATES = defineRejectedRouteCheck({
  code: "IC0614",
  name: "dynamic-route-conflict",
  severity: "warning",
  title: "a prefix is learned from another zone and also from a routing protocol such as BGP",
  reasons: ["dynamic-route-wins"],
  because: () => "the router already learned this prefix from a routing protocol, so this route is a backup",
  fix: () => [],
});

export const dynamicRouteConflict: ZoneCheck = {
  ...SUPPRESSED_DUPLICATES,
  *findIn(zone, planned, fleet) {
    for (const finding of SUPPRESSED_DUPLICATES.findIn(zone, planned, fleet))
      yield { ...finding, severity: "info" };
    yield* findLearnedDuplicates(zone);
  },
};

/**
 * Finds networks that a router learned twice: once from another zone and once from a routing protocol. This
 * happens when the same prefix is written in two different ways.
 */
function* findLearnedDuplicates(zone: LoadedZone): Generator<Finding> {
  const { name, view } = zone;
  // In strict mode (`ic-strict`), the controller already suppresses the conflicting routes.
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
        fix: preferDynamicRouteFixes(zone, getLearnedRouteSource(learned), dynamic._uuid),
      };
    }
  }
}

/**
 * Suggests a filter that stops the router from learning the prefix from other zones. The router then uses the
 * route that it learned from a routing protocol.
 */
function preferDynamicRouteFixes(
  { name, view }: LoadedZone,
  icRoute: string | undefined,
  dynamicRoute: string,
): Fix[] {
  const dynamic = view.sb.Learned_Route.get(dynamicRoute);
  const router = view.nb.Logical_Router.get(findRouterIdByDatapath(view, dynamic?.datapath ?? "") ?? "");
  if (dynamic === undefined || router === undefined) return [];
  return denyRouteFixes("learn", name, view, router, icRoute, dynamic.ip_prefix).map((command) => ({
    ...command,
    condition: "the dynamic route should be preferred",
  }));
}
