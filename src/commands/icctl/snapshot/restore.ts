import { Command } from "commander";
import { collectNames } from "#commands/shared/names";
import { runSubcommand } from "#commands/shared/output";
import { prepareRestore, restoreSnapshot } from "#operations/snapshot/restore-snapshot";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runInSession } from "../shared/change/run-change.ts";
import { readDumpFile } from "../shared/databases/dump-files.ts";

interface RestoreCommandOptions extends WriteOptions {
  readonly table?: readonly string[];
  readonly except?: readonly string[];
}

export function restoreCommand(): Command {
  const command = new Command("restore")
    .description("Restore the IC databases from a snapshot")
    .argument("<FILE>", "Snapshot file")
    .option("--table <TABLES>", "Restore only these tables; repeatable, comma-separated", collectNames)
    .option("--except <ZONES>", "Do not restore these zones; repeatable, comma-separated", collectNames);
  return addWriteOptions(command).action((file: string, options: RestoreCommandOptions) =>
    runSubcommand("snapshot restore", () => runRestore(file, options)),
  );
}

async function runRestore(file: string, options: RestoreCommandOptions): Promise<number> {
  const { table: only, except } = options;
  const restore = prepareRestore(await readDumpFile(file), { name: file, only, except });
  return runInSession("snapshot restore", options, (session, run) => restoreSnapshot(session, restore, run));
}
