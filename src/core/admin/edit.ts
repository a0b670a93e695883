/**
 * An administrative change to one database. The change is first simulated, so that it can be shown to the
 * user, and then committed. Both steps run the same function, each on the rows that are current at that time.
 */
import type { Change, MemoryDatabase, OvsSchema, Transaction } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "../model/index.ts";
import { copyDatabase } from "../simulation/index.ts";

/** Thrown when an edit cannot be applied. Nothing was written, and the message is meant for the user. */
export class PreconditionError extends Error {}

/** Thrown when a concurrent write invalidates an edit. The caller can plan the edit again. */
export class ConflictError extends PreconditionError {}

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
  /**
   * Reverts this edit if a later edit in the same change fails. Only edits that write provisional data define
   * this method.
   */
  rollback?(transaction: Transaction<Schemas[D]>): void;
}

export interface SimulatedEdit {
  readonly changes: readonly Change[];
  /** The contents of the database after the edit. */
  readonly rows: MemoryDatabase<OvsSchema>;
}

/**
 * Applies an edit to an in-memory copy of the database and returns the changes.
 *
 * @throws PreconditionError if the edit cannot be applied or the server would reject it.
 */
export function simulateEdit<D extends DatabaseName>(
  edit: DatabaseEdit<D>,
  source: RowSource<Schemas[D]>,
): Promise<SimulatedEdit> {
  return applyEdit(edit, copyDatabase(edit.database, source));
}

/** Like `simulateEdit`, but modifies the caller's in-memory database. */
export async function applyEdit<D extends DatabaseName>(
  { prerequisite, fill }: DatabaseEdit<D>,
  copy: MemoryDatabase<Schemas[D]>,
): Promise<SimulatedEdit> {
  if (prerequisite !== undefined) {
    const before = copy.transaction();
    prerequisite(before);
    await before.commit();
  }
  const made: Change[] = [];
  const unsubscribe = copy.subscribe((changes) => {
    // Cast away the schema-specific types, because callers access tables by name.
    for (const change of changes as unknown as readonly Change[]) made.push(change);
  });
  const transaction = copy.transaction();
  fill(transaction);
  const result = await transaction.commit();
  unsubscribe();
  if (result.status === "error")
    throw new PreconditionError(`the server would reject the transaction: ${result.error.message}`);
  if (result.status !== "committed" && result.status !== "unchanged")
    throw new PreconditionError("cannot apply the change: a required row is missing or was modified");
  return { changes: made, rows: copy as unknown as MemoryDatabase<OvsSchema> };
}
