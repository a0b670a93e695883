/** Which prefix a question is about, and which there are near it. */
import { networkKey } from "../model/index.ts";
import type { Address, Prefix } from "../net/prefix.ts";
import { clearHostBits, formatPrefix, parseAddress, parsePrefix, prefixContains } from "../net/prefix.ts";
import { listAdvertisablePrefixes } from "../reconcilers/index.ts";
import type { FleetState } from "../state/fleet-state.ts";

/** A known prefix that contains the queried prefix or is contained in it. */
export interface NearbyPrefix {
  readonly prefix: string;
  /** As seen from what was asked for. */
  readonly relation: "less-specific" | "more-specific";
}

/**
 * The network that a text stands for: of an address, the longest one that covers it; null if there is none.
 * What is no prefix stands for itself, as in the databases.
 */
export function resolveQueryNetwork(networks: LazyNetworks, text: string): string | null {
  const address = parseAddress(text);
  return address === null ? networkKey(text) : (findCoveringPrefixes(networks(), address)[0] ?? null);
}

/** So many are named, of each relation. */
const MAX_NEARBY_PREFIXES = 3;

/** Prefixes that are there, and are not quite what was asked for: the nearest first. */
export function findNearbyPrefixes(networks: LazyNetworks, network: string): NearbyPrefix[] {
  const asked = parsePrefix(network);
  if (asked === null) return [];
  const within = networks()

    .filter((prefix) => prefix.length > asked.length && prefixContains(asked, prefix))
    .sort((a, b) => a.length - b.length);
  return [
    ...findCoveringPrefixes(networks(), asked)
      .filter((prefix) => prefix !== network)
      .slice(0, MAX_NEARBY_PREFIXES)
      .map((prefix): NearbyPrefix => ({ prefix, relation: "less-specific" })),
    ...within
      .slice(0, MAX_NEARBY_PREFIXES)
      .map((prefix): NearbyPrefix => ({ prefix: formatPrefix(prefix), relation: "more-specific" })),
  ];
}

/** The longest first. */
function findCoveringPrefixes(networks: readonly Prefix[], inner: Address | Prefix): string[] {
  return networks
    .filter((prefix) => prefixContains(prefix, inner))
    .sort((a, b) => b.length - a.length)
    .map(formatPrefix);
}

/** All networks that some router could advertise, or that some zone does: found when they are asked for. */
export type LazyNetworks = () => readonly Prefix[];

const networkCache = new WeakMap<FleetState, readonly Prefix[]>();

/** @param written how those of routes are written, if the world has not all routes */
export function createLazyNetworks(fleet: FleetState, written?: ReadonlySet<string>): LazyNetworks {
  return () => {
    const before = networkCache.get(fleet);
    if (before !== undefined) return before;
    const found = collectNetworks(fleet, written ?? new Set(listRoutePrefixes(fleet)));
    networkCache.set(fleet, found);
    return found;
  };
}

/** Not as they were read: a world can have other rows. */
export function* listRoutePrefixes(fleet: FleetState): Generator<string, void, void> {
  const { ic, zones } = fleet;
  for (const route of ic.icSb.Route) yield route.ip_prefix;
  for (const { view } of zones.values())
    for (const route of view?.nb.Logical_Router_Static_Route ?? []) yield route.ip_prefix;
}

function collectNetworks({ zones }: FleetState, written: ReadonlySet<string>): Prefix[] {
  const texts = new Set(written);
  for (const { view } of zones.values())
    for (const router of view?.nb.Logical_Router ?? [])
      if (view !== null) for (const text of listAdvertisablePrefixes(view, router)) texts.add(text);
  const networks = new Set([...texts].map(networkKey));
  return [...networks].flatMap((text) => {
    const prefix = parsePrefix(text);
    return prefix === null ? [] : [clearHostBits(prefix)];
  });
}
