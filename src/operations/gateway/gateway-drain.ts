/**
 * Drains gateways by changing their priorities in NB.
 *
 * The priorities in the database are derived from the configured priorities and the set of drained gateways.
 * A row whose priority differs from the configured priority stores both values in `external_ids`. Gateways can
 * therefore be drained and undrained in any order, and a write by another client can be detected.
 */

import type { Transaction, Uuid } from "ovsdb-client-ts";
import { compareGateways, findSavedPriority, getConfiguredPriority } from "#core/model/gateways/gateways";
import type { Schemas } from "#core/model/index";
import { formatGatewayDrainOption, listDrainedGateways } from "#core/model/index";
import {
  DRAIN_PRIORITY_KEY,
  ROUTER_PORT_OPTION,
  SAVED_PRIORITY_KEY,
  TRANSIT_SWITCH_KEY,
} from "#core/schema/keys/index";
import type { HAChassis } from "#core/schema/nb";

type NbTransaction = Transaction<Schemas["nb"]>;
type PriorityTable = "Gateway_Chassis" | "HA_Chassis";
type PriorityRow = Pick<HAChassis, "chassis_name" | "priority" | "external_ids"> & {
  readonly _uuid: Uuid<PriorityTable>;
};

/** The rows whose priorities are compared with each other to select the active gateway of a port. */
interface PriorityList {
  readonly table: PriorityTable;
  readonly rows: readonly PriorityRow[];
  /** Whether a transit port uses the rows. */
  readonly isTransit: boolean;
}

/** Checks whether another client has replaced the priority that a drain wrote to a row. */
export function isPriorityOverwritten(row: PriorityRow): boolean {
  return SAVED_PRIORITY_KEY.has(row) && findSavedPriority(row) === undefined;
}

/**
 * Sets the priority that a row has while no gateway is drained. The caller must call `applyGatewayDrains`
 * later in the same transaction.
 */
export function setConfiguredPriority(
  txn: NbTransaction,
  table: PriorityTable,
  uuid: Uuid<PriorityTable>,
  priority: number,
): void {
  const row = txn.get(table, uuid);
  if (row === undefined) return;
  if (findSavedPriority(row) === undefined) writePriority(txn, table, row, priority, priority);
  else txn.setKey(table, uuid, "external_ids", SAVED_PRIORITY_KEY.name, String(priority));
}

/**
 * Marks a gateway as drained or removes the mark, and updates the priorities of the transit ports.
 *
 * @param only see `applyGatewayDrains`
 */
export function setGatewayDrained(
  txn: NbTransaction,
  chassis: string,
  isDrained: boolean,
  only?: ReadonlySet<Uuid>,
): void {
  const option = formatGatewayDrainOption(chassis);
  for (const { _uuid } of txn.rows("NB_Global"))
    if (isDrained) txn.setKey("NB_Global", _uuid, "options", option, "true");
    else txn.removeKey("NB_Global", _uuid, "options", option);
  applyGatewayDrains(txn, only);
}

/**
 * Gives the drained gateways of each transit port lower priorities than the port's other gateways, and
 * restores the priorities that are no longer affected by a drain.
 *
 * @param only limits the changes to the ports and groups that have one of these gateway rows. Default: no limit.
 */
export function applyGatewayDrains(txn: NbTransaction, only?: ReadonlySet<Uuid>): void {
  const [global] = txn.rows("NB_Global");
  if (global === undefined) return;
  txn.verify("NB_Global", global._uuid, ["options"]);
  const drained = new Set(listDrainedGateways(global.options));
  const hasRecord = (row: PriorityRow) => SAVED_PRIORITY_KEY.has(row);
  if (drained.size === 0 && ![...txn.rows("Gateway_Chassis"), ...txn.rows("HA_Chassis")].some(hasRecord))
    return;
  for (const { table, rows, isTransit } of listPriorityLists(txn)) {
    if (only !== undefined && !rows.some(({ _uuid }) => only.has(_uuid))) continue;
    // A port that was detached during a drain stays off the gateway until the gateway is undrained.
    const isDrained = (row: PriorityRow) => drained.has(row.chassis_name) && (isTransit || hasRecord(row));
    if (!rows.some((row) => isDrained(row) || hasRecord(row))) continue;
    for (const [row, priority] of computePriorities(rows, isDrained)) {
      txn.verify(table, row._uuid, ["priority", "external_ids"]);
      writePriority(txn, table, row, priority, getConfiguredPriority(row));
    }
  }
}

/**
 * Assigns the priorities 0, 1, ... to the drained gateways, and raises the priorities of the other gateways
 * just enough to keep them higher. The other gateways keep their relative order, and equal priorities stay
 * equal.
 */
function computePriorities(
  rows: readonly PriorityRow[],
  isDrained: (row: PriorityRow) => boolean,
): Map<PriorityRow, number> {
  // The drained gateways keep their current order, so that a port never moves from one of them to another.
  const toGateway = ({ chassis_name: chassis, priority }: PriorityRow) => ({ chassis, priority });
  const lowered = rows.filter(isDrained).sort((a, b) => compareGateways(toGateway(b), toGateway(a)));
  const priorities = new Map(lowered.map((row, rank) => [row, rank]));
  const others = rows.filter((row) => !isDrained(row));
  let previous = lowered.length - 1;
  for (const configured of [...new Set(others.map(getConfiguredPriority))].sort((a, b) => a - b)) {
    previous = Math.max(configured, previous + 1);
    for (const row of others) if (getConfiguredPriority(row) === configured) priorities.set(row, previous);
  }
  return priorities;
}

function writePriority(
  txn: NbTransaction,
  table: PriorityTable,
  { _uuid }: PriorityRow,
  priority: number,
  configured: number,
): void {
  txn.update(table, _uuid, { priority });
  for (const [key, value] of [
    [SAVED_PRIORITY_KEY.name, configured],
    [DRAIN_PRIORITY_KEY.name, priority],
  ] as const)
    if (priority !== configured) txn.setKey(table, _uuid, "external_ids", key, String(value));
    else if (txn.get(table, _uuid)?.external_ids.has(key)) txn.removeKey(table, _uuid, "external_ids", key);
}

/** Returns the gateways of every router port and HA chassis group. Lists that share a row are merged. */
function listPriorityLists(txn: NbTransaction): Set<PriorityList> {
  const transitPorts = new Set(
    [...txn.rows("Logical_Switch")]
      .flatMap((ls) => (TRANSIT_SWITCH_KEY.has(ls) ? ls.ports : []))
      .map((uuid) => ROUTER_PORT_OPTION.get(txn.get("Logical_Switch_Port", uuid))),
  );
  const listByRow = new Map<Uuid, PriorityList>();
  const add = (table: PriorityTable, uuids: readonly Uuid<PriorityTable>[], isTransit: boolean) => {
    const overlapping = uuids.flatMap((uuid) => listByRow.get(uuid) ?? []);
    const members = new Set([...uuids, ...overlapping.flatMap(({ rows }) => rows.map(({ _uuid }) => _uuid))]);
    const list = {
      table,
      rows: [...members].flatMap((uuid) => txn.get(table, uuid) ?? []),
      isTransit: isTransit || overlapping.some((other) => other.isTransit),
    };
    for (const uuid of members) listByRow.set(uuid, list);
  };
  const transitGroups = new Set<Uuid | null>();
  for (const { name, gateway_chassis, ha_chassis_group } of txn.rows("Logical_Router_Port")) {
    if (transitPorts.has(name)) transitGroups.add(ha_chassis_group);
    add("Gateway_Chassis", gateway_chassis, transitPorts.has(name) && (ha_chassis_group ?? null) === null);
  }
  for (const { _uuid, ha_chassis } of txn.rows("HA_Chassis_Group"))
    add("HA_Chassis", ha_chassis, transitGroups.has(_uuid));
  return new Set(listByRow.values());
}
