import type { ListedRoute } from "#analysis/explain/index";
import { ROUTE_STATES } from "#analysis/explain/index";
import { formatCause } from "#commands/icctl/format/route-explanation";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatShortTable } from "#commands/shared/format/table";
import type { Prefix } from "#core/net/prefix";
import { compareAddresses, parseNetwork, prefixContains } from "#core/net/prefix";
import { formatCountedNoun } from "#core/util/counted-noun";
import { compareNatural } from "#core/util/natural-order";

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

/** If the routes are on at most this many transit switches, all of them are listed. */
const MAX_LISTED_SWITCHES = 10;
/** The maximum number of table rows if the routes are on more than `MAX_LISTED_SWITCHES` transit switches. */
const MAX_LISTED_ROUTES = 50;
const SHORT_LIST_RANKS: Partial<Record<ListedRoute["state"], number>> = { pending: -2, filtered: -1 };

/**
 * Formats a summary and a table of routes. In the summary, routes with the same network and the same
 * originating zone count as one route. The table has one row for each combination of router and transit
 * switch where a route is advertised, learned or filtered. A shortened table starts with the pending and the
 * filtered routes, and is otherwise sorted by transit switch.
 *
 * @param getDomainName identifies the routing domain of a switch. Routes in different domains count separately.
 */
export function formatRouteList(
  instances: readonly ListedRoute[],
  palette: TerminalPalette,
  verbose = false,
  getDomainName = (_transitSwitch: string) => "",
  annotate = (router: string) => router,
): string {
  if (instances.length === 0) return "No routes found.\n";
  const routes = new Set<string>();
  const switchCount = new Set(instances.map(({ transitSwitch }) => transitSwitch)).size;
  const isComplete = verbose || switchCount <= MAX_LISTED_SWITCHES || instances.length <= MAX_LISTED_ROUTES;
  const getRank = ({ state }: ListedRoute) => SHORT_LIST_RANKS[state] ?? 0;
  const compare = (a: ListedRoute, b: ListedRoute) =>
    getRank(a) - getRank(b) || compareNatural(a.transitSwitch, b.transitSwitch);
  const sorted = isComplete ? instances : instances.toSorted(compare);
  const rows = sorted.map((instance) => {
    const { zone, router, state, network, nexthop, origin, transitSwitch, from } = instance;
    routes.add(`${network} ${from} ${getDomainName(transitSwitch)}`);
    const details = formatDetails(instance);
    return [
      network,
      nexthop || "-",
      zone,
      annotate(router ?? "?"),
      state,
      origin ?? "",
      transitSwitch,
      from,
      details,
    ];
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
  const limit = {
    verbose: isComplete,
    maxItems: MAX_LISTED_ROUTES,
    noun: "instances",
    advice: "use -v, or select them with --switch",
  };
  return `${summary}\n\n${formatShortTable(head, rows, limit, palette, styles)}`;
}
