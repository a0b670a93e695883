/**
 * Generates the manual page of an `ovn-icctl` subcommand from its manual.mdoc. Directives:
 * - `@head`: the header, NAME and SYNOPSIS,
 * - `@options`: the options of the command and its subcommands,
 * - `@monitor-metrics`: the metrics of `ovn-icctl monitor`,
 * - `@checks`: the checks of `ovn-icctl doctor`.
 */
import type { Command } from "commander";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import { FAULT_CATALOG } from "#analysis/faults/catalog";
import { MONITOR_METRICS } from "#commands/icctl/subcommands/monitor/metrics";
import { COMMON_METRICS } from "#commands/shared/metrics/exporter";
import type { MdocTemplate } from "./blocks.ts";
import {
  escapeText,
  formatDescriptionList,
  formatOptionList,
  formatSynopsis,
  formatTagList,
} from "./commander-options.ts";

export function formatSubcommandPage(command: Command, blocks: MdocTemplate): string {
  const name = `ovn-icctl-${command.name()}`;
  const directives = {
    "@head": () => [
      `.Dd ${blocks.get("date").label}`,
      `.Dt ${name.toUpperCase()} 8`,
      ".Os",
      ".Sh NAME",
      `.Nm ${name}`,
      `.Nd ${escapeText(command.description())}`,
      ".Sh SYNOPSIS",
      ...formatSynopsis(command, "ovn-icctl"),
    ],
    "@options": () => [".Sh OPTIONS", ...formatCommandOptions(command)],
    "@monitor-metrics": () => formatDescriptionList("Cm", { ...MONITOR_METRICS, ...COMMON_METRICS }),
    "@faults": () =>
      formatDescriptionList(
        "Cm",
        Object.fromEntries(Object.entries(FAULT_CATALOG).map(([kind, { text }]) => [kind, text])),
      ),
    "@checks": () =>
      formatTagList(
        DOCTOR_CHECKS.flatMap(({ code, name, title }) => [`.It Cm ${code} ${name}`, escapeText(`${title}.`)]),
      ),
  };
  return blocks.format(directives, { PROGRAM: "ovn-icctl" });
}

function formatCommandOptions(command: Command): string[] {
  const visible = command.options.filter(({ hidden }) => !hidden);
  const connects = command.options.some(({ long }) => long === "--ic-nb-db");
  return [
    ...(visible.length === 0 ? [] : formatOptionList(visible)),
    ...(connects ? [".Pp", "For connection and TLS options, see", ".Xr ovn-icctl 8 ."] : []),
    ...command.commands.flatMap((subcommand) => [
      `.Ss ${subcommand.name()}`,
      `${escapeText(subcommand.description())}.`,
      ...formatCommandOptions(subcommand),
    ]),
  ];
}
