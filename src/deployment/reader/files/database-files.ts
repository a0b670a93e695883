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
import { ProblemError } from "#core/util/problem";
import { describeErrno } from "#core/util/system-error";
import type { DatabaseDump } from "#deployment/state/database-dump";
import { createAbsentDatabase } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { findDatabaseFiles, selectOnlyFile } from "./candidates.ts";
import { describeUntestedZone, pairZoneFiles } from "./zone-files.ts";

/** The result of `readDatabaseFiles`. */
export interface DatabaseFileSet {
  /** The `remote` of each dump is the path of its file. */
  readonly dumps: DeploymentDumps;
  /** One message for each file or directory that was not used completely. */
  readonly warnings: readonly string[];
}

/**
 * Reads the output of `ovsdb-client backup`, and copies of standalone or clustered database files (ovsdb(5)). A database
 * is recognized by its schema. One that no file contains is marked as absent, and no process counts as tested.
 *
 * @param paths files and directories. A directory is searched recursively, and its other files are skipped.
 * @throws ProblemError with the code `invalid-snapshot` if a path contains no OVN database, if two files contain the same
 *   one, or if a file is unreadable or is damaged before its last record
 * @example const deployment = new DeploymentState((await readDatabaseFiles(["backups"])).dumps);
 */
export async function readDatabaseFiles(paths: readonly string[]): Promise<DatabaseFileSet> {
  requireArguments(arguments, { paths: is.required(is.strings) });
  try {
    return await readFiles(paths);
  } catch (cause) {
    if (!(cause instanceof OvsdbError)) throw cause;
    throw new ProblemError(cause.message, { code: "invalid-snapshot", cause });
  }
}

async function readFiles(paths: readonly string[]): Promise<DatabaseFileSet> {
  const warnings: string[] = [];
  const found: DatabaseDump[] = [];
  for (const given of paths) {
    let hasDatabase = false;
    for (const path of await findDatabaseFiles(given, warnings)) {
      const file = await readFile(path);
      const database = findDatabaseName(file.name);
      if (database === undefined) continue;
      hasDatabase = true;
      if (!hasLostAllRows(file)) found.push(await toDump(database, path, file));
      for (const omission of listOmissions(file)) warnings.push(`${path}: ${omission}`);
    }
    if (!hasDatabase)
      throw new ProblemError(`${given}: contains no readable NB, SB, IC-NB or IC-SB database`, {
        code: "invalid-snapshot",
        hints: [
          "check the permissions, and unpack compressed files; name a snapshot itself, not its directory",
        ],
      });
  }
  return { dumps: assembleDumps(found), warnings };
}

async function readFile(path: string): Promise<DatabaseFile> {
  try {
    return await readDatabaseFile(path, { keepTable });
  } catch (cause) {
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

async function toDump(database: DatabaseName, path: string, file: DatabaseFile): Promise<DatabaseDump> {
  const { schema, tables, lastRecordTime } = file;
  const timestamp = (lastRecordTime ?? (await stat(path)).mtime).toISOString();
  const origin = { lastRecordTime: lastRecordTime === null ? null : timestamp };
  return { database, remote: path, timestamp, schema, server: null, file: origin, tables };
}

/** A backup has all rows in one record. The state before that record would look like a database that was reset. */
function hasLostAllRows({ tables, truncatedAt }: DatabaseFile): boolean {
  return truncatedAt !== null && Object.values(tables).every((rows) => rows.length === 0);
}

function* listOmissions(file: DatabaseFile): Generator<string> {
  const { truncatedAt, uncommittedEntries } = file;
  const effect = hasLostAllRows(file)
    ? "ignoring the file, which has no rows before it"
    : "using the state before it";
  if (truncatedAt !== null) yield `the last record, at offset ${truncatedAt}, is incomplete; ${effect}`;
  if (uncommittedEntries > 0)
    yield `ignoring ${formatCountedNoun(uncommittedEntries, "log entry", "log entries")} that the file does not mark as committed`;
}

function assembleDumps(found: readonly DatabaseDump[]): DeploymentDumps {
  const list = (wanted: DatabaseName) => found.filter(({ database }) => database === wanted);
  const select = (database: DatabaseName) =>
    selectOnlyFile(list(database), DATABASE_LABELS[database]) ?? createAbsentDatabase(database);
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
