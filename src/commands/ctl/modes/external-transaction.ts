/** A line as somebody would type it, whose commands go into a transaction that is not this program's. */
import type { DatabaseSchema, OvsSchema, Transaction } from "ovsdb-client-ts";
import { Logger } from "#daemon/logger";
import type { Program } from "../command/index.ts";
import { parseCommands, parseGlobalOptions } from "../command-line/index.ts";
import { applyCommands } from "../run/index.ts";
import { splitShellWords } from "./batch/shell-words.ts";

/**
 * @param text without the program's name: `ts-add ts8 -- ts-add ts9`
 * @throws CommandError as the program does
 */
export async function applyCommandText(
  program: Program,
  text: string,
  transaction: Transaction<OvsSchema>,
  schema: DatabaseSchema,
): Promise<void> {
  const words = splitShellWords(text);
  const commands = new Map(program.groups.flatMap((group) => group.commands.map((one) => [one.name, one])));
  const { settings, first, rest } = parseGlobalOptions(words, program.database, commands.values(), {});
  const log = new Logger({ program: program.name, levels: settings.logLevels });
  // Nobody is there to be waited for.
  const noWaitSettings = { ...settings, wait: false };
  await applyCommands(transaction, schema, {
    program,
    settings: noWaitSettings,
    commands: parseCommands(rest, commands, first),
    words,
    log,
  });
}
