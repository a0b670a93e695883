import type { Command } from "commander";
import { Help } from "commander";
import { createEndpointOptions } from "../shared/connection-options.ts";
import { EXIT_STATUS_HELP } from "../shared/output.ts";
import { EXAMPLES } from "./examples.ts";
import { findCommandsByName, SUBCOMMAND_GROUPS } from "./subcommands.ts";

/** Formats two columns, wrapped to 80 characters. */
function formatColumns(rows: readonly (readonly [term: string, text: string])[], width: number): string {
  const help = new Help();
  help.prepareContext({ helpWidth: 80 });
  return rows.map(([term, text]) => `${help.formatItem(term, width, text, help)}\n`).join("");
}

/** Formats `ovn-icctl --help`. */
export function formatMainHelp(): string {
  const names = Object.values(SUBCOMMAND_GROUPS).flatMap((subcommands) => Object.keys(subcommands));
  const width = names.reduce((max, name) => Math.max(max, name.length), 0);
  const groups = Object.entries(SUBCOMMAND_GROUPS).map(([group, subcommands]) => {
    const rows = Object.entries(subcommands).map(([name, { description }]) => [name, description] as const);
    return `${group}:\n${formatColumns(rows, width)}`;
  });
  return [
    "Usage: ovn-icctl COMMAND [options]\n       ovn-icctl --version\n",
    "Inspect, troubleshoot and configure OVN Interconnection.\n",
    ...groups,
    `Exit status:\n${formatColumns(EXIT_STATUS_HELP, 5)}`,
    "Options and examples of a command: ovn-icctl help COMMAND\n" +
      "Connection and TLS options:        ovn-icctl help connection\n",
  ].join("\n");
}

/** Formats `ovn-icctl help connection`. */
export function formatConnectionHelp(): string {
  const rows = createEndpointOptions().map(({ flags, description }) => [flags, description] as const);
  const width = rows.reduce((max, [flags]) => Math.max(max, flags.length), 0);
  return `Connection and TLS options:
${formatColumns(rows, width)}
REMOTES is a comma-separated list of unix:PATH, tcp:HOST:PORT and ssl:HOST:PORT.
Options override the config file, which overrides the environment.
See ovn-ic-config(5) for the file format.
`;
}

/**
 * Appends the examples and the references to a subcommand's help. `path` is the full name of the subcommand,
 * such as `az drain`.
 */
export function addHelpFooter(command: Command, path: string): void {
  const examples = (EXAMPLES[path] ?? []).map((example) => `  ovn-icctl ${example}\n`).join("");
  const connects = command.options.some(({ long }) => long === "--ic-nb-db");
  const connection = connects ? "Connection and TLS options: ovn-icctl help connection\n" : "";
  const [name] = path.split(" ");
  command.addHelpText("after", `\nExamples:\n${examples}\n${connection}Manual: man ovn-icctl-${name}`);
}

/** Returns the hints for a usage error of `command`. `code` is Commander's error code. */
export async function listUsageHints(command: Command, code: string): Promise<string[]> {
  const hints: string[] = [];
  if (code === "commander.unknownCommand") {
    const found = await findCommandsByName(command.args[0] ?? "", command.parent === null);
    if (found.length > 0)
      hints.push(`did you mean ${found.map((path) => `\`ovn-icctl ${path}\``).join(" or ")}?`);
  }
  if (code === "commander.excessArguments") {
    const help = command.createHelp();
    const options = help.visibleOptions(command).filter(({ required, optional }) => required || optional);
    hints.push(`usage: ${help.commandUsage(command)}`);
    if (options.length > 0)
      hints.push(`options that take a value: ${options.map(({ long }) => long).join(", ")}`);
  }
  return [...hints, `run \`${formatCommandName(command)} --help\` for usage`];
}

/** Returns a command's name with the names of its parents, such as `ovn-icctl az drain`. */
function formatCommandName(command: Command): string {
  return command.parent === null ? command.name() : `${formatCommandName(command.parent)} ${command.name()}`;
}
