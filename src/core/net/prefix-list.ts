/** Prefix lists, as in the options ic-route-filter-adv and ic-route-deny-learn (ovn-nb(5)). */
import type { Prefix } from "./prefix.ts";
import { clearHostBits, compareAddresses, parseRoutePrefix, prefixContains } from "./prefix.ts";
import { compareNetworks } from "./prefix-ranges.ts";

export interface PrefixList {
  readonly prefixes: readonly Prefix[];
  /** The list entries, sorted for binary search. An entry is omitted if another entry contains it. */
  readonly outermost: readonly Prefix[];
  /** The invalid entries. These entries match no prefix. */
  readonly invalid: readonly string[];
  /**
   * Whether the list has at least one entry, valid or not. A non-empty allow list rejects every prefix that
   * does not match an entry.
   */
  readonly exists: boolean;
}

export const EMPTY_PREFIX_LIST: PrefixList = { prefixes: [], outermost: [], invalid: [], exists: false };

/**
 * Parses a comma-separated list of prefixes. Leading white space and empty entries are ignored. As in OVN's
 * ovn-ic, an entry that consists only of white space is invalid.
 * @example parsePrefixList("10.0.0.0/8, fd00::/8").prefixes.length; // 2
 */
export function parsePrefixList(text: string | undefined): PrefixList {
  if (text === undefined || text === "") return EMPTY_PREFIX_LIST;
  const prefixes: Prefix[] = [];
  const invalid: string[] = [];
  for (const part of text.split(",")) {
    if (part === "") continue;
    const entry = part.trimStart();
    const prefix = parseRoutePrefix(entry);
    if (prefix === null) invalid.push(entry);
    else prefixes.push(prefix);
  }
  return {
    prefixes,
    outermost: findOutermostPrefixes(prefixes),
    invalid,
    exists: prefixes.length + invalid.length > 0,
  };
}

/** Returns the networks that no other prefix contains, sorted by address and without duplicates. */
export function findOutermostPrefixes(prefixes: readonly Prefix[]): Prefix[] {
  const outermost: Prefix[] = [];
  for (const network of prefixes.map(clearHostBits).sort(compareNetworks)) {
    const last = outermost.at(-1);
    if (last === undefined || !prefixContains(last, network)) outermost.push(network);
  }
  return outermost;
}

/**
 * Checks whether a prefix matches the list. A prefix matches if it equals an entry or is a subnet of an
 * entry.
 */
export function prefixListMatches({ outermost }: PrefixList, prefix: Prefix): boolean {
  return findContainingPrefix(outermost, prefix) !== undefined;
}

/** Searches a result of `findOutermostPrefixes` for the network that equals or contains `prefix`. */
export function findContainingPrefix<P extends Prefix>(
  outermost: readonly P[],
  prefix: Prefix,
): P | undefined {
  for (let low = 0, high = outermost.length; low < high; ) {
    const middle = (low + high) >>> 1;
    const network = outermost[middle];
    if (network === undefined || compareAddresses(prefix, network) < 0) high = middle;
    else if (prefixContains(network, prefix)) return network;
    else low = middle + 1;
  }
  return undefined;
}
