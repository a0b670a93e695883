/** Evaluates whether the routers of other zones learn an IC-SB route. */

import type { RejectedRoute } from "#analysis/fixes/route-fixes";
import { omitIneffectiveRejections, UNUSABLE_ROUTE_REASONS } from "#analysis/routing/controller-rules";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  findRoutersByStaticRoute,
  getLearnedRouteSource,
  groupByKeys,
  listAttachedRouters,
  memoizePerPass,
  networkKey,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
  staticRouteRef,
} from "#core/model/index";
import { findDownBfdSession } from "#core/model/routing/next-hops";
import type { Route } from "#core/schema/ic-sb";
import { ROUTE_ROUTER_KEY, ROUTE_SOURCE_KEY, ROUTE_TAG_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { RuleEvaluation } from "#core/sync/reconcilers/index";
import { evaluateOffers } from "#core/sync/reconcilers/index";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { findTenantDomain, getTenantDomain, isForeignRoute } from "#deployment/domains/tenant-domains";
import { findRouteTenant, listTenantPorts } from "#deployment/domains/tenants";
import type { RouterSelector } from "#deployment/names/router-selector";
import { matchesSelector } from "#deployment/names/router-selector";
import { hasControllerBehavior, lacksRouterId } from "#deployment/state/controller-release";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { evaluateRegistration } from "./advertise-results.ts";
import type { RuleResult } from "./rule-results.ts";
import { buildRuleResults, evaluateControllerRule, listFailedRules } from "./rule-results.ts";
import { listTransitLinks } from "./transit-links.ts";

/**
 * Whether a router learns a route. `learned` means that the router has a usable copy of the route, even if a
 * rule rejects the route. `not-reached` means that the route is not advertised, and `unknown` means
 * that the zone's databases are unavailable.
 */
export type LearnState = "learned" | "rejected" | "not-reached" | "unknown";

/** The evaluation of the learning rules for one route at one router. */
export interface LearnResult {
  readonly zone: string;
  /** null if the zone's databases are unavailable. */
  readonly router: string | null;
  /** The router port through which the route is learned. */
  readonly port: string | null;
  readonly state: LearnState;
  readonly checks: readonly RuleResult[];
  /** The learned static route in the zone's NB. */
  readonly learned: RowRef | null;
}

/**
 * Checks whether a router rejects a route only because it has the prefix from a routing protocol. This is not a
 * fault: the router learns the route as soon as the dynamic route is withdrawn.
 */
export function prefersDynamicRoute({ state, checks }: LearnResult): boolean {
  return state === "rejected" && listFailedRules(checks)[0]?.reason === "dynamic-route-wins";
}

/**
 * Evaluates a route at each router of a zone.
 *
 * @param written false if the route is hypothetical, i.e. not in IC-SB
 * @param to the routers to evaluate; null for all routers on the route's transit switch
 */
export function evaluateLearning(
  deployment: DeploymentState,
  zone: ZoneState,
  route: Route,
  written: boolean,
  to: RouterSelector | null,
): LearnResult[] {
  const { name } = zone;
  if (!matchesSelector(to, name, null)) return [];
  if (!isLoaded(zone)) {
    const ports = deployment.ic.icSbIndexes.portBySwitch.find(route.transit_switch);
    const isThere = ports.some((port) => port.availability_zone === zone.row?._uuid);
    const isOwn = route.availability_zone === zone.row?._uuid;
    if (isOwn || (!isThere && to === null)) return [];
    return [{ zone: name, router: null, port: null, state: "unknown", checks: [], learned: null }];
  }
  const { view } = zone;
  // Omit the advertising router and the routers of other tenants, unless they were selected by name.
  const isSelected = (router: LogicalRouter) =>
    matchesSelector(to, name, router.name) &&
    ((to?.router ?? null) !== null ||
      !(isAdvertisedBy(view, router, route) || isForeignRoute(deployment, router._uuid, route)));
  const found = view.nb.Logical_Router.follow(listAttachedRouters(view, route.transit_switch))
    .filter(isSelected)
    .flatMap((router) => evaluateLearningAtRouter(zone, router, route, written));
  if (found.length > 0 || to === null) return found;
  return listUnattachedCandidates(deployment, zone, route, to.router)
    .filter(isSelected)
    .map((router) => createUnattachedResult(zone, router, route, written));
}

/**
 * Lists the routers that may be meant to learn a route, although none of them is on its transit switch. Without a
 * name, these are the routers in the domain of the route's tenant.
 */
function listUnattachedCandidates(
  deployment: DeploymentState,
  { name: zone, view }: LoadedZone,
  route: Route,
  name: string | null,
): readonly LogicalRouter[] {
  if (name !== null) return view.nb.Logical_Router.index("name").find(name);
  const share = findRouteTenant(deployment, route);
  const [port] = share === null ? [] : listTenantPorts(deployment, share);
  const domain = port
    ? getTenantDomain(deployment, port.tenant)
    : findTenantDomain(deployment, { kind: "transit-switch", name: route.transit_switch });
  return getDomainRows(deployment, domain === null ? [] : [domain])
    .listRouters(zone)
    .map(({ router }) => router);
}

/** Checks whether a router advertises a route. OVN before 23.09 maintains only the route's source row. */
function isAdvertisedBy(view: ZoneView, router: LogicalRouter, route: Route): boolean {
  const named = view.nb.Logical_Router.get(ROUTE_ROUTER_KEY.get(route));
  if (named !== undefined) return named._uuid === router._uuid;
  const source = ROUTE_SOURCE_KEY.get(route) ?? "";
  return (
    route.availability_zone === view.zone &&
    (view.nbIndexes.routerByPort.get(source) === router ||
      findRoutersByStaticRoute(view, { _uuid: source }).includes(router))
  );
}

const groupBySource = memoizePerPass((view: ZoneView, router: LogicalRouter, network: string) =>
  groupByKeys(STATIC_ROUTES_BY_NETWORK.find(view, router, network), (row) => [getLearnedRouteSource(row)]),
);

function evaluateLearningAtRouter(
  zone: LoadedZone,
  router: LogicalRouter,
  route: Route,
  written: boolean,
): LearnResult[] {
  const { view } = zone;
  const [row] = groupBySource(view, router, networkKey(route.ip_prefix)).get(route._uuid) ?? [];
  const learned: RowRef | null = row === undefined ? null : staticRouteRef(row);
  const isIgnored = lacksRouterId(route) && hasControllerBehavior(zone, "skips-routes-without-router-id");
  const missing = isIgnored ? "router-id-missing" : "not-learned-yet";
  // A release that does not read `lr-id` treats all routes of its zone as the router's own.
  const isOwn =
    learned === null && view.isOwnRow(route) && !hasControllerBehavior(zone, "router-id-in-routes");
  const offered = isOwn ? omitRouterId(route) : route;
  return evaluateOffers(view, router, offered).map(({ port, evaluations }) => {
    const effective = learned === null ? evaluations : omitIneffectiveRejections(zone, evaluations);
    const all = [evaluateRegistration(view), { rule: "transit-port", rejection: null }, ...effective];
    const last = evaluateControllerRule(all, !written || learned !== null, missing, view);
    const checks = buildRuleResults(
      zone,
      [...all, last, ...evaluateBfd(view, row)],
      toRejectedRoute(view, route),
      written,
    );
    const isUsable =
      learned !== null && !listFailedRules(checks).some(({ reason }) => UNUSABLE_ROUTE_REASONS.has(reason));
    const state = !written ? "not-reached" : isUsable ? "learned" : "rejected";
    return { zone: zone.name, router: router.name, port: port.routerPort.name, state, checks, learned };
  });
}

function omitRouterId(route: Route): Route {
  return {
    ...route,
    external_ids: new Map([...route.external_ids].filter(([key]) => key !== ROUTE_ROUTER_KEY.name)),
  };
}

/** Returns a failed rule if a learned route is not in the flows because of its BFD session. */
function evaluateBfd(view: ZoneView, learned: LogicalRouterStaticRoute | undefined): RuleEvaluation[] {
  const session = learned && findDownBfdSession(view, learned);
  if (session === undefined) return [];
  const decidedBy = { database: "nb", table: "BFD", uuid: session._uuid, name: session.dst_ip } as const;
  return [{ rule: "bfd", rejection: { reason: "learned-route-bfd-down", decidedBy } }];
}

/** Creates the result for a selected router that is not attached to the route's transit switch. */
function createUnattachedResult(
  zone: LoadedZone,
  router: LogicalRouter,
  route: Route,
  written: boolean,
): LearnResult {
  const { view } = zone;
  const link = listTransitLinks(view, router).find(
    ({ transitSwitch }) => transitSwitch === route.transit_switch,
  );
  const rejection = link?.drop ?? { reason: "no-transit-port", decidedBy: routerRef(router) };
  const checks = buildRuleResults(
    zone,
    [evaluateRegistration(view), { rule: "transit-port", rejection }],
    toRejectedRoute(view, route),
    written,
  );
  return {
    zone: zone.name,
    router: router.name,
    port: null,
    state: written ? "rejected" : "not-reached",
    checks,
    learned: null,
  };
}

function toRejectedRoute(view: ZoneView, route: Route): RejectedRoute {
  return {
    prefix: route.ip_prefix,
    routes: view.icSbIndexes.routeByZone.count(route.availability_zone),
    tag: ROUTE_TAG_KEY.get(route),
  };
}
