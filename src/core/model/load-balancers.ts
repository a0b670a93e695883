/** Load balancers of routers, as far as routes go: their virtual addresses. */

import type { Uuid } from "ovsdb-client-ts";
import type { Prefix } from "../net/prefix.ts";
import { formatPrefix, networkOf } from "../net/prefix.ts";
import { parseVip } from "../net/vips.ts";
import type { LoadBalancer, LoadBalancerGroup, LogicalRouter } from "../schema/nb.ts";
import type { Batch, RowChange } from "./changes.ts";
import { bothRows, changedElements, touched } from "./changes.ts";
import { fact, trait } from "./memo.ts";
import type { View } from "./view.ts";

/** The routers that have a load balancer, by themselves or by a group; none of one that is gone. */
export function routersOfBalancer(view: View, balancer: LoadBalancer): LogicalRouter[] {
  const { routerByBalancer, routerByBalancerGroup, groupByBalancer } = view.nbIndexes;
  const direct = routerByBalancer.find(balancer._uuid);
  const groups = [...groupByBalancer.find(balancer._uuid)];
  return [
    ...new Set([...direct, ...groups.flatMap((group) => [...routerByBalancerGroup.find(group._uuid)])]),
  ];
}

/** The routers that have a group of load balancers which has changed. */
export function routersOfChangedGroup(
  view: View,
  change: RowChange<LoadBalancerGroup>,
): readonly LogicalRouter[] {
  const [group] = bothRows(change);
  return group === undefined ? [] : view.nbIndexes.routerByBalancerGroup.find(group._uuid);
}

/** A router or a switch, which have them in the same way. */
type Balanced = Pick<LogicalRouter, "load_balancer" | "load_balancer_group">;

/** What names load balancers for a router: itself, and its groups. */
export function withGroups(view: View, router: Balanced): Pick<Balanced, "load_balancer">[] {
  const groups = router.load_balancer_group.flatMap((uuid) => view.nb.Load_Balancer_Group.get(uuid) ?? []);
  return [router, ...groups];
}

/** The uuids of a router's load balancers, those of its groups included. */
export function balancersNamedBy(view: View, router: Balanced): Uuid[] {
  return [...new Set(withGroups(view, router).flatMap((one) => one.load_balancer))];
}

/** The load balancers of a router, those of its groups included. */
export function balancersOf(view: View, router: Balanced): LoadBalancer[] {
  return balancersNamedBy(view, router).flatMap((uuid) => view.nb.Load_Balancer.get(uuid) ?? []);
}

/** Networks of a load balancer's addresses, by prefix length, as far as they were asked for. */
const networksByLength = trait((_: LoadBalancer) => new Map<number, ReadonlySet<string>>());

/** The first of a router's load balancers of which masking an address gives a prefix, exactly as written. */
export function balancerCovered(
  view: View,
  router: LogicalRouter,
  { length }: Prefix,
  text: string,
): LoadBalancer | undefined {
  const balancers = balancersOfRouter(view, router);
  if (balancers.length === 0) return undefined;
  // They are asked one by one, until that has cost as much in this round as a table of all addresses does.
  const table = unpaid(view, balancers, length);
  if (table.cost <= 0) return balancersByNetwork(view, balancers, length).get(text);
  table.cost -= balancers.length;
  return balancers.find((balancer) => knownNetworks(balancer, length).has(text));
}

const balancersOfRouter = fact(balancersOf);

export function countVips(balancers: readonly LoadBalancer[]): number {
  return balancers.reduce((sum, { vips }) => sum + vips.size, 0);
}

const unpaid = fact((_: View, balancers: readonly LoadBalancer[], _length: number) => ({
  cost: countVips(balancers),
}));

const balancersByNetwork = fact((_: View, balancers: readonly LoadBalancer[], length: number) => {
  const first = new Map<string, LoadBalancer>();
  for (const balancer of balancers)
    for (const network of knownNetworks(balancer, length))
      if (!first.has(network)) first.set(network, balancer);
  return first;
});

function knownNetworks(balancer: LoadBalancer, length: number): ReadonlySet<string> {
  const byLength = networksByLength(balancer);
  const known = byLength.get(length) ?? new Set(networksOf(balancer, length));
  byLength.set(length, known);
  return known;
}

function networksOf(balancer: LoadBalancer, length: number): string[] {
  return [...balancer.vips.keys()].flatMap((key) => {
    const vip = parseVip(key);
    return vip === null || vip.length < length ? [] : [formatPrefix(networkOf({ ...vip, length }))];
  });
}

/** All prefixes, from the default route to the address itself, that cover an address of a load balancer. */
export function coveringPrefixes(balancer: LoadBalancer): string[] {
  return [...balancer.vips.keys()].flatMap((key) => {
    const vip = parseVip(key);
    if (vip === null) return [];
    return Array.from({ length: vip.length + 1 }, (_, length) => formatPrefix(networkOf({ ...vip, length })));
  });
}

/** The load balancers that a router or a group got or lost. */
export function changedBalancers(
  change: RowChange<LogicalRouter> | RowChange<LoadBalancerGroup>,
  view: View,
  batch: Batch,
): LoadBalancer[] {
  const uuids = changedElements(change.old?.load_balancer, change.new?.load_balancer);
  return uuids.flatMap(
    (uuid) => view.nb.Load_Balancer.get(uuid) ?? batch.before("nb", "Load_Balancer", uuid) ?? [],
  );
}

/** The load balancers that a router got or lost with its groups. */
export function balancersOfChangedGroups(
  change: RowChange<LogicalRouter>,
  view: View,
  batch: Batch,
): LoadBalancer[] {
  if (!touched(change, "load_balancer_group")) return [];
  const uuids = changedElements(change.old?.load_balancer_group, change.new?.load_balancer_group);
  const groups = uuids.flatMap(
    (uuid) => view.nb.Load_Balancer_Group.get(uuid) ?? batch.before("nb", "Load_Balancer_Group", uuid) ?? [],
  );
  return groups.flatMap((group) =>
    group.load_balancer.flatMap(
      (uuid) => view.nb.Load_Balancer.get(uuid) ?? batch.before("nb", "Load_Balancer", uuid) ?? [],
    ),
  );
}

/**
 * A changed load balancer as far as routes go: with those addresses only that came or went. Backends change
 * all the time, and concern none.
 */
export function changedVips(change: RowChange<LoadBalancer>): readonly LoadBalancer[] {
  const { old, new: now } = change;
  if (old === null || now === null || touched(change, "name")) return bothRows(change);
  const vips = new Map([...old.vips, ...now.vips].filter(([key]) => old.vips.has(key) !== now.vips.has(key)));
  return vips.size === 0 ? [] : [{ ...now, vips }];
}
