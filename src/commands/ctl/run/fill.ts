/** A line's commands on a transaction that somebody else commits, or doesn't. */
import type { DatabaseSchema, OvsSchema, Transaction } from "ovsdb-client-ts";
import { CommandError } from "../../cli/index.ts";
import { TransactionAttempt } from "./attempt.ts";
import type { ParsedCommandLine } from "./line.ts";
import { loadHandlers } from "./line.ts";
import { collectPrerequisites } from "./needs.ts";

/** @throws CommandError as if the line were run, and for one that waits */
export async function applyCommands(
  transaction: Transaction<OvsSchema>,
  schema: DatabaseSchema,
  parsed: ParsedCommandLine,
): Promise<void> {
  const line = await loadHandlers(parsed);
  // Mistakes in names of tables and columns are found there.
  collectPrerequisites(line, schema);
  if (new TransactionAttempt(line, schema, transaction).execute() === "wait")
    throw new CommandError("it waits for something that is not so");
}
