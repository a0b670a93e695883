/**
 * Installs a discard route for each aggregate that a router advertises. Without it, a packet for an unused
 * part of the aggregate could follow a default route back to the zone that sent it. A work key consists of a
 * router and a network.
 */

import type { Uuid } from "ovsdb-client-ts";
import type { ChangeBatchContext, RowChange, ZoneView } from "#core/model/index";
import {
  defineIndexes,
  findCoveringAggregate,
  findRoutersByStaticRoute,
  isAggregateRoute,
  isColumnChanged,
  isLearnedRoute,
  joinKey,
  listOwnRoutesTo,
  networkKey,
  oldAndNewRows,
  oldAndNewRowsIfUpdated,
  PORTS_BY_PREFIX,
  STATIC_ROUTES_BY_NETWORK,
  splitKey,
} from "#core/model/index";
import { matchesDestination } from "#core/model/tables/enumerations";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import {
  AGGREGATE_KEY,
  ROUTE_ROUTER_KEY,
  ROUTE_SOURCE_KEY,
  ROUTE_TABLE_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { Reconciler } from "#core/sync/plan/index";
import { reconcileRows } from "#core/sync/plan/index";
import { listCoveredPrefixes } from "./covered-prefixes.ts";
import { findChangedStaticRoutes } from "./static-route-changes.ts";
import { ROUTE_CONDITIONS, usesAggregation } from "./tables.ts";

const getIndexes = defineIndexes(({ icSb }) => ({
  /** Indexes the aggregates by their router, by their transit port, and by their work key. */
  aggregates: icSb.Route.indexBy("aggregate", (row) =>
    isAggregateRoute(row)
      ? [...new Set([ROUTE_ROUTER_KEY.get(row) ?? "", ROUTE_SOURCE_KEY.get(row) ?? "", keyForAggregate(row)])]
      : undefined,
  ),
}));

export const discardRouteReconciler: Reconciler = {
  name: "discard-routes",
  conditions: ROUTE_CONDITIONS,
  writes: ["nb"],
  dependsOnLeader: false,
  independent: true,
  watches: {
    nb: {
      Logical_Router: keysForChangedRouter,
      Logical_Router_Port: (change, view) =>
        oldAndNewRows(change).flatMap((port) => [
          ...keysForAggregatesOf(view, port._uuid),
          ...view.nbIndexes.routerByPort
            .find(port._uuid)
            .flatMap(({ _uuid }) => keysForNetworks(view, _uuid, port)),
        ]),
      Logical_Router_Static_Route: (change, view) =>
        oldAndNewRowsIfUpdated(change).flatMap((route) =>
          isRelevant(view, route)
            ? findRoutersByStaticRoute(view, route).flatMap(({ _uuid }) => keysForRoute(view, _uuid, route))
            : [],
        ),
    },
    icSb: {
      Route: (change, view) =>
        oldAndNewRows(change).flatMap((route) =>
          isOwnAggregate(view, route) ? [keyForAggregate(route)] : [],
        ),
    },
  },
  formatKey(key, view) {
    const [uuid = "", text = ""] = splitKey(key);
    return `${text} of router ${view.nb.Logical_Router.get(uuid)?.name ?? uuid}`;
  },
  *keys(view) {
    if (usesAggregation(view))
      for (const { _uuid } of view.nb.Logical_Router) yield* keysForAggregatesOf(view, _uuid);
    const { ownRouteByPrefix } = view.nbIndexes;
    for (const prefix of ownRouteByPrefix.keys())
      for (const route of ownRouteByPrefix.find(prefix).filter(isDiscardRoute))
        for (const { _uuid } of findRoutersByStaticRoute(view, route))
          yield makeWorkKey(_uuid, route.ip_prefix);
  },
  plan(key, view, plan) {
    if (view.zone === null) return;
    const [uuid = "", network = ""] = splitKey(key);
    const router = view.nb.Logical_Router.get(uuid);
    if (router === undefined) return;
    const routes = listOwnRoutesTo(view, router, network);
    const hasOwnRoute = (table: string) =>
      routes.some(
        (row) => !isAggregateRoute(row) && matchesDestination(row.policy) && row.route_table === table,
      );
    const tables = listUnprotectedTables(view, router, network).filter((table) => !hasOwnRoute(table));
    reconcileRows(view, plan, {
      database: "nb",
      table: "Logical_Router_Static_Route",
      existing: routes.filter(isAggregateRoute),
      matchKeys: (row) => [row.route_table],
      desired: tables.map((table) => ({
        keys: [table],
        columns: { ip_prefix: network, nexthop: "discard", route_table: table, policy: null },
        mapKeys: { external_ids: { [AGGREGATE_KEY.name]: "true" } },
        why: `discard-routes: router ${router.name} advertises the aggregate ${network}`,
      })),
      deletionReason: () =>
        `discard-routes: router ${router.name} does not advertise the aggregate ${network}, or has another route to it`,
      parent: () => ({ table: "Logical_Router", uuid: router._uuid, column: "static_routes" }),
    });
  },
};

/**
 * Returns the route tables that need a discard route for the aggregate `network`. These are the tables of the
 * transit ports on which the router advertises the aggregate.
 *
 * No discard route is needed if the router is directly connected to the same network. A dynamic route to the
 * network is not enough: it may be the aggregate itself, learned back from a routing protocol, and would send
 * the packets back to another zone.
 */
function listUnprotectedTables(view: ZoneView, router: LogicalRouter, network: string): string[] {
  const prefix = parsePrefix(network);
  if (prefix === null) return [];
  const tables = new Set<string>();
  for (const route of getIndexes(view).aggregates.find(makeWorkKey(router._uuid, network))) {
    const routerPort = view.nb.Logical_Router_Port.get(ROUTE_SOURCE_KEY.get(route));
    if (routerPort === undefined || !isOwnAggregate(view, route)) continue;
    const table = ROUTE_TABLE_OPTION.get(routerPort) ?? "";
    const aggregate = findCoveringAggregate({ router, routerPort }, prefix);
    if (aggregate?.text !== network) {
      // IC-SB has the aggregate, but NB does not configure it. Create no discard route, because any zone
      // could have written the IC-SB row. Keep an existing discard route, because a removed aggregate stays
      // advertised until its replacements exist.
      const routes = STATIC_ROUTES_BY_NETWORK.find(view, router, network);
      if (routes.some((row) => isDiscardRoute(row) && row.route_table === table)) tables.add(table);
      continue;
    }
    for (const text of listCoveredPrefixes(view, aggregate, "equal"))
      if (PORTS_BY_PREFIX.find(view, router, text).length > 0) return [];
    tables.add(table);
  }
  return [...tables].sort();
}

function isOwnAggregate(view: ZoneView, route: Route): boolean {
  return route.availability_zone === view.zone && isAggregateRoute(route);
}

function isDiscardRoute(route: LogicalRouterStaticRoute): boolean {
  return isAggregateRoute(route) && !isLearnedRoute(route);
}

/** Checks whether a static route is a discard route or could replace one. */
function isRelevant(view: ZoneView, route: LogicalRouterStaticRoute): boolean {
  return (isAggregateRoute(route) || usesAggregation(view)) && !isLearnedRoute(route);
}

function makeWorkKey(router: Uuid, prefix: string): string {
  return joinKey(router, networkKey(prefix));
}

function keyForAggregate(route: Route): string {
  return makeWorkKey(ROUTE_ROUTER_KEY.get(route) ?? "", route.ip_prefix);
}

/** Returns the work keys of the IC-SB aggregates of a router or transit port. */
function keysForAggregatesOf(view: ZoneView, uuid: Uuid): string[] {
  return getIndexes(view).aggregates.find(uuid).map(keyForAggregate);
}

/** Returns the work key of a prefix if the router advertises that prefix as an aggregate. */
function keysIfAggregated(view: ZoneView, router: Uuid, prefix: string): string[] {
  if (!usesAggregation(view)) return [];
  const key = makeWorkKey(router, prefix);
  return getIndexes(view).aggregates.has(key) ? [key] : [];
}

function keysForNetworks(view: ZoneView, router: Uuid, port: LogicalRouterPort): string[] {
  return port.networks.flatMap((network) => keysIfAggregated(view, router, network));
}

function keysForRoute(view: ZoneView, router: Uuid, route: LogicalRouterStaticRoute): string[] {
  const prefix = route.ip_prefix;
  return isAggregateRoute(route) ? [makeWorkKey(router, prefix)] : keysIfAggregated(view, router, prefix);
}

function keysForChangedRouter(
  change: RowChange<LogicalRouter>,
  view: ZoneView,
  batch: ChangeBatchContext,
): string[] {
  const { new: now } = change;
  if (now === null) return [];
  const routeKeys = findChangedStaticRoutes(view, change, batch).own.flatMap((route) =>
    isRelevant(view, route) ? keysForRoute(view, now._uuid, route) : [],
  );
  const affectsAll = isColumnChanged(change, "options") || isColumnChanged(change, "ports");
  return affectsAll ? [...routeKeys, ...keysForAggregatesOf(view, now._uuid)] : routeKeys;
}
