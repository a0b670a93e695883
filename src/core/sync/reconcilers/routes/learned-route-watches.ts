/**
 * The work keys and watches of the reconciler for learned routes. While learning is disabled, the only work is
 * to remove existing learned routes, so advertised routes produce no work keys.
 */
import type { Uuid } from "ovsdb-client-ts";
import { setHas } from "ovsdb-client-ts/internal";
import type { ChangeBatchContext, RowChange, ZoneView } from "#core/model/index";
import {
  affectsRoutes,
  defineIndexes,
  diffVips,
  findChangedLoadBalancers,
  findChangedRouterLoadBalancers,
  findLocalRouterIds,
  findOldAndNewRouterIds,
  findRouterIdsByRouterPort,
  findRoutersAffectedByPort,
  findRoutersAffectedBySwitch,
  findRoutersByChangedGroup,
  findRoutersByLoadBalancer,
  findRoutersByStaticRoute,
  findRoutesAffectedByDatapath,
  getLearnedRouteSource,
  hasRegisteredPeer,
  isColumnChanged,
  isIcDatabaseReplaced,
  joinKey,
  listAttachedRouters,
  listAttachedTransitSwitches,
  listCoveringPrefixes,
  memoizePerPass,
  networkKey,
  oldAndNewRows,
  oldAndNewRowsIfUpdated,
  splitKey,
  symmetricDifference,
} from "#core/model/index";
import type { PortBinding, Route } from "#core/schema/ic-sb";
import { ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute, NBGlobal } from "#core/schema/nb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Reconciler, WorkKeys } from "#core/sync/plan/index";
import { ALL_KEYS, lazyKeys } from "#core/sync/plan/index";
import { createKeyListMapper } from "../shared/quota.ts";
import { findStaticRoutesTo, isLearningEnabled, isOwnRoute } from "./learning-rules.ts";
import { keysForChangedOptions } from "./option-changes.ts";
import { freesRouteQuota, hasRouteGuard, ROUTE_QUOTA } from "./route-guards.ts";
import { findChangedStaticRoutes } from "./static-route-changes.ts";
import { isSkippedByTag, listAffectedRouters, listEvaluatedRoutes } from "./tag-index.ts";
import {
  createGatewayGracePeriod,
  findPortsToggledByPeer,
  findRoutersRestoredByGateway,
  findRoutersRestoredByPort,
} from "./usable-routes.ts";

export const LEARNED_ROUTE_GRACE_PERIOD: Reconciler["gracePeriod"] = createGatewayGracePeriod((view, uuid) =>
  keysForRouter(view, uuid),
);

export const LEARNED_ROUTE_WATCHES: Reconciler["watches"] = {
  nb: {
    NB_Global: keysForChangedZoneOptions,
    Logical_Router: (change, view, batch) => [
      ...keysForAdvertisingRouter(change, view),
      ...keysForChangedRouter(change, view, batch),
    ],
    Logical_Router_Port: (change, view, batch) =>
      oldAndNewRows(change).flatMap((port) => {
        const router = view.nbIndexes.routerByPort.get(port._uuid);
        // The port's IC-SB binding may still refer to a different router, so requeue that router's routes
        // too.
        const peerKeys = findRouterIdsByRouterPort(view, port).map((uuid) => keysForRouter(view, uuid));
        if (router === undefined) return peerKeys;
        const affectsAllRoutes =
          hasRegisteredPeer(view, port, batch) || hasRouteGuard(view, router, "connected");
        return affectsAllRoutes ? [...peerKeys, keysForRouter(view, router._uuid)] : peerKeys;
      }),
    Logical_Router_Static_Route: keysForChangedStaticRoute,
    Load_Balancer: (change, view) =>
      diffVips(change).flatMap((loadBalancer) => {
        const prefixes = listCoveringPrefixes(loadBalancer);
        return findRoutersByLoadBalancer(view, loadBalancer).flatMap((router) =>
          keysForAdvertisedPrefixes(view, router._uuid, prefixes),
        );
      }),
    Load_Balancer_Group: (change, view, batch) => {
      const prefixes = findChangedLoadBalancers(change, view, batch).flatMap(listCoveringPrefixes);
      return findRoutersByChangedGroup(view, change).flatMap((router) =>
        keysForAdvertisedPrefixes(view, router._uuid, prefixes),
      );
    },
    Logical_Switch: (change, view, batch) =>
      findRoutersAffectedBySwitch(view, change, batch).map((uuid) => keysForRouter(view, uuid)),
    Logical_Switch_Port: (change, view) =>
      [
        ...findRoutersAffectedByPort(view, change),
        ...findPortsToggledByPeer(view, change).flatMap((port) => findRouterIdsByRouterPort(view, port)),
      ].map((uuid) => keysForRouter(view, uuid)),
  },
  icSb: {
    Gateway: (change, view) =>
      findRoutersRestoredByGateway(view, change).map((uuid) => keysForRouter(view, uuid)),
    Port_Binding: keysForChangedBinding,
    Route: keysForChangedIcRoute,
  },
  sb: {
    Learned_Route: (change, view, batch) =>
      oldAndNewRows(change).flatMap((route) =>
        findOldAndNewRouterIds(view, batch, route.datapath).map((uuid) => makeWorkKey(uuid, route.ip_prefix)),
      ),
    Datapath_Binding: (change, view) =>
      findRoutesAffectedByDatapath(view, change).map(({ router, prefix }) => makeWorkKey(router, prefix)),
  },
};

function makeWorkKey(router: Uuid, prefix: string): string {
  return joinKey(router, networkKey(prefix));
}

function keysForChangedZoneOptions(change: RowChange<NBGlobal>, view: ZoneView): WorkKeys {
  // Once learning is disabled, a full pass omits the advertised routes. Replan them one last time to clear
  // their findings and rejection counts.
  if (change.old !== null && isLearningEnabled(change.old) && !isLearningEnabled(view)) {
    const learned = [...view.nb.Logical_Router].map((router) => keysForRouter(view, router._uuid));
    return [...learned, lazyKeys(() => keysForAllOffers(view))];
  }
  return keysForChangedOptions(change, (isAffected) => {
    // If a route quota is set, requeue all routes, because rejecting one route can bring another route
    // within the quota.
    if (ROUTE_QUOTA.isSet(view)) return ALL_KEYS;
    const routes = [...view.icSb.Route].filter((route) => isAffected(route.ip_prefix));
    // Include the learned routes that are no longer advertised. Such a route can remain in NB until its
    // replacement exists, but must be deleted at once if a filter now rejects it.
    const withdrawn = [...view.nb.Logical_Router]
      .flatMap((router) => [...keysForOrphanRoutes(view, router._uuid)])
      .filter((key) => key !== null)
      .filter((key) => isAffected(splitKey(key)[1] ?? ""));
    return [...routes.flatMap((route) => keysForIcRoute(view, route)), ...withdrawn];
  });
}

function keysForChangedIcRoute(
  change: RowChange<Route>,
  view: ZoneView,
  batch: ChangeBatchContext,
): WorkKeys {
  // A new route has the lowest priority within a quota, so it affects no other route.
  if (change.old === null) return change.new === null ? [] : keysForIcRoute(view, change.new);
  return [
    ...oldAndNewRows(change).flatMap((route) => keysForIcRoute(view, route)),
    ...keysForIcRoutes(view, ...ROUTE_QUOTA.findRowsAffectedByChange(view, change, batch)),
  ];
}

function keysForChangedStaticRoute(
  change: RowChange<LogicalRouterStaticRoute>,
  view: ZoneView,
  batch: ChangeBatchContext,
): WorkKeys {
  const keys = oldAndNewRowsIfUpdated(change).flatMap((route) =>
    findRoutersByStaticRoute(view, route).map((router) => makeWorkKey(router._uuid, route.ip_prefix)),
  );
  if (!ROUTE_QUOTA.isSet(view)) return keys;
  return [...keys, ...keysForIcRoutes(view, ...findQuotaCompetitors(view, change, batch))];
}

function keysForChangedBinding(change: RowChange<PortBinding>, view: ControllerView): WorkKeys {
  if (freesRouteQuota(view, change)) return ALL_KEYS;
  const keys = (affectsRoutes(change) ? oldAndNewRows(change) : []).flatMap((row) =>
    findLocalRouterIds(view, row)
      .flatMap((uuid) => [
        keysForRouter(view, uuid),
        ...keysForDetachedSwitch(view, uuid, row.transit_switch),
      ])
      .concat(
        affectsNexthopCheck(change)
          ? findRoutersCheckingNexthops(view, row).map((uuid) => keysForRouter(view, uuid))
          : [],
      ),
  );
  return [...keys, ...findRoutersRestoredByPort(view, change).map((uuid) => keysForRouter(view, uuid))];
}

function keysForIcRoute(view: ZoneView, route: Route): string[] {
  if (!isLearningEnabled(view)) return [];
  return listAffectedRouters(view, route)
    .filter((uuid) => !isOwnRoute(view, uuid, route) || hasLearnedRoute(view, uuid, route.ip_prefix))
    .map((uuid) => makeWorkKey(uuid, route.ip_prefix));
}

/** A router's own route can end the wait of an equal learned route for its replacement or for the grace period. */
function hasLearnedRoute(view: ZoneView, uuid: Uuid, prefix: string): boolean {
  const router = view.nb.Logical_Router.get(uuid);
  return router !== undefined && findStaticRoutesTo(view, router, networkKey(prefix)).learned.length > 0;
}

const keysForIcRoutes = createKeyListMapper(keysForIcRoute);

/**
 * Returns lists of the IC-SB routes to recheck against the `ic-max-routes` limit after a static route
 * changes.
 */
function findQuotaCompetitors(
  view: ZoneView,
  change: RowChange<LogicalRouterStaticRoute>,
  batch: ChangeBatchContext,
): (readonly Route[])[] {
  const [before, after] = [change.old, change.new].map((row) => {
    const uuid = row === null ? undefined : getLearnedRouteSource(row);
    return view.icSb.Route.get(uuid);
  });
  if (before === after && !isColumnChanged(change, "ip_prefix")) return [];
  return [
    ROUTE_QUOTA.findReplacements(view, before, batch),
    ...ROUTE_QUOTA.findRowsAffectedByImport(view, after, batch),
  ];
}

/**
 * Returns the work keys of a router's learned routes and of the other routers' routes on its transit switches. The
 * routes that it now skips by tag are included, because their earlier findings and rejection counts must be cleared.
 */
const keysForRouter = memoizePerPass((view: ZoneView, uuid: Uuid) =>
  lazyKeys(function* () {
    if (isLearningEnabled(view))
      for (const name of listAttachedTransitSwitches(view, uuid)) yield* keysForSwitch(view, uuid, name);
    for (const key of keysForOrphanRoutes(view, uuid)) if (key !== null) yield key;
  }),
);

/** Yields a work key for each combination of a router and a route that the router evaluates. */
export function* keysForAllOffers(view: ZoneView): Generator<string, void, void> {
  for (const { _uuid: uuid } of view.nb.Logical_Router)
    for (const name of listAttachedTransitSwitches(view, uuid))
      for (const route of listEvaluatedRoutes(view, uuid, name))
        if (!isOwnRoute(view, uuid, route)) yield makeWorkKey(uuid, route.ip_prefix);
}

/**
 * Yields the work key of each learned route that the router no longer evaluates. Yields null for every
 * other learned route. If learning is disabled, yields the work keys of all learned routes.
 */
export function* keysForOrphanRoutes(view: ZoneView, uuid: Uuid): Generator<string | null, void, void> {
  const switches = new Set(isLearningEnabled(view) ? listAttachedTransitSwitches(view, uuid) : []);
  for (const routeUuid of view.nb.Logical_Router.get(uuid)?.static_routes ?? []) {
    const route = view.nb.Logical_Router_Static_Route.get(routeUuid);
    const from = route && getLearnedRouteSource(route);
    if (route === undefined || from === undefined) continue;
    const source = view.icSb.Route.get(from);
    const isOffered = source?.ip_prefix === route.ip_prefix && switches.has(source.transit_switch);
    const isEvaluated = isOffered && !isOwnRoute(view, uuid, source) && !isSkippedByTag(view, uuid, source);
    yield isEvaluated ? null : makeWorkKey(uuid, route.ip_prefix);
  }
}

/**
 * Checks whether a change to an IC-SB port can affect next hop validation (the `ic-route-learn-check-nexthop`
 * option).
 */
function affectsNexthopCheck(change: RowChange<PortBinding>): boolean {
  return (["address", "transit_switch", "availability_zone"] as const).some((column) =>
    isColumnChanged(change, column),
  );
}

/**
 * Returns the local routers that are attached to a port's transit switch and have
 * `ic-route-learn-check-nexthop` enabled. The port may belong to this zone, because routers in the same zone
 * also learn routes from each other.
 */
function findRoutersCheckingNexthops(view: ZoneView, binding: PortBinding): string[] {
  return listAttachedRouters(view, binding.transit_switch).filter((uuid) => {
    const router = view.nb.Logical_Router.get(uuid);
    return router !== undefined && hasRouteGuard(view, router, "nexthop");
  });
}

const keysForSwitch = memoizePerPass((view: ZoneView, uuid: Uuid, transitSwitch: string) =>
  lazyKeys(function* () {
    for (const route of view.icSbIndexes.routeBySwitch.find(transitSwitch))
      if (!isOwnRoute(view, uuid, route)) yield makeWorkKey(uuid, route.ip_prefix);
  }),
);

/**
 * Returns the work keys of the routes on a transit switch if the router is no longer attached to that switch.
 * `keysForRouter` omits these keys.
 */
function keysForDetachedSwitch(view: ZoneView, uuid: Uuid, transitSwitch: string): Iterable<string>[] {
  const isOn = listAttachedTransitSwitches(view, uuid).includes(transitSwitch);
  return isOn || !isLearningEnabled(view) ? [] : [keysForSwitch(view, uuid, transitSwitch)];
}

const getIndexes = defineIndexes(({ icSb }) => ({
  routeByRouter: icSb.Route.indexBy("lr-id", (route) => ROUTE_ROUTER_KEY.get(route)),
}));

/**
 * Returns the other routers' work keys for the routes that name a created or deleted router. If a route's router
 * does not exist, the route counts as the own route of the router that has its next hop.
 */
function keysForAdvertisingRouter({ old, new: now }: RowChange<LogicalRouter>, view: ZoneView): string[] {
  if ((old !== null && now !== null) || !isLearningEnabled(view)) return [];
  return getIndexes(view)
    .routeByRouter.find((old ?? now)?._uuid)
    .flatMap((route) => keysForIcRoute(view, route));
}

function keysForChangedRouter(
  change: RowChange<LogicalRouter>,
  view: ZoneView,
  batch: ChangeBatchContext,
): Exclude<WorkKeys, typeof ALL_KEYS> {
  const { old, new: now } = change;
  if (now === null) return [];
  if (old === null || isColumnChanged(change, "options") || isColumnChanged(change, "enabled"))
    return [keysForRouter(view, now._uuid)];
  const ports = symmetricDifference(old.ports, now.ports);
  const transit = ports.some((uuid) => {
    const port = view.nb.Logical_Router_Port.get(uuid) ?? batch.getOldRow("nb", "Logical_Router_Port", uuid);
    return port !== undefined && hasRegisteredPeer(view, port, batch);
  });
  if (transit || (ports.length > 0 && hasRouteGuard(view, now, "connected")))
    return [keysForRouter(view, now._uuid)];
  const loadBalancers = findChangedRouterLoadBalancers(change, view, batch);
  const routes = findChangedStaticRoutes(view, change, batch).all.map((row) => {
    const key = makeWorkKey(now._uuid, row.ip_prefix);
    return setHas(now.static_routes, row._uuid) ? { key, row } : key;
  });
  if (loadBalancers.length === 0) return routes;
  return [
    ...routes,
    ...keysForAdvertisedPrefixes(view, now._uuid, loadBalancers.flatMap(listCoveringPrefixes)),
  ];
}

/** Returns the work keys of the prefixes that any zone advertises, or that a reset of IC-SB may have lost. */
function keysForAdvertisedPrefixes(view: ZoneView, uuid: Uuid, prefixes: readonly string[]): string[] {
  return prefixes
    .filter((prefix) => view.icSbIndexes.routeByNetwork.has(prefix) || isIcDatabaseReplaced(view, "icSb"))
    .map((prefix) => joinKey(uuid, prefix));
}
