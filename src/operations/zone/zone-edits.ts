/** Transactions that delete, rename and adopt a zone. */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import {
  formatReservationKey,
  isOwnedByZone,
  listMisownedRows,
  listReservations,
  ZONE_OWNED_TABLES,
} from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import type { AvailabilityZone } from "#core/schema/ic-sb";
import { suggestCommand } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";

type NbTransaction = Transaction<Schemas["nb"]>;
type IcSbTransaction = Transaction<Schemas["icSb"]>;

/** Deletes a zone and the rows that it owns from IC-SB. Does nothing if the zone is not registered. */
export function deleteZoneRows(txn: IcSbTransaction, name: string): void {
  const [zone] = txn.find("Availability_Zone", "name", name);
  if (zone === undefined) return;
  for (const table of ZONE_OWNED_TABLES)
    for (const row of txn.rows(table)) if (isOwnedByZone(row, zone)) txn.delete(table, row._uuid);
  txn.delete("Availability_Zone", zone._uuid);
}

/** Sets NB_Global.name. @throws PreconditionError if another zone has the name. */
export function setZoneName(txn: NbTransaction, name: string, registered: Iterable<AvailabilityZone>): void {
  for (const { _uuid, name: now } of txn.rows("NB_Global")) {
    if (now === name) continue;
    if ([...registered].some((zone) => zone.name === name))
      throw new PreconditionError(`zone name ${name} is already in use; see ${suggestCommand("status")}`, {
        code: "already-exists",
      });
    txn.update("NB_Global", _uuid, { name });
  }
}

/**
 * Renames the Availability_Zone row `former` to `name`, so that a renamed or restored zone keeps its rows.
 *
 * @throws PreconditionError if neither zone is registered.
 */
export function adoptZoneRow(txn: IcSbTransaction, former: string, name: string): void {
  const [row] = txn.find("Availability_Zone", "name", former);
  const [now] = txn.find("Availability_Zone", "name", name);
  if (row === undefined) {
    if (now === undefined)
      throw new PreconditionError(`neither zone ${former} nor zone ${name} is registered`, {
        code: "unknown-zone",
      });
    // OVN's controller renames the Availability_Zone row but does not update the owners.
    renameOwners(txn, now._uuid, former, name);
    return;
  }
  // If a zone is already registered under the new name, delete that zone and its rows. The controller then
  // recreates those rows under the renamed Availability_Zone row.
  deleteZoneRows(txn, name);
  txn.verify("Availability_Zone", row._uuid, ["name"]);
  txn.update("Availability_Zone", row._uuid, { name });
  renameOwners(txn, row._uuid, former, name);
}

/**
 * Renames a zone in IC-SB. Unlike `adoptZoneRow`, this function never deletes a zone that has the new name.
 *
 * @throws PreconditionError if both names are registered, or neither.
 */
export function renameZoneRow(txn: IcSbTransaction, former: string, name: string): void {
  if ([former, name].every((zoneName) => [...txn.find("Availability_Zone", "name", zoneName)].length > 0))
    throw new PreconditionError(`zone name ${name} is already in use; see ${suggestCommand("status")}`, {
      code: "already-exists",
    });
  adoptZoneRow(txn, former, name);
}

/** Updates the RBAC owner of a zone's rows. Without RBAC, every owner is empty and no row is changed. */
function renameOwners(txn: IcSbTransaction, zone: Uuid, former: string, name: string): void {
  const owner = { [OWNER_COLUMN]: name };
  for (const table of ZONE_OWNED_TABLES)
    for (const row of [...txn.rows(table)]) {
      if (row[OWNER_COLUMN] !== former || !isOwnedByZone(row, { _uuid: zone, name: former })) continue;
      if ("source_availability_zone" in row)
        txn.update("Service_Monitor", row._uuid as Uuid<"Service_Monitor">, {
          ...owner,
          source_availability_zone: name,
        });
      else txn.update(table, row._uuid, owner);
    }
  for (const encap of [...txn.rows("Encap")])
    if (encap[OWNER_COLUMN] === former) txn.update("Encap", encap._uuid, owner);
}

/**
 * Moves the address reservations of a zone's routers to the new zone name, `next`. If `next` is null,
 * releases the reservations.
 */
export function moveZoneReservations(
  txn: Transaction<Schemas["icNb"]>,
  zone: string,
  next: string | null,
): void {
  for (const { _uuid, external_ids } of [...txn.rows("Transit_Switch")])
    for (const { address, owner } of listReservations(external_ids)) {
      if (!owner.startsWith(`${zone}/`)) continue;
      const key = formatReservationKey(address);
      txn.verify("Transit_Switch", _uuid, ["external_ids"]);
      if (next === null) txn.removeKey("Transit_Switch", _uuid, "external_ids", key);
      else txn.setKey("Transit_Switch", _uuid, "external_ids", key, next + owner.slice(zone.length));
    }
}

/** Checks whether a zone, the owner of a row or an address reservation has a zone name. */
export function isZoneNameInUse({ ic, zones }: DeploymentState, name: string): boolean {
  const reservations = [...ic.icNb.Transit_Switch].flatMap((row) => listReservations(row.external_ids));
  return (
    zones.has(name) ||
    listMisownedRows(ic).some(({ owner }) => owner === name) ||
    reservations.some(({ owner }) => owner.startsWith(`${name}/`))
  );
}
