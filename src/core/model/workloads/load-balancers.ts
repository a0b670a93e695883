/** Functions that look up a router's load balancers and the VIPs of those load balancers. */

import type { Uuid } from "ovsdb-client-ts";
import type { Prefix } from "../../net/prefix.ts";
import { formatSupernet } from "../../net/prefix.ts";
import { parseVip } from "../../net/vips.ts";
import type { LoadBalancer, LoadBalancerGroup, LogicalRouter } from "../../schema/nb.ts";
import { getOrCreate } from "../../util/maps.ts";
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
 * A cache of the networks that contain a load balancer's VIPs. The cache is keyed by prefix length and is
 * filled on demand.
 */
const getVipNetworkCache = memoizeByIdentity((_: LoadBalancer) => new Map<number, ReadonlySet<string>>());

/**
 * Searches a router's load balancers and returns the first one that has a VIP in the given network. `text` is
 * the canonical text form of that network.
 */
export function findCoveredLoadBalancer(
  view: ZoneView,
  router: LogicalRouter,
  { length }: Prefix,
  text: string,
): LoadBalancer | undefined {
  const loadBalancers = listLoadBalancersCached(view, router);
  if (loadBalancers.length === 0) return undefined;
  // Use linear scans at first. Build an index of all VIPs once the total cost of the scans in this
  // reconciliation pass reaches the cost of building the index.
  const budget = getScanBudget(view, loadBalancers, length);
  if (budget.cost <= 0) return indexLoadBalancersByNetwork(view, loadBalancers, length).get(text);
  budget.cost -= loadBalancers.length;
  return loadBalancers.find((loadBalancer) => getVipNetworks(loadBalancer, length).has(text));
}

const listLoadBalancersCached = memoizePerPass(listLoadBalancers);

export function countVips(loadBalancers: readonly LoadBalancer[]): number {
  return loadBalancers.reduce((sum, { vips }) => sum + vips.size, 0);
}

const getScanBudget = memoizePerPass(
  (_: ZoneView, loadBalancers: readonly LoadBalancer[], _length: number) => ({
    cost: countVips(loadBalancers),
  }),
);

const indexLoadBalancersByNetwork = memoizePerPass(
  (_: ZoneView, loadBalancers: readonly LoadBalancer[], length: number) => {
    const first = new Map<string, LoadBalancer>();
    for (const loadBalancer of loadBalancers)
      for (const network of getVipNetworks(loadBalancer, length))
        if (!first.has(network)) first.set(network, loadBalancer);
    return first;
  },
);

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
