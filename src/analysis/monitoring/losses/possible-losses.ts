/** Saves the comparison of two states if their verdicts alone show that no traffic was lost. */

import { PathDivider } from "#analysis/paths/path-divider";
import type { PathGroup, PathNetwork } from "#analysis/paths/paths";
import { deliversAll, mayDeliver } from "#analysis/paths/total-loss";
import { joinKey } from "#core/model/index";
import { isHostPrefix, parsePrefix, prefixContains } from "#core/net/prefix";

/** Returns false if each path that delivered any traffic now delivers all of it. */
export function mayHaveLostTraffic(before: readonly PathGroup[], after: readonly PathGroup[]): boolean {
  const working = new PathDivider(after.filter(deliversAll));
  const mayBeLost = (group: PathGroup) => mayEndAtVip(group) || working.subtract(group).length > 0;
  return (
    before.filter(mayDeliver).some(mayBeLost) || hasNewSubnet(before, after) || mayLackUplink(before, after)
  );
}

/**
 * Checks whether a router that led to a physical network may have a new network of VMs. Its uplink becomes one with the
 * loss of the `localnet` port, although the verdicts stay `reachable`.
 */
function mayLackUplink(before: readonly PathGroup[], after: readonly PathGroup[]): boolean {
  const getRouterKey = ({ zone, router }: PathNetwork) => joinKey(zone, router ?? "");
  const getKey = (network: PathNetwork) => joinKey(getRouterKey(network), network.prefix);
  const sources = new Set(listNetworks(before, "sources").map(getKey));
  const onlyReached = listNetworks(before.filter(mayDeliver), "destinations").filter(
    (network) => !sources.has(getKey(network)),
  );
  const routers = new Set(onlyReached.map(getRouterKey));
  return listNetworks(after, "sources").some(
    (network) => routers.has(getRouterKey(network)) && !sources.has(getKey(network)),
  );
}

/** Many groups share a list of networks. */
function listNetworks(groups: readonly PathGroup[], end: "sources" | "destinations"): PathNetwork[] {
  return [...new Set(groups.map((group) => group[end]))].flat();
}

/**
 * Checks whether a new destination is within an earlier source network. The subnet can take the addresses of
 * that network's VMs, although the network's verdict stays `reachable`.
 */
function hasNewSubnet(before: readonly PathGroup[], after: readonly PathGroup[]): boolean {
  const collect = (groups: readonly PathGroup[], end: "sources" | "destinations") =>
    new Set(listNetworks(groups, end).map(({ prefix }) => prefix));
  const known = collect(before, "destinations");
  const networks = [...collect(before, "sources")].flatMap((text) => parsePrefix(text) ?? []);
  return [...collect(after, "destinations")]
    .flatMap((text) => (known.has(text) ? [] : (parsePrefix(text) ?? [])))
    .some((added) =>
      networks.some((network) => network.length < added.length && prefixContains(network, added)),
    );
}

/**
 * Checks whether a destination is a single address, and so may be a VIP. The verdict does not show every loss
 * of a VIP, which stays reachable if it loses only some of its ports.
 */
function mayEndAtVip({ destinations }: PathGroup): boolean {
  return destinations.some(({ router, prefix: text }) => {
    const prefix = router === null ? null : parsePrefix(text);
    return prefix !== null && isHostPrefix(prefix);
  });
}
