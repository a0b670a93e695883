/** Recognizes an address or a prefix in the text of the search box. */

import type { Prefix } from "#core/net/prefix";
import { parsePrefix } from "#core/net/prefix";

/** An address or a prefix, and the zone that precedes it. */
export interface AddressQuery {
  readonly prefix: Prefix;
  readonly zone: string | undefined;
}

/**
 * Parses `[ZONE/]ADDRESS` or `[ZONE/]PREFIX`. An address can be written as in a URL, such as `10.0.1.2:443` or
 * `[fd00::1]:443`. Returns null for any other text.
 *
 * @param query in lower case
 */
export function parseAddressQuery(query: string, zones: Iterable<string>): AddressQuery | null {
  const zone = [...zones].find((name) => query.startsWith(`${name.toLowerCase()}/`));
  const text = zone === undefined ? query : query.slice(zone.length + 1);
  const [, bracketed, ipv4] = /^(?:\[(.+)\]|([\d.]+))(?::\d*)?$/.exec(text) ?? [];
  const prefix = parsePrefix(bracketed ?? ipv4 ?? text);
  return prefix === null ? null : { prefix, zone };
}
