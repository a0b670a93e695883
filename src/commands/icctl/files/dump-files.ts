import { CommandError, writeEscaped } from "#commands/shared/index";
import { addClosingNote, markIncomplete } from "#commands/shared/output";
import { DATABASE_LABELS } from "#core/model/index";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { getOrCreate } from "#core/util/maps";
import { toPrintable } from "#core/util/printable";
import { isMonitorUrl } from "#core/util/suggested-commands";
import type { StoredSource } from "#deployment/reader/index";
import { isDatabasePath, readDatabaseFiles } from "#deployment/reader/index";
import { combineDumps, haveSameIcRows, isSameDeployment } from "#deployment/state/combine-dumps";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";
import { SnapshotError } from "#deployment/state/dump-codec";
import type { IncrementalLoader } from "#deployment/state/incremental-loader";
import { parseSnapshot, requireSnapshotStart, SNAPSHOT_START_BYTES } from "#deployment/state/snapshot";
import { nameInputFile, readInputBytes, STANDARD_STREAM } from "./files.ts";

/**
 * Reads the dumps in a snapshot file.
 *
 * @param loader takes rows during parsing; those rows are missing from the result
 * @throws CommandError
 */
export async function readSnapshotFile(file: string, loader?: IncrementalLoader): Promise<DeploymentDumps> {
  const bytes = await readSnapshotBytes(file);
  try {
    return (await parseSnapshot(bytes, loader?.takeRows)).dumps;
  } catch (error) {
    const isFileError = error instanceof SnapshotError || (error instanceof Error && "code" in error);
    throw isFileError ? createSnapshotFileError(file, error) : error;
  }
}

/** Reads a snapshot file, or standard input for "-". Any other file is refused after its first bytes. @throws CommandError */
export async function readSnapshotBytes(file: string): Promise<Buffer> {
  if (file === STANDARD_STREAM && process.stdin.isTTY)
    throw new CommandError("cannot read a snapshot from a terminal", {
      hints: ["pipe the snapshot into the command, or name its file instead of -"],
    });
  let start = Buffer.alloc(0);
  return readInputBytes(file, INPUT_LIMITS.snapshot, (chunk) => {
    if (start.length >= SNAPSHOT_START_BYTES) return;
    start = Buffer.concat([start, chunk]);
    try {
      if (start.length >= SNAPSHOT_START_BYTES) requireSnapshotStart(start);
    } catch (error) {
      throw error instanceof SnapshotError ? createSnapshotFileError(file, error) : error;
    }
  });
}

/** Checks whether an argument names an OVSDB file or a directory. Standard input can hold only a snapshot. */
export async function isDatabaseArgument(path: string): Promise<boolean> {
  return path !== STANDARD_STREAM && isDatabasePath(path);
}

const ARCHIVE_SUFFIX = /\.(tar|tgz|gz|xz|bz2|zst|zip)$/;

export function createSnapshotFileError(file: string, { message }: Error): CommandError {
  const hints = ARCHIVE_SUFFIX.test(file) ? ["if this archive contains OVSDB files, unpack it first"] : [];
  if (file === STANDARD_STREAM) hints.push("pipe the snapshot unchanged; pass an OVSDB file by its name");
  return new CommandError(`${nameInputFile(file)}: ${message}`, { hints });
}

/**
 * Reads either snapshots, or OVSDB files and directories that hold them.
 *
 * @param verbose whether to print the time of each OVSDB file
 * @throws CommandError, or an error of `readDatabaseFiles`
 */
async function readDumpFiles(
  paths: readonly string[],
  verbose: boolean,
  loader?: IncrementalLoader,
): Promise<DeploymentDumps> {
  if (paths.some(isMonitorUrl))
    throw new CommandError(
      "cannot read rows from a URL: a monitor serves only the results of status and doctor",
      {
        hints: ["read the databases or a snapshot instead"],
      },
    );
  const isDatabase = await Promise.all(paths.map(isDatabaseArgument));
  if (!isDatabase.includes(true)) return combineSnapshots(paths, loader);
  const other = paths.find((_, i) => !isDatabase[i]);
  if (other !== undefined) {
    // Read the file first, so that an unreadable or invalid file causes a more specific error.
    await readSnapshotFile(other);
    throw new CommandError(`cannot combine the snapshot ${other} with OVSDB files`, {
      hints: ["pass only snapshots, or only OVSDB files"],
    });
  }
  const dumps = await readOvsdbFiles(paths);
  addClosingNote([summarizeFileTimes(dumps), ...(verbose ? listFileTimes(dumps) : [])].join("\n  "));
  return dumps;
}

const sources = new WeakMap<readonly string[], Promise<StoredSource>>();

/**
 * Like `readDumpFiles`, but returns the first result for the same array of paths. A command can need its rows
 * several times, and a pipe can be read only once.
 *
 * @param loader used only by the first call. The result names it, because its rows are missing from the dumps.
 */
export function readFilesOnce(
  paths: readonly string[],
  verbose: boolean,
  loader?: IncrementalLoader,
): Promise<StoredSource> {
  return getOrCreate(sources, paths, async () => ({
    dumps: await readDumpFiles(paths, verbose, loader),
    loader,
  }));
}

/** Like `readDatabaseFiles`, but reports the warnings and substitutions with the result of the command. */
export async function readOvsdbFiles(paths: readonly string[]): Promise<DeploymentDumps> {
  const { dumps, warnings, substitutions } = await readDatabaseFiles(paths);
  for (const warning of warnings) addClosingNote(`warning: ${toPrintable(warning)}`);
  for (const { backup, original } of substitutions)
    markIncomplete(toPrintable(`using the backup ${backup}, because ${original} cannot be read`));
  return dumps;
}

/** Returns a printable line for each database file, with the time of its last record. */
export function listFileTimes(dumps: DeploymentDumps): string[] {
  return [...iterateDumps(dumps)].map(([zone, { database, remote, file }]) => {
    const name = DATABASE_LABELS[database] + (zone === null ? "" : ` of ${zone}`);
    return toPrintable(`${remote}: ${name}, last record ${file?.lastRecordTime ?? "has no time"}`);
  });
}

function summarizeFileTimes(dumps: DeploymentDumps): string {
  const times = [...iterateDumps(dumps)].map(([, { timestamp }]) => timestamp).sort();
  return `note: the files date from ${[...new Set([times[0], times.at(-1)])].join(" to ")}`;
}

/** Like `readSnapshotFile`, but combines the snapshots of several zones. */
async function combineSnapshots(
  [first = "", ...others]: readonly string[],
  loader?: IncrementalLoader,
): Promise<DeploymentDumps> {
  // A loader removes the rows from the dump. Use it only for a single file, because several files are
  // compared by their rows.
  const original = await readSnapshotFile(first, others.length === 0 ? loader : undefined);
  let combined = original;
  for (const file of others) {
    const dumps = await readSnapshotFile(file);
    const names = toPrintable(`${first} and ${file}`);
    if (!isSameDeployment(original, dumps))
      throw new CommandError(`cannot combine ${names}: they have no IC database in common`, {
        hints: ["pass only snapshots of one deployment"],
      });
    if (!haveSameIcRows(original, dumps))
      writeEscaped(2, `ovn-icctl: warning: the IC rows of ${names} differ; using the later ones\n`);
    combined = combineDumps(combined, dumps);
  }
  return combined;
}
