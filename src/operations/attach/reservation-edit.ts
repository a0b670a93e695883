/** Reserves and releases the addresses of a router on a transit switch. */

import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ConflictError } from "#core/model/tables/database-edit";
import { requireAddressPool } from "../ipam/reservations.ts";
import type { AttachmentContext } from "./attachment-context.ts";

/** Returns the name under which a router reserves addresses. */
export const getReservationOwner = ({ zone, router }: Pick<AttachmentContext, "zone" | "router">) =>
  `${zone}/${router}`;

/** A change to the addresses that are reserved for a router's port. */
export interface ReservationChange {
  readonly wanted: readonly string[];
  /** The addresses of the router's other ports on the switch. These addresses stay reserved. */
  readonly kept: readonly string[];
  /** The existing switch port. It may already have some of the requested addresses. */
  readonly port?: string | undefined;
}

/**
 * Builds an edit that reserves the requested addresses for the router and releases the router's other
 * reservations on the transit switch. The edit skips any address that already has another owner. The skipped
 * addresses are reported during validation.
 */
export function buildReservationEdit(
  context: AttachmentContext,
  name: string,
  { wanted, kept, port }: ReservationChange,
): DatabaseEdit<"icNb"> {
  const owner = getReservationOwner(context);
  const ownNames = port === undefined ? [owner] : [owner, port];
  const { pool: plannedPool } = requireAddressPool(context, name);
  const original = plannedPool.reservedBy(owner);
  const free = wanted.filter((address) => plannedPool.findOtherOwner(address, ownNames) === undefined);
  const rollback: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    for (const address of pool.reservedBy(owner))
      if (!original.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
  };
  const fill: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    txn.verify("Transit_Switch", ts._uuid, ["external_ids"]);
    for (const address of pool.reservedBy(owner))
      if (!wanted.includes(address) && !kept.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
    for (const address of free) {
      const other = pool.findOtherOwner(address, ownNames);
      if (other !== undefined)
        throw new ConflictError(`${address} was just allocated to ${other}; run the command again`);
      txn.setKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address), owner);
    }
  };
  return { database: "icNb", zone: null, fill, rollback };
}
