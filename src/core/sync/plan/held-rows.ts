/**
 * Holds (postpones) deletions from NB and SB during the grace period of IC-SB. The scheduler and dry runs share
 * this rule.
 *
 * After IC-SB is reset, a row may be missing only because its zone has not registered it again yet. A reconciler
 * marks the deletion of the local copy with `mayBeHeld` if the copy would stay, had IC-SB still contained its
 * source. All other deletions proceed, and so does that of a learned route that another route replaces.
 */

import type { ZoneView } from "#core/model/index";
import { addressKey, networkKey, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import type { LogicalRouterStaticRoute } from "#core/schema/nb";
import type { PlannedOperation } from "./operations.ts";
import { getRowName } from "./operations.ts";

/**
 * Splits the operations of a work item on one database into held and ready operations.
 *
 * @returns the operations that need not wait, and the display names of the held rows
 */
export function holdDeletions(
  view: ZoneView,
  operations: readonly PlannedOperation[],
): { readonly ready: readonly PlannedOperation[]; readonly heldRows: readonly string[] } {
  const marked = operations
    .filter((operation) => operation.kind === "delete")
    .filter(({ mayBeHeld }) => mayBeHeld);
  if (marked.length === 0) return { ready: operations, heldRows: [] };
  const replaced = new Set<string>();
  for (const operation of operations)
    for (const { _uuid } of findReplacedRoutes(view, operation)) replaced.add(_uuid);
  const held = new Set(marked.filter(({ old }) => !replaced.has(old._uuid)));
  return {
    ready: operations.filter((operation) => operation.kind !== "delete" || !held.has(operation)),
    heldRows: Array.from(held, ({ table, old }) => `${table} ${getRowName(old)}`),
  };
}

/**
 * Returns the routes that an inserted route can replace. They have its router, network and route table.
 *
 * A new next hop indicates that the prefix has moved, so the route can replace all of them. A next hop that the
 * router already has is an ECMP member that has returned, for example with another origin. The other members may
 * still return, so the route replaces only its own earlier copy.
 */
function findReplacedRoutes(view: ZoneView, operation: PlannedOperation): LogicalRouterStaticRoute[] {
  if (operation.kind !== "insert" || operation.table !== "Logical_Router_Static_Route") return [];
  const router = view.nb.Logical_Router.get(operation.parent?.uuid);
  if (router === undefined) return [];
  const { ip_prefix, nexthop, route_table } = operation.columns;
  const routes = [...STATIC_ROUTES_BY_NETWORK.find(view, router, networkKey(String(ip_prefix)))].filter(
    (route) => route.route_table === route_table,
  );
  const address = addressKey(String(nexthop));
  const copies = routes.filter((route) => addressKey(route.nexthop) === address);
  return copies.length > 0 ? copies : routes;
}
