/** The units of `learnedRoutes`, each a network of a router: which there are, and which a change concerns. */
import type { Uuid } from "ovsdb-client-ts";
import type { Batch, RowChange, View } from "../../model/index.ts";
import {
  balancersOfChangedGroups,
  bothRows,
  changedBalancers,
  changedElements,
  changedInPlace,
  changedVips,
  concernsRoutes,
  coveringPrefixes,
  fact,
  joinKey,
  leadsToTransitSwitch,
  learnedFrom,
  networkKey,
  routerOf,
  routersBehindPort,
  routersOfBalancer,
  routersOfChangedGroup,
  routersOfChangedPort,
  routersOfChangedSwitch,
  routersOfDatapath,
  routersOfRoute,
  routersOnSwitch,
  routesOfChangedDatapath,
  touched,
  transitSwitchesOfRouter,
} from "../../model/index.ts";
import type { Fed, Planner } from "../../planning/index.ts";
import { ALL, later } from "../../planning/index.ts";
import type { PortBinding, Route } from "../../schema/ic-sb.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../../schema/nb.ts";
import { unitLists } from "../quotas.ts";
import { unitsOfOptions } from "./option-changes.ts";
import { isGuarded, ROUTE_QUOTA } from "./route-guards.ts";

export const LEARNING_FEEDS: Planner["feeds"] = {
  nb: {
    NB_Global: (change, view) =>
      unitsOfOptions(change, (concerns) => {
        // Where a zone has a limit, a route that is left out makes room for another one.
        if (ROUTE_QUOTA.isSet(view)) return ALL;
        const routes = [...view.icSb.Route].filter((route) => concerns(route.ip_prefix));
        return routes.flatMap((route) => unitsOfRoute(view, route));
      }),
    Logical_Router: unitsOfChangedRouter,
    Logical_Router_Port: (change, view) =>
      bothRows(change).flatMap((port) => {
        const router = view.nbIndexes.routerByPort.get(port._uuid);
        // What the global database says of the port may be another router's, or that of one which has lost
        // it.
        const behind = routersBehindPort(view, port).map((uuid) => unitsOf(view, uuid));
        if (router === undefined) return behind;
        const decides = leadsToTransitSwitch(view, port) || isGuarded(view, router, "connected");
        return decides ? [...behind, unitsOf(view, router._uuid)] : behind;
      }),
    Logical_Router_Static_Route: (change, view) => [
      ...changedInPlace(change).flatMap((route) =>
        routersOfRoute(view, route).map((router) => unitOf(router._uuid, route.ip_prefix)),
      ),
      ...unitsOfRoutes(view, successorsOfRoute(view, change)),
    ],
    Load_Balancer: (change, view) =>
      changedVips(change).flatMap((balancer) => {
        const prefixes = coveringPrefixes(balancer);
        return routersOfBalancer(view, balancer).flatMap((router) =>
          unitsCovering(view, router._uuid, prefixes),
        );
      }),
    Load_Balancer_Group: (change, view, batch) => {
      const prefixes = changedBalancers(change, view, batch).flatMap(coveringPrefixes);
      return routersOfChangedGroup(view, change).flatMap((router) =>
        unitsCovering(view, router._uuid, prefixes),
      );
    },
    Logical_Switch: (change, view, batch) =>
      routersOfChangedSwitch(view, change, batch).map((uuid) => unitsOf(view, uuid)),
    Logical_Switch_Port: (change, view) =>
      routersOfChangedPort(view, change).map((uuid) => unitsOf(view, uuid)),
  },
  icSb: {
    Port_Binding: (change, view) =>
      (concernsRoutes(change) ? bothRows(change) : []).flatMap((row) =>
        routerOf(view, row)
          .flatMap((uuid) => [unitsOf(view, uuid), ...unitsOnFormerSwitch(view, uuid, row.transit_switch)])
          .concat(
            decidesAboutNexthops(change)
              ? routersCheckingNexthops(view, row).map((uuid) => unitsOf(view, uuid))
              : [],
          ),
      ),
    Route: (change, view, batch) => [
      ...bothRows(change).flatMap((route) => unitsOfRoute(view, route)),
      ...unitsOfRoutes(view, ...ROUTE_QUOTA.successors(view, change, batch)),
    ],
  },
  sb: {
    Learned_Route: (change, view, batch) =>
      bothRows(change).flatMap((route) =>
        routersOfDatapath(view, batch, route.datapath).map((uuid) => unitOf(uuid, route.ip_prefix)),
      ),
    Datapath_Binding: (change, view) =>
      routesOfChangedDatapath(view, change).map(({ router, prefix }) => unitOf(router, prefix)),
  },
};

function unitOf(router: Uuid, prefix: string): string {
  return joinKey(router, networkKey(prefix));
}

function unitsOfRoute(view: View, route: Route): string[] {
  return routersOnSwitch(view, route.transit_switch).map((uuid) => unitOf(uuid, route.ip_prefix));
}

const unitsOfRoutes = unitLists(unitsOfRoute);

/** The routes of another zone that may take the place of one that somebody has removed here. */
function successorsOfRoute(
  view: View,
  { old, new: now }: RowChange<LogicalRouterStaticRoute>,
): readonly Route[] {
  const uuid = old === null ? undefined : learnedFrom(old);
  if (uuid === undefined || (now !== null && learnedFrom(now) === uuid)) return [];
  return ROUTE_QUOTA.successorsOf(view, view.icSb.Route.get(uuid));
}

/** Everything that a router has learned or could learn. */
const unitsOf = fact((view: View, uuid: Uuid) =>
  later(function* () {
    yield* offeredTo(view, uuid);
    for (const key of leftoversOf(view, uuid)) if (key !== null) yield key;
  }),
);

/** What is advertised on the transit switches of a router. */
export function* offeredTo(view: View, uuid: Uuid): Generator<string, void, void> {
  for (const name of transitSwitchesOfRouter(view, uuid)) yield* unitsOnSwitch(view, uuid, name);
}

/** What a router has learned from routes that are not among these; null for each of the others. */
export function* leftoversOf(view: View, uuid: Uuid): Generator<string | null, void, void> {
  const switches = new Set(transitSwitchesOfRouter(view, uuid));
  for (const one of view.nb.Logical_Router.get(uuid)?.static_routes ?? []) {
    const route = view.nb.Logical_Router_Static_Route.get(one);
    const from = route && learnedFrom(route);
    if (route === undefined || from === undefined) continue;
    const source = view.icSb.Route.get(from);
    const isOffered = source?.ip_prefix === route.ip_prefix && switches.has(source.transit_switch);
    yield isOffered ? null : unitOf(uuid, route.ip_prefix);
  }
}

/** Whether a change of a port is one of what next hops are checked against. */
function decidesAboutNexthops(change: RowChange<PortBinding>): boolean {
  return (["address", "transit_switch", "availability_zone"] as const).some((column) =>
    touched(change, column),
  );
}

/**
 * Routers of this zone to which a port says which next hops are its zone's: routers of one zone learn from
 * each other, too.
 */
function routersCheckingNexthops(view: View, binding: PortBinding): string[] {
  return routersOnSwitch(view, binding.transit_switch).filter((uuid) => {
    const router = view.nb.Logical_Router.get(uuid);
    return router !== undefined && isGuarded(view, router, "nexthop");
  });
}

const unitsOnSwitch = fact((view: View, uuid: Uuid, transitSwitch: string) =>
  later(function* () {
    for (const route of view.icSbIndexes.routeBySwitch.find(transitSwitch))
      yield unitOf(uuid, route.ip_prefix);
  }),
);

/** The same of a switch that the router has left, which are not among all of the router. */
function unitsOnFormerSwitch(view: View, uuid: Uuid, transitSwitch: string): Iterable<string>[] {
  const isOn = view.icSbIndexes.portByRouterAndSwitch.has(joinKey(uuid, transitSwitch));
  return isOn ? [] : [unitsOnSwitch(view, uuid, transitSwitch)];
}

function unitsOfChangedRouter(change: RowChange<LogicalRouter>, view: View, batch: Batch): Fed {
  const { old, new: now } = change;
  if (now === null) return [];
  if (old === null || touched(change, "options") || touched(change, "enabled"))
    return [unitsOf(view, now._uuid)];
  const ports = changedElements(old.ports, now.ports);
  const transit = ports.some((uuid) => {
    const port = view.nb.Logical_Router_Port.get(uuid) ?? batch.before("nb", "Logical_Router_Port", uuid);
    return port !== undefined && leadsToTransitSwitch(view, port);
  });
  if (transit || (ports.length > 0 && isGuarded(view, now, "connected"))) return [unitsOf(view, now._uuid)];
  const balancers = [
    ...changedBalancers(change, view, batch),
    ...balancersOfChangedGroups(change, view, batch),
  ];
  const routes = changedElements(old.static_routes, now.static_routes).flatMap((uuid) => {
    const route =
      view.nb.Logical_Router_Static_Route.get(uuid) ??
      batch.before("nb", "Logical_Router_Static_Route", uuid);
    return route === undefined ? [] : unitOf(now._uuid, route.ip_prefix);
  });
  if (balancers.length === 0) return routes;
  return [...routes, ...unitsCovering(view, now._uuid, balancers.flatMap(coveringPrefixes))];
}

/** The units of those prefixes that are advertised by anybody. */
function unitsCovering(view: View, uuid: Uuid, prefixes: readonly string[]): string[] {
  return prefixes
    .filter((prefix) => view.icSbIndexes.routeByNetwork.has(prefix))
    .map((prefix) => joinKey(uuid, prefix));
}
