/**
 * The program `ovn-ic`: the controller as a daemon, and what else there is, as subcommands. Only what was
 * asked for is loaded, with what it needs.
 *
 * `nbctl` and `sbctl` are the programs `ovn-ic-nbctl` and `ovn-ic-sbctl` themselves: every word after the
 * subcommand goes to them as it is, and never to commander, which knows their grammar no more than it knows
 * that `--` can be a word.
 */
import { writeSync } from "node:fs";
import type { Command } from "commander";
import { writeStdio } from "#daemon/stdio";
import { formatOvnIcVersion } from "../shared/version.ts";
import { findSubcommand, loadCommand, SUBCOMMANDS } from "./subcommands.ts";

function formatSubcommandList(): string {
  return Object.entries(SUBCOMMANDS)
    .map(([name, { description }]) => `  ${name.padEnd(24)}${description}\n`)
    .join("");
}

/** Errors in the command line begin as all other errors do, with what was run. */
function prefixErrors(command: Command, name: string): Command {
  return command.configureOutput({
    outputError: (text, write) => write(text.replace(/^error: /, `${name}: `)),
  });
}

/** So do those of its own commands, which inherit nothing; each says where its options are listed. */
function configureErrorOutput(command: Command, name: string): Command {
  for (const inner of command.commands) configureErrorOutput(inner, `${name} ${inner.name()}`);
  return prefixErrors(command, name).showHelpAfterError(`\`${name} --help\` lists the options.`);
}

/** `help` is `--help`, and `help sync` is `sync --help`; of what there isn't, no help either. */
function rewriteHelpArguments(words: readonly string[]): readonly string[] {
  const [what = "help"] = words;
  if (what === "help") return ["--help"];
  return findSubcommand(what) === undefined ? words : [what, "--help"];
}

async function main(argv: readonly string[]): Promise<void> {
  const words = argv[0] === "help" ? rewriteHelpArguments(argv.slice(1)) : argv;
  const found = findSubcommand(words[0]);
  if (found?.loadProgram !== undefined) {
    const { runProgram } = await import("../ctl/main.ts");
    const program = await found.loadProgram();
    const { installUncaughtExceptionHandler } = await import("../shared/index.ts");
    installUncaughtExceptionHandler(program.name);
    process.exit(await runProgram(program, words.slice(1), process.env));
  }
  if (words.length === 1 && words[0] === "--version") {
    writeStdio(1, formatOvnIcVersion());
    return;
  }
  // The words of the daemon form are options only.
  if (found === undefined && (words[0] === undefined || words[0].startsWith("-"))) {
    const { runDaemonCommand } = await import("../daemon/command.ts");
    process.exit(await runDaemonCommand(words, process.env, formatSubcommandList()));
  }
  const { installUncaughtExceptionHandler } = await import("../shared/index.ts");
  installUncaughtExceptionHandler(found?.load === undefined ? "ovn-ic" : `ovn-ic ${words[0]}`);
  const { Command } = await import("commander");
  const program = prefixErrors(new Command("ovn-ic"), "ovn-ic")
    .description("OVN Interconnection: the controller and its tools")
    .helpOption("-h, --help")
    .showHelpAfterError("`ovn-ic --help` lists the commands.");
  const command = found && (await loadCommand(found));
  if (command !== undefined) {
    program.addCommand(configureErrorOutput(command, `ovn-ic ${command.name()}`));
  } else {
    // For the list in --help, and commander's "unknown command".
    for (const [name, { description }] of Object.entries(SUBCOMMANDS)) {
      program.command(name).description(description);
    }
  }
  await program.parseAsync(words, { from: "user" });
}

main(process.argv.slice(2)).catch((error: unknown) => {
  writeSync(2, `ovn-ic: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
