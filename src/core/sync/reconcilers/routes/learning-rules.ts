/** The rules that decide whether a router learns an IC-SB route. */
import type { Uuid } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import type { TransitPort, ZoneView } from "#core/model/index";
import {
  DYNAMIC_ROUTES_BY_NETWORK,
  findCoveredLoadBalancer,
  getPortAggregates,
  getTransitPortNetworks,
  icRouteRef,
  isAggregateRoute,
  isLearnedRoute,
  isStrict,
  loadBalancerRef,
  memoizePerPass,
  networkKey,
  routerPortRef,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
  zoneOptionRef,
} from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { isLinkLocalNexthop, isSameNetwork, unmapIpv4 } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import {
  LEARN_LB_OPTION,
  LEARN_OPTION,
  LEARNED_ROUTE_KEY,
  ORIGIN_OPTION,
  ROUTE_ROUTER_KEY,
  ROUTE_TABLE_OPTION,
  ROUTE_TAG_KEY,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { RouteRejection, WarningSink } from "../shared/rejection.ts";
import { DISCARD_WARNINGS } from "../shared/rejection.ts";
import type { RejectionRule, RuleEvaluation } from "../shared/rules.ts";
import { evaluateRules, findFirstRejection } from "../shared/rules.ts";
import { PREFIX_RULES } from "./route-filters.ts";
import {
  checkConnectedOverlap,
  checkNexthopNotOwn,
  checkNexthopZone,
  checkPrefixLength,
  getRouteParsers,
  ROUTE_QUOTA,
} from "./route-guards.ts";
import { checkTag } from "./tag-rules.ts";
import { checkPortUsable } from "./usable-routes.ts";

/** A route offer, which is an IC-SB route that a router could learn through one of its ports. */
export interface RouteOffer {
  readonly view: ZoneView;
  readonly plan: WarningSink;
  readonly port: TransitPort;
  readonly route: Route;
  /** The router's local static routes to the same network. */
  readonly own: readonly LogicalRouterStaticRoute[];
}

/**
 * An advertised route that a router could learn. The route's prefix and next hop have been parsed
 * successfully.
 */
interface ParsedOffer extends RouteOffer {
  readonly prefix: Prefix;
  readonly nexthop: Address;
}

/** The part of an offer that a learned route records. */
interface CopiedOffer extends Omit<ParsedOffer, "route"> {
  readonly route: Pick<Route, "ip_prefix" | "nexthop" | "route_table"> & { readonly origin: string };
}

/** The rules that decide whether a router accepts a prefix and a next hop. */
const FILTER_RULES: readonly RejectionRule<CopiedOffer>[] = [
  { name: "route-table", check: checkRouteTable },
  { name: "load-balancer", check: checkLoadBalancerLearning },
  {
    name: "router-enabled",
    check: ({ port: { router } }) =>
      router.enabled === false ? { reason: "router-disabled", decidedBy: routerRef(router) } : null,
  },
  ...PREFIX_RULES.learn,
  { name: "own-static-route", check: checkStaticRouteConflict },
  { name: "nexthop-network", check: checkNexthopOnLink },
  {
    name: "nexthop-own-address",
    check: ({ view, port, nexthop }) => (isStrict(view) ? checkNexthopNotOwn(view, port, nexthop) : null),
  },
  {
    name: "prefix-length",
    check: ({ view, plan, port, prefix }) => checkPrefixLength(view, plan, port, prefix),
  },
  {
    name: "connected-networks",
    check: ({ view, port, prefix }) => checkConnectedOverlap(view, port, prefix),
  },
];

/** The rules that depend on the state of the router. */
const ROUTER_STATE_RULES: readonly RejectionRule<CopiedOffer>[] = [
  { name: "own-load-balancer", check: checkLoadBalancerConflict },
  { name: "dynamic-route", check: checkDynamicRouteConflict },
  { name: "usable-port", check: (offer) => checkPortUsable(offer, isLearned) },
];

/** The learning rules for an advertised route that has a valid prefix and next hop, in evaluation order. */
const LEARNING_RULES: readonly RejectionRule<ParsedOffer>[] = [
  { name: "port-address", check: checkPortHasAddress },
  { name: "own-route", check: checkNotOwnRoute },
  {
    name: "tag",
    check: ({ plan, port, route }) => checkTag(plan, port.routerPort, ROUTE_TAG_KEY.get(route)),
  },
  ...FILTER_RULES,
  {
    name: "nexthop-zone",
    check: ({ view, port, route, nexthop }) => checkNexthopZone(view, port, route, nexthop),
  },
  ...ROUTER_STATE_RULES,
  { name: "route-limit", check: ({ view, plan, route }) => ROUTE_QUOTA.check(view, plan, route) },
];

/**
 * Returns the first reason why a router does not learn an advertised route, or null if the router learns the
 * route.
 */
export function findLearnRejection(offer: RouteOffer): RouteRejection | null {
  const off = checkLearningEnabled(offer);
  if (off !== null) return off;
  const parsed = parseOffer(offer);
  return "reason" in parsed ? parsed : findFirstRejection(LEARNING_RULES, parsed);
}

/**
 * Checks whether a router would learn one of its learned routes through a port again, if IC-SB had the route. The
 * rules that need the IC-SB row, such as the one for tags, count as passed.
 */
export function wouldLearnAgain(view: ZoneView, port: TransitPort, row: LogicalRouterStaticRoute): boolean {
  const parsers = getRouteParsers(view, port);
  const [prefix, nexthop] = [parsers.prefix(row.ip_prefix), parsers.nexthop(row.nexthop)];
  if (prefix === null || nexthop === null) return false;
  const { own } = getStaticRoutesTo(view, port.router, networkKey(row.ip_prefix));
  const route = { ...row, origin: ORIGIN_OPTION.get(row) ?? "" };
  const offer = { view, plan: DISCARD_WARNINGS, port, route, own, prefix, nexthop: unmapIpv4(nexthop) };
  return [FILTER_RULES, ROUTER_STATE_RULES].every((rules) => findFirstRejection(rules, offer) === null);
}

/** Returns a router's learned and local static routes to a network. */
export function findStaticRoutesTo(view: ZoneView, router: LogicalRouter, network: string) {
  const learned: LogicalRouterStaticRoute[] = [];
  const own: LogicalRouterStaticRoute[] = [];
  for (const route of STATIC_ROUTES_BY_NETWORK.find(view, router, network)) {
    if (isLearnedRoute(route)) learned.push(route);
    // If a static route's `ic-learned-route` value is not a UUID, the route is advertised but does not
    // prevent other routes from being learned.
    else if (!LEARNED_ROUTE_KEY.has(route)) own.push(route);
  }
  return { learned, own };
}

/** Like `findStaticRoutesTo`, for a caller that runs once for each member of an ECMP group. */
export const getStaticRoutesTo = memoizePerPass(findStaticRoutesTo);

/** Evaluates every learning rule for one advertised route at one router port. */
export function evaluateOffer(offer: RouteOffer): RuleEvaluation[] {
  const parsed = parseOffer(offer);
  const isParsed = !("reason" in parsed);
  return [
    { rule: "learning-enabled", rejection: checkLearningEnabled(offer) },
    { rule: "prefix-and-nexthop", rejection: isParsed ? null : parsed },
    // The remaining rules cannot be evaluated for an invalid route.
    ...(isParsed
      ? evaluateRules(LEARNING_RULES, parsed)
      : LEARNING_RULES.map(({ name }) => ({ rule: name, rejection: null }))),
  ];
}

/** Checks whether a zone's NB_Global.options enable route learning. */
export function isLearningEnabled(view: Pick<ZoneView, "options">): boolean {
  return LEARN_OPTION.get(view);
}

function checkLearningEnabled({ view }: RouteOffer): RouteRejection | null {
  if (isLearningEnabled(view)) return null;
  return { reason: "learning-off", decidedBy: zoneOptionRef(view, LEARN_OPTION) };
}

function parseOffer({ view, plan, port, route, own }: RouteOffer): ParsedOffer | RouteRejection {
  const parsers = getRouteParsers(view, port);
  const prefix = parsers.prefix(route.ip_prefix);
  const nexthop = parsers.nexthop(route.nexthop);
  if (prefix !== null && nexthop !== null && !isLinkLocalNexthop(nexthop))
    return { view, plan, port, route, own, prefix, nexthop: unmapIpv4(nexthop) };
  const reason =
    prefix === null ? "invalid-prefix" : nexthop === null ? "invalid-nexthop" : "link-local-nexthop";
  const subject = icRouteRef(route);
  plan.warn({
    reason,
    text: `IC-SB Route ${subject.name} on ${route.transit_switch} is not learned: ${reason}`,
    subject,
  });
  return { reason };
}

function checkPortHasAddress({ port: { binding, router, routerPort } }: RouteOffer): RouteRejection | null {
  if (binding.address !== "") return null;
  // northd ignores the ports of a disabled router, so those ports have no addresses.
  if (router.enabled === false) return { reason: "router-disabled", decidedBy: routerRef(router) };
  return { reason: "no-address-on-port", decidedBy: routerPortRef(routerPort) };
}

/** Checks whether the router already has a learned copy of the route. */
function isLearned({ view, port, route }: CopiedOffer): boolean {
  return STATIC_ROUTES_BY_NETWORK.find(view, port.router, networkKey(route.ip_prefix)).some(
    (row) =>
      isLearnedRoute(row) &&
      row.ip_prefix === route.ip_prefix &&
      row.nexthop === route.nexthop &&
      row.route_table === route.route_table,
  );
}

/**
 * Checks whether a router itself advertises an IC-SB route. A route that names no router belongs to all routers of
 * its zone. The reconciler neither queues nor evaluates a router's own routes, so the result must depend only on
 * the route's row and the zone's identity.
 */
export function isOwnRoute(view: ZoneView, router: Uuid, route: Route): boolean {
  const routerId = ROUTE_ROUTER_KEY.get(route);
  return routerId === undefined ? route.availability_zone === view.zone : routerId === router;
}

function checkNotOwnRoute({ view, port, route, nexthop }: ParsedOffer): RouteRejection | null {
  const { router } = port;
  const routerId = ROUTE_ROUTER_KEY.get(route);
  if (routerId !== undefined && !isUuid(routerId.toLowerCase())) return { reason: "invalid-router-id" };
  // After a restore of NB, the zone's routes name routers that no longer exist. The next hop still identifies the router.
  const isOwn =
    isOwnRoute(view, router._uuid, route) ||
    (route.availability_zone === view.zone &&
      view.nb.Logical_Router.get(routerId) === undefined &&
      checkNexthopNotOwn(view, port, nexthop) !== null);
  return isOwn ? { reason: "own-route", decidedBy: routerRef(router) } : null;
}

function checkRouteTable({ port: { routerPort }, route }: CopiedOffer): RouteRejection | null {
  const value = ROUTE_TABLE_OPTION.get(routerPort) ?? "";
  if (route.route_table === "" || route.route_table === value) return null;
  return {
    reason: "route-table-mismatch",
    decidedBy: { ...routerPortRef(routerPort), option: ROUTE_TABLE_OPTION.name, value },
  };
}

function checkLoadBalancerLearning({ view, route }: CopiedOffer): RouteRejection | null {
  if (route.origin !== "loadbalancer" || LEARN_LB_OPTION.get(view)) return null;
  return { reason: "load-balancer-not-allowed", decidedBy: zoneOptionRef(view, LEARN_LB_OPTION) };
}

/**
 * Checks whether a local static route prevents a router from learning an advertised route to the same
 * network. By default, the prefixes are compared as strings. In strict mode, they are compared as networks.
 */
function suppresses(
  view: ZoneView,
  local: { readonly ip_prefix: string },
  advertised: Pick<Route, "ip_prefix">,
): boolean {
  return local.ip_prefix === advertised.ip_prefix || isStrict(view);
}

function checkStaticRouteConflict({ view, port, route, own }: CopiedOffer): RouteRejection | null {
  const winner = own.find(
    (local) => local.route_table === route.route_table && suppresses(view, local, route),
  );
  if (winner === undefined) return null;
  const name = `${winner.ip_prefix} of ${port.router.name}`;
  const row = { database: "nb", table: "Logical_Router_Static_Route", uuid: winner._uuid, name } as const;
  if (!isAggregateRoute(winner)) return { reason: "own-static-route-wins", decidedBy: row };
  // The controller creates the discard route, so report the option that the user has set.
  const aggregate = getPortAggregates(port).aggregates.find(({ text }) => text === winner.ip_prefix);
  return { reason: "own-aggregate-wins", decidedBy: aggregate?.decidedBy ?? row };
}

/** Checks whether a next hop is in one of the networks of a transit port. */
export function isNexthopOnLink(port: TransitPort, nexthop: Address): boolean {
  return getTransitPortNetworks(port).some((network) => isSameNetwork(network, nexthop, network.length));
}

function checkNexthopOnLink({ port, nexthop }: CopiedOffer): RouteRejection | null {
  if (isNexthopOnLink(port, nexthop)) return null;
  return { reason: "nexthop-not-on-network", decidedBy: routerPortRef(port.routerPort) };
}

function checkLoadBalancerConflict({ view, port, route, prefix }: CopiedOffer): RouteRejection | null {
  const loadBalancer = findCoveredLoadBalancer(view, port.router, prefix, route.ip_prefix);
  if (loadBalancer === undefined) return null;
  return {
    reason: "own-load-balancer-wins",
    decidedBy: loadBalancerRef(loadBalancer),
  };
}

function checkDynamicRouteConflict({ view, port, route }: CopiedOffer): RouteRejection | null {
  if (!view.sb.Learned_Route.exists) return null;
  const dynamic = DYNAMIC_ROUTES_BY_NETWORK.find(view, port.router, networkKey(route.ip_prefix)).find(
    (local) => suppresses(view, local, route),
  );
  if (dynamic === undefined) return null;
  return {
    reason: "dynamic-route-wins",
    decidedBy: { database: "sb", table: "Learned_Route", uuid: dynamic._uuid, name: dynamic.ip_prefix },
  };
}
