/** Has a server do what was planned. */
import { ConnectionError } from "ovsdb-client-ts";
import type { CommitOutcome, PlannedTransaction } from "../reconcile/index.ts";
import { applyOperations } from "../reconcile/index.ts";
import type { DatabaseConnections } from "./connections.ts";
import type { ZoneLockLease } from "./zone-lock-lease.ts";

/** The lock that the one active instance of an availability zone has on its southbound database. */
export const ZONE_LOCK = "ovn_ic";

/** Errors that say nothing of a transaction: the server's disk is full, or its cluster can't agree. */
const UNAVAILABLE_ERRORS: ReadonlySet<string> = new Set(["I/O error", "cluster error"]);
/** Nor does this one: the server is a backup, or the remote is read-only. */
const READ_ONLY_ERROR = "not allowed";

/**
 * Commits a transaction while this instance holds the zone lock. Never throws.
 *
 * @param lease null for a standby's failover write, which does not require the lock
 * @param verifyRows whether rows that are written to must be as they are known here; so it is with relays,
 *   whatever this says
 */
export async function commitPlanned(
  connections: DatabaseConnections,
  lease: ZoneLockLease | null,
  planned: PlannedTransaction,
  verifyRows: boolean,
): Promise<CommitOutcome> {
  try {
    const connection = connections[planned.database];
    const transaction = connection.transaction();
    if (lease !== null && planned.database === "sb") transaction.assertLock(ZONE_LOCK);
    transaction.comment("ovn-ic");
    applyOperations(transaction, planned.parts, verifyRows || connection.relayed);
    if (lease !== null && planned.database !== "sb" && !(await lease.isHeld()))
      return { status: "notLocked" };
    const result = await transaction.commit();
    if (result.status === "error") {
      const { error, message: text } = result.error;
      if (error === READ_ONLY_ERROR) return { status: "unavailable", text, persistent: true };
      if (UNAVAILABLE_ERRORS.has(error)) return { status: "unavailable", text };
    }
    if (result.status === "notLocked") return { status: "notLocked", text: "not owner" };
    if (result.status !== "error" && result.status !== "tryAgain") return { status: result.status };
    // A relay has yet to tell what is otherwise than it was read.
    if (connection.relayed) await connection.client.sync().catch(() => undefined);
    return { status: result.status, text: result.status === "error" ? result.error.message : result.reason };
  } catch (error) {
    // The controller is being closed.
    if (error instanceof ConnectionError) return { status: "tryAgain", text: error.message };
    // What can't be written under the server's schema is refused before it is sent.
    return { status: "error", text: error instanceof Error ? error.message : String(error) };
  }
}
