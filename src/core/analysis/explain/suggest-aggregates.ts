/** Finds the aggregates that reduce the number of advertised routes without changing where traffic goes. */

import { findAdvertisingPort } from "#core/deployment/next-hops";
import { describeController, detectController, supportsOption } from "#core/deployment/releases";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { withMemoization } from "#core/deployment/state/fleet-state";
import type { TransitPort, ZoneView } from "#core/model/index";
import {
  AGGREGATE_OPTION,
  groupByKeys,
  isAggregateRoute,
  listAttachedTransitSwitches,
  listTransitPorts,
  parseAggregates,
  routerPortRef,
  routerRef,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, isDefaultRoute, parseNetwork } from "#core/net/prefix";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import { mergeNetworks, selectWithin, sortByNetwork } from "#core/net/prefix-ranges";
import type { Route } from "#core/schema/ic-sb";
import type { LogicalRouter } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import type { Fix } from "#core/util/problem";
import { setOptionFix } from "../fixes/fixes.ts";
import type { NetworkRoute } from "./aggregate-conflicts.ts";
import { createConflictFinder } from "./aggregate-conflicts.ts";
import { omitIgnoredOptions } from "./ignored-options.ts";

/** The suggested aggregates of one transit router port. */
interface PortSuggestion {
  readonly port: string;
  readonly transitSwitch: string;
  /** The number of IC-SB routes that the port advertises now. */
  readonly routes: number;
  /** The number of IC-SB routes that the aggregates would remove, minus the number that they would add. */
  readonly saved: number;
  /** The new aggregates. Aggregates that are already configured are not listed. */
  readonly aggregates: readonly string[];
  /**
   * The exact aggregates that would change forwarding. `aggregates` may contain more specific prefixes within
   * them.
   */
  readonly skipped: readonly { readonly prefix: string; readonly text: string }[];
}

/** The suggested aggregates of one router, and the commands that configure them. */
interface RouterSuggestion {
  readonly zone: string;
  readonly router: string;
  readonly ports: readonly PortSuggestion[];
  readonly commands: readonly Fix[];
}

/** The result of `suggestAggregates`. */
export interface AggregateSuggestions {
  readonly routers: readonly RouterSuggestion[];
  /** The zones whose controller does not support aggregation. */
  readonly unsupported: readonly { readonly zone: string; readonly controller: string }[];
}

/**
 * Computes the smallest exact set of aggregates for each router in the readable zones. A set is exact if it
 * covers no address that the router does not advertise now.
 *
 * @param zoneNames the advertising zones; defaults to all zones
 */
export function suggestAggregates(rawFleet: FleetState, zoneNames?: readonly string[]): AggregateSuggestions {
  const fleet = omitIgnoredOptions(rawFleet);
  const zones = [...fleet.zones.values()].flatMap(({ name, view }) =>
    view !== null && view.zone !== null && (zoneNames?.includes(name) ?? true) ? { name, view } : [],
  );
  const isSupported = (view: ZoneView) =>
    supportsOption(detectController(view), AGGREGATE_OPTION, "Logical_Router") === true;
  return withMemoization(fleet, () => ({
    routers: zones.flatMap(({ name, view }) => (isSupported(view) ? suggestForZone(fleet, name, view) : [])),
    unsupported: zones.flatMap(({ name, view }) =>
      isSupported(view) ? [] : { zone: name, controller: describeController(detectController(view)) },
    ),
  }));
}

function suggestForZone(fleet: FleetState, zone: string, view: ZoneView): RouterSuggestion[] {
  const byPort = groupByKeys(view.icSbIndexes.routeByZone.find(view.zone ?? ""), (route) => [
    findAdvertisingPort(view, route)?.logical_port ?? "",
  ]);
  const listAdvertised = ({ binding }: TransitPort) => byPort.get(binding.logical_port) ?? [];
  const routers = [...view.nb.Logical_Router].sort((a, b) => compareNatural(a.name, b.name));
  return routers.flatMap((router) => {
    const ports = listAttachedTransitSwitches(view, router._uuid)
      .sort(compareNatural)
      .flatMap((transitSwitch) => listTransitPorts(view, router, transitSwitch))
      .map((port) => ({ port, result: suggestForPort(fleet, port, listAdvertised(port)) }));
    if (ports.length === 0) return [];
    const commands = buildCommands({ name: zone, view }, router, ports);
    return { zone, router: router.name, ports: ports.map(({ result }) => result), commands };
  });
}

function suggestForPort(fleet: FleetState, port: TransitPort, advertised: readonly Route[]): PortSuggestion {
  const findConflict = createConflictFinder(fleet, port);
  const aggregates: string[] = [];
  const skipped: { prefix: string; text: string }[] = [];
  let saved = 0;
  const visit = (routes: readonly NetworkRoute[], isOutermost: boolean): void => {
    for (const network of mergeNetworks(routes)) {
      const within = selectWithin(routes, network);
      const tables = [...groupByKeys(within, ({ route }) => [route.route_table]).values()];
      const isSpecific = (route: NetworkRoute) => route.network.length > network.length;
      // If a table already has a route to the same network, that route serves as the aggregate.
      const reduction =
        within.filter(isSpecific).length - tables.filter((table) => table.every(isSpecific)).length;
      if (reduction === 0) continue;
      const conflict = findTableConflict(network, tables) ?? findConflict(network, tables);
      if (conflict === null) {
        aggregates.push(formatPrefix(network));
        saved += reduction;
        continue;
      }
      if (isOutermost) skipped.push({ prefix: formatPrefix(network), text: conflict });
      const halves = groupByKeys(within.filter(isSpecific), (route) => [
        formatPrefix(clearHostBits({ ...route.network, length: network.length + 1 })),
      ]);
      for (const half of halves.values()) visit(half, false);
    }
  };
  visit(sortByNetwork(advertised.flatMap((route) => toContributor(port, route) ?? [])), true);
  const { routerPort, transitSwitch } = port;
  return { port: routerPort.name, transitSwitch, routes: advertised.length, saved, aggregates, skipped };
}

/** Parses a route that an aggregate can replace. Returns null for any other route. */
function toContributor({ router }: TransitPort, route: Route): NetworkRoute | null {
  const network = parseNetwork(route.ip_prefix);
  // A route from a routing protocol can have the origin `connected`. Its source row is the router.
  const isDynamic = !isAggregateRoute(route) && route.external_ids.get("nb-id") === router._uuid;
  if (isDynamic || (route.origin !== "static" && route.origin !== "connected")) return null;
  return network === null || isDefaultRoute(network) ? null : { route, network };
}

/** Describes why an aggregate is not exact in one of the route tables in which it would be advertised. */
function findTableConflict(network: Prefix, tables: readonly (readonly NetworkRoute[])[]): string | null {
  if (isDefaultRoute(network)) return "the aggregate would be a default route";
  const partial = tables.find((routes) => mergeNetworks(routes)[0]?.length !== network.length)?.[0];
  if (partial === undefined) return null;
  const name = partial.route.route_table;
  return `the routes in ${name === "" ? "the main route table" : `route table ${name}`} cover only part of it`;
}

/** Sets the router's option if all transit ports need the same aggregates, and otherwise each port's option. */
function buildCommands(
  zone: { readonly name: string; readonly view: ZoneView },
  router: LogicalRouter,
  ports: readonly { readonly port: TransitPort; readonly result: PortSuggestion }[],
): Fix[] {
  const isUniform = new Set(ports.map(({ result }) => result.aggregates.join())).size === 1;
  return (isUniform ? ports.slice(0, 1) : ports).flatMap(
    ({ port: { routerPort }, result: { aggregates } }) => {
      if (aggregates.length === 0) return [];
      const [ref, { options }] = isUniform
        ? [routerRef(router), router]
        : [routerPortRef(routerPort), routerPort];
      const added = parsePrefixList(aggregates.join());
      const kept = parseAggregates(options.get(AGGREGATE_OPTION) ?? "").prefixes.filter(
        (prefix) => !prefixListMatches(added, prefix),
      );
      return setOptionFix(zone, ref, AGGREGATE_OPTION, [...kept.map(formatPrefix), ...aggregates].join());
    },
  );
}
