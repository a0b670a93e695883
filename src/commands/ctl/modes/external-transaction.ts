import type { DatabaseSchema, OvsSchema, Transaction } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import { Logger } from "#daemon/logger";
import type { Program } from "../command/index.ts";
import { parseCommands, parseGlobalOptions } from "../command-line/index.ts";
import { collectPrerequisites, loadHandlers, TransactionAttempt } from "../run/index.ts";
import { splitShellWords } from "./batch/shell-words.ts";

/**
 * Runs a command line in the caller's transaction, without committing it.
 *
 * @param text command line without the program name, such as `ts-add ts8 -- ts-add ts9`.
 * @throws CommandError if a command fails or would wait.
 */
export async function applyCommandText(
  program: Program,
  text: string,
  transaction: Transaction<OvsSchema>,
  schema: DatabaseSchema,
): Promise<void> {
  const words = splitShellWords(text);
  const commands = new Map(
    program.groups.flatMap((group) => group.commands.map((command) => [command.name, command])),
  );
  const { settings, first, rest } = parseGlobalOptions(words, program.database, commands.values(), {});
  const log = new Logger({ program: program.name, levels: settings.logLevels });
  const line = await loadHandlers({
    program,
    // The caller commits the transaction, so --wait has nothing to wait for.
    settings: { ...settings, wait: false },
    commands: parseCommands(rest, commands, first),
    words,
    log,
  });
  // Called only to reject unknown tables and columns.
  collectPrerequisites(line, schema);
  if (new TransactionAttempt(line, schema, transaction).execute() === "wait")
    throw new CommandError("wait-until condition is not satisfied");
}
