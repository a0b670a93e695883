/** Summarizes how a change affects routes, gateways and NAT rules, for example "az2 loses 14 routes via ts-prod". */
import type { ZoneView } from "#core/model/index";
import { groupByKeys, joinKey } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { ForwardingDiff, ForwardingEntry, ForwardingKind, ForwardingState } from "./forwarding-state.ts";
import { diffForwarding, summarizeZoneForwarding } from "./forwarding-state.ts";

/**
 * A group of forwarding entries that a zone gains or loses. The entries are of the same kind and belong to
 * the same transit switch or port.
 */
export interface Impact {
  readonly kind: ForwardingKind;
  /**
   * `changed` means that a route leads to the same port as before, but the port has a new address. `reduced`
   * means that a router loses a path to a prefix, but keeps another path to the same zone.
   */
  readonly effect: "added" | "removed" | "changed" | "reduced";
  readonly zone: string;
  readonly transitSwitch: string | null;
  /** The routers that are affected; empty for rows of IC-SB. */
  readonly routers: readonly string[];
  /** The distinct names of the entries, sorted. */
  readonly items: readonly string[];
  readonly text: string;
  /** For the kind `gateway`, the chassis that the ports are bound to or unbound from. */
  readonly gateway?: string;
}

/** Describes a group of entries, given its first entry and the number of distinct names. */
type Describe = (entry: Pick<ForwardingEntry, "transitSwitch" | "location">, count: number) => string;

/** Builds a description such as "loses 2 routes via ts1". */
const counted =
  (verb: string, noun: string, preposition: string, plural?: string): Describe =>
  ({ transitSwitch, location }, count) =>
    `${verb} ${formatCountedNoun(count, noun, plural)} ${preposition} ${location ?? transitSwitch}`;

/** The descriptions of the entry kinds that directly affect traffic, listed in display order. */
const IMPACT_TEXTS: Partial<Record<ForwardingKind, Partial<Record<Impact["effect"], Describe>>>> = {
  advertisement: {
    added: counted("advertises", "route", "on"),
    removed: counted("withdraws", "route", "from"),
    changed: counted("advertises a new next hop for", "route", "on"),
  },
  "learned-route": {
    added: counted("learns", "route", "via"),
    removed: counted("loses", "route", "via"),
    changed: counted("changes the next hop of", "route", "via"),
    reduced: counted("loses a redundant path for", "route", "via"),
  },
  "connected-route": { added: counted("gains", "network", "on"), removed: counted("loses", "network", "on") },
  "static-route": {
    added: counted("can reach the next hop of", "static route", "via"),
    removed: counted("loses the next hop of", "static route", "via"),
  },
  policy: {
    added: counted("can reach the next hop of", "policy", "via", "policies"),
    removed: counted("loses the next hop of", "policy", "via", "policies"),
  },
  nat: {
    added: counted("starts applying", "NAT rule", "at port"),
    removed: counted("stops applying", "NAT rule", "at port"),
  },
  gateway: {
    added: counted("binds", "port", "to gateway"),
    removed: counted("unbinds", "port", "from gateway"),
  },
};

/** Checks whether adding or removing an entry changes the path of traffic. */
export function affectsTraffic({ kind }: ForwardingEntry): boolean {
  return kind in IMPACT_TEXTS;
}

/** Groups the entries that affect traffic. The result is sorted by zone, with losses first. */
export function summarizeImpact(diff: ForwardingDiff, after: ForwardingState): Impact[] {
  const entriesByEffect = classifyEffects(diff, after);
  const effects = ["removed", "reduced", "changed", "added"] as const;
  const impact = effects.flatMap((effect) =>
    Object.entries(IMPACT_TEXTS).flatMap(([kind, { [effect]: describe }]) => {
      const groups = groupByKeys(entriesByEffect[effect], (entry) =>
        entry.kind === kind ? [joinKey(entry.zone, entry.location ?? "", entry.transitSwitch ?? "")] : [],
      );
      return [...groups]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .flatMap(([, entries]): Impact[] => {
          const [first] = entries;
          if (first === undefined || describe === undefined) return [];
          const items = [...new Set(entries.map(({ name }) => name))].sort();
          const routers = [...new Set(entries.flatMap(({ router }) => router ?? []))].sort();
          const { zone, location, transitSwitch = null } = first;
          const text = `${zone} ${describe(first, items.length)}`;
          const gateway = first.kind === "gateway" && location !== undefined && { gateway: location };
          return [{ kind: first.kind, effect, zone, transitSwitch, routers, items, text, ...gateway }];
        });
    }),
  );
  return impact.sort((a, b) => (a.zone === b.zone ? 0 : a.zone < b.zone ? -1 : 1));
}

/**
 * Assigns an effect to each entry. A removed route is paired with an added route if the two differ only in
 * their next hop.
 */
function classifyEffects(
  { added, removed }: ForwardingDiff,
  after: ForwardingState,
): Record<Impact["effect"], ForwardingEntry[]> {
  const omitNexthop = ([key, { zone, nexthop = "" }]: [string, ForwardingEntry]) =>
    joinKey(zone, key.slice(0, key.length - nexthop.length));
  const select = (entries: ForwardingState, others: ForwardingState, isPaired: boolean) => {
    const otherKeys = new Set([...others].map(omitNexthop));
    return [...entries]
      .filter((pair) => otherKeys.has(omitNexthop(pair)) === isPaired)
      .map(([, entry]) => entry);
  };
  const portZones = new Map(
    [...removed.values(), ...after.values()].flatMap(({ kind, name, zone }) =>
      kind === "port" ? [[name, zone]] : [],
    ),
  );
  const getDestinations = ({
    kind,
    zone,
    router = "",
    name,
    routeTable = "",
    nexthopPort = "",
  }: ForwardingEntry) =>
    kind === "learned-route"
      ? [joinKey(zone, router, routeTable, name, portZones.get(nexthopPort) ?? nexthopPort)]
      : [];
  const remaining = new Set([...after.values()].flatMap(getDestinations));
  const isRedundant = (entry: ForwardingEntry) => getDestinations(entry).some((key) => remaining.has(key));
  const lost = select(removed, added, false);
  return {
    removed: lost.filter((entry) => !isRedundant(entry)),
    reduced: lost.filter(isRedundant),
    changed: select(added, removed, true),
    added: select(added, removed, false),
  };
}

/** Summarizes the difference between two states of one zone's four databases. */
export function computeZoneImpact(before: ZoneView, after: ZoneView): Impact[] {
  const state = summarizeZoneForwarding(after);
  return summarizeImpact(diffForwarding(summarizeZoneForwarding(before), state), state);
}
