/** Selects a subnet and a free address for a new port. */
import type { Prefix } from "./prefix.ts";
import { clearHostBits, formatPrefix, isSameAddress, parsePrefix, prefixContains } from "./prefix.ts";

/**
 * Returns the networks of the given addresses. The network that contains the most addresses comes first.
 * Networks with equal counts are sorted as strings, so that every caller gets the same order.
 */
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

/** Returns the lowest free host address of a network, or null if there is none. */
export function findLowestFreeAddress(network: Prefix, isTaken: (address: Prefix) => boolean): Prefix | null {
  const length = network.family === 4 ? 32 : 128;
  const isInNetwork = (address: Prefix) => prefixContains(network, { ...address, length });
  // Both addresses of a /31 or /127 are usable.
  const isPointToPoint = network.length === length - 1;
  for (let host = isPointToPoint ? 0 : 1; ; host++) {
    const address = addHostOffset(network, host);
    // The last address of an IPv4 network is the broadcast address.
    if (
      !isInNetwork(address) ||
      (network.family === 4 && !isPointToPoint && !isInNetwork(addHostOffset(network, host + 1)))
    )
      return null;
    if (!isTaken(address)) return address;
  }
}

/** Returns the highest free host address of a network, or null if there is none. */
export function findHighestFreeAddress(
  network: Prefix,
  isTaken: (address: Prefix) => boolean,
): Prefix | null {
  // Inverting the host bits reverses the order of the addresses.
  const invertHostBits = (address: Prefix): Prefix => ({
    ...address,
    words: address.words.map((word, i) => {
      const hostBits = Math.min(32, Math.max(0, 32 * (i + 1) - network.length));
      return (word ^ (2 ** hostBits - 1)) >>> 0;
    }),
  });
  const free = findLowestFreeAddress(network, (address) => {
    const inverted = invertHostBits(address);
    // The first address of an IPv6 network is the subnet-router anycast address.
    const isAnycast = network.family === 6 && network.length < 127 && isSameAddress(inverted, network);
    return isAnycast || isTaken(inverted);
  });
  return free && invertHostBits(free);
}

function addHostOffset(network: Prefix, host: number): Prefix {
  const words = [...network.words];
  words[words.length - 1] = ((words.at(-1) ?? 0) + host) >>> 0;
  return { ...network, words };
}
