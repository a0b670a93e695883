import { Command } from "commander";
import { exportManifest } from "#core/operations/manifest/export";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { addScopeOptions, toDomainSelector } from "../shared/databases/scope-options.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";

interface ExportOptions extends FleetOptions {
  readonly json?: boolean;
}

export function exportCommand(): Command {
  const command = new Command("export").option("--json", "Print JSON instead of YAML");
  return addFleetOptions(addScopeOptions(command)).action((options: ExportOptions) =>
    runSubcommand("export", () => runExport(options)),
  );
}

async function runExport(options: ExportOptions): Promise<number> {
  // A tenant's manifest depends on which rows other tenants share, so all routing domains are read.
  const { switch: _switches, router: _routers, ...unscoped } = options;
  const fleet = await readFleet(unscoped, process.env);
  const manifest = exportManifest(fleet, toDomainSelector(options));
  if (options.json === true) writeEscaped(1, `${JSON.stringify(manifest, null, 2)}\n`);
  else {
    const { toYaml } = await import("./format.ts");
    writeEscaped(1, toYaml(manifest));
  }
  const unread = [...fleet.zones.values()].filter(({ view }) => view === null).map(({ name }) => name);
  if (unread.length > 0)
    writeEscaped(
      2,
      `ovn-icctl export: incomplete manifest: cannot read the databases of ${unread.join(", ")}\n`,
    );
  return reportUnreadableZones(
    "export",
    fleet.dumps,
    unread.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown,
  );
}
