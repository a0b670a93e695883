/** The life of a zone: what it takes to let it go, to rename it, and to give it back what is its own. */
import type { Transaction } from "ovsdb-client-ts";
import type { Schemas } from "../model/index.ts";
import { DRAINED_OPTION, isOwnedByZone, ZONE_OWNED_TABLES } from "../model/index.ts";
import type { AvailabilityZone } from "../schema/ic-sb.ts";
import { PreconditionError } from "./edit.ts";

type NbTransaction = Transaction<Schemas["nb"]>;
type IcSbTransaction = Transaction<Schemas["icSb"]>;

const ADVERTISE_OPTION = "ic-route-adv";

/** Withdraws all routes of a zone; its controller does it. @param undo whether they are to come again */
export function setZoneDrained(txn: NbTransaction, undo = false): void {
  for (const { _uuid, options } of txn.rows("NB_Global")) {
    const [now, before] = [options.get(ADVERTISE_OPTION), options.get(DRAINED_OPTION)];
    if (undo && before !== undefined) {
      txn.removeKey("NB_Global", _uuid, "options", DRAINED_OPTION);
      if (before === "") txn.removeKey("NB_Global", _uuid, "options", ADVERTISE_OPTION);
      else txn.setKey("NB_Global", _uuid, "options", ADVERTISE_OPTION, before);
    } else if (!undo && before === undefined) {
      txn.setKey("NB_Global", _uuid, "options", DRAINED_OPTION, now ?? "");
      txn.setKey("NB_Global", _uuid, "options", ADVERTISE_OPTION, "false");
    }
  }
}

/** Deletes a zone with all that is its own there. Nothing to be done if there is none. */
export function deleteZoneRows(txn: IcSbTransaction, name: string): void {
  const [zone] = txn.find("Availability_Zone", "name", name);
  if (zone === undefined) return;
  for (const table of ZONE_OWNED_TABLES)
    for (const row of txn.rows(table)) if (isOwnedByZone(row, zone)) txn.delete(table, row._uuid);
  txn.delete("Availability_Zone", zone._uuid);
}

/** @throws Refusal if another zone has the name */
export function setZoneName(txn: NbTransaction, name: string, registered: Iterable<AvailabilityZone>): void {
  for (const { _uuid, name: now } of txn.rows("NB_Global")) {
    if (now === name) continue;
    if ([...registered].some((zone) => zone.name === name))
      throw new PreconditionError(`${name} is another zone's name: see ovn-ic az list`);
    txn.update("NB_Global", _uuid, { name });
  }
}

/**
 * Gives a zone the row that holds what it had under its former name, or before its database was lost.
 *
 * @throws Refusal if there is no such row
 */
export function adoptZoneRow(txn: IcSbTransaction, former: string, name: string): void {
  const [row] = txn.find("Availability_Zone", "name", former);
  const [now] = txn.find("Availability_Zone", "name", name);
  if (row === undefined) {
    if (now !== undefined) return;
    throw new PreconditionError(`there is neither a zone ${former} nor a zone ${name}`);
  }
  // What the new row has its controller makes again, under the other one.
  deleteZoneRows(txn, name);
  txn.verify("Availability_Zone", row._uuid, ["name"]);
  txn.update("Availability_Zone", row._uuid, { name });
}
