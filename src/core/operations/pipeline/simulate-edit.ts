/** Applies a `DatabaseEdit` to an in-memory database. */
import type { Change, MemoryDatabase, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/model/database-edit";
import { PreconditionError } from "#core/model/database-edit";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { copyDatabase } from "#core/sync/simulation/index";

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
