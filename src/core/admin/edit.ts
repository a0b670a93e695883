/**
 * An administrative change to one database. It is simulated for display and then committed. Both steps call
 * the same function on the rows that are current at the time.
 */
import type { Change, OvsSchema, Transaction } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "../model/index.ts";
import { SCHEMAS } from "../model/index.ts";

/** An edit cannot be applied, and nothing was written. The message is meant for the user. */
export class PreconditionError extends Error {}

/** A concurrent write invalidated an edit, which can be planned again. */
export class ConflictError extends PreconditionError {}

export interface DatabaseEdit<D extends DatabaseName = DatabaseName> {
  readonly database: D;
  /** null for an IC database. */
  readonly zone: string | null;
  /**
   * Changes that a controller normally makes first. The caller waits briefly for them and then makes them
   * itself, unless `prerequisiteError` is set.
   */
  readonly prerequisite?: (transaction: Transaction<Schemas[D]>) => void;
  /** The error to report if the prerequisite is not met and cannot be applied by the caller. */
  readonly prerequisiteError?: string;
  /**
   * Adds the remaining changes to a transaction, or nothing if the edit is already applied. It must `verify`
   * or `waitFor` the rows that it depends on but does not write.
   *
   * @throws PreconditionError if the edit cannot be applied.
   */
  readonly fill: (transaction: Transaction<Schemas[D]>) => void;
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
export async function simulateEdit<D extends DatabaseName>(
  { database, prerequisite, fill }: DatabaseEdit<D>,
  source: RowSource<Schemas[D]>,
): Promise<SimulatedEdit> {
  const copy = new MemoryDatabase<Schemas[D]>(SCHEMAS[database], source.serverSchema ?? undefined, source);
  if (prerequisite !== undefined) {
    const before = copy.transaction();
    prerequisite(before);
    await before.commit();
  }
  const made: Change[] = [];
  copy.subscribe((changes) => {
    // Callers handle tables generically, by name.
    for (const change of changes as unknown as readonly Change[]) made.push(change);
  });
  const transaction = copy.transaction();
  fill(transaction);
  const result = await transaction.commit();
  if (result.status === "error")
    throw new PreconditionError(`the server would reject the transaction: ${result.error.message}`);
  if (result.status !== "committed" && result.status !== "unchanged")
    throw new PreconditionError("the rows that the change depends on are not in the expected state");
  return { changes: made, rows: copy as unknown as MemoryDatabase<OvsSchema> };
}
