/**
 * The manual page of a subcommand of `ovn-ic` that has one of its own: prose from its manual.mdoc, all else
 * from the command itself. Its directives:
 * - `@head`: everything up to the description,
 * - `@options`: its options, or those of each of its subcommands,
 * - `@checks`: the checks of `ovn-ic doctor`.
 */
import type { Command } from "commander";
import { DOCTOR_CHECKS } from "#core/doctor/index";
import type { MdocTemplate } from "./blocks.ts";
import { escapeText, formatOptionList, formatSynopsis, formatTagList } from "./commander-options.ts";

export function formatSubcommandPage(command: Command, blocks: MdocTemplate): string {
  const name = `ovn-ic-${command.name()}`;
  const directives = {
    "@head": () => [
      `.Dd ${blocks.get("date").label}`,
      `.Dt ${name.toUpperCase()} 8`,
      ".Os",
      ".Sh NAME",
      `.Nm ${name}`,
      `.Nd ${escapeText(command.description())}`,
      ".Sh SYNOPSIS",
      ...formatSynopsis(command, "ovn-ic"),
    ],
    "@options": () => [".Sh OPTIONS", ...formatCommandOptions(command)],
    "@checks": () =>
      formatTagList(
        DOCTOR_CHECKS.flatMap(({ code, name, title }) => [`.It Cm ${code} ${name}`, escapeText(`${title}.`)]),
      ),
  };
  return blocks.format(directives, { PROGRAM: "ovn-ic" });
}

function formatCommandOptions(command: Command): string[] {
  const own = command.options.length === 0 ? [] : formatOptionList(command);
  return [
    ...own,
    ...command.commands.flatMap((subcommand) => [
      `.Ss ${subcommand.name()}`,
      ...formatCommandOptions(subcommand),
    ]),
  ];
}
