import { Command, Option } from "commander";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, readSelected } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions, toDomainSelector } from "#commands/icctl/databases/scope-options";
import { reportUnreadableZones } from "#commands/icctl/databases/unreadable-zones";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, print, runSubcommand } from "#commands/shared/output";
import { toPrintable } from "#core/util/printable";
import { summarizeNames } from "#core/util/summarize-names";
import { needInterconnection } from "#deployment/reader/index";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listPeerZones } from "#deployment/state/deployment-state";
import { buildExport, listUnreadZones } from "#operations/manifest/export";
import { buildExports } from "#operations/manifest/export-manifests";
import { listExportedObjects } from "#operations/manifest/exported-tenants";

interface ExportOptions extends DeploymentOptions {
  readonly json?: boolean;
  readonly outDir?: string;
}

export function exportCommand(): Command {
  const outDir = new Option("--out-dir <DIR>", "Write one manifest for each tenant and each hub to DIR");
  const command = new Command("export")
    .option("--json", "Print JSON instead of YAML")
    .addOption(outDir.conflicts(["json", "switch", "router"]));
  return addDeploymentOptions(addScopeOptions(command)).action((options: ExportOptions) =>
    runSubcommand("export", () => runExport(options)),
  );
}

async function runExport(options: ExportOptions): Promise<number> {
  const selector = toDomainSelector(options);
  // A tenant's manifest depends on which rows other tenants share, so all routing domains are read.
  const deployment = await readSelected(options, needInterconnection(selector));
  if (options.outDir !== undefined) return exportDirectory(deployment, options.outDir);
  const { manifest, secrets } = buildExport(deployment, selector);
  if (options.json === true) writeEscaped(1, `${JSON.stringify(manifest, null, 2)}\n`);
  else {
    const { toYaml } = await import("./format.ts");
    writeEscaped(1, toYaml(manifest));
  }
  reportOmissions(deployment, secrets);
  const selected =
    selector === null
      ? deployment
      : markIgnoredZones(deployment, listExportedObjects(deployment, selector).parts);
  const unread = listUnreadZones(selected);
  if (unread.length > 0)
    writeEscaped(
      2,
      `ovn-icctl export: incomplete manifest: cannot read the databases of ${unread.join(", ")}\n`,
    );
  return reportUnreadableZones(
    "export",
    selected.dumps,
    unread.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown,
  );
}

async function exportDirectory(deployment: DeploymentState, directory: string): Promise<number> {
  const { manifests, secrets } = buildExports(deployment);
  const { writeManifestFiles } = await import("./manifest-files.ts");
  print(
    writeManifestFiles(directory, manifests)
      .map((file) => `${toPrintable(file)}\n`)
      .join(""),
  );
  reportOmissions(deployment, secrets);
  return reportUnreadableZones("export", deployment.dumps, EXIT_STATUS.ok);
}

function reportOmissions(deployment: DeploymentState, secrets: readonly string[]): void {
  for (const path of secrets)
    writeEscaped(
      2,
      `ovn-icctl export: the manifest omits the secret ${toPrintable(path)}; apply keeps its value\n`,
    );
  for (const names of summarizeNames("peer", listPeerZones(deployment)))
    writeEscaped(2, `ovn-icctl export: the manifest omits ${toPrintable(names)}; apply it with --zone\n`);
}
