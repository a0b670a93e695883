import { Command } from "commander";
import { formatHintLines } from "#core/util/problem";
import { print } from "../shared/output.ts";
import { addHelpFooter, formatMainHelp } from "./help.ts";
import type { Subcommand } from "./subcommands.ts";
import { loadCommand, SUBCOMMANDS } from "./subcommands.ts";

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
  return command.helpOption("-h, --help", "Show this help").helpCommand(false);
}

function configureErrors(command: Command, name: string): void {
  command
    .configureOutput({
      writeOut: print,
      outputError: (text, write) => write(text.replace(/^error: /, `${name}: `)),
    })
    .showHelpAfterError(formatHintLines([`run \`${name} --help\` for usage`]).join("\n"));
}
