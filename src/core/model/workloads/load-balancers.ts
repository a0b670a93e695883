/** Functions that look up a router's load balancers and the VIPs of those load balancers. */

import type { Uuid } from "ovsdb-client-ts";
import { setHas } from "ovsdb-client-ts/internal";
import type { Prefix } from "../../net/prefix.ts";
import { formatSupernet } from "../../net/prefix.ts";
import { parseVip } from "../../net/vips.ts";
import type { LoadBalancer, LoadBalancerGroup, LogicalRouter } from "../../schema/nb.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { CountedIndex } from "../tables/counted-tables.ts";
import { memoizeByIdentity, memoizePerPass } from "../tables/memoize.ts";
import type { ChangeBatchContext, RowChange } from "../tables/row-changes.ts";
import { isColumnChanged, oldAndNewRows, symmetricDifference } from "../tables/row-changes.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/**
 * Returns the routers that use a load balancer, directly or through a group. Returns an empty list if the
 * load balancer was deleted.
 */
export function findRoutersByLoadBalancer(view: ZoneView, loadBalancer: LoadBalancer): LogicalRouter[] {
  const { routerByLoadBalancer, routerByLoadBalancerGroup, groupByLoadBalancer } = view.nbIndexes;
  const direct = routerByLoadBalancer.find(loadBalancer._uuid);
  const groups = [...groupByLoadBalancer.find(loadBalancer._uuid)];
  return [
    ...new Set([...direct, ...groups.flatMap((group) => [...routerByLoadBalancerGroup.find(group._uuid)])]),
  ];
}

/** Returns the routers that use the changed load balancer group. */
export function findRoutersByChangedGroup(
  view: ZoneView,
  change: RowChange<LoadBalancerGroup>,
): readonly LogicalRouter[] {
  const [group] = oldAndNewRows(change);
  return group === undefined ? [] : view.nbIndexes.routerByLoadBalancerGroup.find(group._uuid);
}

/** A logical router or switch. */
type LoadBalancerOwner = Pick<LogicalRouter, "load_balancer" | "load_balancer_group">;

/**
 * Returns a router and its load balancer groups. These are the rows that reference the router's load
 * balancers.
 */
export function listOwnerAndGroups(
  view: ZoneView,
  router: LoadBalancerOwner,
): Pick<LoadBalancerOwner, "load_balancer">[] {
  const groups = view.nb.Load_Balancer_Group.follow(router.load_balancer_group);
  return [router, ...groups];
}

/** Returns the UUIDs of a router's load balancers, including those in groups. */
export function listLoadBalancerUuids(view: ZoneView, router: LoadBalancerOwner): Uuid<"Load_Balancer">[] {
  return [...new Set(listOwnerAndGroups(view, router).flatMap((owner) => owner.load_balancer))];
}

/** Returns a router's load balancers, including those in groups. */
export function listLoadBalancers(view: ZoneView, router: LoadBalancerOwner): LoadBalancer[] {
  return view.nb.Load_Balancer.follow(listLoadBalancerUuids(view, router));
}

/**
 * Searches a router's load balancers and returns the first one that has a VIP in the given network. `text` is
 * the canonical text form of that network.
 *
 * There is one index for each prefix length. An index is built on first use, so a network without VIPs costs one
 * lookup, however many load balancers the router has.
 */
export function findCoveredLoadBalancer(
  view: ZoneView,
  router: LogicalRouter,
  { length }: Prefix,
  text: string,
): LoadBalancer | undefined {
  if (router.load_balancer.length + router.load_balancer_group.length === 0) return undefined;
  const index = getVipNetworkIndex(view, length);
  const count = index.count(text);
  if (count === 0) return undefined;
  // Tenants may use the same VIPs, so search whichever is shorter: the owner's list or the index entry.
  for (const { load_balancer: uuids } of listOwnerAndGroups(view, router)) {
    const candidates = uuids.length <= count ? uuids : listSortedUuids(view, index, text);
    for (const uuid of candidates) {
      const row = setHas(uuids, uuid) ? view.nb.Load_Balancer.get(uuid) : undefined;
      if (row !== undefined && getVipNetworks(row, length).has(text)) return row;
    }
  }
  return undefined;
}

const getVipNetworkIndex = memoizePerPass((view: ZoneView, length: number) =>
  view.nb.Load_Balancer.indexBy(`VIP network /${length}`, createKeyFunction(length)),
);

/** The table keeps the returned function, which therefore must not refer to a view. */
function createKeyFunction(length: number): (loadBalancer: LoadBalancer) => string[] {
  return (loadBalancer) => [...getVipNetworks(loadBalancer, length)];
}

const listSortedUuids = memoizePerPass((_: ZoneView, index: CountedIndex<LoadBalancer>, network: string) =>
  index
    .find(network)
    .map(({ _uuid }) => _uuid)
    .sort(),
);

/** Counts the VIPs of the load balancers. */
export function countVips(loadBalancers: readonly LoadBalancer[]): number {
  return loadBalancers.reduce((sum, { vips }) => sum + vips.size, 0);
}

/**
 * A cache of the networks that contain a load balancer's VIPs. The cache is keyed by prefix length and is
 * filled on demand.
 */
const getVipNetworkCache = memoizeByIdentity((_: LoadBalancer) => new Map<number, ReadonlySet<string>>());

function getVipNetworks(loadBalancer: LoadBalancer, length: number): ReadonlySet<string> {
  const byLength = getVipNetworkCache(loadBalancer);
  return getOrCreate(byLength, length, () => new Set(computeVipNetworks(loadBalancer, length)));
}

function computeVipNetworks(loadBalancer: LoadBalancer, length: number): string[] {
  return [...loadBalancer.vips.keys()].flatMap((key) => {
    const vip = parseVip(key);
    return vip === null || vip.length < length ? [] : [formatSupernet(vip, length)];
  });
}

/** Returns every prefix that covers a VIP, from the default route to the host route. */
export function listCoveringPrefixes(loadBalancer: LoadBalancer): string[] {
  return [...loadBalancer.vips.keys()].flatMap((key) => {
    const vip = parseVip(key);
    if (vip === null) return [];
    return Array.from({ length: vip.length + 1 }, (_, length) => formatSupernet(vip, length));
  });
}

/** Returns the load balancers that were added to or removed from a router or group. */
export function findChangedLoadBalancers(
  change: RowChange<LogicalRouter> | RowChange<LoadBalancerGroup>,
  view: ZoneView,
  batch: ChangeBatchContext,
): LoadBalancer[] {
  const uuids = symmetricDifference(change.old?.load_balancer, change.new?.load_balancer);
  return resolveLoadBalancers(uuids, view, batch);
}

/** Returns the load balancers that were added to or removed from a router, directly or with a group. */
export function findChangedRouterLoadBalancers(
  change: RowChange<LogicalRouter>,
  view: ZoneView,
  batch: ChangeBatchContext,
): LoadBalancer[] {
  const direct = findChangedLoadBalancers(change, view, batch);
  if (!isColumnChanged(change, "load_balancer_group")) return direct;
  const uuids = symmetricDifference(change.old?.load_balancer_group, change.new?.load_balancer_group);
  const groups = uuids.flatMap(
    (uuid) =>
      view.nb.Load_Balancer_Group.get(uuid) ?? batch.getOldRow("nb", "Load_Balancer_Group", uuid) ?? [],
  );
  return [...direct, ...groups.flatMap((group) => resolveLoadBalancers(group.load_balancer, view, batch))];
}

function resolveLoadBalancers(uuids: readonly Uuid[], view: ZoneView, batch: ChangeBatchContext) {
  return uuids.flatMap(
    (uuid) => view.nb.Load_Balancer.get(uuid) ?? batch.getOldRow("nb", "Load_Balancer", uuid) ?? [],
  );
}

/**
 * Returns a copy of a changed load balancer. The copy contains only the VIPs that were added or removed.
 * Backend changes are ignored, because they are frequent and do not affect routes.
 */
export function diffVips(change: RowChange<LoadBalancer>): readonly LoadBalancer[] {
  const { old, new: now } = change;
  if (old === null || now === null || isColumnChanged(change, "name")) return oldAndNewRows(change);
  const vips = new Map([...old.vips, ...now.vips].filter(([key]) => old.vips.has(key) !== now.vips.has(key)));
  return vips.size === 0 ? [] : [{ ...now, vips }];
}
