/** Searches sorted lists of networks. A network is a prefix without host bits. */
import type { Prefix } from "./prefix.ts";
import { compareAddresses, prefixContains } from "./prefix.ts";

/** An object that has a network, such as a route. */
interface HasNetwork {
  readonly network: Prefix;
}

export function compareNetworks(a: Prefix, b: Prefix): number {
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
