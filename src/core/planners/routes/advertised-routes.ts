/**
 * Routes that this zone advertises: static routes of routers with a port on a transit switch, and the
 * networks of their other ports, become routes of the global database. A unit is a prefix (canonical text) on
 * a transit switch; all routers that have it compete in it.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { Batch, RowChange, View } from "../../model/index.ts";
import {
  balancersOf,
  balancersOfChangedGroups,
  bothRows,
  changedBalancers,
  changedElements,
  changedInPlace,
  changedVips,
  concernsRoutes,
  contendedSwitch,
  dynamicRoutesOf,
  fact,
  isLearned,
  isRewired,
  isTransitPort,
  isTrue,
  joinKey,
  leadsToTransitSwitch,
  networkKey,
  optionChanged,
  prefixKey,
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
  routesOnSwitch,
  splitKey,
  touched,
  transitSwitchesOfRouter,
} from "../../model/index.ts";
import type { Prefix } from "../../net/prefix.ts";
import { parsePrefix } from "../../net/prefix.ts";
import { vipPrefixes } from "../../net/vips.ts";
import type { Desired, Fed, Plan, Planner } from "../../planning/index.ts";
import { later, reconcile } from "../../planning/index.ts";
import type { PortBinding, Route } from "../../schema/ic-sb.ts";
import type {
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitch,
  LogicalSwitchPort,
} from "../../schema/nb.ts";
import { describeDrop, SILENT } from "../drops.ts";
import { firstDrop } from "../rules.ts";
import type { Candidate, Source } from "./advertising-rules.ts";
import { ADVERTISING_RULES, dropByAdvertisingOption, nexthopOf, passes } from "./advertising-rules.ts";
import { unitsOfOptions } from "./option-changes.ts";
import { advertisement, candidates, placeOf } from "./route-candidates.ts";

/** What names a source in the warning about duplicates. */
const SOURCE_NAMES: Readonly<Record<Source, string>> = {
  static: "NB route",
  connected: "NB lrp",
  loadbalancer: "NB loadbalancer",
  dynamic: "NB lr",
};

export const advertisedRoutes: Planner = {
  name: "advertised-routes",
  writes: ["icSb"],
  leads: false,
  independent: true,
  feeds: {
    nb: {
      NB_Global: (change, view) =>
        unitsOfOptions(change, (concerns) =>
          [...view.nb.Logical_Router].flatMap((router) =>
            unitsOf(view, router._uuid, [...prefixesOf(view, router)].filter(concerns)),
          ),
        ),
      Logical_Router: unitsOfChangedRouter,
      Logical_Router_Port: (change, view) =>
        bothRows(change).flatMap((port) => {
          const router = view.nbIndexes.routerByPort.get(port._uuid);
          return [
            ...(router === undefined ? [] : unitsOfPort(view, router, port)),
            // What the global database says of the port may be another router's, or that of one which has
            // lost it.
            ...routersBehindPort(view, port).map((uuid) => allUnitsOf(view, uuid)),
          ];
        }),
      Logical_Router_Static_Route: (change, view) =>
        changedInPlace(change).flatMap((route) => {
          // A learned route is nothing to be advertised, and there may be many more of these than others.
          if (isLearned(route)) return [];
          return unitsOfStaticRoute(view, route);
        }),
      Load_Balancer: (change, view) =>
        changedVips(change).flatMap((balancer) => {
          const prefixes = vipPrefixes(balancer);
          return routersOfBalancer(view, balancer).flatMap((router) => unitsOf(view, router._uuid, prefixes));
        }),
      Load_Balancer_Group: (change, view, batch) => {
        const prefixes = changedBalancers(change, view, batch).flatMap(vipPrefixes);
        return routersOfChangedGroup(view, change).flatMap((router) => unitsOf(view, router._uuid, prefixes));
      },
      Logical_Switch: (change, view, batch) => [
        ...routersOfChangedSwitch(view, change, batch).map((uuid) => allUnitsOf(view, uuid)),
        ...peerNetworkKeys(view, portsOfChangedSwitch(view, change, batch)),
      ],
      Logical_Switch_Port: (change, view) => [
        ...routersOfChangedPort(view, change).map((uuid) => allUnitsOf(view, uuid)),
        ...peerNetworkKeys(view, [
          ...(isRewired(change) || optionChanged(change, "interconn-tsp") ? bothRows(change) : []),
          ...contendedSwitch(view, change).flatMap((name) => portsOnSwitch(view, name)),
        ]),
      ],
    },
    sb: {
      Learned_Route: (change, view, batch) =>
        bothRows(change).flatMap((route) =>
          routersOfDatapath(view, batch, route.datapath).flatMap((router) =>
            unitsOf(view, router, [prefixKey(route.ip_prefix)]),
          ),
        ),
      Datapath_Binding: (change, view) =>
        routesOfChangedDatapath(view, change).flatMap(({ router, prefix }) =>
          unitsOf(view, router, [prefixKey(prefix)]),
        ),
    },
    icNb: {
      Transit_Switch: (change, view) =>
        touched(change, "name") ? bothRows(change).flatMap(({ name }) => unitsOnSwitch(view, name)) : [],
    },
    icSb: {
      Port_Binding: (change, view) =>
        (concernsRoutes(change) ? bothRows(change) : []).flatMap((row) => keysOfBinding(view, row)),
      Route: (change, view) =>
        bothRows(change).flatMap((route) => (route.availability_zone === view.zone ? [unitOf(route)] : [])),
    },
  },
  nameOf(key) {
    const [transitSwitch = "", text = ""] = splitKey(key);
    return `${text} on ${transitSwitch}`;
  },
  *units(view) {
    if (view.zone === null) return;
    for (const route of view.icSbIndexes.routeByZone.find(view.zone)) yield unitOf(route);
    for (const router of view.nb.Logical_Router)
      yield* unitsOf(view, router._uuid, otherPrefixesOf(view, router));
    // Not router by router: nearly all that these have may be learned.
    const { ownRouteByPrefix } = view.nbIndexes;
    for (const prefix of ownRouteByPrefix.keys())
      for (const route of ownRouteByPrefix.find(prefix)) yield* unitsOfStaticRoute(view, route);
  },
  plan(key, view, plan) {
    if (view.zone === null) return;
    const [transitSwitch = "", text = ""] = splitKey(key);
    const prefix = parsePrefix(text);
    const exists = view.icNbIndexes.transitSwitchByName.has(transitSwitch);
    const isNeeded = exists && (isTrue(view.options.get("ic-route-adv")) || plan.explain !== null);
    const found = isNeeded ? candidates(view, transitSwitch, text) : [];
    const desired = desiredRoutes(view, plan, found, text, prefix);
    reconcile(view, plan, {
      database: "icSb",
      table: "Route",
      existing: ownRoutes(view, transitSwitch, text),
      keysOf: (route) => [joinKey(route.route_table, route.nexthop)],
      desired,
      whyNot: (route) =>
        exists
          ? `advertised-routes: ${describeWithdrawal(view, route, found, text, prefix)}`
          : `advertised-routes: no INB Transit_Switch ${transitSwitch}`,
    });
  },
};

/** Explains why a route of this zone is withdrawn, given the candidates for its prefix. */
function describeWithdrawal(
  view: View,
  route: Route,
  found: readonly Candidate[],
  text: string,
  prefix: Prefix | null,
): string {
  const name = `${route.ip_prefix} via ${route.nexthop} on ${route.transit_switch}`;
  const off = dropByAdvertisingOption(view);
  if (off !== null) return `${name} is ${describeDrop(off)}`;
  const ids = route.external_ids;
  // Several routers may have the prefix, and one router may have several ports on the switch.
  const ofRouter = found.filter(
    ({ routeTable, source, port }) =>
      routeTable === route.route_table &&
      (ids.get("lr-id") ?? port.router._uuid) === port.router._uuid &&
      (ids.get("nb-id") ?? source.uuid) === source.uuid,
  );
  const candidate =
    ofRouter.find(({ port }) => prefix !== null && nexthopOf(port, prefix) === route.nexthop) ?? ofRouter[0];
  if (candidate === undefined) {
    const table = route.route_table === "" ? "" : ` in route table ${route.route_table}`;
    return `the source of ${name}${table} is gone, has become a transit port, or its router is detached`;
  }
  const { source, port, kind } = candidate;
  const drop = firstDrop(ADVERTISING_RULES[kind], { view, plan: SILENT, port, candidate, text, prefix });
  const verdict = drop === null ? "advertised by another ISB Route" : describeDrop(drop);
  return `${source.table} ${source.name} of router ${port.router.name} on ${port.transitSwitch} is ${verdict}`;
}

function unitOf(route: Route): string {
  return joinKey(route.transit_switch, prefixKey(route.ip_prefix));
}

function unitsOfStaticRoute(view: View, route: LogicalRouterStaticRoute): string[] {
  return routersOfRoute(view, route).flatMap(({ _uuid }) =>
    unitsOf(view, _uuid, [prefixKey(route.ip_prefix)]),
  );
}

/** What this zone advertises on a transit switch with a canonical prefix. */
function ownRoutes(view: View, transitSwitch: string, prefix: string): Route[] {
  return routesOnSwitch(view, transitSwitch, networkKey(prefix)).filter(
    (route) => route.availability_zone === view.zone && prefixKey(route.ip_prefix) === prefix,
  );
}

/** Every prefix that a router could advertise. */
export function* prefixesOf(view: View, router: LogicalRouter): Generator<string, void, void> {
  for (const uuid of router.static_routes) {
    const route = view.nb.Logical_Router_Static_Route.get(uuid);
    if (route !== undefined && !isLearned(route)) yield prefixKey(route.ip_prefix);
  }
  yield* otherPrefixesOf(view, router);
}

/** Those that are not of static routes. */
function* otherPrefixesOf(view: View, router: LogicalRouter): Generator<string, void, void> {
  for (const uuid of router.ports) {
    const port = view.nb.Logical_Router_Port.get(uuid);
    // The networks of transit ports are advertised nowhere, and hundreds of these would have as many units on
    // every switch.
    if (port !== undefined && !isTransitPort(view, router, port)) yield* port.networks.map(prefixKey);
  }
  for (const balancer of balancersOf(view, router)) yield* vipPrefixes(balancer);
  for (const route of dynamicRoutesOf(view, router)) yield prefixKey(route.ip_prefix);
}

function unitsOf(view: View, router: Uuid, prefixes: Iterable<string>): string[] {
  const names = transitSwitchesOfRouter(view, router);
  if (names.length === 0) return [];
  const list = [...prefixes];
  return names.flatMap((name) => list.map((prefix) => joinKey(name, prefix)));
}

/** All that a router advertises, or could. The router may be gone. */
const allUnitsOf = fact((view: View, uuid: Uuid) =>
  later(function* () {
    const router = view.nb.Logical_Router.get(uuid);
    if (router !== undefined) yield* unitsOf(view, uuid, prefixesOf(view, router));
    for (const name of transitSwitchesOfRouter(view, uuid)) yield* existingUnits(view, name);
  }),
);

/** The units that have routes of ours in the global database. */
const existingUnits = fact((view: View, transitSwitch: string) =>
  later(function* () {
    for (const route of view.icSbIndexes.routeBySwitch.find(transitSwitch))
      if (route.availability_zone === view.zone) yield unitOf(route);
  }),
);

function unitsOnSwitch(view: View, transitSwitch: string): Iterable<string>[] {
  const routers = routersOnSwitch(view, transitSwitch);
  return [
    existingUnits(view, transitSwitch),
    ...routers.map((uuid) => allUnitsOf(view, uuid)),
    peerNetworkKeys(view, portsOnSwitch(view, transitSwitch)),
  ];
}

/** Returns the work keys that depend on an IC-SB Port_Binding. */
function keysOfBinding(view: View, binding: PortBinding): Iterable<string>[] {
  const peerKeys = peerNetworkKeys(view, view.nbIndexes.switchPortByName.find(binding.logical_port));
  // A row that another writer has moved to another zone counts as long as its router is in this zone.
  const routers = routerOf(view, binding);
  if (binding.availability_zone !== view.zone && routers.length === 0) return [peerKeys];
  return [
    existingUnits(view, binding.transit_switch),
    ...routers.map((uuid) => allUnitsOf(view, uuid)),
    peerKeys,
  ];
}

/**
 * Returns the work keys for the networks of the router ports behind `switchPorts`, which may have become
 * transit ports or stopped being transit ports.
 */
function peerNetworkKeys(view: View, switchPorts: readonly LogicalSwitchPort[]): string[] {
  return switchPorts.flatMap(({ options }) => {
    const name = options.get("router-port");
    const port = name === undefined ? undefined : view.nbIndexes.routerPortByName.get(name);
    const router = port && view.nbIndexes.routerByPort.get(port._uuid);
    if (port === undefined || router === undefined) return [];
    const prefixes = port.networks.map(prefixKey);
    if (!isTransitPort(view, router, port)) return unitsOf(view, router._uuid, prefixes);
    // Only existing routes can change, and the router may be on hundreds of transit switches.
    return prefixes
      .flatMap((prefix) => view.icSbIndexes.routeByNetwork.find(networkKey(prefix)))
      .flatMap((route) => (route.availability_zone === view.zone ? [unitOf(route)] : []));
  });
}

/** Returns the ports of all logical switches that are marked as `transitSwitch`. */
function portsOnSwitch(view: View, transitSwitch: string): LogicalSwitchPort[] {
  return view.nbIndexes.switchByTransitSwitch
    .find(transitSwitch)
    .flatMap(({ ports }) => ports.flatMap((uuid) => view.nb.Logical_Switch_Port.get(uuid) ?? []));
}

/** Returns the ports that a change of a logical switch may have put on a transit switch or taken off it. */
function portsOfChangedSwitch(
  view: View,
  change: RowChange<LogicalSwitch>,
  batch: Batch,
): LogicalSwitchPort[] {
  const [before, after] = [change.old, change.new].map((row) => row?.other_config.get("interconn-ts"));
  if (before === undefined && after === undefined) return [];
  const lookUp = (uuid: Uuid) =>
    view.nb.Logical_Switch_Port.get(uuid) ?? batch.before("nb", "Logical_Switch_Port", uuid) ?? [];
  if (before === after && view.nbIndexes.switchByTransitSwitch.count(after ?? "") === 1)
    return changedElements(change.old?.ports, change.new?.ports).flatMap(lookUp);
  // Another logical switch with the same mark may represent the transit switch now.
  return [
    ...bothRows(change).flatMap(({ ports }) => ports.flatMap(lookUp)),
    ...[before, after].flatMap((name) => (name === undefined ? [] : portsOnSwitch(view, name))),
  ];
}

function unitsOfChangedRouter(change: RowChange<LogicalRouter>, view: View, batch: Batch): Fed {
  const { old, new: now } = change;
  if (old === null || now === null || touched(change, "options")) {
    return bothRows(change).map((router) => allUnitsOf(view, router._uuid));
  }
  const routes = changedElements(old.static_routes, now.static_routes).flatMap((uuid) => {
    const route =
      view.nb.Logical_Router_Static_Route.get(uuid) ??
      batch.before("nb", "Logical_Router_Static_Route", uuid);
    return route === undefined || isLearned(route) ? [] : [prefixKey(route.ip_prefix)];
  });
  const ports = changedElements(old.ports, now.ports).flatMap((uuid) => {
    const port = view.nb.Logical_Router_Port.get(uuid) ?? batch.before("nb", "Logical_Router_Port", uuid);
    return port === undefined ? [] : unitsOfPort(view, now, port);
  });
  const balancers = [
    ...changedBalancers(change, view, batch),
    ...balancersOfChangedGroups(change, view, batch),
  ];
  return [...unitsOf(view, now._uuid, [...routes, ...balancers.flatMap(vipPrefixes)]), ...ports];
}

/**
 * A port to a transit switch decides about every route of its router there, another one only about its own
 * networks.
 */
function unitsOfPort(
  view: View,
  router: LogicalRouter,
  port: LogicalRouterPort,
): (string | Iterable<string>)[] {
  // Such a port may be about to be none: then its own networks are among all that its router could advertise.
  if (leadsToTransitSwitch(view, port)) return [allUnitsOf(view, router._uuid)];
  return unitsOf(view, router._uuid, port.networks.map(prefixKey));
}

function desiredRoutes(
  view: View,
  plan: Plan,
  found: readonly Candidate[],
  text: string,
  prefix: Prefix | null,
): Desired<"icSb", "Route">[] {
  const winners = new Map<string, { candidate: Candidate; nexthop: string }>();
  for (const candidate of found) {
    if (!passes(plan, { view, plan, port: candidate.port, candidate, text, prefix })) continue;
    const nexthop = prefix === null ? null : nexthopOf(candidate.port, prefix);
    if (nexthop === null) continue;
    const key = placeOf(candidate, nexthop);
    const winner = winners.get(key);
    if (winner === undefined) winners.set(key, { candidate, nexthop });
    else warnDuplicate(plan, candidate, winner.candidate, text);
  }
  return [...winners].map(([key, { candidate, nexthop }]) => ({
    keys: [key],
    ...advertisement(view, candidate, text, nexthop),
    why: `advertised-routes: ${candidate.source.table} ${candidate.source.name} of router ${candidate.port.router.name}`,
  }));
}

function warnDuplicate(plan: Plan, loser: Candidate, winner: Candidate, text: string): void {
  const same = loser.origin === winner.origin && loser.override === winner.override;
  plan.warn({
    reason: "duplicate-route",
    text: same
      ? `Duplicate ${loser.origin} route advertisement was suppressed! ${SOURCE_NAMES[loser.kind]} uuid: ${loser.source.uuid}`
      : `${loser.origin} route ${text} (${SOURCE_NAMES[loser.kind]} ${loser.source.uuid}) is not advertised on ${loser.port.transitSwitch}: the ${winner.origin} one (${SOURCE_NAMES[winner.kind]} ${winner.source.uuid}) takes its place`,
    subject: loser.source,
    decidedBy: winner.source,
  });
}
