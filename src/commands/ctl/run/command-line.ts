import { CommandError } from "#commands/shared/index";
import type { Logger } from "#daemon/logger";
import type { Program } from "../command/index.ts";
import type { CtlSettings, ParsedCommand } from "../command-line/index.ts";

/** A command line that is ready to run. */
export interface ParsedCommandLine {
  readonly program: Program;
  readonly settings: CtlSettings;
  readonly commands: readonly ParsedCommand[];
  /** The original arguments, which are used in the transaction comment. */
  readonly words: readonly string[];
  readonly log: Logger;
}

const BULK_COMMAND_THRESHOLD = 100;

/** Returns whether a command line has so many commands that the cost of each command matters. */
export function isBulkCommandLine({ commands }: Pick<ParsedCommandLine, "commands">): boolean {
  return commands.length >= BULK_COMMAND_THRESHOLD;
}

/** Returns whether a command line may write many rows, because it has many commands or destroys a whole table. */
export function mayWriteManyRows(line: Pick<ParsedCommandLine, "commands">): boolean {
  return isBulkCommandLine(line) || line.commands.some(({ options }) => options.has("all"));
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
