/** Finds the policies and src-ip routes that prevent local hosts from reaching other zones. */

import { isGatewayRouter } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { isLearnedRoute, listRouterPorts, listStaticRoutes, normalizeRouteName } from "#core/model/index";
import { findAdjacentRouterPort } from "#core/model/routing/next-hops";
import { findRedirectPort, listPolicyNexthops } from "#core/model/routing/policies";
import { matchesSource } from "#core/model/tables/enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { Address, Prefix } from "#core/net/prefix";
import { formatAddress, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { ForwardingChoice } from "./route-lookup.ts";
import { lookupRoutes } from "./route-lookup.ts";
import type { PolicyDecision, PolicyRule } from "./router-decision.ts";
import {
  decideForwarding,
  evaluatePolicies,
  getRouteTable,
  listPolicies,
  PROTOCOL_AND_SOURCE_FIELDS,
  PROTOCOL_FIELDS,
  resolveRerouteNexthops,
} from "./router-decision.ts";
import type { PrefixGroup, TrafficSource } from "./traffic-sources.ts";
import { indexPrefixGroups, listAddressComparisons, listTrafficSources } from "./traffic-sources.ts";
import type { TransitRoute } from "./transit-routes.ts";
import { buildProbePacket, listProbeAddresses } from "./transit-routes.ts";
import { isTranslatedOnIngress } from "./translated-destinations.ts";

/** A policy or src-ip route that overrides routes to other zones. */
export interface Diversion {
  readonly row: RowRef;
  /** null if the cause is a src-ip route. */
  readonly policy: PolicyRule | null;
  /**
   * The effect of the diversion:
   * - `lost`: the traffic is dropped, or is sent to a host in this zone.
   * - `deliberate`: the policy explicitly matches the destination.
   * - `uncertain`: the effect also depends on something other than the addresses, such as the protocol or
   * another router.
   */
  readonly effect: "lost" | "deliberate" | "uncertain";
  /** The next hops that receive the traffic instead; empty if there are none. */
  readonly nexthops: readonly string[];
  /** One of the affected hosts. */
  readonly source: Address;
  readonly routes: readonly TransitRoute[];
}

/**
 * Evaluates how a router forwards traffic from its local hosts to the destination of each route in `routes`.
 * Default routes are skipped, because it is normal to override a default route with policies and src-ip
 * routes.
 */
export function findDiversions(
  view: ZoneView,
  router: LogicalRouter,
  routes: Iterable<TransitRoute>,
): Diversion[] {
  const policies = listPolicies(view, router);
  const sourceRoutes = groupSourceRoutes(view, router);
  if (sourceRoutes.length === 0 && policies.every(({ verdict }) => verdict === "allow")) return [];
  const listGroups = (field: "src" | "dst") =>
    policies.flatMap(({ match }) =>
      listAddressComparisons(view, match, field).map((comparison) => comparison.prefixes),
    );
  let sources: TrafficSource[] | undefined;
  const found = new Map<string, Omit<Diversion, "routes"> & { readonly routes: Set<TransitRoute> }>();
  for (const { destination, members } of groupDestinations(view, router, routes, listGroups("dst"))) {
    // A single evaluation is enough if the policies allow the destination for every source.
    if (sourceRoutes.length === 0 && isAllowedForAllSources(view, router, destination)) continue;
    sources ??= listTrafficSources(view, router, [...listGroups("src"), ...sourceRoutes]);
    for (const source of sources) {
      const diversion = evaluateFlow(view, router, source, destination, members[0].prefix);
      if (diversion === null) continue;
      const key = `${diversion.row.uuid} ${diversion.effect}`;
      const known = getOrCreate(found, key, () => ({ ...diversion, routes: new Set() }));
      for (const member of members) known.routes.add(member);
    }
  }
  return [...found.values()]
    .map((diversion) => ({ ...diversion, routes: [...diversion.routes] }))
    .sort((left, right) => left.row.name.localeCompare(right.row.name));
}

/** Describes a diversion, e.g. `policy 100 (ip4) drops traffic from 10.0.1.2 to DESTINATION`. */
export function describeDiversion(
  { row, policy, effect, nexthops, source }: Diversion,
  destination: string,
): string {
  const cause =
    policy === null
      ? `src-ip route ${normalizeRouteName(row.name)}`
      : `policy ${policy.priority} (${policy.match})`;
  const verb =
    nexthops.length === 0 && policy?.verdict !== "unknown" && policy?.verdict !== "redirect"
      ? "drop"
      : "divert";
  const via = nexthops.length === 0 ? "" : ` via ${nexthops.join(", ")}`;
  const action = effect === "uncertain" ? `may ${verb}` : `${verb}s`;
  return `${cause} ${action} traffic from ${formatAddress(source)} to ${destination}${via}`;
}

/** Groups src-ip routes that differ only in their address, and returns the prefixes of each group. */
function groupSourceRoutes(view: ZoneView, router: LogicalRouter): PrefixGroup[] {
  const groups = new Map<string, Prefix[]>();
  for (const route of listStaticRoutes(view, router)) {
    const prefix = matchesSource(route.policy) ? parseRoutePrefix(route.ip_prefix) : null;
    if (prefix === null) continue;
    const key = describeRouteShape(route, prefix);
    getOrCreate(groups, key, () => []).push(prefix);
  }
  return [...groups.values()];
}

function describeRouteShape(route: LogicalRouterStaticRoute, { length }: Prefix): string {
  return [length, route.nexthop, route.route_table, ORIGIN_OPTION.get(route), isLearnedRoute(route)].join();
}

/**
 * A group of routes that the router handles in the same way. The group includes one sample destination
 * address.
 */
interface DestinationClass {
  readonly destination: Address;
  readonly members: [TransitRoute, ...TransitRoute[]];
}

function groupDestinations(
  view: ZoneView,
  router: LogicalRouter,
  routes: Iterable<TransitRoute>,
  groups: readonly PrefixGroup[],
): Iterable<DestinationClass> {
  const findGroups = indexPrefixGroups(groups);
  const classes = new Map<string, DestinationClass>();
  // Only a gateway router translates the packets of local hosts before routing, and it does so at every port.
  const [anyPort] = isGatewayRouter(router) ? listRouterPorts(view, router) : [];
  for (const member of routes) {
    const { route, prefix } = member;
    for (const destination of prefix.length === 0 ? [] : listProbeAddresses(prefix)) {
      if (anyPort && isTranslatedOnIngress(view, router, anyPort, destination)) continue;
      const key = `${describeRouteShape(route, prefix)} ${findGroups(destination).join()}`;
      const known = classes.get(key);
      if (known !== undefined) known.members.push(member);
      else {
        const choices = lookupRoutes(view, router, buildProbePacket(destination), route.route_table);
        const transit = choices.filter(({ port }) => isOnTransitSwitch(view, port));
        if (transit.length === 0) continue;
        // A destination that also has a next hop within the zone gets a class of its own, because its result
        // does not hold for the other routes.
        const ownKey = transit.length === choices.length ? key : `${key} ${formatAddress(destination)}`;
        classes.set(ownKey, { destination, members: [member] });
      }
    }
  }
  return classes.values();
}

function leadsToTransitSwitch(view: ZoneView, router: LogicalRouter, to: Address, table: string): boolean {
  return lookupRoutes(view, router, buildProbePacket(to), table).some(({ port }) =>
    isOnTransitSwitch(view, port),
  );
}

function isAllowedForAllSources(view: ZoneView, router: LogicalRouter, destination: Address): boolean {
  const packet = buildProbePacket(destination);
  const input = { inport: null, packet, unknownFields: PROTOCOL_AND_SOURCE_FIELDS };
  const { matched, blocker } = evaluatePolicies(view, router, input, []);
  return blocker === null && (matched === null || matched.verdict === "allow");
}

function evaluateFlow(
  view: ZoneView,
  router: LogicalRouter,
  { inport, address: source }: TrafficSource,
  destination: Address,
  network: Prefix,
): Omit<Diversion, "routes"> | null {
  if (source.family !== destination.family) return null;
  if (!leadsToTransitSwitch(view, router, destination, getRouteTable(inport))) return null;
  const input = { inport, packet: buildProbePacket(destination, source), unknownFields: PROTOCOL_FIELDS };
  const decision = decideForwarding(view, router, input);
  const { matched, choices } = decision;
  const blocker = findRelevantBlocker(view, router, decision);
  const outcome =
    blocker === null ? followChoices(view, router, choices) : blocker.certain ? "lost" : "uncertain";
  if (outcome === "transit") return null;
  const route = choices[0]?.route ?? null;
  const policy = blocker?.rule ?? (route === null || matched?.verdict === "redirect" ? matched : null);
  if (policy === null) {
    if (!matchesSource(view.nb.Logical_Router_Static_Route.get(route?.row.uuid)?.policy)) return null;
    const nexthops = choices.flatMap(({ port, nexthop }) => (port === null ? [] : [formatAddress(nexthop)]));
    return route && { row: route.row, policy, effect: outcome, nexthops, source };
  }
  const named = listAddressComparisons(view, policy.match, "dst")
    .flatMap(({ isEquality, prefixes }) => (isEquality ? prefixes : []))
    .filter((prefix) => prefix.length > 0 && prefixContains(prefix, destination));
  // If a policy matches only part of the network, the route is still in use.
  if (named.length > 0 && !named.some((prefix) => prefixContains(prefix, network))) return null;
  const effect = named.length > 0 && outcome === "lost" ? "deliberate" : outcome;
  const nexthops = policy.verdict === "reroute" ? listPolicyNexthops(policy) : [];
  return { row: policy.row, policy, effect, nexthops, source };
}

/**
 * Returns the decision's `blocker`, with three exceptions. A policy that OVN does not install is ignored.
 * A policy that drops only some protocols is ignored, because it is an ordinary packet filter. A policy that
 * reroutes over a transit switch is ignored, because the traffic still goes to another zone.
 */
function findRelevantBlocker(
  view: ZoneView,
  router: LogicalRouter,
  { matched, blocker }: PolicyDecision,
): PolicyDecision["blocker"] {
  if (blocker === null) return null;
  const { rule } = blocker;
  if (rule.parsed.error !== null || (rule.verdict === "drop" && rule !== matched)) return null;
  if (rule.verdict === "redirect" && isOnTransitSwitch(view, findRedirectPort(view, router, rule) ?? null))
    return null;
  const choices = rule.verdict === "reroute" ? resolveRerouteNexthops(view, router, rule) : null;
  return choices?.every(({ port }) => isOnTransitSwitch(view, port)) === true ? null : blocker;
}

/**
 * Determines whether packets enter a transit switch when a router forwards them to the next hops in
 * `choices`.
 */
function followChoices(
  view: ZoneView,
  router: LogicalRouter,
  choices: readonly ForwardingChoice[],
): "transit" | "lost" | "uncertain" {
  const local = choices.filter(({ port }) => !isOnTransitSwitch(view, port));
  if (local.length === 0) return "transit";
  // Another logical router may have its own path to the destination.
  const isOtherRouter = ({ port, nexthop }: ForwardingChoice) => {
    const next = port === null ? undefined : findAdjacentRouterPort(view, port, nexthop);
    return next !== undefined && !router.ports.includes(next._uuid);
  };
  return local.every(isOtherRouter) ? "uncertain" : "lost";
}
