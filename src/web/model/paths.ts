/** Selects and counts the paths of a topology. The verdicts come from the reachability analysis. */

import type {
  PathVerdict,
  TopologyDestination,
  TopologySource,
  TransitRoute,
} from "#analysis/topology/model";
import { VERDICT_ORDER } from "#analysis/topology/path-verdicts";
import { parsePrefix, prefixContains } from "#core/net/prefix";

/**
 * A verdict, or a replacement for one that would suggest isolation although requests arrive. That is a warning only if
 * the ends are not meant to reach each other: within a tenant, it is the effect of an ACL or of a reused network.
 */
export type ShownVerdict = PathVerdict | "one-way" | "one-way-leak";

/** All values of `ShownVerdict`, in the order in which they represent a pair of zones. */
export const SHOWN_VERDICTS = VERDICT_ORDER.flatMap((verdict): ShownVerdict[] => {
  if (verdict === "unknown") return ["one-way-leak", verdict];
  return verdict === "blocked" ? ["one-way", verdict] : [verdict];
});

/** The number of paths that have each verdict. */
export type VerdictCounts = ReadonlyMap<ShownVerdict, number>;

/** Returns the verdict with which some paths are shown and counted. */
export function getShownVerdict({ verdict, isOneWay, isUnintended }: TopologySource): ShownVerdict {
  if (!isOneWay || (verdict !== "blocked" && verdict !== "not-connected")) return verdict;
  return isUnintended ? "one-way-leak" : "one-way";
}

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
  const counts = new Map<ShownVerdict, number>();
  for (const { prefixes, sources } of destinations)
    for (const source of sources) {
      if (from !== undefined && source.zone !== from) continue;
      const verdict = getShownVerdict(source);
      counts.set(verdict, (counts.get(verdict) ?? 0) + source.networkCount * prefixes.length);
    }
  return counts;
}
