/** Reads the state of a deployment from OVSDB files, without a server. */

import { stat } from "node:fs/promises";
import type { DatabaseFile } from "ovsdb-client-ts";
import { OvsdbError, readDatabaseFile } from "ovsdb-client-ts";
import { assessDatabase } from "#core/connection/database-liveness";
import type { DatabaseName } from "#core/model/index";
import { DATABASE_LABELS, SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import { is, requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { ProblemError } from "#core/util/problem";
import { describeErrno } from "#core/util/system-error";
import { createAbsentDatabase } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";
import type { Candidate } from "./candidates.ts";
import { findDatabaseFiles, getOriginalPath, selectNewest, selectNewestCopy } from "./candidates.ts";
import { describeUntestedZone, pairZoneFiles } from "./zone-files.ts";

/** The result of `readDatabaseFiles`. */
export interface DatabaseFileSet {
  /** The `remote` of each dump is the path of its file. */
  readonly dumps: DeploymentDumps;
  /** One message for each file or directory that was not used completely. */
  readonly warnings: readonly string[];
  /** The backups that were used because their originals are unusable. `dumps` may then be outdated. */
  readonly substitutions: readonly { readonly backup: string; readonly original: string }[];
}

interface UsableFile extends Candidate {
  /** The warnings that apply if the file is used. */
  readonly omissions: readonly string[];
}

/**
 * Reads the output of `ovsdb-client backup`, and copies of standalone or clustered database files (ovsdb(5)). A database
 * is recognized by its schema, and its newest usable file is used. One that no file contains is marked as absent, and no
 * process counts as tested.
 *
 * @param paths files and directories. A directory is searched recursively, and its other files are skipped.
 * @throws ProblemError with the code `invalid-snapshot` if a path contains no OVN database, if the files belong to
 *   different deployments, or if a file in `paths` is unreadable or is damaged before its last record
 * @example const deployment = new DeploymentState((await readDatabaseFiles(["backups"])).dumps);
 */
export async function readDatabaseFiles(paths: readonly string[]): Promise<DatabaseFileSet> {
  requireArguments(arguments, { paths: is.required(is.strings) });
  const unusable = new Map<string, string>();
  const files: UsableFile[] = [];
  for (const path of paths) for (const file of await readUsableFiles(path, unusable)) files.push(file);
  const dumps = assembleDumps(selectAmongBackups(files, unusable));
  const used = new Set([...iterateDumps(dumps)].map(([, { remote }]) => remote));
  const warnings = files.flatMap(({ dump: { remote }, omissions }) =>
    used.has(remote) ? omissions : `${remote}: another file of this database is at least as new; skipped`,
  );
  return {
    dumps,
    warnings: [...[...unusable.values()].map((message) => `${message}; skipped`), ...warnings],
    substitutions: [...used]
      .map((backup) => ({ backup, original: getOriginalPath(backup) }))
      .filter(({ original }) => unusable.has(original)),
  };
}

/** @param unusable receives a message for the path of each skipped file that could be an OVN database */
async function readUsableFiles(given: string, unusable: Map<string, string>): Promise<UsableFile[]> {
  const files: UsableFile[] = [];
  for (const path of await findDatabaseFiles(given, unusable)) {
    try {
      const file = await readFile(path);
      const database = findDatabaseName(file.name);
      if (database === undefined) continue;
      if (hasLostAllRows(file)) unusable.set(path, `${path}: the only record with rows is incomplete`);
      else if (path !== given && isEmptyBackup(path, file))
        unusable.set(path, `${path}: the backup is empty`);
      else files.push(await toUsableFile(database, path, file));
    } catch (error) {
      if (path === given || !(error instanceof ProblemError)) throw error;
      unusable.set(path, error.message);
    }
  }
  if (files.length > 0) return files;
  throw new ProblemError(`${given}: contains no readable NB, SB, IC-NB or IC-SB database`, {
    code: "invalid-snapshot",
    hints: [
      ...unusable.values(),
      "check the permissions, and unpack compressed files; name a snapshot itself, not its directory",
    ],
  });
}

/** Keeps the newest of each file and its backups. Their rows can be unrelated, because a database can be recreated. */
function selectAmongBackups(files: readonly Candidate[], unusable: ReadonlyMap<string, string>): Candidate[] {
  const paths = new Set([...unusable.keys(), ...files.map(({ dump }) => dump.remote)]);
  const byOriginal = groupByKeys(files, ({ dump: { remote } }) => [
    paths.has(getOriginalPath(remote)) ? getOriginalPath(remote) : remote,
  ]);
  return [...byOriginal.values()].flatMap((own) => selectNewest(own) ?? []);
}

async function readFile(path: string): Promise<DatabaseFile> {
  try {
    return await readDatabaseFile(path, { keepTable });
  } catch (cause) {
    if (cause instanceof OvsdbError)
      throw new ProblemError(cause.message, { code: "invalid-snapshot", cause });
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new ProblemError(`${path}: could not be read (${describeErrno(cause)})`, {
      code: "invalid-snapshot",
      cause,
    });
  }
}

function findDatabaseName(schemaName: string): DatabaseName | undefined {
  return DATABASE_NAMES.find((database) => SCHEMAS[database].name === schemaName);
}

/** Keeps the same tables as a snapshot. Most of an SB file consists of logical flows, which no analysis uses. */
function keepTable(table: string, schemaName: string): boolean {
  const database = findDatabaseName(schemaName);
  if (database === undefined) return false;
  if (database === "icNb" || database === "icSb") return true;
  return Object.hasOwn(SCHEMAS[database].tables, table) && !SERVER_CONFIG_TABLES.has(table);
}

async function toUsableFile(database: DatabaseName, path: string, file: DatabaseFile): Promise<UsableFile> {
  const { schema, tables, lastRecordTime, clusterId, commitIndex } = file;
  const timestamp = (lastRecordTime ?? (await stat(path)).mtime).toISOString();
  const origin = { lastRecordTime: lastRecordTime === null ? null : timestamp };
  const dump = { database, remote: path, timestamp, schema, server: null, file: origin, tables };
  const [global] = Object.entries(tables).flatMap(([name, rows]) => (isGlobalTable(name) ? rows : []));
  const omissions = [...listOmissions(file)].map((omission) => `${path}: ${omission}`);
  return { dump, globalId: global && JSON.stringify(global._uuid), clusterId, commitIndex, omissions };
}

const isGlobalTable = (name: string) => name.endsWith("_Global");

/** An empty file that is not a backup is usable, because it shows that the database was reset. */
function isEmptyBackup(path: string, { tables }: DatabaseFile): boolean {
  const filled = Object.keys(tables).filter(
    (name) => tables[name]?.length && !SERVER_CONFIG_TABLES.has(name),
  );
  return getOriginalPath(path) !== path && filled.every(isGlobalTable);
}

/** A backup has all rows in one record. The state before that record would look like a database that was reset. */
function hasLostAllRows({ tables, truncatedAt }: DatabaseFile): boolean {
  return truncatedAt !== null && Object.values(tables).every((rows) => rows.length === 0);
}

function* listOmissions({ truncatedAt, uncommittedEntries }: DatabaseFile): Generator<string> {
  if (truncatedAt !== null)
    yield `the last record, at offset ${truncatedAt}, is incomplete; using the state before it`;
  if (uncommittedEntries > 0)
    yield `ignoring ${formatCountedNoun(uncommittedEntries, "log entry", "log entries")} that the file does not mark as committed`;
}

function assembleDumps(found: readonly Candidate[]): DeploymentDumps {
  const list = (wanted: DatabaseName) => found.filter(({ dump }) => dump.database === wanted);
  const select = (database: DatabaseName) =>
    selectNewestCopy(list(database), DATABASE_LABELS[database])?.dump ?? createAbsentDatabase(database);
  const zones = pairZoneFiles(list("nb"), list("sb"));
  const notProbed = assessDatabase([]);
  return {
    icNb: select("icNb"),
    icSb: select("icSb"),
    zones,
    liveness: {
      incremented: false,
      icNb: notProbed,
      icSb: notProbed,
      zones: zones.map(describeUntestedZone),
    },
  };
}
