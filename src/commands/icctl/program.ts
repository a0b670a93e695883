import { Command, CommanderError } from "commander";
import { setKeyPairWarningHandler } from "ovsdb-client-ts/internal";
import { formatHintLines } from "#commands/shared/hints";
import { setCommentedCommand } from "#core/connection/transaction-comment";
import type { Clock } from "#core/util/clock";
import { shellQuote, toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import { setSuggestedConfig, setSuggestedSources } from "#core/util/suggested-commands";
import { setCommandClock } from "../shared/command-clock.ts";
import { installFailureOutput } from "../shared/failure-output.ts";
import { installJsonErrorHandlers, recordFailure, requestsJson } from "../shared/json-errors.ts";
import { print } from "../shared/output.ts";
import { writeEscaped } from "../shared/write-escaped.ts";
import { addHelpFooter, formatMainHelp, listUsageHints } from "./help.ts";
import { requireOptionValues } from "./option-values.ts";
import type { Subcommand } from "./subcommands.ts";
import { loadCommand, SUBCOMMANDS } from "./subcommands.ts";

/** An error of the parser, with the command that rejected its arguments. */
class UsageError extends CommanderError {
  readonly command: Command;

  constructor(command: Command, { exitCode, code, message }: CommanderError) {
    super(exitCode, code, message);
    this.command = command;
  }
}

/** Parses the arguments of the process, and runs the subcommand. Its waits use `clock`, or else real time. */
export async function runCommandLine(
  subcommand: Subcommand | undefined,
  words: readonly string[],
  clock?: Clock,
): Promise<void> {
  setCommandClock(clock);
  setCommentedCommand(`ovn-icctl: ${shellQuote(omitComment(words))}`);
  setKeyPairWarningHandler((text) => writeEscaped(2, `ovn-icctl: warning: ${toPrintable(text)}\n`));
  const program = await createProgram(subcommand);
  program.hook("preAction", (_, action) => {
    const options = action.optsWithGlobals<{ config?: string; from?: string[]; httpTokenFile?: string }>();
    setSuggestedConfig(options.config ?? null);
    setSuggestedSources(options.from ?? [], options.httpTokenFile);
  });
  if (requestsJson(words)) installJsonErrorHandlers(findCommandPath(program, words).join(" "));
  else {
    const code = await subcommand?.loadFailureCode?.(words.slice(1));
    if (code !== undefined) installFailureOutput(() => code);
  }
  try {
    requireOptionValues(program, words);
    await program.parseAsync(words, { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has printed the help or the usage error.
      process.exitCode = error.exitCode;
      if (error instanceof UsageError) await reportUsageHints(error);
      return;
    }
    recordFailure("failed", error);
    throw error;
  }
}

/** Removes `--comment TEXT`, because the log has that text after the command line, without a shell's quoting. */
function omitComment(words: readonly string[]): string[] {
  return words.filter((word, i) => !/^--comment(=|$)/.test(word) && words[i - 1] !== "--comment");
}

/** Returns the leading arguments that name a subcommand, such as `az` and `drain`. */
function findCommandPath(parent: Command, [word, ...rest]: readonly string[]): string[] {
  const command = parent.commands.find((child) => child.name() === word);
  return command === undefined ? [] : [command.name(), ...findCommandPath(command, rest)];
}

/**
 * Builds the `ovn-icctl` parser for one subcommand. If `subcommand` is undefined, the parser only prints help
 * and usage errors.
 */
export async function createProgram(subcommand: Subcommand | undefined): Promise<Command> {
  const program = new Command("ovn-icctl").configureHelp({ formatHelp: formatMainHelp });
  configureErrors(program, "ovn-icctl");
  const command = subcommand && (await loadCommand(subcommand));
  if (command !== undefined) return program.addCommand(configureSubcommand(command, command.name()));
  // Register the names of all subcommands, because Commander needs them for its "Did you mean" suggestions.
  for (const name of Object.keys(SUBCOMMANDS)) program.command(name);
  return program;
}

/**
 * Configures help and error output for a command and all its subcommands. Subcommands do not inherit these
 * settings, so each one must be configured. `path` is the full name of the command, such as `az drain`.
 */
function configureSubcommand(command: Command, path: string): Command {
  for (const child of command.commands) configureSubcommand(child, `${path} ${child.name()}`);
  configureErrors(command, `ovn-icctl ${path}`);
  addHelpFooter(command, path);
  return command.optionsGroup("Options:").helpOption("-h, --help", "Show this help").helpCommand(false);
}

function configureErrors(command: Command, name: string): void {
  command
    .exitOverride((error) => {
      throw error.code.startsWith("commander.help") ? error : new UsageError(command, error);
    })
    .configureOutput({
      writeOut: print,
      outputError: (text, write) => write(text.replace(/^error: /, `${name}: `)),
    });
}

/** Prints the hints below Commander's message. Commander cannot print them, because they load asynchronously. */
async function reportUsageHints({ command, code, message }: UsageError): Promise<void> {
  const hints = await listUsageHints(command, code);
  const text = message.replace(/^error: /, "").trim();
  recordFailure("usage", new ProblemError(text, { code: "invalid-argument", hints }));
  command.configureOutput().writeErr?.(`${formatHintLines(hints).join("\n")}\n`);
}
