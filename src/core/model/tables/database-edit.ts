/**
 * An administrative change to one database. The change is first simulated, so that it can be shown to the
 * user, and then committed. Both steps run the same function, each on the rows that are current at that time.
 */

import type { DatabaseSchema, OvsSchema, Replica, Transaction } from "ovsdb-client-ts";
import type { ProblemErrorOptions } from "../../util/problem.ts";
import { ProblemError } from "../../util/problem.ts";
import type { DatabaseName, Schemas } from "./databases.ts";

/** Thrown when an edit cannot be applied. Nothing was written, and the message is meant for the user. */
export class PreconditionError extends ProblemError {
  override readonly name: string = "PreconditionError";
}

/** Thrown when a concurrent write invalidates an edit. The caller can plan the edit again. */
export class ConflictError extends PreconditionError {
  override readonly name: string = "ConflictError";

  constructor(message: string, options: Omit<ProblemErrorOptions, "code"> = {}) {
    super(message, { ...options, code: "conflict" });
  }
}

/** An edit that can access all tables and columns of a server, including those that this package does not declare. */
export interface CompleteEdit {
  /** The client schema of `replica`. */
  readonly description: OvsSchema;
  /** The schema of the server. */
  readonly server: DatabaseSchema;
  /** A replica of the whole database, through which the edit is committed. */
  readonly replica: Replica<OvsSchema>;
  fill(transaction: Transaction<OvsSchema>): void;
}

export interface DatabaseEdit<D extends DatabaseName = DatabaseName> {
  readonly database: D;
  /** The zone whose database is edited, or null for an IC database. */
  readonly zone: string | null;
  /**
   * Adds the edit's prerequisite changes to a transaction. A controller normally makes these changes, so the
   * caller first waits briefly for the controller. If the changes do not appear, the caller makes them
   * itself, or fails if `prerequisiteError` is set.
   */
  prerequisite?(transaction: Transaction<Schemas[D]>): void;
  /** The error to report if the prerequisite is not met and cannot be applied by the caller. */
  readonly prerequisiteError?: string;
  /**
   * Adds the edit's changes to a transaction. Adds nothing if the edit is already applied. If the function
   * depends on a row but does not write to the row, it must call `verify` or `waitFor` on that row.
   * @throws PreconditionError if the edit cannot be applied.
   */
  fill(transaction: Transaction<Schemas[D]>): void;
  /** @internal Whether the rest of the edit is committed if planned rows have been deleted. Default: false. */
  readonly skipsDeletedRows?: boolean;
  /**
   * @internal An edit with access to all of the server's tables. If it is set, it is shown and committed
   * instead of `fill`, and `fill` only predicts the effects on the zones. A change can have one such edit per
   * database.
   */
  readonly complete?: CompleteEdit;
  /**
   * Reverts this edit if a later edit in the same change fails. Only edits that write provisional data define
   * this method.
   */
  rollback?(transaction: Transaction<Schemas[D]>): void;
}
