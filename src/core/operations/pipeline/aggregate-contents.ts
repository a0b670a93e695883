/**
 * Finds the networks within an aggregate. These networks determine the impact of adding or removing the
 * aggregate.
 */

import { DISCARD_NEXTHOP } from "#core/deployment/next-hops";
import type { ZoneView } from "#core/model/index";
import {
  getPortAggregates,
  isAggregateRoute,
  isLearnedRoute,
  joinKey,
  listRouterPorts,
  networkKey,
  resolveTransitPort,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { parseNetwork } from "#core/net/prefix";
import { selectWithin, sortByNetwork } from "#core/net/prefix-ranges";
import type { Route } from "#core/schema/ic-sb";
import type { LogicalRouter } from "#core/schema/nb";

/** The connected networks and local static routes within an aggregate. */
export interface AggregateContents {
  /** The networks to which the advertising router forwards traffic; null if its zone was not read. */
  readonly advertiser: readonly Prefix[] | null;
  /** The networks of the learning router. These networks take precedence over the aggregate. */
  readonly learner: readonly Prefix[];
}

/** Returns the contents of an IC-SB route, or undefined if the route is not an aggregate. */
export type FindContents = (
  route: Route | undefined,
  learner?: LogicalRouter,
) => AggregateContents | undefined;

/** Creates a `FindContents` function that parses each router's networks at most once. */
export function createContentsFinder(views: readonly ZoneView[]): FindContents {
  const cache = new Map<string, ReturnType<typeof listLocalNetworks> | null>();
  const select = (uuid: string, route: Route) => {
    if (!cache.has(uuid)) {
      const view = views.find(({ nb }) => nb.Logical_Router.get(uuid) !== undefined);
      const router = view?.nb.Logical_Router.get(uuid);
      cache.set(uuid, view === undefined || router === undefined ? null : listLocalNetworks(view, router));
    }
    const [all, aggregate] = [cache.get(uuid) ?? null, parseNetwork(route.ip_prefix)];
    if (all === null || aggregate === null) return null;
    return selectWithin(all, aggregate).filter(({ table }) => table === null || table === route.route_table);
  };
  const configured = new Set(views.flatMap(listConfiguredAggregates));
  return (route, learner) => {
    if (route === undefined) return undefined;
    const router = route.external_ids.get("lr-id") ?? "";
    // If the router has a route with the same prefix as an aggregate, that route is advertised as the
    // aggregate.
    const isConfigured =
      configured.size > 0 &&
      configured.has(joinKey(router, route.transit_switch, networkKey(route.ip_prefix)));
    if (!isConfigured && !isAggregateRoute(route)) return undefined;
    const advertised = select(router, route);
    return {
      advertiser: advertised?.flatMap(({ network, isDiscarded }) => (isDiscarded ? [] : network)) ?? null,
      learner: (learner && select(learner._uuid, route))?.map(({ network }) => network) ?? [],
    };
  };
}

/** Returns a key for each aggregate of a zone. A key combines the router, transit switch and prefix. */
function listConfiguredAggregates(view: ZoneView): string[] {
  return view.icSbIndexes.portByZone
    .find(view.zone ?? "")
    .flatMap((binding) => resolveTransitPort(view, binding) ?? [])
    .flatMap((port) =>
      getPortAggregates(port).aggregates.map(({ text }) =>
        joinKey(port.router._uuid, port.transitSwitch, text),
      ),
    );
}

/** Lists a router's connected networks and local static routes. A null table means all route tables. */
function listLocalNetworks(view: ZoneView, router: LogicalRouter) {
  const parse = (text: string, table: string | null, isDiscarded: boolean) => {
    const network = parseNetwork(text);
    return network === null ? [] : { network, table, isDiscarded };
  };
  const connected = listRouterPorts(view, router).flatMap(({ networks }) =>
    networks.flatMap((text) => parse(text, null, false)),
  );
  const routes = router.static_routes.flatMap((uuid) => {
    const route = view.nb.Logical_Router_Static_Route.get(uuid);
    if (route === undefined || isLearnedRoute(route) || route.policy === "src-ip") return [];
    return parse(route.ip_prefix, route.route_table, route.nexthop === DISCARD_NEXTHOP);
  });
  return sortByNetwork([...connected, ...routes]);
}
