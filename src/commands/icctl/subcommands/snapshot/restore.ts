import { Command } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addLiveWriteOptions } from "#commands/icctl/change/options";
import { runInSession } from "#commands/icctl/change/run-change";
import { isDatabaseArgument, readSnapshotFile } from "#commands/icctl/files/dump-files";
import { CommandError } from "#commands/shared/index";
import { collectNames } from "#commands/shared/names";
import { runSubcommand } from "#commands/shared/output";
import { IC_DATABASES } from "#core/model/index";
import { DatabaseReadError, listErrorChain } from "#core/util/connection-failures";
import { getDefaultSocket } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";
import { prepareRestore, restoreSnapshot } from "#operations/snapshot/restore-snapshot";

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
  return addLiveWriteOptions(command).action((file: string, options: RestoreCommandOptions) =>
    runSubcommand("snapshot restore", () => runRestore(file, options)),
  );
}

async function runRestore(file: string, options: RestoreCommandOptions): Promise<number> {
  const { table: only, except } = options;
  if (await isDatabaseArgument(file))
    throw new CommandError(`cannot restore ${file}: it is an OVSDB file or a directory, not a snapshot`, {
      hints: [
        "restore a backup with ovsdb-client restore REMOTE <FILE",
        "convert a clustered file first, with ovsdb-tool cluster-to-standalone",
      ],
    });
  const restore = prepareRestore(await readSnapshotFile(file), { name: file, only, except });
  return runInSession("snapshot restore", options, (session, run) =>
    restoreSnapshot(session, restore, run),
  ).catch(suggestLocalSockets);
}

/** Adds a hint to a connection error. The listeners are Connection rows, which are lost with the data. */
export function suggestLocalSockets(error: unknown): never {
  if (!(error instanceof ProblemError)) throw error;
  // Add the hint only if a database could not be read. The servers of a cluster that is split or lacks a
  // quorum do respond, so they have listeners.
  const failure = listErrorChain(error).find((link) => link instanceof DatabaseReadError);
  if (failure?.kind !== "unreachable") throw error;
  // A firewall can drop the connection attempts to a closed port.
  if (error.code !== "unreachable" && error.code !== "timeout") throw error;
  const [nb, sb] = IC_DATABASES.map((database) => getDefaultSocket(database, process.env));
  const hint =
    "empty servers have no listeners; run the command on the server (in a cluster, on the leader of IC-NB) " +
    `with --ic-nb-db=unix:${nb} --ic-sb-db=unix:${sb}`;
  throw new ProblemError(error.message, { code: error.code, cause: error, hints: [...error.hints, hint] });
}
