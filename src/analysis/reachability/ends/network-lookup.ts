/** Finds the network of an address, and the rows of a network. */

import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import type { Address } from "#core/net/prefix";
import { formatSupernet } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import type { NetworkState } from "./networks.ts";

/** Returns the most specific networks that contain an address. */
export type NetworkLookup<T> = (address: Address) => readonly T[];

export function createNetworkLookup<T extends Pick<NetworkState, "key" | "prefix">>(
  networks: readonly T[],
): NetworkLookup<T> {
  const byKey = groupByKeys(networks, ({ key }) => [key]);
  const lengths = [...new Set(networks.map(({ prefix }) => prefix.length))].sort(
    (left, right) => right - left,
  );
  return (address) =>
    lengths.map((length) => byKey.get(formatSupernet(address, length))).find((found) => found) ?? [];
}

/** Finds the router port and the switch of a network. A VIP and the network of a peer have neither. */
export function findInterface({ owner, key }: NetworkState) {
  if (owner === null) return {};
  const port = getEdgeNetworks(owner.view, owner.router).get(key)?.port;
  return { port, ls: port && findAttachedSwitch(owner.view, port) };
}
