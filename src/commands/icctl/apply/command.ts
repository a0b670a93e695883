import { Command } from "commander";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, runSubcommand } from "#commands/shared/output";
import { applyManifest } from "#operations/manifest/index";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runOperation } from "../shared/change/run-change.ts";
import { withChangeSession } from "../shared/change/with-session.ts";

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
  return withChangeSession(options, async (session) => {
    const { result, exitStatus } = await runOperation("apply", options, (run) =>
      applyManifest(session, manifests, { ...run, ...sourceOptions, ...(zones && { zones }), prune, adopt }),
    );
    // The objects of a deleted file are drift, although the plan does not delete them.
    return options.dryRun && prune && result.otherOwners.length > 0 ? EXIT_STATUS.findings : exitStatus;
  });
}
