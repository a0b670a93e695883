import type { ListedRoute } from "#core/analysis/explain/index";
import { ROUTE_STATES } from "#core/analysis/explain/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, compareAddresses, formatPrefix, parsePrefix, prefixContains } from "#core/net/prefix";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { TerminalPalette } from "../shared/colours.ts";
import { formatCause } from "../shared/format/route-explanation.ts";
import { formatTextTable } from "../shared/format/table.ts";

function parseNetwork(text: string): Prefix | null {
  const prefix = parsePrefix(text);
  return prefix && clearHostBits(prefix);
}

/**
 * Sorts routes by network: IPv4 first, then IPv6, then invalid prefixes. Routes to the same network keep
 * their relative order.
 *
 * @param within if given, only the routes inside these prefixes are returned
 */
export function sortRoutes(routes: readonly ListedRoute[], within?: readonly Prefix[]): ListedRoute[] {
  return routes
    .map((route) => ({ route, network: parseNetwork(route.prefix) }))
    .filter(
      ({ network }) => within?.some((outer) => network !== null && prefixContains(outer, network)) ?? true,
    )
    .sort(({ network: a }, { network: b }) =>
      a === null || b === null
        ? Number(a === null) - Number(b === null)
        : a.family - b.family || compareAddresses(a, b) || a.length - b.length,
    )
    .map(({ route }) => route);
}

function formatDetails(route: ListedRoute): string {
  if (route.suppressedBy !== undefined) return `in ${route.suppressedBy}`;
  const cause = route.reason === undefined ? [] : [formatCause(route)];
  return [...(route.isAggregate ? ["aggregate"] : []), ...cause].join(", ");
}

/**
 * Formats a summary and a table of routes. In the summary, routes with the same network and the same
 * originating zone count as one route. The table has one row for each combination of router and transit
 * switch where a route is advertised, learned or filtered.
 */
export function formatRouteList(instances: readonly ListedRoute[], palette: TerminalPalette): string {
  if (instances.length === 0) return "No routes found.\n";
  const routes = new Set<string>();
  const rows = instances.map((instance) => {
    const { zone, router, state, prefix, nexthop, origin, transitSwitch, from } = instance;
    const network = parseNetwork(prefix);
    const name = network === null ? prefix : formatPrefix(network);
    routes.add(`${name} ${from}`);
    const details = formatDetails(instance);
    return [name, nexthop || "-", zone, router ?? "?", state, origin ?? "", transitSwitch, from, details];
  });
  const states = ROUTE_STATES.flatMap((state) => {
    const count = instances.filter((instance) => instance.state === state).length;
    return count === 0 ? [] : [`${count} ${state}`];
  });
  const summary = `${formatCountedNoun(routes.size, "route")}, ${formatCountedNoun(instances.length, "instance")}: ${states.join(", ")}.`;
  const head = ["PREFIX", "NEXT HOP", "ZONE", "ROUTER", "STATE", "ORIGIN", "SWITCH", "FROM", ""];
  const styles = new Map([
    ["advertised", palette.healthy],
    ["learned", palette.healthy],
    ["filtered", palette.warning],
    ["pending", palette.warning],
  ]);
  return `${summary}\n\n${formatTextTable(head, rows, palette, styles)}`;
}
