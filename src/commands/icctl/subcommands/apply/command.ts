import { Command, Option } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addWriteOptions } from "#commands/icctl/change/options";
import { runOperation } from "#commands/icctl/change/run-change";
import { withChangeSession } from "#commands/icctl/change/with-session";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, print, runSubcommand } from "#commands/shared/output";
import { formatCountedNoun } from "#core/util/counted-noun";
import { applyManifest } from "#operations/manifest/index";

interface ApplyOptions extends WriteOptions {
  readonly zone?: readonly string[];
  readonly prune?: boolean;
  readonly adopt?: boolean;
  readonly delete?: boolean;
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .argument("<MANIFEST...>", "Manifests in YAML or JSON, directories of them, or - for standard input")
    .addOption(zoneOption("Apply only the parts for these zones"))
    .option("--prune", "Delete previously applied objects that are no longer in the manifest")
    .option("--adopt", "Take ownership of existing objects that the manifest lists")
    .addOption(new Option("--delete", "Remove everything that the manifest owns").conflicts("adopt"));
  return addWriteOptions(command).action((files: string[], options: ApplyOptions) =>
    runSubcommand("apply", () => runApply(files, options)),
  );
}

async function runApply(paths: readonly string[], options: ApplyOptions): Promise<number> {
  const { readManifests } = await import("./read-manifest.ts");
  const { manifests, ...sourceOptions } = await readManifests(paths, options.delete);
  const { zone: zones, prune, adopt } = options;
  return withChangeSession(options, async (session, ctlTargets) => {
    const { result, exitStatus } = await runOperation("apply", { ...options, ctlTargets }, (run) =>
      applyManifest(session, manifests, {
        ...run,
        ...sourceOptions,
        ...(zones && { zones }),
        ...(options.delete && { delete: true }),
        prune,
        adopt,
      }),
    );
    const { drift } = result;
    if (drift.length > 0 && options.json !== true)
      print(`Drift: ${formatCountedNoun(drift.length, "difference")} that apply does not change.\n`);
    // The plan does not change the drift, but the databases still differ from the files.
    return options.dryRun && prune && drift.length > 0 ? EXIT_STATUS.findings : exitStatus;
  });
}
