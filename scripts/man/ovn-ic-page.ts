/**
 * Generates ovn-ic(8) from src/commands/controller/manual.mdoc. Directives:
 * - `@daemon-options`: the options, each with its block `option:NAME VALUE`
 * - `@control-commands`: the unixctl commands, each with its block `control:NAME`
 * - `@metrics`: the metrics with their help texts
 * - `@reasons`: the reason codes
 */
import { ControllerStats } from "#commands/controller/controller-stats";
import { METRICS } from "#commands/controller/metrics";
import { createDefaultLogLevels, DAEMON_OPTIONS } from "#commands/controller/options";
import { createUnixctlCommands } from "#commands/controller/serve";
import { REASON_CODES } from "#core/model/index";
import { Controller } from "#core/sync/controller/index";
import { CONTROLLER_RULES, RECONCILERS } from "#core/sync/reconcilers/index";
import { Logger } from "#daemon/logger";
import { BUILT_IN_COMMANDS } from "#daemon/unixctl-server";
import type { MdocTemplate } from "./blocks.ts";
import { formatDescriptionList, formatTagList } from "./commander-options.ts";

export function formatOvnIcPage(blocks: MdocTemplate): string {
  const directives = {
    "@daemon-options": () => formatTagList(DAEMON_OPTIONS.flatMap((option) => blocks.option(option))),
    "@control-commands": () => formatTagList(formatCommands(blocks)),
    "@metrics": () => formatDescriptionList("Cm", METRICS),
    "@reasons": () => formatDescriptionList("Li", REASON_CODES),
  };
  return blocks.format(directives, { PROGRAM: "ovn-ic" });
}

/** Lists the unixctl commands, sorted by name, without connecting to any database. */
function listControlCommands(): { readonly name: string; readonly usage: string }[] {
  const remotes = { nb: "unix:/", sb: "unix:/", icNb: "unix:/", icSb: "unix:/" };
  const stats = new ControllerStats(RECONCILERS);
  const controller = new Controller({ remotes, rules: CONTROLLER_RULES });
  const log = new Logger({ program: "ovn-ic", levels: createDefaultLogLevels() });
  const { commands, close } = createUnixctlCommands(
    { controller, stats, outages: { current: [] }, log },
    () => undefined,
  );
  close();
  return [...commands, ...BUILT_IN_COMMANDS].sort((left, right) => (left.name < right.name ? -1 : 1));
}

function formatCommands(blocks: MdocTemplate): string[] {
  return listControlCommands().flatMap(({ name }) => {
    const { label, lines } = blocks.get(`control:${name}`);
    return [`.It Ic ${name}${label === "" ? "" : ` Ar ${label}`}`, ...lines];
  });
}
