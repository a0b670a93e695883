/**
 * What somebody asks for, as changes to one database: played in memory first, shown, and then made. Both
 * times by the same function, which sees the rows that are there at the time.
 */
import type { Change, OvsSchema, Transaction } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "../model/index.ts";
import { SCHEMAS } from "../model/index.ts";

/** What can't be done, and why, for people: nothing was written. */
export class PreconditionError extends Error {}

/** The same, because somebody else has written meanwhile: it can be planned again. */
export class ConflictError extends PreconditionError {}

export interface DatabaseEdit<D extends DatabaseName = DatabaseName> {
  readonly database: D;
  /** Whose database it is; null: a global one. */
  readonly zone: string | null;
  /**
   * What somebody else is to have done before, as a controller does: it is left to them for a moment, and
   * then done here, unless there is `prerequisiteError`.
   */
  readonly prerequisite?: (transaction: Transaction<Schemas[D]>) => void;
  /** What is said if nobody else does it, where it can't be done here. */
  readonly prerequisiteError?: string;
  /**
   * Fills a transaction with what is left to be done: nothing, if it was done before. What that rests on and
   * doesn't write it has to `verify`, or to `waitFor`.
   *
   * @throws Refusal
   */
  readonly fill: (transaction: Transaction<Schemas[D]>) => void;
}

export interface SimulatedEdit {
  readonly changes: readonly Change[];
  /** All that there would be. */
  readonly rows: MemoryDatabase<OvsSchema>;
}

/**
 * What an edit would change, by what a server does for a transaction.
 *
 * @throws Refusal for what can't be done, and what the server would refuse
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
    // Whoever shows them takes tables as they come.
    for (const change of changes as unknown as readonly Change[]) made.push(change);
  });
  const transaction = copy.transaction();
  fill(transaction);
  const result = await transaction.commit();
  if (result.status === "error")
    throw new PreconditionError(`the server would refuse it: ${result.error.message}`);
  if (result.status !== "committed" && result.status !== "unchanged")
    throw new PreconditionError("it rests on rows that are not so");
  return { changes: made, rows: copy as unknown as MemoryDatabase<OvsSchema> };
}
