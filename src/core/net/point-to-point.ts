/** IPv4 networks with the prefix length 31, which have two hosts and no broadcast address (RFC 3021). */

import type { Address, Prefix } from "./prefix.ts";

/** Returns the upper address of a /31 if `network` has the lower one, such as 192.0.2.1 for 192.0.2.0/31. */
export function findUpperPeer({ family, length, words: [word = 0] }: Prefix): Address | undefined {
  return family === 4 && length === 31 && word % 2 === 0 ? { family, words: [word + 1] } : undefined;
}
