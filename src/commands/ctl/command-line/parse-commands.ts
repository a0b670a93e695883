/** Parses `[OPTIONS] COMMAND [ARG...] [-- [OPTIONS] COMMAND [ARG...]]...`. */

import { CommandError } from "#commands/shared/index";
import { findClosestMatch } from "#core/util/nearest";
import type { Command, CommandOptions } from "../command/index.ts";

/** A command with validated options and arguments. */
export interface ParsedCommand {
  readonly command: Command;
  readonly args: readonly string[];
  readonly options: CommandOptions;
}

/**
 * Splits a command line at `--` and validates each command's name, options and argument count.
 *
 * @param first the first command's options, which were parsed together with the global options.
 * @throws CommandError with the same message as in OVN's utilities.
 * @example parseCommands(["ts-add", "a", "--", "--may-exist", "ts-add", "b"], commands, new Map());
 */
export function parseCommands(
  words: readonly string[],
  commands: ReadonlyMap<string, Command>,
  first: CommandOptions,
): ParsedCommand[] {
  const parts: string[][] = [[]];
  for (const word of words) {
    if (word === "--") parts.push([]);
    else parts.at(-1)?.push(word);
  }
  // Ignore empty commands. If all commands are empty, parse one empty command so that the missing command
  // name is reported as an error.
  const filled = parts.filter((part, index) => part.length > 0 || (index === 0 && first.size > 0));
  if (filled.length === 0) filled.push([]);
  return filled.map((part, index) => parseCommand(part, commands, index === 0 ? first : new Map()));
}

function parseCommand(
  words: readonly string[],
  commands: ReadonlyMap<string, Command>,
  given: CommandOptions,
): ParsedCommand {
  const options = new Map(given);
  const at = words.findIndex((word) => !word.startsWith("-"));
  for (const word of words.slice(0, at === -1 ? words.length : at)) addOption(word, options);
  const name = at === -1 ? undefined : words[at];
  if (name === undefined) throw new CommandError("missing command name (use --help for help)");
  const command = commands.get(name);
  if (command === undefined) throw unknownCommandError(name, commands.keys());
  for (const [option, value] of options) checkOption(command, option, value);
  const args = words.slice(at + 1);
  checkArgumentCount(command, args);
  return { command, args, options };
}

function addOption(word: string, options: Map<string, string | null>): void {
  const equals = word.indexOf("=");
  const name = (equals === -1 ? word : word.slice(0, equals)).replace(/^--/, "");
  if (options.has(name)) throw new CommandError(`'${word}' option specified multiple times`);
  options.set(name, equals === -1 ? null : word.slice(equals + 1));
}

function checkOption(command: Command, name: string, value: string | null): void {
  const typed = name.startsWith("-") ? name : `--${name}`;
  const accepted = command.options ?? [];
  if (accepted.includes(typed)) {
    if (value === null) return;
    throw new CommandError(`'${typed}' option on '${command.name}' does not accept an argument`);
  }
  if (!accepted.includes(`${typed}=`)) {
    throw new CommandError(`'${command.name}' command has no '${typed}' option`);
  }
  if (value === null) {
    throw new CommandError(`missing argument to '${typed}' option on '${command.name}' command`);
  }
}

function checkArgumentCount(command: Command, args: readonly string[]): void {
  const [min, max] = command.args;
  if (args.length < min) {
    throw new CommandError(`'${command.name}' command requires at least ${min} arguments`);
  }
  if (args.length <= max) return;
  const hint = args.some((arg) => arg.startsWith("-"))
    ? ' (note that options must precede command names and follow a "--" argument)'
    : "";
  throw new CommandError(`'${command.name}' command takes at most ${max} arguments${hint}`);
}

function unknownCommandError(name: string, known: Iterable<string>): CommandError {
  const nearest = findClosestMatch(name, known);
  const suggestion = nearest === undefined ? "" : `\nDid you mean '${nearest}'?`;
  return new CommandError(`unknown command '${name}'; use --help for help${suggestion}`);
}
