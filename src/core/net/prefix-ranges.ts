/** Searches and merges sorted lists of networks. A network is a prefix without host bits. */
import type { Address, Prefix } from "./prefix.ts";
import { clearHostBits, compareAddresses, isSameAddress, isSameNetwork, prefixContains } from "./prefix.ts";

/** An object that has a network, such as a route. */
interface HasNetwork {
  readonly network: Prefix;
}

function compareNetworks(a: Prefix, b: Prefix): number {
  return compareAddresses(a, b) || a.length - b.length;
}

/** Sorts by address and then by length, so that each network is directly followed by its subnets. */
export function sortByNetwork<T extends HasNetwork>(items: readonly T[]): T[] {
  return [...items].sort((a, b) => compareNetworks(a.network, b.network));
}

/**
 * Returns the items whose network is `outer` or a subnet of `outer`.
 *
 * @param sorted the result of `sortByNetwork`
 */
export function selectWithin<T extends HasNetwork>(sorted: readonly T[], outer: Prefix): T[] {
  const findFirst = (isReached: (network: Prefix) => boolean): number => {
    let low = 0;
    for (let high = sorted.length; low < high; ) {
      const middle = (low + high) >>> 1;
      const item = sorted[middle];
      if (item === undefined || isReached(item.network)) high = middle;
      else low = middle + 1;
    }
    return low;
  };
  return sorted.slice(
    findFirst((network) => compareNetworks(network, outer) >= 0),
    findFirst((network) => compareNetworks(network, outer) > 0 && !prefixContains(outer, network)),
  );
}

/**
 * Returns the smallest list of networks that covers exactly the same addresses as the items. Takes linear time.
 *
 * @param sorted the result of `sortByNetwork`
 */
export function mergeNetworks(sorted: readonly HasNetwork[]): Prefix[] {
  const merged: Prefix[] = [];
  for (let { network } of sorted) {
    let last = merged.at(-1);
    if (last !== undefined && prefixContains(last, network)) continue;
    while (last?.length === network.length && isSameNetwork(last, network, network.length - 1)) {
      network = clearHostBits({ ...network, length: network.length - 1 });
      merged.pop();
      last = merged.at(-1);
    }
    merged.push(network);
  }
  return merged;
}

/**
 * Returns the first address of each network and the first address after it, sorted and without duplicates. All
 * addresses from one boundary up to the next belong to the same networks.
 */
export function listBoundaryAddresses(networks: readonly Prefix[]): Address[] {
  return networks
    .flatMap((network) => [{ family: network.family, words: network.words }, ...findAddressAfter(network)])
    .sort(compareAddresses)
    .filter((address, i, sorted) => i === 0 || !isSameAddress(address, sorted[i - 1] ?? address));
}

/** Returns the address that follows a network, or an empty list at the end of the address space. */
function findAddressAfter({ family, words, length }: Prefix): Address[] {
  const next = [...words];
  let carry = 2 ** ((32 - (length % 32)) % 32);
  for (let i = (length - 1) >> 5; i >= 0 && carry > 0; i--) {
    const sum = (next[i] ?? 0) + carry;
    next[i] = sum >>> 0;
    carry = sum < 2 ** 32 ? 0 : 1;
  }
  return carry === 0 ? [{ family, words: next }] : [];
}
