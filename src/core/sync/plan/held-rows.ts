/**
 * The rule by which the scheduler and dry runs hold deletions during the grace period of IC-SB. A row is held because
 * its zone may not have registered it again yet. If that zone has registered a replacement, the row is released.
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
 * Splits the operations of a work item on one database. While a deletion is held, only replacements are written,
 * because a restored IC-SB can contain outdated rows of other zones.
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

/** Checks whether an operation writes a learned route from the port that was the next hop of a deleted one. */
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
  // No other zone is awaited if the next hop was a router of this zone, or a port that has lost its address to another.
  return (
    operation.kind === "insert" &&
    [...listAttachedTransitSwitches(view, parent.uuid)].flatMap(listPorts).length === 0
  );
}

/** Returns the IC-SB route that an operation copies. A port that takes another port's address causes an update. */
function getWrittenRouteSource(operation: PlannedOperation): string | null | undefined {
  if (operation.kind === "update") return operation.keys["external_ids"]?.[LEARNED_ROUTE_KEY.name];
  const ids = operation.kind === "insert" ? operation.columns["external_ids"] : undefined;
  return ids instanceof Map ? String(ids.get(LEARNED_ROUTE_KEY.name)) : undefined;
}

/** Lists the names of the remote ports that had a next hop before the reset. */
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

/** Checks whether IC-SB has a gateway or a port with another name and the address of a deleted row. */
function isRenamed(view: ZoneView, { old }: DeleteOperation): boolean {
  // In a database file from a backup, the other name can be the older one.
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
  // With the address check, a port keeps its addresses against every other port.
  return (
    !ADDRESS_CHECK_OPTION.get(view) &&
    findRegisteredPorts(view, transitSwitch, hostKeys(port.addresses)).length > 0
  );
}
