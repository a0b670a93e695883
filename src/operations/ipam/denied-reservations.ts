/** Handles a client that cannot write reservations, because RBAC makes transit switches read-only for zones. */
import type { Transaction } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import { formatReservationKey, listReservations } from "#core/model/index";
import { PERMISSION_ERROR } from "#core/model/rbac/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { ChangeSession, PlanningSession } from "../pipeline/index.ts";

/** An update that matches no row. The server checks the permission for the table before it looks for rows. */
const PROBE = {
  op: "update",
  table: "Transit_Switch",
  where: [["_uuid", "==", ["uuid", "00000000-0000-0000-0000-000000000000"]]],
  row: { name: "" },
};

/**
 * Checks whether the server denies reservations to the session. Sends no request if IC-NB has no RBAC.
 * A session on stored rows has no credentials, and plans as an administrator.
 */
export async function isReservationDenied({ icNb, timeout, storedState }: ChangeSession): Promise<boolean> {
  if (storedState !== null || icNb.serverSchema?.tables.has("RBAC_Role") !== true) return false;
  const txn = icNb.replica.transaction();
  txn.operation(PROBE);
  const result = await txn.commit({ timeout });
  return result.status === "error" && result.error.error === PERMISSION_ERROR;
}

/**
 * Returns a warning for each reservation that the change cannot add or release, because RBAC denies the
 * write.
 *
 * @param planned IC-NB as it would be if the reservations could be written
 * @param isExplicit checks whether the caller has specified an address
 * @throws PreconditionError if a new address was allocated automatically. Without a reservation, all zones
 * would choose the same free address.
 */
export function describeDeniedReservations(
  { icNb }: PlanningSession,
  planned: Transaction<Schemas["icNb"]>,
  isExplicit: (transitSwitch: string, address: string) => boolean,
): Problem[] {
  const reason = "a zone's credentials cannot write reservations";
  return [...icNb.table("Transit_Switch")].flatMap(({ _uuid, name, external_ids: before }) => {
    const after = planned.get("Transit_Switch", _uuid)?.external_ids ?? before;
    const added = listReservations(after).filter(({ address }) => !before.has(formatReservationKey(address)));
    const freed = listReservations(before).filter(({ address }) => !after.has(formatReservationKey(address)));
    const allocated = added.find(({ address }) => !isExplicit(name, address));
    if (allocated !== undefined)
      throw new PreconditionError(`cannot allocate an address for ${allocated.owner} on ${name}: ${reason}`, {
        code: "permission-denied",
        hints: [
          `specify a free address, such as ${allocated.address}`,
          {
            text: "or ask an administrator to run",
            argv: suggestArgv("ipam", "next", name, "--owner", allocated.owner),
          },
        ],
      });
    return [
      ...added.map(({ address }) => ({
        zone: null,
        text: `${address} on ${name} is not reserved: ${reason}`,
        hints: ["another zone can choose the same address until the controller has registered the port"],
      })),
      ...freed.map(({ address }) => ({
        zone: null,
        text: `${address} on ${name} stays reserved: ${reason}`,
        hints: [{ text: "ask an administrator to run", argv: suggestArgv("ipam", "free", name, address) }],
      })),
    ];
  });
}
