// `ovn-ic export`: prints the current configuration as a manifest for `ovn-ic apply`.

import { Command } from "commander";
import { exportManifest } from "#core/admin/manifest/index";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS, print, runSubcommand } from "../shared/output.ts";

interface ExportOptions extends FleetOptions {
  readonly json?: boolean;
}

export function exportCommand(): Command {
  const command = new Command("export").option("--json", "JSON instead of YAML");
  return addFleetOptions(command).action((options: ExportOptions) =>
    runSubcommand("export", () => runExport(options)),
  );
}

async function runExport(options: ExportOptions): Promise<number> {
  const fleet = await readFleet(options, process.env);
  // `apply --prune` would take what is missing for what isn't wanted.
  if (!fleet.isAvailable("icNb"))
    throw new CommandError("OVN_IC_Northbound can't be read: see ovn-ic status");
  const manifest = exportManifest(fleet);
  if (options.json === true) print(`${JSON.stringify(manifest, null, 2)}\n`);
  else {
    const { toYaml } = await import("./format.ts");
    print(toYaml(manifest));
  }
  const unread = [...fleet.zones.values()].filter(({ view }) => view === null).map(({ name }) => name);
  if (unread.length > 0)
    writeEscaped(2, `ovn-ic export: without ${unread.join(", ")}, whose databases were not read\n`);
  return unread.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown;
}
