import { Command, Option } from "commander";
import type { Topology } from "#analysis/topology/index";
import { buildTopology } from "#analysis/topology/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, readSelected } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions } from "#commands/icctl/databases/scope-options";
import { reportUnreadableDatabases } from "#commands/icctl/databases/unreadable-zones";
import { diagnoseWithMutes } from "#commands/icctl/files/mute-file";
import { selectPalette } from "#commands/shared/colors";
import { CommandError } from "#commands/shared/index";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import { addOwners } from "#operations/inventory/topology-owners";
import { buildRenderGraph } from "./graph.ts";

const FORMATS = ["tree", "dot", "mermaid", "svg", "html"] as const;
type Format = (typeof FORMATS)[number] | "json";

interface TopologyOptions extends DeploymentOptions {
  readonly format: Format;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly zone?: readonly string[];
}

export function topologyCommand(): Command {
  const command = new Command("topology")
    .addOption(new Option("--format <FORMAT>", "Output format").choices(FORMATS).default("tree"))
    .option("-v, --verbose", "Show every transit switch and router in the tree, even if there are many")
    .addOption(new Option("--json", "Print JSON").conflicts("format"))
    .addOption(zoneOption("Only transit switches and routers attached to these zones"));
  return addDeploymentOptions(addScopeOptions(command)).action((options: TopologyOptions) =>
    runSubcommand("topology", () => topology(options)),
  );
}

async function topology(options: TopologyOptions): Promise<number> {
  const { zone } = options;
  const format = options.json === true ? "json" : options.format;
  if (format === "html" && process.stdout.isTTY)
    throw new CommandError("refusing to print HTML to a terminal", {
      hints: ["redirect the output, e.g. `> topology.html`"],
    });
  const deployment = await readSelected(options);
  requireKnownNames("zone", zone, deployment.zones.keys());
  const { diagnosis, mutedFindings } = diagnoseWithMutes(deployment, options.config);
  const shown = buildTopology(deployment, diagnosis, zone, mutedFindings);
  await PRINTERS[format](addOwners(deployment, shown), options);
  return reportUnreadableDatabases("topology", deployment.dumps, EXIT_STATUS.ok);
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
    svg: async (all) => print(await (await import("./svg.ts")).renderSvg(buildRenderGraph(all))),
    json: async (all) => printJson("topology", all),
    html: async (all) => print(await (await import("#commands/icctl/format/topology-html")).renderHtml(all)),
  };
