/**
 * Maintains the owner column of this zone's existing IC-SB rows; `Plan.insert` sets the owner of new rows.
 * A work key consists of a table name and a row UUID.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { RowChange, ZoneOwnedTable, ZoneTableRow, ZoneView } from "#core/model/index";
import { isMisowned, isOwnedByZone, joinKey, splitKey, ZONE_OWNED_TABLES } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { updateRow } from "#core/sync/plan/index";

export const rowOwnerReconciler: Reconciler = {
  name: "row-owners",
  writes: ["icSb"],
  dependsOnLeader: false,
  watches: {
    icSb: Object.fromEntries(
      ZONE_OWNED_TABLES.map((table) => [
        table,
        ({ new: row }: RowChange<ZoneTableRow>, view: ZoneView) =>
          row === null || selectAction(view, row) === null ? [] : [joinKey(table, row._uuid)],
      ]),
    ),
  },
  *keys(view) {
    if (!view.hasRbac) return;
    for (const table of ZONE_OWNED_TABLES)
      for (const row of view.unfilteredIcSb[table])
        if (selectAction(view, row) !== null) yield joinKey(table, row._uuid);
  },
  plan(key, view, plan) {
    const [name, uuid] = splitKey(key);
    const table = ZONE_OWNED_TABLES.find((one) => one === name);
    const row = table && view.unfilteredIcSb[table].get(uuid as Uuid);
    if (table === undefined || row === undefined) return;
    const action = selectAction(view, row);
    if (action === "claim")
      setRowOwner(view, plan, table, row, view.zoneName, "row-owners: the row has no owner");
    else if (action === "delete")
      plan.delete("icSb", table, row, { why: "row-owners: this zone's row refers to another zone" });
  },
};

/**
 * Decides whether a row needs an owner or must be deleted. A misowned row of this zone is deleted, because
 * every controller ignores the row and no other restricted zone may delete it. Such a row results when OVN's
 * controller takes over a port and leaves the owner unchanged.
 */
function selectAction(view: ZoneView, row: ZoneTableRow): "claim" | "delete" | null {
  if (!view.hasRbac || view.zone === null) return null;
  const zone = view.icSb.Availability_Zone.get(view.zone);
  // Owners and zone names can differ while a rename is pending.
  if (zone?.name !== view.identity.name) return null;
  if (row[OWNER_COLUMN] === "") return !view.restricted && isOwnedByZone(row, zone) ? "claim" : null;
  return row[OWNER_COLUMN] === zone.name && isMisowned(view.icSbRows, row) ? "delete" : null;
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
