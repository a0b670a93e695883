/** Selects and counts the paths of a topology. The verdicts come from the reachability analysis. */

import type { PathVerdict, TopologyDestination, TransitRoute } from "#analysis/topology/model";
import { parsePrefix, prefixContains } from "#core/net/prefix";

/** The number of paths that have each verdict. */
export type VerdictCounts = ReadonlyMap<PathVerdict, number>;

/**
 * Finds the routed destinations whose prefix is `network`. If there are none, `network` may be an aggregate or
 * another summary route. The result then has the networks that it covers in the zones of `routes`, such as
 * 10.1.1.0/24 for 10.1.0.0/16.
 */
export function findDestinations(
  destinations: readonly TopologyDestination[],
  network: string,
  routes: readonly TransitRoute[],
): TopologyDestination[] {
  const select = (all: readonly TopologyDestination[], isSelected: (prefix: string) => boolean) =>
    all
      .filter((destination) => destination.switch === undefined)
      .map((destination) => ({ ...destination, prefixes: destination.prefixes.filter(isSelected) }))
      .filter(({ prefixes }) => prefixes.length > 0);
  const exact = select(destinations, (prefix) => prefix === network);
  const outer = parsePrefix(network);
  if (exact.length > 0 || outer === null) return exact;
  return select(
    destinations.filter(({ zone }) => routes.some((route) => route.zone === zone)),
    (prefix) => {
      const inner = parsePrefix(prefix);
      return inner !== null && prefixContains(outer, inner);
    },
  );
}

/** Counts the paths to the destinations from one zone, or from all zones. */
export function countVerdicts(destinations: readonly TopologyDestination[], from?: string): VerdictCounts {
  const counts = new Map<PathVerdict, number>();
  for (const { prefixes, sources } of destinations)
    for (const { zone, verdict, networkCount } of sources)
      if (from === undefined || zone === from)
        counts.set(verdict, (counts.get(verdict) ?? 0) + networkCount * prefixes.length);
  return counts;
}
