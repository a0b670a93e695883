import { Command } from "commander";
import { applyManifest } from "#core/operations/manifest/index";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runOperation } from "../shared/change/run-change.ts";
import { withChangeSession } from "../shared/change/with-session.ts";
import { collectNames } from "../shared/names.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";

interface ApplyOptions extends WriteOptions {
  readonly zone?: readonly string[];
  readonly prune?: boolean;
  readonly adopt?: boolean;
  readonly check?: boolean;
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .argument("<MANIFEST...>", "Manifests in YAML or JSON, directories of them, or - for standard input")
    .option("--zone <ZONES>", "Apply only the part of these zones; repeatable, comma-separated", collectNames)
    .option("--prune", "Delete previously applied objects that are no longer in the manifest")
    .option("--adopt", "Take ownership of existing objects that the manifest lists")
    .option("--check", "Like --dry-run, but print nothing if the databases match the manifest");
  return addWriteOptions(command).action((files: string[], options: ApplyOptions) =>
    runSubcommand("apply", () => runApply(files, options)),
  );
}

async function runApply(paths: readonly string[], options: ApplyOptions): Promise<number> {
  const { readManifests } = await import("./read-manifest.ts");
  const { manifests, ...sourceOptions } = await readManifests(paths);
  const { prune, adopt, check = false } = options;
  const runOptions = check ? { ...options, dryRun: true, omit: "unchanged" as const } : options;
  return withChangeSession(options, async (session) => {
    const { result, exitStatus } = await runOperation("apply", runOptions, (run) =>
      applyManifest(session, manifests, {
        ...run,
        ...sourceOptions,
        zones: options.zone,
        prune,
        adopt,
        reportUnmanaged: check,
        reportUnowned: !check,
      }),
    );
    return check && result.hasObsoleteObjects ? EXIT_STATUS.findings : exitStatus;
  });
}
