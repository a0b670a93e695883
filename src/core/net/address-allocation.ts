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
  for (let host = isPointToPoint(network) ? 0 : 1; ; host++) {
    const address = addHostOffset(network, host);
    if (!isAssignable(network, address)) return null;
    if (!isTaken(address)) return address;
  }
}

/** Checks whether a network contains an address. The prefix length of the address is ignored. */
export function containsHost(network: Prefix, address: Prefix): boolean {
  return prefixContains(network, { ...address, length: getAddressBits(address) });
}

/** Checks whether a port can get an address of a network. The network and broadcast addresses are excluded. */
export function isAssignable(network: Prefix, address: Prefix): boolean {
  if (!containsHost(network, address)) return false;
  if (isPointToPoint(network)) return true;
  const isBroadcast = network.family === 4 && !containsHost(network, addHostOffset(address, 1));
  return !isBroadcast && !isSameAddress(address, network);
}

/** Returns the number of addresses for which `isAssignable` is true. */
export function countAssignable(network: Prefix): bigint {
  const size = 1n << BigInt(getAddressBits(network) - network.length);
  if (isPointToPoint(network)) return size;
  return size - (network.family === 4 && size > 1n ? 2n : 1n);
}

/** Checks for a /31 or /127, both of whose addresses are usable. */
function isPointToPoint(network: Prefix): boolean {
  return network.length === getAddressBits(network) - 1;
}

function getAddressBits({ family }: Prefix): number {
  return family === 4 ? 32 : 128;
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
