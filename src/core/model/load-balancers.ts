/** Load balancers of routers, as far as routes go: their virtual addresses. */

import type { Uuid } from "ovsdb-client-ts";
import type { Prefix } from "../net/prefix.ts";
import { clearHostBits, formatPrefix } from "../net/prefix.ts";
import { parseVip } from "../net/vips.ts";
import type { LoadBalancer, LoadBalancerGroup, LogicalRouter } from "../schema/nb.ts";
import { memoizeByRow, memoizePerPass } from "./memoize.ts";
import type { ChangeBatchContext, RowChange } from "./row-changes.ts";
import { isColumnChanged, oldAndNewRows, symmetricDifference } from "./row-changes.ts";
import type { ZoneView } from "./zone-view.ts";

/** The routers that have a load balancer, by themselves or by a group; none of one that is gone. */
export function findRoutersByLoadBalancer(view: ZoneView, loadBalancer: LoadBalancer): LogicalRouter[] {
  const { routerByLoadBalancer, routerByLoadBalancerGroup, groupByLoadBalancer } = view.nbIndexes;
  const direct = routerByLoadBalancer.find(loadBalancer._uuid);
  const groups = [...groupByLoadBalancer.find(loadBalancer._uuid)];
  return [
    ...new Set([...direct, ...groups.flatMap((group) => [...routerByLoadBalancerGroup.find(group._uuid)])]),
  ];
}

/** The routers that have a group of load balancers which has changed. */
export function findRoutersByChangedGroup(
  view: ZoneView,
  change: RowChange<LoadBalancerGroup>,
): readonly LogicalRouter[] {
  const [group] = oldAndNewRows(change);
  return group === undefined ? [] : view.nbIndexes.routerByLoadBalancerGroup.find(group._uuid);
}

/** A router or a switch, which have them in the same way. */
type LoadBalancerOwner = Pick<LogicalRouter, "load_balancer" | "load_balancer_group">;

/** What names load balancers for a router: itself, and its groups. */
export function listOwnerAndGroups(
  view: ZoneView,
  router: LoadBalancerOwner,
): Pick<LoadBalancerOwner, "load_balancer">[] {
  const groups = router.load_balancer_group.flatMap((uuid) => view.nb.Load_Balancer_Group.get(uuid) ?? []);
  return [router, ...groups];
}

/** The uuids of a router's load balancers, those of its groups included. */
export function listLoadBalancerUuids(view: ZoneView, router: LoadBalancerOwner): Uuid[] {
  return [...new Set(listOwnerAndGroups(view, router).flatMap((one) => one.load_balancer))];
}

/** The load balancers of a router, those of its groups included. */
export function listLoadBalancers(view: ZoneView, router: LoadBalancerOwner): LoadBalancer[] {
  return listLoadBalancerUuids(view, router).flatMap((uuid) => view.nb.Load_Balancer.get(uuid) ?? []);
}

/** Networks of a load balancer's addresses, by prefix length, as far as they were asked for. */
const getVipNetworkCache = memoizeByRow((_: LoadBalancer) => new Map<number, ReadonlySet<string>>());

/** The first of a router's load balancers of which masking an address gives a prefix, exactly as written. */
export function findCoveredLoadBalancer(
  view: ZoneView,
  router: LogicalRouter,
  { length }: Prefix,
  text: string,
): LoadBalancer | undefined {
  const loadBalancers = listLoadBalancersCached(view, router);
  if (loadBalancers.length === 0) return undefined;
  // They are asked one by one, until that has cost as much in this round as a table of all addresses does.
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
  const known = byLength.get(length) ?? new Set(computeVipNetworks(loadBalancer, length));
  byLength.set(length, known);
  return known;
}

function computeVipNetworks(loadBalancer: LoadBalancer, length: number): string[] {
  return [...loadBalancer.vips.keys()].flatMap((key) => {
    const vip = parseVip(key);
    return vip === null || vip.length < length ? [] : [formatPrefix(clearHostBits({ ...vip, length }))];
  });
}

/** All prefixes, from the default route to the address itself, that cover an address of a load balancer. */
export function listCoveringPrefixes(loadBalancer: LoadBalancer): string[] {
  return [...loadBalancer.vips.keys()].flatMap((key) => {
    const vip = parseVip(key);
    if (vip === null) return [];
    return Array.from({ length: vip.length + 1 }, (_, length) =>
      formatPrefix(clearHostBits({ ...vip, length })),
    );
  });
}

/** The load balancers that a router or a group got or lost. */
export function findChangedLoadBalancers(
  change: RowChange<LogicalRouter> | RowChange<LoadBalancerGroup>,
  view: ZoneView,
  batch: ChangeBatchContext,
): LoadBalancer[] {
  const uuids = symmetricDifference(change.old?.load_balancer, change.new?.load_balancer);
  return uuids.flatMap(
    (uuid) => view.nb.Load_Balancer.get(uuid) ?? batch.getOldRow("nb", "Load_Balancer", uuid) ?? [],
  );
}

/** The load balancers that a router got or lost with its groups. */
export function findLoadBalancersOfChangedGroups(
  change: RowChange<LogicalRouter>,
  view: ZoneView,
  batch: ChangeBatchContext,
): LoadBalancer[] {
  if (!isColumnChanged(change, "load_balancer_group")) return [];
  const uuids = symmetricDifference(change.old?.load_balancer_group, change.new?.load_balancer_group);
  const groups = uuids.flatMap(
    (uuid) =>
      view.nb.Load_Balancer_Group.get(uuid) ?? batch.getOldRow("nb", "Load_Balancer_Group", uuid) ?? [],
  );
  return groups.flatMap((group) =>
    group.load_balancer.flatMap(
      (uuid) => view.nb.Load_Balancer.get(uuid) ?? batch.getOldRow("nb", "Load_Balancer", uuid) ?? [],
    ),
  );
}

/**
 * A changed load balancer as far as routes go: with those addresses only that came or went. Backends change
 * all the time, and concern none.
 */
export function diffVips(change: RowChange<LoadBalancer>): readonly LoadBalancer[] {
  const { old, new: now } = change;
  if (old === null || now === null || isColumnChanged(change, "name")) return oldAndNewRows(change);
  const vips = new Map([...old.vips, ...now.vips].filter(([key]) => old.vips.has(key) !== now.vips.has(key)));
  return vips.size === 0 ? [] : [{ ...now, vips }];
}
