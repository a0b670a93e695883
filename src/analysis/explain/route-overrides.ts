/** Finds the more specific routes and the policies that take precedence over a route. */

import type { RowRef, ZoneView } from "#core/model/index";
import { networkKey } from "#core/model/index";
import { formatRouteTarget } from "#core/model/routing/next-hops";
import { parsePrefix, prefixContains } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import type { CompetingRoute } from "../routing/best-route.ts";
import { selectBestRoute } from "../routing/best-route.ts";
import { describeDiversion, findDiversions } from "../routing/diversions.ts";

/** A route or router policy that diverts packets which would otherwise follow an inter-zone route. */
export interface RouteOverride {
  readonly kind: CompetingRoute["kind"] | "policy" | "source-route";
  readonly row: RowRef;
  /** Describes the affected traffic and where it goes. */
  readonly text: string;
}

/**
 * The maximum number of subnets to report. A network with more subnets is assumed to be an aggregate such as
 * 10.0.0.0/8. It is normal for an aggregate to have more specific routes.
 */
const MAX_SUBNETS = 20;

/** Finds the subnets of `network` among `texts`. Returns no subnets if their number exceeds `MAX_SUBNETS`. */
export function findSubnets(texts: Iterable<string>, network: string): ReadonlySet<string> {
  const whole = parsePrefix(network);
  const parts = new Set<string>();
  if (whole === null || whole.length === 0) return parts;
  for (const text of texts) {
    const prefix = parsePrefix(text);
    if (prefix !== null && prefix.length > whole.length && prefixContains(whole, prefix))
      parts.add(networkKey(text));
    if (parts.size > MAX_SUBNETS) return new Set();
  }
  return parts;
}

/**
 * Finds the more specific routes and the policies that divert traffic from a router's route to `network`.
 * @param parts the subnets of `network` that may have their own routes; the router's connected subnets are
 * added automatically
 * @param routePrefix the prefix of the route, if it is larger than `network`
 */
export function findRouteOverrides(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
  parts: ReadonlySet<string>,
  routePrefix = network,
): RouteOverride[] {
  const taken = listBestRoutes(view, router, routePrefix);
  const getTarget = ({ nexthop, port }: CompetingRoute) =>
    nexthop === null ? null : formatRouteTarget(nexthop, port);
  const targets = new Set(taken.map(getTarget));
  const own = router.ports.flatMap((uuid) => [...(view.nb.Logical_Router_Port.get(uuid)?.networks ?? [])]);
  const routes = [...new Set([...parts, ...findSubnets(own, network)])]
    .sort()
    .flatMap((part): RouteOverride[] => {
      const winners = listBestRoutes(view, router, part);
      const [first] = winners;
      if (first === undefined || winners.some((winner) => targets.has(getTarget(winner)))) return [];
      const { kind, row } = first;
      const target = getTarget(first);
      return [{ kind, row, text: `${part}: ${kind}${target === null ? "" : ` via ${target}`}` }];
    });
  return [...routes, ...findDiversionOverrides(view, router, network, taken)];
}

function listBestRoutes(view: ZoneView, router: LogicalRouter, network: string): CompetingRoute[] {
  return selectBestRoute(view, router, network).candidates.filter(({ best }) => best);
}

/** Finds the policies and src-ip routes that divert traffic from the selected routes. */
function findDiversionOverrides(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
  taken: readonly CompetingRoute[],
): RouteOverride[] {
  const prefix = parsePrefix(network);
  const routes = taken.flatMap(({ row }) => {
    const route = view.nb.Logical_Router_Static_Route.get(row.uuid);
    return route === undefined || prefix === null ? [] : [{ route, prefix }];
  });
  return findDiversions(view, router, routes).map((diversion) => ({
    kind: diversion.policy === null ? "source-route" : "policy",
    row: diversion.row,
    text: describeDiversion(diversion, network),
  }));
}
