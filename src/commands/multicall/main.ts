/**
 * The entry point of `ovn-ic` (the daemon) and `ovn-icctl` (the subcommands). Both programs use the same
 * bundle, and the name under which it is invoked selects the program. Only the modules for the requested
 * command are loaded.
 */

import { writeSync } from "node:fs";
import { basename } from "node:path";
import { formatError } from "#commands/shared/hints";
import { writeStdio } from "#daemon/stdio";
import { IS_STANDALONE_EXECUTABLE } from "#platform/self-exec";
import { findSubcommand } from "../icctl/subcommands.ts";
import { formatOvnIcVersion } from "../shared/version.ts";

/**
 * Rewrites `help sync` to `sync --help`. If the subcommand is unknown, the arguments are returned unchanged
 * so that the parser reports the error.
 */
function rewriteHelpArguments(words: readonly string[]): readonly string[] {
  const [topic = "help"] = words;
  if (topic === "help") return ["--help"];
  return findSubcommand(topic) === undefined ? words : [...words, "--help"];
}

async function runDaemon(words: readonly string[]): Promise<never> {
  const { runDaemonCommand } = await import("../controller/command.ts");
  process.exit(await runDaemonCommand(words, process.env));
}

async function main(program: string, argv: readonly string[]): Promise<void> {
  // The undocumented `daemon` argument runs the daemon whether the program was invoked as `ovn-ic` or as
  // `ovn-icctl`. The sandbox uses it to start its controllers.
  if (argv[0] === "daemon") return runDaemon(argv.slice(1));
  if (argv.join(" ") === "help connection") {
    writeStdio(1, (await import("../icctl/help.ts")).formatConnectionHelp());
    return;
  }
  const words = argv[0] === "help" ? rewriteHelpArguments(argv.slice(1)) : argv;
  const [first = "-"] = words;
  if (words.length === 1 && first === "--version") {
    writeStdio(1, formatOvnIcVersion(program));
    return;
  }
  if (program === "ovn-ic" && first.startsWith("-")) return runDaemon(words);
  const { installUncaughtExceptionHandler } = await import("../shared/index.ts");
  const subcommand = findSubcommand(first);
  // The nbctl and sbctl subcommands do not use Commander, because Commander cannot parse the `--` that
  // separates their commands.
  if (subcommand?.loadProgram !== undefined) {
    const { runCtlSubcommand } = await import("./ctl-subcommand.ts");
    const ctl = await subcommand.loadProgram();
    installUncaughtExceptionHandler(ctl.name);
    process.exit(await runCtlSubcommand(ctl, words.slice(1)));
  }
  installUncaughtExceptionHandler(subcommand === undefined ? program : `ovn-icctl ${first}`);
  const { runCommandLine } = await import("../icctl/program.ts");
  await runCommandLine(subcommand, words);
}

const invokedAs = basename(IS_STANDALONE_EXECUTABLE ? process.argv0 : (process.argv[1] ?? ""));
const programName = invokedAs === "ovn-icctl" ? invokedAs : "ovn-ic";
main(programName, process.argv.slice(2)).catch((error: unknown) => {
  writeSync(2, `${programName}: ${formatError(error)}\n`);
  process.exit(1);
});
