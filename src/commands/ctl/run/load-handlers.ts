import { CommandError } from "#commands/shared/index";
import type { Logger } from "#daemon/logger";
import type { Command, CommandHandler, Program } from "../command/index.ts";
import type { CtlSettings, ParsedCommand } from "../command-line/index.ts";

/** A parsed command line whose handlers are not loaded yet. */
export type ParsedCommandLine = Omit<LoadedCommandLine, "commands"> & {
  readonly commands: readonly ParsedCommand[];
};

/** A parsed command with its handler. */
export interface LoadedCommand extends ParsedCommand {
  readonly handler: CommandHandler;
}

/** A command line that is ready to run. */
export interface LoadedCommandLine {
  readonly program: Program;
  readonly settings: CtlSettings;
  readonly commands: readonly LoadedCommand[];
  /** The original arguments, which are used in the transaction comment. */
  readonly words: readonly string[];
  readonly log: Logger;
}

/** Loads the handler of each command. */
export async function loadHandlers(parsed: ParsedCommandLine): Promise<LoadedCommandLine> {
  const { program, commands } = parsed;
  for (const { command } of commands)
    if (!handlerCache.has(command)) handlerCache.set(command, await loadHandler(program, command));
  const loaded = commands.map((line) => ({ ...line, handler: handlerCache.get(line.command) ?? {} }));
  return { ...parsed, commands: loaded };
}

/**
 * Handlers that are already loaded. Repeating a dynamic import is slow, because the bundled code copies the
 * module's exports each time.
 */
const handlerCache = new WeakMap<Command, CommandHandler>();

/** Loads the handler of a command. A command that has no handler does nothing. */
async function loadHandler({ groups }: Program, command: Command): Promise<CommandHandler> {
  const group = groups.find(({ commands }) => commands.includes(command));
  return (await group?.load())?.[command.name] ?? {};
}

/** Runs `act`. If it throws a CommandError, adds the index of the command to the error. */
export function withCommandIndex(index: number, act: () => void): void {
  try {
    act();
  } catch (error) {
    if (error instanceof CommandError) error.command ??= index;
    throw error;
  }
}
