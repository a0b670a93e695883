/**
 * The rule by which the scheduler and dry runs hold deletions during the grace period of IC-SB. A row is held because
 * its zone may not have registered it again yet. If that zone has registered a replacement, the row is released.
 */
import type { DatabaseName, ZoneView } from "#core/model/index";
import { findSwitchForTransitSwitch, listAttachedTransitSwitches, memoizePerPass } from "#core/model/index";
import { findAdvertisingPort, findRegisteredPorts, listRouterPortKeys } from "#core/model/next-hops";
import { findTransitSwitchOfPort } from "#core/model/transit-claims";
import { hostKeys } from "#core/net/port-addresses";
import { parseNexthop, unmapIpv4 } from "#core/net/prefix";
import { ADDRESS_CHECK_OPTION, FORMER_ADDRESSES_KEY, LEARNED_ROUTE_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { DeleteOperation, InsertOperation, PlannedOperation } from "./operations.ts";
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
  const insertions = operations.filter((operation) => operation.kind === "insert");
  const released = new Set<PlannedOperation>();
  const heldRows: string[] = [];
  for (const deletion of operations.filter((operation) => operation.kind === "delete")) {
    const replacements = insertions.filter((insertion) => replaces(view, insertion, deletion));
    if (replacements.length > 0 || isRegisteredAgain(view, deletion))
      for (const operation of [deletion, ...replacements]) released.add(operation);
    else heldRows.push(`${deletion.table} ${getRowName(deletion.old)}`);
  }
  const ready =
    heldRows.length === 0 ? operations : operations.filter((operation) => released.has(operation));
  return { ready, heldRows };
}

/** Checks whether a row replaces another row of its work item, such as a declared port on another router. */
function replaces(view: ZoneView, { table, columns }: InsertOperation, deletion: DeleteOperation): boolean {
  const { old, parent } = deletion;
  if (table !== deletion.table) return false;
  if (table !== "Logical_Router_Static_Route") return true;
  const ids = columns["external_ids"];
  const route = view.icSb.Route.get(ids instanceof Map ? String(ids.get(LEARNED_ROUTE_KEY.name)) : undefined);
  if (route === undefined || parent === null || route.route_table !== old["route_table"]) return false;
  // If no remote port has had the next hop, no other zone can advertise the old route again.
  const formerPorts = listFormerNexthopPorts(view, parent.uuid, String(old["nexthop"]));
  return (
    formerPorts.length === 0 || formerPorts.includes(findAdvertisingPort(view, route)?.logical_port ?? "")
  );
}

/** Lists the names of the remote ports that had a router's next hop before the reset. */
const listFormerNexthopPorts = memoizePerPass((view: ZoneView, router: string, nexthop: string) => {
  const address = parseNexthop(nexthop);
  const keys = address === null ? [] : listRouterPortKeys(unmapIpv4(address));
  return [...listAttachedTransitSwitches(view, router)]
    .flatMap((transitSwitch) =>
      keys.flatMap((key) => indexFormerAddresses(view, transitSwitch).get(key) ?? []),
    )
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

/** Checks whether IC-SB has a gateway or a port that needs the name or the address of a deleted row. */
function isRegisteredAgain(view: ZoneView, { old }: DeleteOperation): boolean {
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
  const binding = view.icSbIndexes.portByName.get(port.name);
  if (binding !== undefined) return binding.transit_switch !== transitSwitch;
  // With the address check, a port keeps its addresses against every other port.
  return (
    !ADDRESS_CHECK_OPTION.get(view) &&
    findRegisteredPorts(view, transitSwitch, hostKeys(port.addresses)).length > 0
  );
}
