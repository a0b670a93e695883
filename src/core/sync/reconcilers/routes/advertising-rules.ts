/** The rules that decide whether a route is advertised on a transit switch. */

import type { Aggregate, RowRef, TransitPort, ZoneView } from "#core/model/index";
import {
  findCoveringAggregate,
  findIcRoutesOnSwitch,
  getPortAggregates,
  memoizeByIdentity,
  networkKey,
  prefixKey,
  routerPortRef,
  routerRef,
  zoneOptionRef,
} from "#core/model/index";
import { matchesSource } from "#core/model/tables/enumerations";
import { parsePortAddresses } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, isLinkLocalNexthop, parseNexthop, parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import {
  ADVERTISE_LB_OPTION,
  ADVERTISE_OPTION,
  IPV6_NEXTHOP_OPTION,
  ROUTE_TABLE_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { Plan } from "#core/sync/plan/index";
import type { RouteRejection, WarningSink } from "../shared/rejection.ts";
import { MAX_REPORTED_ENTRIES } from "../shared/rejection.ts";
import type { RejectionRule } from "../shared/rules.ts";
import { findFirstRejection } from "../shared/rules.ts";
import type { PrefixRuleContext } from "./route-filters.ts";
import { PREFIX_RULES } from "./route-filters.ts";
import { checkOutputPortUsable, checkPortUsable, checkStaticRouteUsable } from "./usable-routes.ts";

export type RouteSourceKind = "static" | "connected" | "loadbalancer" | "aggregate" | "dynamic";

/**
 * A route that could be advertised. If several candidates map to the same IC-SB row, the order of
 * `RouteSourceKind` determines which candidate is used.
 */
export interface RouteCandidate {
  readonly kind: RouteSourceKind;
  readonly origin: "static" | "connected" | "loadbalancer" | "connected-dynamic";
  readonly port: TransitPort;
  readonly source: RowRef;
  readonly routeTable: string;
  readonly override: boolean;
  /** The NB static route that would be advertised. Undefined if the source is not a static route. */
  readonly route?: LogicalRouterStaticRoute;
  /** The router port whose network would be advertised. Undefined if the source is not a router port. */
  readonly connectedPort?: LogicalRouterPort;
  /** The aggregate that would be advertised. Undefined for the other kinds. */
  readonly aggregate?: AggregateState;
}

/** An aggregate, with the routes that decide whether it is advertised in one route table. */
interface AggregateState extends Aggregate {
  readonly hasContributor: boolean;
  /** The source of an advertised route to the same network, which makes the aggregate unnecessary. */
  readonly equalRoute: RowRef | undefined;
}

/** The input of the advertising rules. */
export interface AdvertiseContext extends PrefixRuleContext {
  readonly port: TransitPort;
  readonly candidate: RouteCandidate;
  /** The prefix as text. */
  readonly text: string;
}

const USABLE_PORT_RULE: RejectionRule<AdvertiseContext> = {
  name: "usable-port",
  check: (context) => checkPortUsable(context, isAdvertised),
};

const USABLE_ROUTE_RULE: RejectionRule<AdvertiseContext> = { name: "usable-route", check: checkRouteUsable };

/** The advertising rules that apply to all kinds of route source, in evaluation order. */
const COMMON_RULES: readonly RejectionRule<AdvertiseContext>[] = [
  { name: "advertising-enabled", check: ({ view }) => checkAdvertisingEnabled(view) },
  { name: "prefix", check: checkPrefixValid },
  ...PREFIX_RULES.adv,
  { name: "port-address", check: checkPortHasAddress },
];

const STATIC_RULES: readonly RejectionRule<AdvertiseContext>[] = [
  {
    name: "policy",
    check: ({ candidate: { route } }) => (matchesSource(route?.policy) ? { reason: "source-policy" } : null),
  },
  { name: "route-table", check: checkRouteTable },
  { name: "nexthop", check: checkNexthopValid },
];

const LOAD_BALANCER_RULES: readonly RejectionRule<AdvertiseContext>[] = [
  {
    name: "schema",
    check: ({ view }) =>
      view.allowsEnumValue("icSb", "Route", "origin", "loadbalancer") ? null : { reason: "schema-too-old" },
  },
  {
    name: "load-balancer",
    check: ({ view }) =>
      ADVERTISE_LB_OPTION.get(view)
        ? null
        : { reason: "load-balancer-not-allowed", decidedBy: zoneOptionRef(view, ADVERTISE_LB_OPTION) },
  },
];

const SUPPRESSION_RULE: RejectionRule<AdvertiseContext> = { name: "aggregate", check: checkNotAggregated };

/**
 * The advertising rules for an aggregate. They omit the prefix filters, which apply to the aggregate's
 * contributors instead: the more specific routes that it replaces.
 *
 * Contributors are not advertised themselves, so they depend on the aggregate. An aggregate that has a
 * contributor must therefore not be rejected, unless another route covers the same network.
 */
const AGGREGATE_RULES: readonly RejectionRule<AdvertiseContext>[] = [
  { name: "advertising-enabled", check: ({ view }) => checkAdvertisingEnabled(view) },
  { name: "port-address", check: checkPortHasAddress },
  USABLE_PORT_RULE,
  {
    name: "contributor",
    check: ({ candidate: { aggregate } }) =>
      aggregate?.hasContributor === false
        ? { reason: "no-contributor", decidedBy: aggregate.decidedBy }
        : null,
  },
  {
    name: "equal-route",
    check: ({ candidate: { aggregate } }) =>
      aggregate?.equalRoute === undefined
        ? null
        : { reason: "duplicate-route", decidedBy: aggregate.equalRoute },
  },
];

/** The advertising rules for each kind of route source, in evaluation order. */
export const ADVERTISING_RULES: Readonly<
  Record<RouteSourceKind, readonly RejectionRule<AdvertiseContext>[]>
> = {
  static: [...STATIC_RULES, ...COMMON_RULES, USABLE_ROUTE_RULE, SUPPRESSION_RULE, USABLE_PORT_RULE],
  connected: [...COMMON_RULES, USABLE_ROUTE_RULE, SUPPRESSION_RULE, USABLE_PORT_RULE],
  loadbalancer: [...LOAD_BALANCER_RULES, ...COMMON_RULES, USABLE_PORT_RULE],
  dynamic: [...COMMON_RULES, USABLE_PORT_RULE],
  aggregate: AGGREGATE_RULES,
};

/** Checks whether a route would be advertised if the port were usable and had no aggregates. */
export function passesFilters(context: AdvertiseContext): boolean {
  const rules = ADVERTISING_RULES[context.candidate.kind];
  return rules.every(
    (rule) => rule === SUPPRESSION_RULE || rule === USABLE_PORT_RULE || rule.check(context) === null,
  );
}

function checkRouteUsable({ view, port, candidate }: AdvertiseContext): RouteRejection | null {
  const { route, connectedPort } = candidate;
  if (route !== undefined) return checkStaticRouteUsable(view, port, route);
  return connectedPort === undefined ? null : checkOutputPortUsable(view, port, connectedPort);
}

/** Checks whether IC-SB has the row that a candidate would be advertised as. */
function isAdvertised({ view, port, candidate, text, prefix }: AdvertiseContext): boolean {
  const nexthop = prefix && selectNexthop(port, prefix);
  return findOwnIcRoutes(view, port.transitSwitch, text).some(
    (route) => route.nexthop === nexthop && route.route_table === candidate.routeTable,
  );
}

/**
 * Returns this zone's IC-SB routes for the given prefix and transit switch. The prefix must be in canonical
 * form.
 */
export function findOwnIcRoutes(view: ZoneView, transitSwitch: string, prefix: string): Route[] {
  return findIcRoutesOnSwitch(view, transitSwitch, networkKey(prefix)).filter(
    (route) => route.availability_zone === view.zone && prefixKey(route.ip_prefix) === prefix,
  );
}

function checkNotAggregated({ plan, port, prefix }: AdvertiseContext): RouteRejection | null {
  for (const { entry, problem, decidedBy } of getPortAggregates(port).invalid.slice(
    0,
    MAX_REPORTED_ENTRIES,
  )) {
    const { option, value: _, ...subject } = decidedBy;
    plan.warn({
      reason: "invalid-aggregate",
      text: `${subject.table} ${subject.name}: option ${option}: ignoring "${entry}": ${problem}`,
      subject,
      decidedBy: { ...decidedBy, value: entry },
    });
  }
  if (prefix === null) return null;
  const aggregate = findCoveringAggregate(port, prefix);
  if (aggregate === undefined || aggregate.length === prefix.length) return null;
  return { reason: "aggregated", decidedBy: aggregate.decidedBy };
}

/** Checks whether a route satisfies all advertising rules. A rejection is reported to `plan.explain`. */
export function isAdvertisable(plan: Plan, context: AdvertiseContext): boolean {
  const { candidate, text } = context;
  const rejection = findFirstRejection(ADVERTISING_RULES[candidate.kind], context);
  if (rejection === null) return true;
  // If the rejection does not set `decidedBy`, use the route's source row.
  plan.explain?.({
    decidedBy: candidate.source,
    ...rejection,
    text: `${text} of router ${candidate.port.router.name} is not advertised on ${candidate.port.transitSwitch}`,
    subject: candidate.source,
  });
  return false;
}

/** Rejects every route unless the zone has enabled advertising. */
export function checkAdvertisingEnabled(view: ZoneView): RouteRejection | null {
  if (ADVERTISE_OPTION.get(view)) return null;
  return { reason: "advertising-off", decidedBy: zoneOptionRef(view, ADVERTISE_OPTION) };
}

const getPortAddresses = memoizeByIdentity(
  ({ binding }: TransitPort) => parsePortAddresses(binding.address) ?? { ipv4: [], ipv6: [] },
);

/** Returns the port address to advertise as the next hop for a prefix, or null if there is none. */
export function selectNexthop(port: TransitPort, prefix: Prefix): string | null {
  const addresses = getPortAddresses(port);
  const ipv6 = addresses.ipv6.find((address) => !isLinkLocalNexthop(address));
  if (prefix.family === 6) return ipv6 === undefined ? null : formatAddress(ipv6);
  const prefersIpv6 = IPV6_NEXTHOP_OPTION.get(
    IPV6_NEXTHOP_OPTION.has(port.routerPort) ? port.routerPort : port.router,
  );
  const address = prefersIpv6 && ipv6 !== undefined ? ipv6 : addresses.ipv4[0];
  return address === undefined ? null : formatAddress(address);
}

function checkPortHasAddress({ prefix, candidate: { port } }: AdvertiseContext): RouteRejection | null {
  if (prefix === null || selectNexthop(port, prefix) !== null) return null;
  // northd ignores the ports of a disabled router, so those ports have no addresses.
  if (port.router.enabled === false) return { reason: "router-disabled", decidedBy: routerRef(port.router) };
  return { reason: `no-ipv${prefix.family}-address-on-port`, decidedBy: routerPortRef(port.routerPort) };
}

function checkPrefixValid({ plan, candidate, text, prefix }: AdvertiseContext): RouteRejection | null {
  if (prefix !== null) {
    warnIfMalformed(plan, candidate, text);
    return null;
  }
  warnInvalid(plan, candidate, "prefix", text);
  return { reason: "invalid-prefix" };
}

/**
 * Reports a static route whose prefix probably contains a typo, such as 10.0.300.0/24. OVN accepts such
 * prefixes.
 */
function warnIfMalformed(
  plan: WarningSink,
  { route, source, port }: RouteCandidate,
  canonical: string,
): void {
  if (route === undefined || route.ip_prefix === canonical || parsePrefix(route.ip_prefix) !== null) return;
  plan.warn({
    reason: "invalid-prefix",
    text: `${source.table} ${source.uuid} of router ${port.router.name} has the malformed prefix "${route.ip_prefix}", which OVN reads as ${canonical}`,
    subject: source,
  });
}

function checkRouteTable({ candidate: { port, route } }: AdvertiseContext): RouteRejection | null {
  const option = ROUTE_TABLE_OPTION.name;
  const value = ROUTE_TABLE_OPTION.get(port.routerPort) ?? "";
  if (route === undefined || route.route_table === value) return null;
  return {
    reason: "route-table-mismatch",
    decidedBy: { ...routerPortRef(port.routerPort), option, value },
  };
}

function checkNexthopValid({ plan, candidate }: AdvertiseContext): RouteRejection | null {
  const { route } = candidate;
  if (route === undefined || route.nexthop === "discard") return null;
  // ovn-northd accepts an output port in place of a next hop, but OVN's ovn-ic does not advertise such a route.
  if (route.nexthop === "" && route.output_port !== null) return { reason: "no-nexthop" };
  const nexthop = parseNexthop(route.nexthop);
  if (nexthop !== null) return isLinkLocalNexthop(nexthop) ? { reason: "link-local-nexthop" } : null;
  warnInvalid(plan, candidate, "nexthop", route.nexthop);
  return { reason: "invalid-nexthop" };
}

/** Warns that a route is not advertised because its prefix or next hop is invalid. */
function warnInvalid(
  plan: WarningSink,
  candidate: RouteCandidate,
  what: "prefix" | "nexthop",
  value: string,
): void {
  const { source, port } = candidate;
  plan.warn({
    reason: `invalid-${what}`,
    text: `${source.table} ${source.uuid} of router ${port.router.name} is not advertised on ${port.transitSwitch}: invalid ${what} "${value}"`,
    subject: source,
  });
}
