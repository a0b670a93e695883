/** Resolves a query to a prefix and finds overlapping prefixes. */

import type { ZoneView } from "#core/model/index";
import { listStaticRoutes, networkKey, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import { matchesDestination, matchesSource } from "#core/model/tables/enumerations";
import type { Address, Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import { listAdvertisablePrefixes } from "#core/sync/reconcilers/index";
import { getOrCreate } from "#core/util/maps";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { selectBestRoute } from "../routing/best-route.ts";

/** A known prefix that is a supernet or subnet of the queried prefix. */
export interface NearbyPrefix {
  readonly prefix: string;
  /** How this prefix relates to the queried prefix. */
  readonly relation: "less-specific" | "more-specific";
}

/**
 * Resolves a query to a network. For an address, returns the longest matching prefix, or null if no prefix
 * matches. An invalid prefix is returned unchanged, because the databases can contain invalid prefixes.
 */
export function resolveQueryNetwork(networks: LazyNetworks, text: string): string | null {
  const address = parseAddress(text);
  return address === null ? networkKey(text) : (findCoveringPrefixes(networks(), address)[0] ?? null);
}

/**
 * The maximum number of overlapping prefixes to report. The limit applies separately to less specific
 * prefixes and to more specific prefixes.
 */
const MAX_NEARBY_PREFIXES = 3;

/** Finds less specific and more specific prefixes, closest first. */
export function findNearbyPrefixes(networks: LazyNetworks, network: string): NearbyPrefix[] {
  const asked = parsePrefix(network);
  if (asked === null) return [];
  const within = networks()

    .filter((prefix) => prefix.length > asked.length && prefixContains(asked, prefix))
    .sort((left, right) => left.length - right.length);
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

/** Returns the prefixes that contain `inner`, longest first. */
function findCoveringPrefixes(networks: readonly Prefix[], inner: Address | Prefix): string[] {
  return networks
    .filter((prefix) => prefixContains(prefix, inner))
    .sort((left, right) => right.length - left.length)
    .map(formatPrefix);
}

/** A function that computes all networks that are advertised or could be advertised. */
export type LazyNetworks = () => readonly Prefix[];

const networkCache = new WeakMap<DomainRows, readonly Prefix[]>();

/**
 * Creates a function that computes, on demand, all networks that are advertised or could be advertised.
 * @param written the prefixes of all routes, if `domain` contains only some of the routes
 */
export function createLazyNetworks(domain: DomainRows, written?: ReadonlySet<string>): LazyNetworks {
  return () =>
    getOrCreate(networkCache, domain, () => collectNetworks(domain, written ?? listRoutePrefixes(domain)));
}

/** Yields the destinations of all routes. */
export function* listRoutePrefixes(domain: DomainRows): Generator<string, void, void> {
  for (const route of domain.listRoutes()) yield route.ip_prefix;
  for (const { view, router } of domain.listRouters())
    for (const route of listStaticRoutes(view, router))
      if (matchesDestination(route.policy)) yield route.ip_prefix;
}

function collectNetworks(domain: DomainRows, written: Iterable<string>): Prefix[] {
  const texts = new Set(written);
  for (const { view, router } of domain.listRouters())
    for (const network of new Set([...listAdvertisablePrefixes(view, router)].map(networkKey)))
      if (!isSourcePrefix(view, router, network)) texts.add(network);
  const networks = new Set([...texts].map(networkKey));
  return [...networks].flatMap((text) => {
    const prefix = parsePrefix(text);
    return prefix === null ? [] : [clearHostBits(prefix)];
  });
}

/**
 * Checks whether a router uses a prefix only in src-ip routes. In that case, the prefix is not a destination.
 */
function isSourcePrefix(view: ZoneView, router: LogicalRouter, network: string): boolean {
  return (
    STATIC_ROUTES_BY_NETWORK.find(view, router, network).some(({ policy }) => matchesSource(policy)) &&
    selectBestRoute(view, router, network).candidates.length === 0
  );
}
