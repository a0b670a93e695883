import { Command } from "commander";
import { zoneOption } from "#commands/shared/names";
import { runSubcommand } from "#commands/shared/output";
import { applyManifest } from "#operations/manifest/index";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runInSession } from "../shared/change/run-change.ts";

interface ApplyOptions extends WriteOptions {
  readonly zone?: readonly string[];
  readonly prune?: boolean;
  readonly adopt?: boolean;
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .argument("<MANIFEST...>", "Manifests in YAML or JSON, directories of them, or - for standard input")
    .addOption(zoneOption("Apply only the part of these zones"))
    .option("--prune", "Delete previously applied objects that are no longer in the manifest")
    .option("--adopt", "Take ownership of existing objects that the manifest lists");
  return addWriteOptions(command).action((files: string[], options: ApplyOptions) =>
    runSubcommand("apply", () => runApply(files, options)),
  );
}

async function runApply(paths: readonly string[], options: ApplyOptions): Promise<number> {
  const { readManifests } = await import("./read-manifest.ts");
  const { manifests, ...sourceOptions } = await readManifests(paths);
  const { zone: zones, prune, adopt } = options;
  return runInSession("apply", options, (session, run) =>
    applyManifest(session, manifests, { ...run, ...sourceOptions, zones, prune, adopt }),
  );
}
