/**
 * Decides which deletions from NB and SB are held (postponed) during the grace period of IC-SB. The scheduler
 * and dry runs share this rule.
 *
 * After IC-SB is reset, a row may be missing only because its zone has not registered it again yet. The
 * deletion of the local copy is therefore held, unless the copy has a replacement:
 * - A learned route is replaced by another learned route; see `findReplacedRoutes`.
 * - A remote chassis or port is registered under a new name; see `isRenamed`.
 */

import type { DatabaseName, ZoneView } from "#core/model/index";
import { addressKey, networkKey, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import { detectIcSbReset } from "#core/model/recovery/ic-sb-grace-period";
import { findRegisteredPorts } from "#core/model/routing/next-hops";
import { findTransitSwitchOfPort } from "#core/model/transit/transit-claims";
import { hostKeys } from "#core/net/port-addresses";
import { ADDRESS_CHECK_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterStaticRoute } from "#core/schema/nb";
import type { DeleteOperation, PlannedOperation } from "./operations.ts";
import { getRowName } from "./operations.ts";

const STATIC_ROUTE_TABLE = "Logical_Router_Static_Route";

/**
 * Splits the operations of a work item on one database into held and ready operations.
 *
 * Routes are always inserted and updated at once. Other writes wait for the item's held deletions, because they
 * can depend on them. For example, two ports cannot have the same name.
 *
 * @returns the operations that need not wait, and the display names of the held rows
 */
export function holdDeletions(
  view: ZoneView,
  database: DatabaseName,
  operations: readonly PlannedOperation[],
): { readonly ready: readonly PlannedOperation[]; readonly heldRows: readonly string[] } {
  const deletions = operations.filter((operation) => operation.kind === "delete");
  if ((database !== "nb" && database !== "sb") || deletions.length === 0)
    return { ready: operations, heldRows: [] };
  const replaced = new Set<string>();
  for (const operation of operations)
    for (const { _uuid } of findReplacedRoutes(view, operation)) replaced.add(_uuid);
  const held = new Set(
    deletions.filter((deletion) => !replaced.has(deletion.old._uuid) && !isRenamed(view, deletion)),
  );
  const ready = operations.filter((operation) =>
    operation.kind === "delete"
      ? !held.has(operation)
      : held.size === 0 || operation.table === STATIC_ROUTE_TABLE,
  );
  return { ready, heldRows: Array.from(held, ({ table, old }) => `${table} ${getRowName(old)}`) };
}

/**
 * Returns the routes that an inserted route can replace. They have its router, network and route table.
 *
 * A new next hop indicates that the prefix has moved, so the route can replace all of them. A next hop that the
 * router already has is an ECMP member that has returned, for example with another origin. The other members may
 * still return, so the route replaces only its own earlier copy.
 */
function findReplacedRoutes(view: ZoneView, operation: PlannedOperation): LogicalRouterStaticRoute[] {
  if (operation.kind !== "insert" || operation.table !== STATIC_ROUTE_TABLE) return [];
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

/**
 * Checks whether a chassis or switch port that is being deleted was renamed: IC-SB has a gateway or port with
 * the same address, but another name.
 */
function isRenamed(view: ZoneView, { old }: DeleteOperation): boolean {
  // Accept a rename only from a recreated IC-SB. A database file that was restored from a backup may have the
  // old name while the local row has the new one.
  if (detectIcSbReset(view)?.cause !== "recreated") return false;
  const chassis = view.sb.Chassis.get(old._uuid);
  if (chassis !== undefined)
    return view.sb.Encap.follow(chassis.encaps).some(({ type, ip }) =>
      view.icSb.Encap.index("ip")
        .find(ip)
        .some((encap) => encap.type === type && encap.gateway_name !== chassis.name),
    );
  const port = view.nb.Logical_Switch_Port.get(old._uuid);
  const transitSwitch = port && findTransitSwitchOfPort(view, port);
  if (port === undefined || transitSwitch === undefined) return false;
  if (view.icSbIndexes.portByName.has(port.name)) return false;
  // With `ADDRESS_CHECK_OPTION`, no other port may take this port's addresses, so a match is not a rename.
  return (
    !ADDRESS_CHECK_OPTION.get(view) &&
    findRegisteredPorts(view, transitSwitch, hostKeys(port.addresses)).length > 0
  );
}
