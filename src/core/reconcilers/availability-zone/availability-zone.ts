/**
 * This availability zone's own row in the global database: made, renamed with NB_Global.name, and taken away
 * with all that hangs on it when that name becomes empty. One unit.
 */
import type { ZoneView } from "#core/model/index";
import { isOwnedByZone, ZONE_OWNED_TABLES } from "#core/model/index";
import type { Plan, Reconciler } from "#core/reconcile/index";
import { ALL_KEYS, reconcileRows, updateRow } from "#core/reconcile/index";
import type { AvailabilityZone } from "#core/schema/ic-sb";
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
      // These tables must be complete before the zone is deleted or renamed, but their changes need no action.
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
    const row = zone === null ? undefined : view.icSb.Availability_Zone.get(zone);
    const nameOwner = view.icSbIndexes.zoneByName.get(name);
    if (nameOwner !== undefined && nameOwner._uuid !== row?._uuid) {
      if (row !== undefined) warnNameTaken(view, plan, row, nameOwner);
      return;
    }
    if (row !== undefined && view.zoneRenamed) warnRenamed(plan, row, name);
    reconcileRows(view, plan, {
      database: "icSb",
      table: "Availability_Zone",
      existing: row === undefined ? [] : [row],
      matchKeys: () => [""],
      desired: [{ keys: [""], columns: { name }, why: `availability-zone: NB_Global.name is ${name}` }],
      deletionReason: () => "",
    });
    // Monitors have our own name as long as only somebody else has changed that of the row.
    if (row !== undefined && row.name !== name && !view.zoneRenamed)
      renameMonitors(view, plan, row.name, name);
  },
};

/**
 * The zone goes on under the name that its row has, and takes the new one when the other zone gives it up:
 * that change feeds this unit.
 */
function warnNameTaken(view: ZoneView, plan: Plan, ownRow: AvailabilityZone, other: AvailabilityZone): void {
  const renamed = view.zoneRenamed
    ? `another client renamed this zone from ${other.name} to ${ownRow.name} and reassigned its name; `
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

/** Only a controller of this zone renames its row, and that with NB_Global.name, which is what it was. */
function warnRenamed(plan: Plan, { _uuid: uuid, name: given }: AvailabilityZone, name: string): void {
  plan.reject({
    reason: "zone-renamed",
    text:
      `another client renamed this zone (Availability_Zone ${uuid}) to ${given}: restoring the name ${name} ` +
      "from NB_Global.name",
    subject: { database: "icSb", table: "Availability_Zone", uuid, name: given },
  });
}

/** Service monitors name their zone by its name instead of referring to its row. */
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

/** The server refuses to delete a row that others refer to, so all go at once. */
function deleteZoneRows(view: ZoneView, plan: Plan): void {
  const { retired } = view.identity;
  const row = retired === null ? undefined : view.icSb.Availability_Zone.get(retired);
  if (row === undefined) return;
  const metadata = { why: `availability-zone: NB_Global.name is empty, unregistering ${row.name}` };
  for (const table of ZONE_OWNED_TABLES)
    for (const owned of view.icSb[table])
      if (isOwnedByZone(owned, row)) plan.delete("icSb", table, owned, metadata);
  plan.delete("icSb", "Availability_Zone", row, metadata);
}
