import { Command } from "commander";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, readSelected } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions, toDomainSelector } from "#commands/icctl/databases/scope-options";
import { reportUnreadableZones } from "#commands/icctl/databases/unreadable-zones";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, runSubcommand } from "#commands/shared/output";
import { toPrintable } from "#core/util/printable";
import { summarizeNames } from "#core/util/summarize-names";
import { needInterconnection } from "#deployment/reader/index";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import { listPeerZones } from "#deployment/state/deployment-state";
import { buildExport } from "#operations/manifest/export";
import { listExportedObjects } from "#operations/manifest/exported-tenants";

interface ExportOptions extends DeploymentOptions {
  readonly json?: boolean;
}

export function exportCommand(): Command {
  const command = new Command("export").option("--json", "Print JSON instead of YAML");
  return addDeploymentOptions(addScopeOptions(command)).action((options: ExportOptions) =>
    runSubcommand("export", () => runExport(options)),
  );
}

async function runExport(options: ExportOptions): Promise<number> {
  // A tenant's manifest depends on which rows other tenants share, so all routing domains are read.
  const deployment = await readSelected(options, needInterconnection(toDomainSelector(options)));
  const selector = toDomainSelector(options);
  const { manifest, secrets } = buildExport(deployment, selector);
  if (options.json === true) writeEscaped(1, `${JSON.stringify(manifest, null, 2)}\n`);
  else {
    const { toYaml } = await import("./format.ts");
    writeEscaped(1, toYaml(manifest));
  }
  for (const path of secrets)
    writeEscaped(
      2,
      `ovn-icctl export: the manifest omits the secret ${toPrintable(path)}; apply keeps its value\n`,
    );
  const { zones, dumps } =
    selector === null
      ? deployment
      : markIgnoredZones(deployment, listExportedObjects(deployment, selector).parts);
  const peers = listPeerZones(deployment);
  for (const names of summarizeNames("peer", peers))
    writeEscaped(2, `ovn-icctl export: the manifest omits ${toPrintable(names)}; apply it with --zone\n`);
  const unread = [...zones.values()]
    .filter((zone) => (zone.kind === "unread" || zone.kind === "peer") && !peers.includes(zone.name))
    .map(({ name }) => name);
  if (unread.length > 0)
    writeEscaped(
      2,
      `ovn-icctl export: incomplete manifest: cannot read the databases of ${unread.join(", ")}\n`,
    );
  return reportUnreadableZones("export", dumps, unread.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown);
}
