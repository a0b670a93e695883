// Parses the `ovn-icctl` commands in findings, hints, help pages and alerts with the real parser.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { CommanderError } from "commander";
import { expect, test } from "vitest";
import { createProgram } from "#commands/icctl/program";
import { findSubcommand } from "#commands/icctl/subcommands";

const ROOT = join(import.meta.dirname, "../../..");

/** Stands for a value that is only known at run time. */
const VALUE = "VALUE";

/** The words that follow the program's name in a sentence that suggests no subcommand. */
const NOT_A_SUBCOMMAND = /^(on|COMMAND|help|VALUE|--help|--version)$/;

interface Advice {
  readonly file: string;
  readonly words: readonly string[];
  /** Whether the words end with the command. Otherwise the rest of a sentence can follow. */
  readonly isDelimited: boolean;
}

function readFiles(directory: string, pattern: RegExp): [file: string, text: string][] {
  return readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" })
    .filter((file) => pattern.test(file))
    .map((file) => [file, readFileSync(join(ROOT, directory, file), "utf8")]);
}

/** Finds the commands that are written out in a text. A command in backticks can continue on the next line. */
function findWrittenCommands(file: string, source: string): Advice[] {
  const text = source.replace(/\$\{[^{}]*\}|"\$\w+"|\{\{.*?\}\}/g, VALUE).replaceAll("\\`", "`");
  const pattern = /(?<=`)ovn-icctl\s([^`:\\]+)`|ovn-icctl ((?:[\w/=<>-]|[.,:](?=\w)| (?! ))+)/g;
  return [...text.matchAll(pattern)].map(([, quoted, plain = ""]) => ({
    file,
    words: (quoted ?? plain).trim().split(/\s+/),
    isDelimited: quoted !== undefined,
  }));
}

/** Finds the calls that build a command. An argument that is not a literal counts as one value. */
function findBuiltCommands(file: string, source: string): Advice[] {
  const calls = source.matchAll(/suggest(?:Argv|Command)\(\s*("(?:[^()]|\((?:[^()]|\([^()]*\))*\))*)\)/g);
  return [...calls].map(([, list = ""]) => {
    const flat = list.replace(/\$\{[^{}]*\}/g, VALUE).replace(/\((?:[^()]|\([^()]*\))*\)/g, "");
    const words = flat
      .split(/,\s+/)
      .filter((argument) => argument !== "" && !argument.startsWith("..."))
      .map((argument) => /^["`](.*)["`]\s*$/.exec(argument)?.[1] ?? VALUE);
    return { file, words, isDelimited: true };
  });
}

/** Keeps the parser from running a command, and from rejecting a placeholder or an omitted operand. */
function prepareParser(command: Command, isDelimited: boolean): void {
  command.configureOutput({ writeOut: () => {}, writeErr: () => {}, outputError: () => {} });
  for (const child of command.commands) prepareParser(child, isDelimited);
  if (command.commands.length === 0 || command.options.length > 1) command.action(() => {});
  if (command.commands.length === 0 && !isDelimited) command.allowExcessArguments();
  for (const option of command.options) option.makeOptionMandatory(false);
  for (const argument of command.registeredArguments) argument.required = false;
  for (const input of [...command.options, ...command.registeredArguments]) {
    const { parseArg } = input;
    if (parseArg === undefined) continue;
    input.parseArg = <T>(value: string, previous: T) =>
      /[A-Z]{3}/.test(value) ? previous : (parseArg.call(input, value, previous) as T);
  }
}

/** Returns the parser's error message, or null if the command is valid. */
async function findUsageError({ words, isDelimited }: Advice): Promise<string | null> {
  const subcommand = findSubcommand(words[0]);
  if (subcommand?.loadProgram !== undefined || NOT_A_SUBCOMMAND.test(words[0] ?? "")) return null;
  const program = await createProgram(subcommand);
  const [command] = program.commands;
  if (subcommand === undefined || command === undefined) return "unknown subcommand";
  prepareParser(command, isDelimited);
  // A verb that is chosen at run time cannot be checked.
  if (command.commands.length > 0 && words[1] === VALUE) return null;
  try {
    // Some options are valid only with a monitor's URL, so this placeholder needs a value. No action runs.
    await program.parseAsync(
      words.map((word) => (word === "URL" ? "http://127.0.0.1:1" : word)),
      { from: "user" },
    );
    return null;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.code.startsWith("commander.help") ? null : error.message;
  }
}

async function listUsageErrors(commands: readonly Advice[]): Promise<string[]> {
  const errors: string[] = [];
  for (const advice of commands) {
    const error = await findUsageError(advice);
    if (error !== null) errors.push(`${advice.file}: ${advice.words.join(" ")}: ${error}`);
  }
  return errors;
}

const removeComments = (source: string) => source.replace(/^\s*(\/\/|\/?\*).*$/gm, "");

test.each([
  ["help pages", "src", /\.md$/, findWrittenCommands],
  ["alerts and dashboards", "contrib", /(\.rules\.yml|grafana\/.*\.json)$/, findWrittenCommands],
  ["the texts of messages", "src", /\.ts$/, findWrittenCommands],
  ["fixes and hints", "src", /\.ts$/, findBuiltCommands],
])("every ovn-icctl command in %s parses", async (_, directory, pattern, findCommands) => {
  const commands = readFiles(directory, pattern).flatMap(([file, text]) =>
    findCommands(file, file.endsWith(".ts") ? removeComments(text) : text),
  );
  expect(commands).not.toEqual([]);
  expect(await listUsageErrors(commands)).toEqual([]);
});

test.each([
  ["Run `ovn-icctl gateway\ndrain --wrong`.", findWrittenCommands, "unknown option '--wrong'"],
  ["run ovn-icctl az wrong in that zone", findWrittenCommands, "unknown command 'wrong'"],
  ['suggestArgv("route", "explain", format(a, b), "--wrong")', findBuiltCommands, "unknown option '--wrong'"],
])("%j is rejected", async (text, findCommands, error) => {
  expect(await listUsageErrors(findCommands("", text))).toEqual([expect.stringContaining(error)]);
});
