/**
 * Generates ovn-icctl(8) from src/commands/icctl/manual.mdoc. Directives: `@subcommands`,
 * `@connection-options` and `@exit-statuses`.
 */
import { SUBCOMMAND_GROUPS } from "#commands/icctl/subcommands";
import { createEndpointOptions } from "#commands/shared/connection-options";
import type { MdocTemplate } from "./blocks.ts";
import { escapeText, formatExitStatuses, formatOptionList, formatTagList } from "./commander-options.ts";

export function formatOvnIcctlPage(blocks: MdocTemplate): string {
  const directives = {
    "@subcommands": formatSubcommands,
    "@connection-options": () => formatOptionList(createEndpointOptions()),
    "@exit-statuses": formatExitStatuses,
  };
  return blocks.format(directives, { PROGRAM: "ovn-icctl" });
}

function formatSubcommands(): string[] {
  return Object.entries(SUBCOMMAND_GROUPS).flatMap(([group, subcommands]) => [
    `.Ss ${group}`,
    ...formatTagList(
      Object.entries(subcommands).flatMap(([name, { description, load }]) => [
        `.It Cm ${name}`,
        `${escapeText(description)}; see`,
        `.Xr ${load === undefined ? "ovn-ic" : "ovn-icctl"}-${name} 8 .`,
      ]),
    ),
  ]);
}
