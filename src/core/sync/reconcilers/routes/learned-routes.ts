/**
 * Copies the routes that are advertised on a transit switch to the static routes of the attached routers. A
 * work key consists of a router and a network address without host bits. All routes to the same network share
 * a work item, because they affect each other.
 */
import type { Diagnostic, RouteReason, TransitPort, ZoneView } from "#core/model/index";
import {
  findIcRoutesForRouter,
  findRoutersByStaticRoute,
  getLearnedRouteSource,
  hasRegisteredPeer,
  icRouteRef,
  isTransitPort,
  joinKey,
  listRouterTransitPorts,
  listTransitPorts,
  memoizePerPass,
  networkKey,
  routerPortRef,
  splitKey,
} from "#core/model/index";
import { parseNexthop, unmapIpv4 } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { LEARNED_ROUTE_KEY, ORIGIN_OPTION, OVERRIDE_CONNECTED_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import { reconcileRows } from "#core/sync/plan/index";
import { listFormerZonePorts } from "../availability-zone/former-zone.ts";
import { prefixWithZone } from "../shared/diagnostics.ts";
import type { RouteRejection } from "../shared/rejection.ts";
import { DISCARD_WARNINGS, describeRejection } from "../shared/rejection.ts";
import {
  keysForAllOffers,
  keysForOrphanRoutes,
  LEARNED_ROUTE_GRACE_PERIOD,
  LEARNED_ROUTE_WATCHES,
} from "./learned-route-watches.ts";
import {
  findLearnRejection,
  findStaticRoutesTo,
  isLearningEnabled,
  isOwnRoute,
  wouldLearnAgain,
} from "./learning-rules.ts";
import { checkNexthopNotOwn, overridesConnected, ROUTE_QUOTA } from "./route-guards.ts";
import { findEqualIcRoutes, isAdvertisedToRouter, LEARNED_ROUTE_REPLACEMENTS } from "./route-replacements.ts";
import { ROUTE_CONDITIONS } from "./tables.ts";
import { isSkippedByTag } from "./tag-index.ts";

export const learnedRouteReconciler: Reconciler = {
  name: "learned-routes",
  conditions: ROUTE_CONDITIONS,
  writes: ["nb"],
  dependsOnLeader: false,
  independent: true,
  replacements: LEARNED_ROUTE_REPLACEMENTS,
  // Replicating 100,000 routes takes seconds, so start learning routes before all rows have arrived.
  partialTables: ["icSb.Route"],
  watches: LEARNED_ROUTE_WATCHES,
  gracePeriod: LEARNED_ROUTE_GRACE_PERIOD,
  formatKey(key, view) {
    const [uuid = "", text = ""] = splitKey(key);
    return `${text} of router ${view.nb.Logical_Router.get(uuid)?.name ?? uuid}`;
  },
  keys: (view) => (isLearningEnabled(view) ? keysForAllOffers(view) : []),
  explanationKeys: (view) => (isLearningEnabled(view) ? [] : keysForAllOffers(view)),
  *orphanKeys(view) {
    for (const router of view.nb.Logical_Router) yield* keysForOrphanRoutes(view, router._uuid);
  },
  plan(key, view, plan) {
    if (view.zone === null) return;
    const [uuid = "", network = ""] = splitKey(key);
    const router = view.nb.Logical_Router.get(uuid);
    if (router === undefined) return;
    // The route quota is applied by ranking all of a zone's routes, so wait until the Route table is fully
    // replicated.
    if (ROUTE_QUOTA.isSet(view) && view.incompleteTables.has("icSb.Route")) {
      plan.waitForRows();
      return;
    }
    const { learned, own } = findStaticRoutesTo(view, router, network);
    const accepted = selectAcceptedRoutes(view, plan, router, network, own);
    if (isUpToDate(view, learned, accepted)) return;
    // Do not change a learned route yet, because the corresponding IC-SB route may not have been replicated.
    if (learned.length > 0 && view.incompleteTables.has("icSb.Route")) {
      plan.waitForRows();
      return;
    }
    reconcileRows(view, plan, {
      database: "nb",
      table: "Logical_Router_Static_Route",
      existing: learned,
      // If only the UUID of the IC-SB route changed, update the learned route in place. An in-place update
      // does not disturb the data plane.
      matchKeys: (route) => getLearnedRouteMatchKeys(view, route, accepted),
      desired: accepted.map((route) => buildDesiredRoute(view, route, learned.length > 0)),
      deletionReason: (row) => `learned-routes: ${describeRemoval(view, router, row, own)}`,
      mayBeHeld: (row) => isSourceForgotten(view, router, row),
      parent: () => ({ table: "Logical_Router", uuid: router._uuid, column: "static_routes" }),
    });
  },
};

function describeRemoval(
  view: ZoneView,
  router: LogicalRouter,
  row: LogicalRouterStaticRoute,
  own: readonly LogicalRouterStaticRoute[],
): string {
  const name = `IC-SB Route ${row.ip_prefix} via ${row.nexthop}`;
  const offers = findEqualIcRoutes(view, router, row).flatMap((route) =>
    listLearningPorts(view, router, route).map((port) => ({ port, route })),
  );
  const offer = offers.find(({ route }) => route._uuid === getLearnedRouteSource(row)) ?? offers[0];
  if (offer === undefined) {
    const table = row.route_table === "" ? "" : ` in route table ${row.route_table}`;
    return `no ${name}${table} on a transit switch that router ${router.name} is attached to`;
  }
  const rejection = findLearnRejection({ view, plan: DISCARD_WARNINGS, ...offer, own });
  const verdict =
    rejection === null ? "already learned as another static route" : describeRejection(rejection);
  return `${name} on ${offer.route.transit_switch} for router ${router.name} is ${verdict}`;
}

/**
 * Checks whether a learned route is deleted only because IC-SB lacks a row: the advertised route, or the router's
 * own port.
 */
function isSourceForgotten(view: ZoneView, router: LogicalRouter, row: LogicalRouterStaticRoute): boolean {
  if (!isLearningEnabled(view)) return false;
  if (hasUnregisteredPort(view, router)) return true;
  if (isAdvertisedToRouter(view, router, row)) return false;
  return listRouterTransitPorts(view, router).some((port) => wouldLearnAgain(view, port, row));
}

/** The router's routes are planned again when the port is registered. */
const hasUnregisteredPort = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  view.nb.Logical_Router_Port.follow(router.ports).some(
    (port) => isTransitPort(view, router, port) && !hasRegisteredPeer(view, port),
  ),
);

/**
 * Returns the keys that are used to pair a static route with an advertised route. As in OVN, the static route
 * is replaced if the route's origin changes.
 */
function buildMatchKeys(
  route: { readonly ip_prefix: string; readonly nexthop: string; readonly route_table: string },
  origin: string,
  icRoute: string,
): string[] {
  const key = joinKey(route.ip_prefix, route.nexthop, route.route_table, origin);
  return [joinKey(key, icRoute), key];
}

/** A route to learn, and the port through which it is reached. */
interface AcceptedRoute {
  readonly port: TransitPort;
  readonly route: Route;
}

function selectAcceptedRoutes(
  view: ZoneView,
  plan: Plan,
  router: LogicalRouter,
  network: string,
  own: readonly LogicalRouterStaticRoute[],
): AcceptedRoute[] {
  const accepted: AcceptedRoute[] = [];
  if (!isLearningEnabled(view) && plan.explain === null) return accepted;
  for (const route of findIcRoutesForRouter(view, router, network)) {
    if (isOwnRoute(view, router._uuid, route) || isSkippedByTag(view, router._uuid, route)) continue;
    let misconfiguration: { readonly port: TransitPort; readonly reason: RouteReason } | null = null;
    for (const port of listLearningPorts(view, router, route)) {
      const rejection = findLearnRejection({ view, plan, port, route, own });
      if (rejection !== null) {
        plan.explain?.(describeUnlearnedRoute(port, route, rejection));
        if (MISCONFIGURATION_MESSAGES.has(rejection.reason))
          misconfiguration ??= { port, reason: rejection.reason };
        continue;
      }
      accepted.push({ port, route });
      misconfiguration = null;
      warnOfOwnNexthop(view, plan, port, route);
      break;
    }
    if (misconfiguration !== null)
      reportMisconfiguration(view, plan, misconfiguration.port, misconfiguration.reason, route);
  }
  if (accepted.length > 1) accepted.sort((a, b) => (a.route._uuid < b.route._uuid ? -1 : 1));
  return accepted;
}

/** Returns the ports through which a router could learn a route. */
export function listLearningPorts(
  view: ZoneView,
  router: LogicalRouter,
  route: Route,
): readonly TransitPort[] {
  const ports = listTransitPorts(view, router, route.transit_switch);
  if (ports.length > 0) return ports;
  const zone = route.availability_zone;
  return listFormerZonePorts(view, router, route.transit_switch).filter(
    ({ binding }) => binding.availability_zone !== zone,
  );
}

/**
 * Checks for the common case: there is at most one learned route, and it is already correct. This check takes
 * half as long as calling `reconcileRows`.
 */
function isUpToDate(
  view: ZoneView,
  learned: readonly LogicalRouterStaticRoute[],
  accepted: readonly AcceptedRoute[],
): boolean {
  const [row, first] = [learned[0], accepted[0]];
  if (learned.length > 1 || accepted.length > 1 || row === undefined || first === undefined)
    return learned.length + accepted.length === 0;
  return matchesAcceptedRoute(view, row, first);
}

/**
 * Returns the keys that are used to pair a learned route with an advertised route. If several routers share
 * the learned route's row, the row is replaced instead of updated.
 */
function getLearnedRouteMatchKeys(
  view: ZoneView,
  row: LogicalRouterStaticRoute,
  accepted: readonly AcceptedRoute[],
): string[] {
  const keys = buildMatchKeys(row, ORIGIN_OPTION.get(row) ?? "", getLearnedRouteSource(row) ?? "");
  if (findRoutersByStaticRoute(view, row).length === 1) return keys;
  return accepted.some((route) => matchesAcceptedRoute(view, row, route)) ? keys.slice(0, 1) : [];
}

function matchesAcceptedRoute(
  view: ZoneView,
  row: LogicalRouterStaticRoute,
  { port, route: wanted }: AcceptedRoute,
): boolean {
  const override = overridesConnected(view, port, wanted) ? "true" : undefined;
  return (
    LEARNED_ROUTE_KEY.get(row) === wanted._uuid &&
    row.ip_prefix === wanted.ip_prefix &&
    row.nexthop === wanted.nexthop &&
    row.route_table === wanted.route_table &&
    ORIGIN_OPTION.get(row) === wanted.origin &&
    OVERRIDE_CONNECTED_OPTION.getText(row) === override
  );
}

/** @param needsKeys false if there is no learned route to match */
function buildDesiredRoute(
  view: ZoneView,
  { port, route }: AcceptedRoute,
  needsKeys: boolean,
): DesiredRow<"nb", "Logical_Router_Static_Route"> {
  const zone = view.icSb.Availability_Zone.follow(route.availability_zone)?.name ?? "?";
  return {
    keys: needsKeys ? buildMatchKeys(route, route.origin, route._uuid) : [],
    columns: { ip_prefix: route.ip_prefix, nexthop: route.nexthop, route_table: route.route_table },
    mapKeys: {
      external_ids: { [LEARNED_ROUTE_KEY.name]: route._uuid },
      options: {
        [ORIGIN_OPTION.name]: route.origin,
        [OVERRIDE_CONNECTED_OPTION.name]: overridesConnected(view, port, route) ? "true" : null,
      },
    },
    why: `learned-routes: IC-SB Route ${route.ip_prefix} via ${route.nexthop} from ${zone} on ${port.transitSwitch}`,
  };
}

/** Messages for the rejections that indicate a misconfiguration. */
const MISCONFIGURATION_MESSAGES: ReadonlyMap<string, (port: TransitPort, nexthop: string) => string> =
  new Map([
    [
      "nexthop-not-on-network",
      ({ routerPort }, nexthop) =>
        `next hop ${nexthop} is not in any network of port ${routerPort.name} (${routerPort.networks.join(" ")})`,
    ],
    [
      "nexthop-is-own-address",
      ({ routerPort }, nexthop) =>
        `next hop ${nexthop} is this router's own address (port ${routerPort.name}): each port on a transit switch needs a unique address`,
    ],
  ]);

function reportMisconfiguration(
  view: ZoneView,
  plan: Plan,
  port: TransitPort,
  reason: RouteReason,
  route: Route,
  outcome: "learns" | "does not learn" = "does not learn",
): void {
  const zone = view.icSb.Availability_Zone.follow(route.availability_zone)?.name ?? "?";
  const where = `router ${port.router.name} ${outcome} ${networkKey(route.ip_prefix)} of zone ${zone} on ${port.transitSwitch}`;
  plan.finding?.(
    prefixWithZone(view, {
      reason,
      text: `${where}: ${MISCONFIGURATION_MESSAGES.get(reason)?.(port, route.nexthop)}`,
      subject: icRouteRef(route),
      decidedBy: routerPortRef(port.routerPort),
    }),
  );
}

/**
 * Reports a learned route whose next hop is the router's own address. As in OVN, the router learns the route
 * anyway.
 */
function warnOfOwnNexthop(view: ZoneView, plan: Plan, port: TransitPort, route: Route): void {
  const rejection = plan.finding === null ? null : checkNexthopTextNotOwn(view, port, route.nexthop);
  if (rejection !== null) reportMisconfiguration(view, plan, port, rejection.reason, route, "learns");
}

const checkNexthopTextNotOwn = memoizePerPass((view: ZoneView, port: TransitPort, text: string) => {
  const nexthop = parseNexthop(text);
  return nexthop && checkNexthopNotOwn(view, port, unmapIpv4(nexthop));
});

export function describeUnlearnedRoute(
  port: TransitPort,
  route: Route,
  rejection: RouteRejection,
): Diagnostic {
  const subject = icRouteRef(route);
  return {
    decidedBy: subject,
    ...rejection,
    text: `${route.ip_prefix} via ${route.nexthop} on ${route.transit_switch} is not learned by router ${port.router.name}`,
    subject,
  };
}
