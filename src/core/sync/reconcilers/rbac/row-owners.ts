/**
 * Maintains the owner column of this zone's existing IC-SB rows, and deletes misowned rows. `Plan.insert` sets
 * the owner of new rows. A work key consists of a table name and a row UUID.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { RowChange, ZoneOwnedTable, ZoneTableRow, ZoneView } from "#core/model/index";
import {
  describeMisownership,
  getRowZoneName,
  isColumnChanged,
  isMisowned,
  isOwnedByZone,
  joinKey,
  splitKey,
  ZONE_OWNED_TABLES,
} from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";

export const rowOwnerReconciler: Reconciler = {
  name: "row-owners",
  writes: ["icSb"],
  dependsOnLeader: false,
  watches: {
    icSb: {
      ...Object.fromEntries(ZONE_OWNED_TABLES.map((table) => [table, watchTable(table)])),
      // `isOwnerWrong` depends on the registered zones and on the owners of their gateways.
      Availability_Zone: (change, view) =>
        isAdministrative(view) && isColumnChanged(change, "name") ? ALL_KEYS : [],
      Gateway: (change, view) =>
        isAdministrative(view) && isColumnChanged(change, OWNER_COLUMN)
          ? ALL_KEYS
          : watchTable("Gateway")(change, view),
    },
  },
  *keys(view) {
    if (!view.hasRbac) return;
    for (const table of ZONE_OWNED_TABLES)
      for (const row of view.unfilteredIcSb[table])
        if (selectAction(view, row) !== null) yield joinKey(table, row._uuid);
  },
  plan(key, view, plan) {
    const [name, uuid] = splitKey(key);
    const table = ZONE_OWNED_TABLES.find((owned) => owned === name);
    const row = table && view.unfilteredIcSb[table].get(uuid as Uuid);
    if (table === undefined || row === undefined) return;
    const action = selectAction(view, row);
    if (action === "claim")
      setRowOwner(view, plan, table, row, view.zoneName, "row-owners: the row has no owner");
    else if (action === "delete")
      plan.delete("icSb", table, row, { why: "row-owners: this zone's row refers to another zone" });
    else if (action === "evict") evictRow(view, plan, table, row);
  },
};

function watchTable(table: ZoneOwnedTable) {
  return ({ new: row }: RowChange<ZoneTableRow>, view: ZoneView): string[] =>
    row === null || selectAction(view, row) === null ? [] : [joinKey(table, row._uuid)];
}

/** Checks whether IC-SB has RBAC and the controller may write the rows of all zones. */
function isAdministrative(view: ZoneView): boolean {
  return view.hasRbac && !view.restricted;
}

/**
 * Selects the action for an IC-SB row under RBAC, or null if none is needed:
 * - `claim`: set the owner of a row that belongs to this zone and has no owner. This needs an unrestricted
 *   connection.
 * - `delete`: delete a misowned row whose owner is this zone. Every controller ignores the row, and no other
 *   restricted zone may delete it. Such a row results when OVN's controller takes over a port and leaves the
 *   owner unchanged.
 * - `evict`: delete a misowned row of another owner. This needs an unrestricted connection, but not the IC-SB
 *   lock.
 */
function selectAction(view: ZoneView, row: ZoneTableRow): "claim" | "delete" | "evict" | null {
  if (!view.hasRbac || view.zone === null) return null;
  const zone = view.icSb.Availability_Zone.get(view.zone);
  // Owners and zone names can differ while a rename is pending.
  if (zone?.name !== view.identity.name) return null;
  if (row[OWNER_COLUMN] === "") return !view.restricted && isOwnedByZone(row, zone) ? "claim" : null;
  if (row[OWNER_COLUMN] === zone.name) return isMisowned(view.sources.icSb, row) ? "delete" : null;
  return isAdministrative(view) && isMisowned(view.sources.icSb, row) && isOwnerWrong(view, row)
    ? "evict"
    : null;
}

/**
 * Checks whether a row is misowned because its owner is wrong, and not because its Availability_Zone row was
 * renamed by hand. `ovn-icctl az adopt` repairs such a rename without deleting rows.
 *
 * For example, after az1 is renamed to az9, its rows still have the owner az1. The result is then false,
 * because no zone is named az1, and no gateway has the owner az9.
 */
function isOwnerWrong(view: ZoneView, row: ZoneTableRow): boolean {
  const { zoneByName, gatewayByZone } = view.icSbIndexes;
  if (zoneByName.has(row[OWNER_COLUMN])) return true;
  if (!("availability_zone" in row)) return false;
  return gatewayByZone.find(row.availability_zone).some((gateway) => gateway[OWNER_COLUMN] !== "");
}

function evictRow(view: ZoneView, plan: Plan, table: ZoneOwnedTable, row: ZoneTableRow): void {
  const owner = row[OWNER_COLUMN];
  const problem = describeMisownership(owner, getRowZoneName(view.sources.icSb, row));
  plan.warn({
    reason: "row-misowned",
    // The text omits the row, so that the log suppresses the repetitions for a large number of rows.
    text: `${owner} has published a ${table} row ${problem}: deleting it; if this recurs, revoke the certificate of ${owner}`,
    subject: { database: "icSb", table, uuid: row._uuid, name: row._uuid },
  });
  // An administrator may correct the owner before the transaction arrives.
  plan.delete("icSb", table, row, {
    why: `row-owners: ${owner} has published the row ${problem}`,
    verify: [OWNER_COLUMN],
  });
}

/** Plans to set the owner of a row and, for a gateway, of its Encap rows. */
export function setRowOwner(
  view: ZoneView,
  plan: Plan,
  table: ZoneOwnedTable,
  row: ZoneTableRow,
  owner: string,
  why: string,
): void {
  const desired = { columns: { [OWNER_COLUMN]: owner }, why };
  updateRow(view, plan, "icSb", table, row, desired);
  for (const uuid of "encaps" in row ? row.encaps : []) {
    const encap = view.icSb.Encap.get(uuid);
    if (encap !== undefined) updateRow(view, plan, "icSb", "Encap", encap, desired);
  }
}
