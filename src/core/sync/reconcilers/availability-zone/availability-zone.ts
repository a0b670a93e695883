/**
 * Reconciles this zone's Availability_Zone row. Creates the row and keeps its name equal to NB_Global.name.
 * If NB_Global.name is cleared, deletes the row and all other rows that belong to the zone. This reconciler
 * has one work item.
 */
import type { ZoneView } from "#core/model/index";
import { isOwnedByZone, ZONE_OWNED_TABLES } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import type { AvailabilityZone } from "#core/schema/ic-sb";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, reconcileRows, updateRow } from "#core/sync/plan/index";
import { setRowOwner } from "../rbac/row-owners.ts";
import { describeUnnamedZone, warnAboutFormerZone } from "./former-zone.ts";

export const availabilityZoneReconciler: Reconciler = {
  name: "availability-zone",
  ownsZoneRow: true,
  writes: ["icSb"],
  dependsOnLeader: false,
  watches: {
    nb: { NB_Global: () => ALL_KEYS },
    icSb: {
      Availability_Zone: () => ALL_KEYS,
      // Changes to these tables need no action. The watches are empty. They only ensure that the reconciler
      // does not delete or rename the zone until the tables are fully replicated.
      ...Object.fromEntries(ZONE_OWNED_TABLES.map((table) => [table, () => []])),
    },
  },
  formatKey: (_key, view) => view.identity.name,
  keys: () => [""],
  plan(_key, view, plan) {
    const { name, zone, retired } = view.identity;
    if (retired !== null) {
      deleteZoneRows(view, plan);
      return;
    }
    if (name === "") {
      plan.finding?.(describeUnnamedZone(view));
      return;
    }
    warnAboutFormerZone(view, plan);
    const row = view.icSb.Availability_Zone.get(zone);
    const nameOwner = view.icSbIndexes.zoneByName.get(name);
    if (nameOwner !== undefined && nameOwner._uuid !== row?._uuid) {
      if (row !== undefined) warnNameTaken(view, plan, row, nameOwner);
      return;
    }
    const isRename = row !== undefined && row.name !== name;
    // Only an administrator can rename a restricted zone; see `describeNameMismatch`.
    if (isRename && view.restricted) return;
    if (row !== undefined && view.zoneRenamed) warnRenamed(plan, row, name);
    reconcileRows(view, plan, {
      database: "icSb",
      table: "Availability_Zone",
      existing: row === undefined ? [] : [row],
      matchKeys: () => [""],
      desired: [{ keys: [""], columns: { name }, why: `availability-zone: NB_Global.name is ${name}` }],
      deletionReason: () => "",
    });
    // Update the zone name in service monitors only if NB_Global.name changed. If another client renamed the
    // Availability_Zone row instead, the service monitors still have the correct zone name.
    if (isRename && !view.zoneRenamed) renameMonitors(view, plan, row.name, name);
    if (isRename && view.hasRbac) renameOwners(view, plan, row, name);
  },
};

/** Warns that the zone cannot be renamed yet, because another zone is using the new name. */
function warnNameTaken(view: ZoneView, plan: Plan, ownRow: AvailabilityZone, other: AvailabilityZone): void {
  const renamed = view.zoneRenamed
    ? `another client renamed this zone from ${other.name} to ${ownRow.name} and gave the old name to another zone; `
    : "";
  plan.warn({
    reason: "zone-name-taken",
    text:
      renamed +
      `NB_Global.name is ${other.name}, but another zone uses that name (Availability_Zone ${other._uuid}): ` +
      `this zone remains ${ownRow.name} (Availability_Zone ${ownRow._uuid}) until ${other.name} is free; ` +
      `to keep the current name, run: ovn-nbctl set NB_Global . name=${ownRow.name}`,
    subject: { database: "icSb", table: "Availability_Zone", uuid: ownRow._uuid, name: ownRow.name },
    decidedBy: { database: "icSb", table: "Availability_Zone", uuid: other._uuid, name: other.name },
  });
}

/**
 * Warns that another client renamed this zone's Availability_Zone row although NB_Global.name is unchanged.
 */
function warnRenamed(plan: Plan, { _uuid: uuid, name: given }: AvailabilityZone, name: string): void {
  plan.reject({
    reason: "zone-renamed",
    text:
      `another client renamed this zone (Availability_Zone ${uuid}) to ${given}: restoring the name ${name} ` +
      "from NB_Global.name",
    subject: { database: "icSb", table: "Availability_Zone", uuid, name: given },
  });
}

/** Updates service monitors, which refer to their zone by name. */
function renameMonitors(view: ZoneView, plan: Plan, before: string, name: string): void {
  const wanted = {
    columns: { source_availability_zone: name },
    why: `availability-zone: ${before} was renamed to ${name}`,
  };
  for (const monitor of view.icSb.Service_Monitor) {
    if (monitor.source_availability_zone === before)
      updateRow(view, plan, "icSb", "Service_Monitor", monitor, wanted);
  }
}

/** Updates the owner of the zone's rows in the same transaction as the name, so that no zone ignores the rows. */
function renameOwners(view: ZoneView, plan: Plan, zone: AvailabilityZone, name: string): void {
  const why = `availability-zone: ${zone.name} was renamed to ${name}`;
  // `renameMonitors` updates the owner of a service monitor together with its source zone.
  for (const table of ZONE_OWNED_TABLES.filter((owned) => owned !== "Service_Monitor"))
    for (const row of view.icSb[table])
      if (row[OWNER_COLUMN] === zone.name) setRowOwner(view, plan, table, row, name, why);
}

/** Deletes the zone and its rows in one transaction, to satisfy referential integrity. */
function deleteZoneRows(view: ZoneView, plan: Plan): void {
  const { retired } = view.identity;
  const row = view.icSb.Availability_Zone.get(retired);
  if (row === undefined) return;
  const metadata = { why: `availability-zone: NB_Global.name is empty, unregistering ${row.name}` };
  for (const table of ZONE_OWNED_TABLES)
    for (const owned of view.icSb[table])
      if (isOwnedByZone(owned, row)) plan.delete("icSb", table, owned, metadata);
  plan.delete("icSb", "Availability_Zone", row, metadata);
}
