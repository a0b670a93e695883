/**
 * Advertises the routes of attached routers in IC-SB. A router is attached if it has a port on a transit
 * switch. Routes come from static routes, connected networks, VIPs, dynamic routes and aggregates. A work key
 * consists of a transit switch and a canonical prefix, and covers every router that has that prefix.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { ChangeBatchContext, RowChange, ZoneView } from "#core/model/index";
import {
  affectsRoutes,
  diffVips,
  findChangedLoadBalancers,
  findChangedRouterLoadBalancers,
  findContendedTransitSwitch,
  findCoveringAggregate,
  findLocalRouterIds,
  findOldAndNewRouterIds,
  findRouterIdsByRouterPort,
  findRoutersAffectedByPort,
  findRoutersAffectedBySwitch,
  findRoutersByChangedGroup,
  findRoutersByLoadBalancer,
  findRoutersByStaticRoute,
  findRoutesAffectedByDatapath,
  getPortAggregates,
  hasRegisteredPeer,
  isAggregateRoute,
  isColumnChanged,
  isLearnedRoute,
  isOptionChanged,
  isPortLinkChanged,
  isTransitPort,
  joinKey,
  listAttachedRouters,
  listAttachedTransitSwitches,
  listDynamicRoutes,
  listLoadBalancers,
  listOwnStaticRoutes,
  listRouterTransitPorts,
  listTransitSwitchPorts,
  memoizePerPass,
  networkKey,
  oldAndNewRows,
  oldAndNewRowsIfUpdated,
  prefixKey,
  splitKey,
  symmetricDifference,
} from "#core/model/index";
import { selectOutputPort } from "#core/model/routing/next-hops";
import type { Prefix } from "#core/net/prefix";
import { parsePrefix } from "#core/net/prefix";
import { listVipPrefixes } from "#core/net/vips";
import type { PortBinding, Route } from "#core/schema/ic-sb";
import {
  ADVERTISE_OPTION,
  AGGREGATE_OPTION,
  NORTHD_VERSION_OPTION,
  ROUTE_ROUTER_KEY,
  ROUTE_SOURCE_KEY,
  ROUTER_PORT_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
} from "#core/schema/keys/index";
import type {
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitch,
  LogicalSwitchPort,
} from "#core/schema/nb";
import type { DesiredRow, Plan, Reconciler, WorkKeys } from "#core/sync/plan/index";
import { ALL_KEYS, lazyKeys, reconcileRows } from "#core/sync/plan/index";
import { DISCARD_WARNINGS, describeRejection } from "../shared/rejection.ts";
import { findFirstRejection } from "../shared/rules.ts";
import type { RouteCandidate, RouteSourceKind } from "./advertising-rules.ts";
import {
  ADVERTISING_RULES,
  checkAdvertisingEnabled,
  findOwnIcRoutes,
  isAdvertisable,
  selectNexthop,
} from "./advertising-rules.ts";
import { keysForChangedOptions } from "./option-changes.ts";
import { buildAdvertisement, getIcRouteKey, listRouteCandidates } from "./route-candidates.ts";
import { ADVERTISED_ROUTE_REPLACEMENTS } from "./route-replacements.ts";
import { findChangedStaticRoutes } from "./static-route-changes.ts";
import { ROUTE_CONDITIONS, usesAggregation, usesUsableOnly } from "./tables.ts";
import {
  createGatewayGracePeriod,
  findPortsToggledByPeer,
  findRoutersRestoredByGateway,
  findRoutersRestoredByPort,
} from "./usable-routes.ts";

/** The name of each kind of route source, as shown in the warning about duplicate routes. */
const SOURCE_NAMES: Readonly<Record<RouteSourceKind, string>> = {
  static: "NB route",
  connected: "NB lrp",
  loadbalancer: "NB loadbalancer",
  dynamic: "NB lr",
  aggregate: "NB lrp",
};

export const advertisedRouteReconciler: Reconciler = {
  name: "advertised-routes",
  conditions: ROUTE_CONDITIONS,
  writes: ["icSb"],
  dependsOnLeader: false,
  independent: true,
  replacements: ADVERTISED_ROUTE_REPLACEMENTS,
  gracePeriod: createGatewayGracePeriod((view, uuid) => keysForRouter(view, uuid)),
  watches: {
    nb: {
      NB_Global: (change, view) =>
        // The release of ovn-northd determines which static routes are usable.
        isOptionChanged(change, NORTHD_VERSION_OPTION) && usesUsableOnly(view)
          ? ALL_KEYS
          : keysForChangedOptions(change, (isAffected) => keysForMatchingPrefixes(view, isAffected)),
      Logical_Router: keysForChangedRouter,
      Logical_Router_Port: (change, view) =>
        oldAndNewRows(change).flatMap((port) => keysForChangedPort(view, port)),
      BFD: (change, view) =>
        oldAndNewRows(change)
          .flatMap(({ _uuid }) => view.nb.Logical_Router_Static_Route.index("bfd").find(_uuid))
          .flatMap((route) => keysForStaticRoute(view, route)),
      Logical_Router_Static_Route: (change, view) =>
        oldAndNewRowsIfUpdated(change).flatMap((route) => {
          // Skip learned routes. They are never advertised, and a router may have far more learned routes
          // than other static routes.
          if (isLearnedRoute(route)) return [];
          return keysForStaticRoute(view, route);
        }),
      Load_Balancer: (change, view) =>
        diffVips(change).flatMap((loadBalancer) => {
          const prefixes = listVipPrefixes(loadBalancer);
          return findRoutersByLoadBalancer(view, loadBalancer).flatMap((router) =>
            keysForPrefixes(view, router._uuid, prefixes),
          );
        }),
      Load_Balancer_Group: (change, view, batch) => {
        const prefixes = findChangedLoadBalancers(change, view, batch).flatMap(listVipPrefixes);
        return findRoutersByChangedGroup(view, change).flatMap((router) =>
          keysForPrefixes(view, router._uuid, prefixes),
        );
      },
      Logical_Switch: (change, view, batch) => [
        ...findRoutersAffectedBySwitch(view, change, batch).map((uuid) => keysForRouter(view, uuid)),
        ...keysForPeerNetworks(view, findPortsAffectedBySwitch(view, change, batch)),
      ],
      Logical_Switch_Port: (change, view) => [
        ...findRoutersAffectedByPort(view, change).map((uuid) => keysForRouter(view, uuid)),
        ...findPortsToggledByPeer(view, change).flatMap((port) => keysForChangedPort(view, port)),
        ...keysForPeerNetworks(view, [
          ...(isPortLinkChanged(change) || isOptionChanged(change, TRANSIT_SWITCH_PORT_OPTION)
            ? oldAndNewRows(change)
            : []),
          ...findContendedTransitSwitch(view, change).flatMap((name) => listTransitSwitchPorts(view, name)),
        ]),
      ],
    },
    sb: {
      Learned_Route: (change, view, batch) =>
        oldAndNewRows(change).flatMap((route) =>
          findOldAndNewRouterIds(view, batch, route.datapath).flatMap((router) =>
            keysForPrefixes(view, router, [prefixKey(route.ip_prefix)]),
          ),
        ),
      Datapath_Binding: (change, view) =>
        findRoutesAffectedByDatapath(view, change).flatMap(({ router, prefix }) =>
          keysForPrefixes(view, router, [prefixKey(prefix)]),
        ),
    },
    icNb: {
      Transit_Switch: (change, view) =>
        isColumnChanged(change, "name")
          ? oldAndNewRows(change).flatMap(({ name }) => keysForSwitch(view, name))
          : [],
    },
    icSb: {
      Gateway: (change, view) =>
        findRoutersRestoredByGateway(view, change).map((uuid) => keysForRouter(view, uuid)),
      Port_Binding: (change, view) => [
        ...findRoutersRestoredByPort(view, change).map((uuid) => keysForRouter(view, uuid)),
        ...(affectsRoutes(change) ? oldAndNewRows(change) : []).flatMap((row) => keysForBinding(view, row)),
      ],
      Route: (change, view) =>
        oldAndNewRows(change).flatMap((route) =>
          route.availability_zone === view.zone ? [keyForIcRoute(route)] : [],
        ),
    },
  },
  formatKey(key) {
    const [transitSwitch = "", text = ""] = splitKey(key);
    return `${text} on ${transitSwitch}`;
  },
  *keys(view) {
    if (view.zone === null) return;
    for (const route of scanOwnIcRoutes(view)) yield keyForIcRoute(route);
    for (const router of view.nb.Logical_Router)
      yield* keysForPrefixes(view, router._uuid, listNonStaticPrefixes(view, router));
    // Use the index of locally configured routes instead of scanning each router, because nearly all static
    // routes of a router may be learned routes.
    const { ownRouteByPrefix } = view.nbIndexes;
    for (const prefix of ownRouteByPrefix.keys())
      for (const route of ownRouteByPrefix.find(prefix)) yield* keysForStaticRoute(view, route);
  },
  plan(key, view, plan) {
    if (view.zone === null) return;
    const [transitSwitch = "", text = ""] = splitKey(key);
    const prefix = parsePrefix(text);
    const exists = view.icNbIndexes.transitSwitchByName.has(transitSwitch);
    const isNeeded = exists && (ADVERTISE_OPTION.get(view) || plan.explain !== null);
    const found = isNeeded ? listRouteCandidates(view, transitSwitch, text) : [];
    const desired = buildDesiredRoutes(view, plan, found, text, prefix);
    reconcileRows(view, plan, {
      database: "icSb",
      table: "Route",
      existing: findOwnIcRoutes(view, transitSwitch, text),
      matchKeys: (route) => [joinKey(route.route_table, route.nexthop)],
      desired,
      deletionReason: (route) =>
        exists
          ? `advertised-routes: ${describeWithdrawal(view, route, found, text, prefix)}`
          : `advertised-routes: no IC-NB Transit_Switch ${transitSwitch}`,
    });
  },
};

/**
 * Explains why one of this zone's routes is withdrawn. The explanation is based on the local routes that
 * could be advertised for the same prefix.
 */
function describeWithdrawal(
  view: ZoneView,
  route: Route,
  found: readonly RouteCandidate[],
  text: string,
  prefix: Prefix | null,
): string {
  const name = `${route.ip_prefix} via ${route.nexthop} on ${route.transit_switch}`;
  const off = checkAdvertisingEnabled(view);
  if (off !== null) return `${name} is ${describeRejection(off)}`;
  // Several routers may have the prefix, and one router may have several ports on the switch.
  const ofRouter = found.filter(
    ({ routeTable, source, port }) =>
      routeTable === route.route_table &&
      (ROUTE_ROUTER_KEY.get(route) ?? port.router._uuid) === port.router._uuid &&
      (ROUTE_SOURCE_KEY.get(route) ?? source.uuid) === source.uuid,
  );
  const candidate =
    ofRouter.find(({ port }) => prefix !== null && selectNexthop(port, prefix) === route.nexthop) ??
    ofRouter[0];
  if (candidate === undefined) {
    if (isAggregateRoute(route))
      return `${name} is no longer an aggregate in options:${AGGREGATE_OPTION.name} of an attached router or port`;
    const table = route.route_table === "" ? "" : ` in route table ${route.route_table}`;
    return `the source of ${name}${table} was deleted, is now a transit port, or belongs to a detached router`;
  }
  const { source, port, kind } = candidate;
  const rejection = findFirstRejection(ADVERTISING_RULES[kind], {
    view,
    plan: DISCARD_WARNINGS,
    port,
    candidate,
    text,
    prefix,
  });
  const verdict = rejection === null ? "advertised by another IC-SB Route" : describeRejection(rejection);
  return `${source.table} ${source.name} of router ${port.router.name} on ${port.transitSwitch} is ${verdict}`;
}

function keyForIcRoute(route: Route): string {
  return joinKey(route.transit_switch, prefixKey(route.ip_prefix));
}

/** Yields this zone's IC-SB routes. This is rarely needed, so a scan costs less than an index of all zones' routes. */
function* scanOwnIcRoutes(view: ZoneView): Generator<Route, void, void> {
  for (const route of view.icSb.Route) if (route.availability_zone === view.zone) yield route;
}

/** Returns the work keys of the prefixes that satisfy a condition. */
function keysForMatchingPrefixes(view: ZoneView, matches: (prefix: string) => boolean): string[] {
  // Include the existing IC-SB routes. A route whose NB source was deleted can remain there until its
  // replacement exists, but must be withdrawn at once if a filter now rejects it.
  const existing = [...scanOwnIcRoutes(view)];
  return [...view.nb.Logical_Router]
    .flatMap((router) =>
      keysForPrefixes(view, router._uuid, [...listAdvertisablePrefixes(view, router)].filter(matches)),
    )
    .concat(existing.filter((route) => matches(route.ip_prefix)).map(keyForIcRoute));
}

function keysForStaticRoute(view: ZoneView, route: LogicalRouterStaticRoute): string[] {
  return findRoutersByStaticRoute(view, route).flatMap(({ _uuid }) =>
    keysForPrefixes(view, _uuid, [prefixKey(route.ip_prefix)]),
  );
}

/** Yields every prefix that a router could advertise. */
export function* listAdvertisablePrefixes(
  view: ZoneView,
  router: LogicalRouter,
): Generator<string, void, void> {
  for (const route of listOwnStaticRoutes(view, router))
    if (!isAggregateRoute(route)) yield prefixKey(route.ip_prefix);
  yield* listNonStaticPrefixes(view, router);
}

function* listNonStaticPrefixes(view: ZoneView, router: LogicalRouter): Generator<string, void, void> {
  for (const uuid of router.ports) {
    const port = view.nb.Logical_Router_Port.get(uuid);
    if (port === undefined) continue;
    // Skip the networks of transit ports, because they are never advertised. This avoids hundreds of work
    // items per transit switch.
    if (!isTransitPort(view, router, port)) yield* port.networks.map(prefixKey);
    else for (const { text } of getPortAggregates({ router, routerPort: port }).aggregates) yield text;
  }
  for (const loadBalancer of listLoadBalancers(view, router)) yield* listVipPrefixes(loadBalancer);
  for (const route of listDynamicRoutes(view, router)) yield prefixKey(route.ip_prefix);
}

/** Returns the work keys of a router's prefixes, and of the aggregates that cover them. */
function keysForPrefixes(view: ZoneView, router: Uuid, prefixes: Iterable<string>): string[] {
  const names = listAttachedTransitSwitches(view, router);
  if (names.length === 0) return [];
  const list = [...prefixes];
  const keys = names.flatMap((name) => list.map((prefix) => joinKey(name, prefix)));
  return usesAggregation(view) ? keys.concat(keysForCoveringAggregates(view, router, list)) : keys;
}

function keysForCoveringAggregates(view: ZoneView, uuid: Uuid, texts: readonly string[]): string[] {
  const router = view.nb.Logical_Router.get(uuid);
  if (router === undefined) return [];
  const prefixes = texts.flatMap((text) => parsePrefix(text) ?? []);
  return listRouterTransitPorts(view, router).flatMap((port) => {
    const aggregates = new Set(prefixes.flatMap((prefix) => findCoveringAggregate(port, prefix) ?? []));
    return [...aggregates].map(({ text }) => joinKey(port.transitSwitch, text));
  });
}

/**
 * Returns the work keys of all routes that a router advertises or could advertise. Also works for a router
 * that has been deleted.
 */
const keysForRouter = memoizePerPass((view: ZoneView, uuid: Uuid) =>
  lazyKeys(function* () {
    const router = view.nb.Logical_Router.get(uuid);
    if (router !== undefined) yield* keysForPrefixes(view, uuid, listAdvertisablePrefixes(view, router));
    for (const name of listAttachedTransitSwitches(view, uuid)) yield* keysForExistingRoutes(view, name);
  }),
);

/** Returns the work keys of this zone's IC-SB routes on a transit switch. */
const keysForExistingRoutes = memoizePerPass((view: ZoneView, transitSwitch: string) =>
  lazyKeys(function* () {
    for (const route of view.icSbIndexes.routeBySwitch.find(transitSwitch))
      if (route.availability_zone === view.zone) yield keyForIcRoute(route);
  }),
);

function keysForSwitch(view: ZoneView, transitSwitch: string): Iterable<string>[] {
  const routers = listAttachedRouters(view, transitSwitch);
  return [
    keysForExistingRoutes(view, transitSwitch),
    ...routers.map((uuid) => keysForRouter(view, uuid)),
    keysForPeerNetworks(view, listTransitSwitchPorts(view, transitSwitch)),
  ];
}

/** Returns the work keys that depend on an IC-SB Port_Binding. */
function keysForBinding(view: ZoneView, binding: PortBinding): Iterable<string>[] {
  const peerKeys = keysForPeerNetworks(view, view.nbIndexes.switchPortByName.find(binding.logical_port));
  // If a binding's router is in this zone, the binding affects this zone's routes. This is true even if
  // another client has reassigned the binding to a different zone.
  const routers = findLocalRouterIds(view, binding);
  if (binding.availability_zone !== view.zone && routers.length === 0) return [peerKeys];
  return [
    keysForExistingRoutes(view, binding.transit_switch),
    ...routers.map((uuid) => keysForRouter(view, uuid)),
    peerKeys,
  ];
}

/**
 * Finds the router ports that are peers of `switchPorts`, and returns the work keys for their networks. These
 * router ports may have become transit ports or stopped being transit ports.
 */
function keysForPeerNetworks(view: ZoneView, switchPorts: readonly LogicalSwitchPort[]): string[] {
  return switchPorts.flatMap((switchPort) => {
    const port = view.nbIndexes.routerPortByName.get(ROUTER_PORT_OPTION.get(switchPort));
    const router = port && view.nbIndexes.routerByPort.get(port._uuid);
    if (port === undefined || router === undefined) return [];
    const prefixes = port.networks.map(prefixKey);
    if (!isTransitPort(view, router, port)) return keysForPrefixes(view, router._uuid, prefixes);
    // The networks of a transit port are never advertised, so only routes that already exist in IC-SB can be
    // affected. Look up those routes instead of creating a work item for each transit switch, because a
    // router may be attached to hundreds of transit switches.
    return prefixes
      .flatMap((prefix) => view.icSbIndexes.routeByNetwork.find(networkKey(prefix)))
      .flatMap((route) => (route.availability_zone === view.zone ? [keyForIcRoute(route)] : []))
      .concat(usesAggregation(view) ? keysForCoveringAggregates(view, router._uuid, prefixes) : []);
  });
}

/** Returns the ports that may have joined or left a transit switch because a logical switch changed. */
function findPortsAffectedBySwitch(
  view: ZoneView,
  change: RowChange<LogicalSwitch>,
  batch: ChangeBatchContext,
): LogicalSwitchPort[] {
  const [before, after] = [change.old, change.new].map((row) => TRANSIT_SWITCH_KEY.get(row));
  if (before === undefined && after === undefined) return [];
  const lookUp = (uuid: Uuid) =>
    view.nb.Logical_Switch_Port.get(uuid) ?? batch.getOldRow("nb", "Logical_Switch_Port", uuid) ?? [];
  if (before === after && view.nbIndexes.switchByTransitSwitch.count(after ?? "") === 1)
    return symmetricDifference(change.old?.ports, change.new?.ports).flatMap(lookUp);
  // A different logical switch with the same `interconn-ts` value may now represent the transit switch.
  return [
    ...oldAndNewRows(change).flatMap(({ ports }) => ports.flatMap(lookUp)),
    ...[before, after].flatMap((name) => (name === undefined ? [] : listTransitSwitchPorts(view, name))),
  ];
}

function keysForChangedRouter(
  change: RowChange<LogicalRouter>,
  view: ZoneView,
  batch: ChangeBatchContext,
): WorkKeys {
  const { old, new: now } = change;
  const isToggled = isColumnChanged(change, "enabled") && usesUsableOnly(view);
  if (old === null || now === null || isColumnChanged(change, "options") || isToggled) {
    return oldAndNewRows(change).map((router) => keysForRouter(view, router._uuid));
  }
  const routes = findChangedStaticRoutes(view, change, batch).own.map((route) => prefixKey(route.ip_prefix));
  const ports = symmetricDifference(old.ports, now.ports).flatMap((uuid) => {
    const port = view.nb.Logical_Router_Port.get(uuid) ?? batch.getOldRow("nb", "Logical_Router_Port", uuid);
    return port === undefined ? [] : keysForRouterPort(view, now, port);
  });
  const loadBalancers = findChangedRouterLoadBalancers(change, view, batch);
  return [
    ...keysForPrefixes(view, now._uuid, [...routes, ...loadBalancers.flatMap(listVipPrefixes)]),
    ...ports,
  ];
}

function keysForChangedPort(view: ZoneView, port: LogicalRouterPort): (string | Iterable<string>)[] {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  return [
    ...(router === undefined ? [] : keysForRouterPort(view, router, port)),
    // The port's IC-SB binding may still refer to a different router, so requeue that router's routes too.
    ...findRouterIdsByRouterPort(view, port).map((uuid) => keysForRouter(view, uuid)),
  ];
}

/**
 * Returns the work keys that depend on a router port. For a transit port, the keys cover all of the router's
 * routes. For any other port, the keys cover the port's networks and, with `ic-route-usable-only`, the static
 * routes that can use the port.
 */
function keysForRouterPort(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
): (string | Iterable<string>)[] {
  // If the port is no longer a transit port, its networks are also covered by `keysForRouter`.
  if (hasRegisteredPeer(view, port)) return [keysForRouter(view, router._uuid)];
  const routes = usesUsableOnly(view) ? listOwnStaticRoutes(view, router) : [];
  const prefixes = routes.flatMap((route) =>
    selectOutputPort([port], route) === undefined ? [] : route.ip_prefix,
  );
  return keysForPrefixes(view, router._uuid, [...port.networks, ...prefixes].map(prefixKey));
}

function buildDesiredRoutes(
  view: ZoneView,
  plan: Plan,
  found: readonly RouteCandidate[],
  text: string,
  prefix: Prefix | null,
): DesiredRow<"icSb", "Route">[] {
  const winners = new Map<string, { candidate: RouteCandidate; nexthop: string }>();
  for (const candidate of found) {
    if (!isAdvertisable(plan, { view, plan, port: candidate.port, candidate, text, prefix })) continue;
    const nexthop = prefix === null ? null : selectNexthop(candidate.port, prefix);
    if (nexthop === null) continue;
    const key = getIcRouteKey(candidate, nexthop);
    const winner = winners.get(key);
    if (winner === undefined) winners.set(key, { candidate, nexthop });
    // Do not warn about a duplicate of an aggregate. Several ports can have the same aggregate, and the
    // router can learn its own aggregate back from a routing protocol.
    else if (candidate.kind !== "aggregate" && winner.candidate.kind !== "aggregate")
      warnDuplicate(plan, candidate, winner.candidate, text);
  }
  return [...winners].map(([key, { candidate, nexthop }]) => ({
    keys: [key],
    ...buildAdvertisement(view, candidate, text, nexthop),
    why: `advertised-routes: ${candidate.kind === "aggregate" ? "aggregate on " : ""}${candidate.source.table} ${candidate.source.name} of router ${candidate.port.router.name}`,
  }));
}

function warnDuplicate(plan: Plan, loser: RouteCandidate, winner: RouteCandidate, text: string): void {
  const same = loser.origin === winner.origin && loser.override === winner.override;
  plan.warn({
    reason: "duplicate-route",
    text: same
      ? `Duplicate ${loser.origin} route advertisement was suppressed! ${SOURCE_NAMES[loser.kind]} uuid: ${loser.source.uuid}`
      : `${loser.origin} route ${text} (${SOURCE_NAMES[loser.kind]} ${loser.source.uuid}) is not advertised on ${loser.port.transitSwitch}: the ${winner.origin} route (${SOURCE_NAMES[winner.kind]} ${winner.source.uuid}) takes precedence`,
    subject: loser.source,
    decidedBy: winner.source,
  });
}
