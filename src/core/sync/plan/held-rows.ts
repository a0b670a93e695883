/**
 * Decides which deletions from NB and SB are held (postponed) during the grace period of IC-SB. The scheduler
 * and dry runs share this rule.
 *
 * After IC-SB is reset, a row may be missing only because its zone has not registered it again yet. The
 * deletion of the local copy is therefore held, unless the copy has a replacement:
 * - A learned route is replaced by another learned route; see `replacesRoute`.
 * - A remote chassis or port is registered under a new name; see `isRenamed`.
 */

import type { DatabaseName, ZoneView } from "#core/model/index";
import { findSwitchForTransitSwitch, listAttachedTransitSwitches, memoizePerPass } from "#core/model/index";
import { detectIcSbReset } from "#core/model/recovery/ic-sb-grace-period";
import { findAdvertisingPort, findRegisteredPorts, listRouterPortKeys } from "#core/model/routing/next-hops";
import { findTransitSwitchOfPort } from "#core/model/transit/transit-claims";
import { hostKeys } from "#core/net/port-addresses";
import { parseNexthop, unmapIpv4 } from "#core/net/prefix";
import { ADDRESS_CHECK_OPTION, FORMER_ADDRESSES_KEY, LEARNED_ROUTE_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { DeleteOperation, PlannedOperation } from "./operations.ts";
import { getRowName } from "./operations.ts";

/**
 * Splits the operations of a work item on one database into held and ready operations.
 *
 * If any deletion is held, the item's other writes wait too, because a restored IC-SB can contain outdated
 * rows of other zones. Only the deletions of replaced rows, and the writes that replace them, are then ready.
 *
 * @returns the operations that need not wait, and the display names of the held rows
 */
export function holdDeletions(
  view: ZoneView,
  database: DatabaseName,
  operations: readonly PlannedOperation[],
): { readonly ready: readonly PlannedOperation[]; readonly heldRows: readonly string[] } {
  if (database !== "nb" && database !== "sb") return { ready: operations, heldRows: [] };
  const writes = operations.filter(({ kind }) => kind !== "delete");
  const released = new Set<PlannedOperation>();
  const heldRows: string[] = [];
  for (const deletion of operations.filter((operation) => operation.kind === "delete")) {
    const replacements = writes.filter((operation) => replacesRoute(view, operation, deletion));
    if (replacements.length > 0 || isRenamed(view, deletion))
      for (const operation of [deletion, ...replacements]) released.add(operation);
    else heldRows.push(`${deletion.table} ${getRowName(deletion.old)}`);
  }
  const ready =
    heldRows.length === 0 ? operations : operations.filter((operation) => released.has(operation));
  return { ready, heldRows };
}

/**
 * Checks whether an operation writes a learned route that replaces a deleted route in the same route table.
 * Usually, both routes lead to the same remote port. For example, if a port changes its address from
 * 169.254.100.2 to 169.254.100.9, the route via the new address replaces the route via the old one.
 */
function replacesRoute(
  view: ZoneView,
  operation: PlannedOperation,
  { old, parent }: DeleteOperation,
): boolean {
  const route = view.icSb.Route.get(getWrittenRouteSource(operation));
  if (route === undefined || parent === null || route.route_table !== old["route_table"]) return false;
  const listPorts = (transitSwitch: string) => listFormerOwners(view, transitSwitch, String(old["nexthop"]));
  if (listPorts(route.transit_switch).includes(findAdvertisingPort(view, route)?.logical_port ?? ""))
    return true;
  // If no remote port had the old next hop, there is no other zone to wait for, so any inserted route is a
  // replacement. The next hop was then a router of this zone, or a port that has lost its address to another
  // port.
  return (
    operation.kind === "insert" &&
    [...listAttachedTransitSwitches(view, parent.uuid)].flatMap(listPorts).length === 0
  );
}

/**
 * Returns the UUID of the IC-SB route from which an operation learns a route. Updates count too, because a
 * learned route is updated in place if another port takes over its next hop address.
 */
function getWrittenRouteSource(operation: PlannedOperation): string | null | undefined {
  if (operation.kind === "update") return operation.keys["external_ids"]?.[LEARNED_ROUTE_KEY.name];
  const ids = operation.kind === "insert" ? operation.columns["external_ids"] : undefined;
  return ids instanceof Map ? String(ids.get(LEARNED_ROUTE_KEY.name)) : undefined;
}

/** Lists the names of the remote ports that had the address `nexthop` before IC-SB was reset. */
const listFormerOwners = memoizePerPass((view: ZoneView, transitSwitch: string, nexthop: string) => {
  const address = parseNexthop(nexthop);
  const keys = address === null ? [] : listRouterPortKeys(unmapIpv4(address));
  return keys
    .flatMap((key) => indexFormerAddresses(view, transitSwitch).get(key) ?? [])
    .map(({ name }) => name);
});

const indexFormerAddresses = memoizePerPass((view: ZoneView, transitSwitch: string) => {
  const ports = view.nb.Logical_Switch_Port.follow(
    findSwitchForTransitSwitch(view, transitSwitch)?.ports ?? [],
  );
  return groupByKeys(
    ports.filter(({ type }) => type === "remote"),
    (port) => hostKeys([FORMER_ADDRESSES_KEY.get(port) ?? port.addresses.join(" ")]),
  );
});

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
