import { Command, Option } from "commander";
import { compareDeployments } from "#analysis/events/index";
import type { Topology } from "#analysis/topology/index";
import { buildTopology, filterTopology, overlayTopologies } from "#analysis/topology/index";
import { selectPalette } from "#commands/shared/colors";
import { CommandError } from "#commands/shared/index";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import { suggestCommand } from "#core/util/suggested-commands";
import { EVERYTHING } from "#deployment/reader/index";
import { selectDomainsInBoth } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentOptions } from "../shared/databases/read-deployment.ts";
import { addDeploymentOptions, needComparison, readSelected } from "../shared/databases/read-deployment.ts";
import { addScopeOptions, toDomainSelector } from "../shared/databases/scope-options.ts";
import { reportUnreadableDatabases } from "../shared/databases/unreadable-zones.ts";
import { diagnoseWithMutes } from "../shared/mute-file.ts";

const FORMATS = ["tree", "dot", "mermaid", "svg", "html"] as const;
type Format = (typeof FORMATS)[number] | "json";

interface TopologyOptions extends DeploymentOptions {
  readonly format: Format;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly zone?: readonly string[];
  readonly compare?: string;
}

export function topologyCommand(): Command {
  const command = new Command("topology")
    .addOption(new Option("--format <FORMAT>", "Output format").choices(FORMATS).default("tree"))
    .option("-v, --verbose", "Show every transit switch and router in the tree, even if there are many")
    .addOption(new Option("--json", "Print JSON").conflicts("format"))
    .addOption(zoneOption("Only transit switches and routers attached to these zones"))
    .option("--compare <FILE>", "Highlight changes since a snapshot (with --format html or --json)");
  return addDeploymentOptions(addScopeOptions(command)).action((options: TopologyOptions) =>
    runSubcommand("topology", () => topology(options)),
  );
}

async function topology(options: TopologyOptions): Promise<number> {
  const { zone, compare: earlier } = options;
  const format = options.json === true ? "json" : options.format;
  if (earlier !== undefined && format !== "html" && format !== "json")
    throw new CommandError("--compare requires --format html or --json", {
      hints: ["use `ovn-icctl snapshot diff` for text output"],
    });
  if (format === "html" && process.stdout.isTTY)
    throw new CommandError("refusing to print HTML to a terminal", {
      hints: ["redirect the output, e.g. `> topology.html`"],
    });
  const { before, now: deployment } =
    earlier === undefined
      ? { before: null, now: await readSelected(options) }
      : await readDeploymentPair(earlier, options);
  const current = buildCheckedTopology(deployment, options);
  const all =
    before === null
      ? current
      : overlayTopologies(
          buildCheckedTopology(before, options),
          current,
          compareDeployments(before, deployment),
        );
  requireKnownNames(
    "zone",
    zone,
    all.zones.map(({ name }) => name),
  );
  const wanted = zone === undefined ? all : filterTopology(all, zone);
  await PRINTERS[format](wanted, options);
  return reportUnreadableDatabases("topology", deployment.dumps, EXIT_STATUS.ok);
}

function buildCheckedTopology(deployment: DeploymentState, { config }: DeploymentOptions): Topology {
  return buildTopology(deployment, diagnoseWithMutes(deployment, config).diagnosis);
}

/** Reads a snapshot and the current state, both restricted to the same routing domains. */
async function readDeploymentPair(file: string, options: TopologyOptions) {
  const before = await readSelected({ ...options, from: [file] }, EVERYTHING);
  const now = await readSelected(options, needComparison(options, before));
  // Every port and route would otherwise appear as added or removed.
  if (![before, now].every((state) => state.isAvailable("icNb") && state.isAvailable("icSb")))
    throw new CommandError("cannot compare the topologies: both states must have the IC databases", {
      hints: [`compare the other databases with ${suggestCommand("snapshot", "diff", file)}`],
    });
  return selectDomainsInBoth({ before, now }, toDomainSelector(options));
}

/** Renderers are loaded on demand, because the layout engine and the web UI are large. */
const PRINTERS: Readonly<Record<Format, (topology: Topology, options: TopologyOptions) => Promise<unknown>>> =
  {
    tree: async (all, options) => {
      const { renderTree } = await import("./tree.ts");
      return print(renderTree(all, await selectPalette(process.stdout, process.env), options));
    },
    dot: async (all) => print((await import("./dot.ts")).renderDot(all)),
    mermaid: async (all) => print((await import("./mermaid.ts")).renderMermaid(all)),
    svg: async (all) => print(await (await import("./svg.ts")).renderSvg(all)),
    json: async (all) => printJson("topology", all),
    html: async (all) => print(await (await import("../shared/format/topology-html.ts")).renderHtml(all)),
  };
