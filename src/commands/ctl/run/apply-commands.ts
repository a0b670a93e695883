/** A line's commands on a transaction that somebody else commits, or doesn't. */
import type { DatabaseSchema, OvsSchema, Transaction } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import type { ParsedCommandLine } from "./load-handlers.ts";
import { loadHandlers } from "./load-handlers.ts";
import { collectPrerequisites } from "./prerequisites.ts";
import { TransactionAttempt } from "./transaction-attempt.ts";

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
