/**
 * Identifies the routes that replace other routes, or are replaced, when an aggregate is enabled or disabled.
 */
import { groupByKeys, joinKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parseNetwork, prefixContains } from "#core/net/prefix";
import { selectWithin, sortByNetwork } from "#core/net/prefix-ranges";
import type { ForwardingDiff, ForwardingEntry, ForwardingState } from "./forwarding-state.ts";

/** A route that an aggregate replaces, or that replaces an aggregate. */
export interface SpecificRoute extends ForwardingEntry {
  readonly aggregate: string;
}

/** A diff, split into the changes that aggregation causes and the remaining changes. */
interface AggregateEffects {
  /** The removed routes whose traffic now follows an aggregate to the same port. */
  readonly aggregated: SpecificRoute[];
  /** The added routes that take over from a removed aggregate. */
  readonly deaggregated: SpecificRoute[];
  /** Includes a removed entry for each network that was reachable only through a removed aggregate. */
  readonly remaining: ForwardingDiff;
}

/** Separates the routes that aggregation replaces from the routes that are really gained or lost. */
export function separateAggregateEffects(diff: ForwardingDiff, after: ForwardingState): AggregateEffects {
  const aggregated: SpecificRoute[] = [];
  const deaggregated: SpecificRoute[] = [];
  const hasAggregate = (state: ForwardingState) => [...state.values()].some((entry) => entry.contents);
  if (diff.removed.size === 0 || !(hasAggregate(after) || hasAggregate(diff.removed)))
    return { aggregated, deaggregated, remaining: diff };

  const [added, removed] = [new Map(diff.added), new Map(diff.removed)];
  const findBestRoutes = indexRoutes(after);
  const addedRoutes = sortByNetwork(listRoutes(added));
  for (const { key, entry, network } of listRoutes(diff.removed)) {
    const isSamePath = (other: ForwardingEntry) =>
      other.kind === entry.kind && other.nexthopPort === entry.nexthopPort;
    const findCover = (routeTable = "") =>
      findBestRoutes({ ...entry, routeTable }, network).find(
        (best) => isSamePath(best.entry) && isAggregateFor(best, network),
      );
    const cover = findCover(entry.routeTable);
    const isCovered = (table: string) =>
      cover?.entry.otherTables?.includes(table) || findCover(table) !== undefined;
    if (cover !== undefined && (entry.otherTables ?? []).every(isCovered)) {
      aggregated.push({ ...entry, aggregate: cover.entry.name });
      removed.delete(key);
      added.delete(cover.key);
      continue;
    }
    const reachable = entry.contents?.advertiser ?? null;
    if (reachable === null) continue;
    const parts = selectWithin(addedRoutes, network).filter(
      (part) =>
        part.network.length > network.length &&
        isSamePath(part.entry) &&
        getTableKey(part.entry) === getTableKey(entry),
    );
    if (parts.length === 0) continue;
    removed.delete(key);
    for (const part of parts) {
      deaggregated.push({ ...part.entry, aggregate: entry.name });
      added.delete(part.key);
    }
    for (const local of reachable) {
      if (findBestRoutes(entry, local).some((best) => isSamePath(best.entry))) continue;
      const name = formatPrefix(local);
      removed.set(joinKey(name, key), { ...entry, name });
    }
  }
  return { aggregated, deaggregated, remaining: { added, removed } };
}

/** Checks whether a route is an aggregate that carries the traffic for a more specific network. */
function isAggregateFor({ entry: { contents }, network }: ExchangedRoute, specific: Prefix): boolean {
  if (contents === undefined || network.length === specific.length) return false;
  return !contents.learner.some((local) => prefixContains(local, specific));
}

/** Returns a key for the route table of a router, or for a port's routes in an IC-SB route table. */
function getTableKey({
  kind,
  zone,
  router = "",
  nexthopPort = "",
  routeTable = "",
}: ForwardingEntry): string {
  return kind === "advertisement"
    ? joinKey(kind, nexthopPort, routeTable)
    : joinKey(zone, router, routeTable);
}

/** Returns a function that performs a longest prefix match in the route table of a given entry. */
function indexRoutes(state: ForwardingState) {
  const routes = listRoutes(state);
  const byName = groupByKeys(routes, ({ entry }) => [joinKey(getTableKey(entry), entry.name)]);
  const lengths = [...new Set(routes.map(({ network }) => network.length))].sort((a, b) => b - a);
  return (entry: ForwardingEntry, network: Prefix) => {
    for (const length of lengths) {
      if (length > network.length) continue;
      const best = byName.get(
        joinKey(getTableKey(entry), formatPrefix(clearHostBits({ ...network, length }))),
      );
      if (best !== undefined) return best;
    }
    return [];
  };
}

/** An advertised or learned route, with its key in the forwarding state. */
interface ExchangedRoute {
  readonly key: string;
  readonly entry: ForwardingEntry;
  readonly network: Prefix;
}

function listRoutes(state: ForwardingState): ExchangedRoute[] {
  return [...state].flatMap(([key, entry]) => {
    const isExchanged = entry.kind === "learned-route" || entry.kind === "advertisement";
    const network = isExchanged ? parseNetwork(entry.name) : null;
    return network === null ? [] : { key, entry, network };
  });
}
