/** Which network is in use, and what is free in it: for ports that are to get an address. */
import type { Prefix } from "./prefix.ts";
import { clearHostBits, formatPrefix, parsePrefix, prefixContains } from "./prefix.ts";

/** The networks of some addresses, those with the most first; of as many by name: all are told the same. */
export function rankNetworksByUsage(addresses: readonly Prefix[]): Prefix[] {
  const counts = new Map<string, number>();
  for (const address of addresses) {
    const network = formatPrefix(clearHostBits(address));
    counts.set(network, (counts.get(network) ?? 0) + 1);
  }
  return [...counts]
    .sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1))
    .flatMap(([text]) => parsePrefix(text) ?? []);
}

/** The lowest address of a network that is not taken; null if all are. */
export function findLowestFreeAddress(network: Prefix, isTaken: (address: Prefix) => boolean): Prefix | null {
  const length = network.family === 4 ? 32 : 128;
  const isInNetwork = (address: Prefix) => prefixContains(network, { ...address, length });
  // Of a link between two all addresses are theirs.
  const isPointToPoint = network.length === length - 1;
  for (let host = isPointToPoint ? 0 : 1; ; host++) {
    const address = addHostOffset(network, host);
    // The last address of an IPv4 network is for broadcasts.
    if (
      !isInNetwork(address) ||
      (network.family === 4 && !isPointToPoint && !isInNetwork(addHostOffset(network, host + 1)))
    )
      return null;
    if (!isTaken(address)) return address;
  }
}

function addHostOffset(network: Prefix, host: number): Prefix {
  const words = [...network.words];
  words[words.length - 1] = ((words.at(-1) ?? 0) + host) >>> 0;
  return { ...network, words };
}
