/** Keys of units and indexes. */
import type { Uuid } from "ovsdb-client-ts";
import { toUuid } from "ovsdb-client-ts";
import {
  canonicalizePrefix,
  clearHostBits,
  formatAddress,
  formatPrefix,
  isPlainIpv4Network,
  isPlainIpv4Prefix,
  parseAddress,
  parseRoutePrefix,
  unmapIpv4,
} from "../net/prefix.ts";

const SEPARATOR = "\u0000";

/** Joins names to one key; no name can contain what separates them. */
export function joinKey(first: string, ...parts: readonly string[]): string {
  let key = first;
  for (const part of parts) key += SEPARATOR + part;
  return key;
}

/** The parts of a joined key. */
export function splitKey(key: string): string[] {
  // Not `split`, which takes three times as long for the two parts that most keys have.
  const parts: string[] = [];
  let from = 0;
  for (let end = key.indexOf(SEPARATOR); end >= 0; end = key.indexOf(SEPARATOR, from)) {
    parts.push(key.slice(from, end));
    from = end + 1;
  }
  parts.push(key.slice(from));
  return parts;
}

/** The canonical text of a prefix in a database; one that can't be parsed is itself. */
export function prefixKey(text: string): string {
  return isPlainIpv4Prefix(text) ? text : (canonicalizePrefix(text) ?? text);
}

/**
 * The canonical text of the network of a prefix in a database, without host bits; one that can't be parsed is
 * itself.
 */
export function networkKey(text: string): string {
  if (isPlainIpv4Network(text)) return text;
  const prefix = parseRoutePrefix(text);
  const key = prefix === null ? text : formatPrefix(clearHostBits(prefix));
  // Indexes keep it: the row's own text takes no more memory.
  return key === text ? text : key;
}

/**
 * The canonical text of an address in a database, of a mapped one that of IPv4; one that can't be parsed is
 * itself.
 */
export function addressKey(text: string): string {
  const address = parseAddress(text);
  return address === null ? text : formatAddress(unmapIpv4(address));
}

/**
 * The global route that a static route was learned from; undefined of an own one, as one is that names no
 * uuid there.
 */
export function getLearnedRouteSource(route: {
  readonly external_ids: ReadonlyMap<string, string>;
}): Uuid | undefined {
  const text = route.external_ids.get("ic-learned-route");
  return text === undefined ? undefined : toUuid(text);
}

export function isLearnedRoute(route: { readonly external_ids: ReadonlyMap<string, string> }): boolean {
  return getLearnedRouteSource(route) !== undefined;
}
