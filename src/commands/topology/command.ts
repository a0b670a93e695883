// `ovn-ic topology`: what zones have built between them, as a tree, a graph or a page.

import { Command, Option } from "commander";
import { DOCTOR_CHECKS, runChecks } from "#core/doctor/index";
import { compareFleets } from "#core/events/index";
import type { FleetState } from "#core/state/fleet-state";
import type { Topology } from "#core/topology/index";
import { buildTopology, filterTopology, overlayTopologies } from "#core/topology/index";
import { toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS, print, printJson, runSubcommand } from "../shared/output.ts";

const FORMATS = ["tree", "dot", "mermaid", "svg", "json", "html"] as const;
type Format = (typeof FORMATS)[number];

interface TopologyOptions extends FleetOptions {
  readonly format: Format;
  readonly json?: boolean;
  readonly zone?: readonly string[];
  readonly switch?: readonly string[];
  readonly compare?: string;
}

export function topologyCommand(): Command {
  const command = new Command("topology")
    .addOption(new Option("--format <FORMAT>", "what to print").choices(FORMATS).default("tree"))
    .option("--json", "the same as --format=json")
    .option("--zone <ZONE...>", "only the transit switches and routers that one of these zones is on")
    .option("--switch <NAME...>", "only these transit switches and routers")
    .option("--compare <FILE>", "show, too, what is other than in a snapshot: html and json only");
  return addFleetOptions(command).action((options: TopologyOptions) =>
    runSubcommand("topology", () => topology(options)),
  );
}

async function topology(options: TopologyOptions): Promise<number> {
  const { zone, switch: transits, compare: earlier } = options;
  const format = options.json === true ? "json" : options.format;
  if (earlier !== undefined && format !== "html" && format !== "json")
    throw new CommandError(
      "--compare needs --format html or json: `ovn-ic snapshot diff` tells the same in words",
    );
  if (format === "html" && process.stdout.isTTY)
    throw new CommandError("--format html is for browsers: write it to a file, as with `> topology.html`");
  const fleet = await readFleet(options, process.env);
  const all =
    earlier === undefined ? buildCheckedTopology(fleet) : await compareWithSnapshot(earlier, options, fleet);
  checkNames("zone", zone, all.zones);
  checkNames("transit switch or router", transits, all.transits);
  const wanted = filterTopology(all, {
    ...(zone === undefined ? {} : { zones: zone }),
    ...(transits === undefined ? {} : { transits }),
  });
  await PRINTERS[format](wanted);
  const unreachable = wanted.unavailable.filter((database) => database.zone === null);
  for (const { reason } of unreachable)
    writeEscaped(2, `ovn-ic topology: global databases: ${toPrintable(reason)}\n`);
  return unreachable.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown;
}

function buildCheckedTopology(fleet: FleetState): Topology {
  return buildTopology(fleet, runChecks(fleet, DOCTOR_CHECKS));
}

async function compareWithSnapshot(
  file: string,
  options: TopologyOptions,
  now: FleetState,
): Promise<Topology> {
  const before = await readFleet({ ...options, from: file }, process.env);
  return overlayTopologies(
    buildCheckedTopology(before),
    buildCheckedTopology(now),
    compareFleets(before, now),
  );
}

/** @throws CommandError for what there isn't. */
function checkNames(
  what: string,
  requested: readonly string[] | undefined,
  existing: readonly { readonly name: string }[],
): void {
  const names = existing.map(({ name }) => name);
  const unknown = requested?.find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const known = toPrintable(names.join(", ") || "none");
  throw new CommandError(`there is no ${what} ${toPrintable(unknown)}: there are ${known}`);
}

/** Each loads only what it takes: a layout engine, or a page. */
const PRINTERS: Readonly<Record<Format, (topology: Topology) => Promise<unknown>>> = {
  tree: async (all) => {
    const { renderTree } = await import("./tree.ts");
    return print(renderTree(all, await selectPalette(process.stdout, process.env)));
  },
  dot: async (all) => print((await import("./dot.ts")).renderDot(all)),
  mermaid: async (all) => print((await import("./mermaid.ts")).renderMermaid(all)),
  svg: async (all) => print(await (await import("./svg.ts")).renderSvg(all)),
  json: async (all) => printJson("topology", all),
  html: async (all) => print(await (await import("../shared/format/topology-html.ts")).renderHtml(all)),
};
