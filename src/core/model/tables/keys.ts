/** Keys of work items and indexes. */
import type { Uuid } from "ovsdb-client-ts";
import { toUuid } from "ovsdb-client-ts/internal";
import {
  canonicalizePrefix,
  formatAddress,
  isPlainIpv4Prefix,
  networkKey,
  parseAddress,
  unmapIpv4,
} from "../../net/prefix.ts";
import { LEARNED_ROUTE_KEY } from "../../schema/keys/index.ts";

const SEPARATOR = "\u0000";

/** Joins several names into one key. The separator character never occurs in a name. */
export function joinKey(first: string, ...parts: readonly string[]): string {
  let key = first;
  for (const part of parts) key += SEPARATOR + part;
  return key;
}

/** Splits a key created by `joinKey` into its parts. */
export function splitKey(key: string): string[] {
  // The key is split by hand, because `String.split` is three times slower for a typical key with two parts.
  const parts: string[] = [];
  let from = 0;
  for (let end = key.indexOf(SEPARATOR); end >= 0; end = key.indexOf(SEPARATOR, from)) {
    parts.push(key.slice(from, end));
    from = end + 1;
  }
  parts.push(key.slice(from));
  return parts;
}

/** Returns the canonical form of a prefix, or `text` if it is invalid. */
export function prefixKey(text: string): string {
  return isPlainIpv4Prefix(text) ? text : (canonicalizePrefix(text) ?? text);
}

/** Clears the host bits of the prefix at the start of a string such as `10.0.1.1/24 via 169.254.100.1`. */
export function normalizeRouteName(text: string): string {
  return text.replace(/^[\da-f.:]+\/\d+(?= |$)/i, networkKey);
}

/**
 * Returns the canonical form of an address, or `text` if it is invalid. IPv4-mapped addresses become IPv4.
 */
export function addressKey(text: string): string {
  const address = parseAddress(text);
  return address === null ? text : formatAddress(unmapIpv4(address));
}

/**
 * Takes a learned static route and returns the UUID of the original IC-SB route. Returns undefined if
 * `ic-learned-route` is missing or is not a UUID.
 */
export function getLearnedRouteSource(route: {
  readonly external_ids: ReadonlyMap<string, string>;
}): Uuid | undefined {
  const text = LEARNED_ROUTE_KEY.get(route);
  return text === undefined ? undefined : toUuid(text);
}

export function isLearnedRoute(route: { readonly external_ids: ReadonlyMap<string, string> }): boolean {
  return getLearnedRouteSource(route) !== undefined;
}
