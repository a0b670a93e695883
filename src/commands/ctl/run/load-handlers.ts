/** A line with all that running it takes. */

import { CommandError } from "#commands/shared/index";
import type { Logger } from "#daemon/logger";
import type { Command, CommandHandler, Program } from "../command/index.ts";
import type { CtlSettings, ParsedCommand } from "../command-line/index.ts";

/** A line whose words are understood. */
export type ParsedCommandLine = Omit<LoadedCommandLine, "commands"> & {
  readonly commands: readonly ParsedCommand[];
};

/** A command of a line, with what it does. */
export interface LoadedCommand extends ParsedCommand {
  readonly handler: CommandHandler;
}

/** A line ready to be run. */
export interface LoadedCommandLine {
  readonly program: Program;
  readonly settings: CtlSettings;
  readonly commands: readonly LoadedCommand[];
  /** The words as typed, for the comment of the transaction. */
  readonly words: readonly string[];
  readonly log: Logger;
}

/** Loads what the commands of a line do. */
export async function loadHandlers(parsed: ParsedCommandLine): Promise<LoadedCommandLine> {
  const { program, commands } = parsed;
  const handlers = new Map<Command, CommandHandler>();
  for (const { command } of commands)
    if (!handlers.has(command)) handlers.set(command, await loadHandler(program, command));
  const loaded = commands.map((line) => ({ ...line, handler: handlers.get(line.command) ?? {} }));
  return { ...parsed, commands: loaded };
}

/**
 * Handlers that have been loaded: a bundle makes a copy of a module's exports each time that it is asked
 * for.
 */
const handlerCache = new WeakMap<Command, CommandHandler>();

/** Loads the handler of a command. A command without one does nothing. */
async function loadHandler({ groups }: Program, command: Command): Promise<CommandHandler> {
  const before = handlerCache.get(command);
  if (before !== undefined) return before;
  const group = groups.find(({ commands }) => commands.includes(command));
  const handler = (await group?.load())?.[command.name] ?? {};
  handlerCache.set(command, handler);
  return handler;
}

/** Does something for a command of a line, and notes in an error which one it was. */
export function withCommandIndex(index: number, act: () => void): void {
  try {
    act();
  } catch (error) {
    if (error instanceof CommandError) error.command ??= index;
    throw error;
  }
}
