/** Applies a `DatabaseEdit` to an in-memory database. */
import type { Change, OvsSchema, Transaction } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import type { CompleteEdit, DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import { copyDatabase } from "#core/sync/simulation/index";

export interface SimulatedEdit {
  readonly changes: readonly Change[];
  /** The contents of the database after the edit. */
  readonly rows: MemoryDatabase<OvsSchema>;
  /** The client schema of `rows`, if it is not the declared schema. */
  readonly description?: OvsSchema;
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
  if (edit.complete !== undefined) return simulateCompleteEdit(edit.complete);
  return applyEdit(edit, copyDatabase(edit.database, source));
}

/** Like `simulateEdit`, but for all tables and columns of the server. */
export async function simulateCompleteEdit(edit: CompleteEdit): Promise<SimulatedEdit> {
  const { description, server, replica } = edit;
  const copy = new MemoryDatabase(description, server, replica);
  return { ...(await applyEdit(edit, copy)), description };
}

/** The functions of an edit that add writes to a transaction. */
export interface EditWrites<S extends OvsSchema> {
  prerequisite?(transaction: Transaction<S>): void;
  fill(transaction: Transaction<S>): void;
}

/** Like `simulateEdit`, but modifies the caller's in-memory database. */
export async function applyEdit<S extends OvsSchema>(
  { prerequisite, fill }: EditWrites<S>,
  copy: MemoryDatabase<S>,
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
    throw new PreconditionError(`the server would reject the transaction: ${result.error.message}`, {
      code: "failed",
    });
  if (result.status !== "committed" && result.status !== "unchanged")
    throw new PreconditionError("cannot apply the change: a required row is missing or was modified", {
      code: "failed-precondition",
    });
  return { changes: made, rows: copy as unknown as MemoryDatabase<OvsSchema> };
}
