import type { JsonObject, JsonValue, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { isJsonObject, parseConstantSchema } from "ovsdb-client-ts/internal";
import type { ProbeReport, ServerState } from "#core/connection/server-status";
import type { DatabaseName } from "#core/model/index";
import { DATABASE_LABELS } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import type { ReadFailureKind } from "#core/util/connection-failures";
import type { DatabaseSelection } from "./table-selection.ts";
import { applyRowSelection } from "./table-selection.ts";

/** One consistent state of a database. */
export interface DatabaseDump {
  readonly database: DatabaseName;
  /** The remote that served the dump, or the path of its database file. */
  readonly remote: string;
  /** Time of the dump: ISO 8601, UTC. */
  readonly timestamp: string;
  /** The server's schema (RFC 7047 §3.2). */
  readonly schema: JsonObject;
  /** The server's status, or null if the server was not probed or does not report a status. */
  readonly server: ServerState | null;
  /** The status of all servers of the database, if they were probed. */
  readonly probe?: ProbeReport;
  /**
   * Set if the rows come from a database file. `lastRecordTime` equals `timestamp`, or is null if no record has a time.
   * `timestamp` is then the file's modification time.
   */
  readonly file?: { readonly lastRecordTime: string | null };
  /** The result of `isZoneRoleInstalled`. Set only in a full dump of an IC database with RBAC tables. */
  readonly hasZoneRole?: boolean;
  /**
   * The rows in `select` format, keyed by table name. Unless the dump is `complete`, a table or column is
   * included only if it is supported by both this package and the server, or if it is a column of a newer release in
   * a table that decides forwarding.
   */
  readonly tables: Readonly<Record<string, readonly JsonValue[]>>;
}

/** Why a database could not be read. */
export interface DumpFailure {
  readonly database: DatabaseName;
  /** null if no remote is configured. */
  readonly remote: string | null;
  /** The cause. Programs should test this value instead of `reason`. */
  readonly kind: ReadFailureKind;
  /** The cause as text for display. */
  readonly reason: string;
  readonly probe?: ProbeReport;
}

/** A database's contents, or the reason why it could not be read. */
export type DumpResult = DatabaseDump | DumpFailure;

/**
 * Whether the database was read.
 *
 * @example if (!isDatabaseDump(result)) console.error(result.reason);
 */
export function isDatabaseDump(dumpResult: DumpResult): dumpResult is DatabaseDump {
  if ("tables" in Object(dumpResult)) return true;
  requireArguments([dumpResult], { result: is.having("a DumpResult", "reason") });
  return false;
}

/** The text for the kind `absent`. */
export const ABSENT_REASON = "not in these files";

/** Stands for a database that a set of database files does not include. */
export function createAbsentDatabase(database: DatabaseName): DumpFailure {
  return { database, remote: null, kind: "absent", reason: ABSENT_REASON };
}

/** Checks whether a database is only missing from a set of files. Unlike an unreachable one, it may be working. */
export function isAbsentDatabase(dump: DumpResult): boolean {
  return !isDatabaseDump(dump) && dump.kind === "absent";
}

/** Formats the database name, the remote and the error for display. */
export function describeUnreachable({ database, remote, reason }: DumpFailure): string {
  const name = DATABASE_LABELS[database];
  return remote === null || remote.split(",").some((address) => reason.includes(address))
    ? `${name}: ${reason}`
    : `${name}: ${remote}: ${reason}`;
}

/**
 * Adds a placeholder UUID to a row that has no UUID. The results of a `distinct` selection have no UUIDs, but
 * a row cannot be loaded without a UUID.
 */
function withSyntheticUuid(row: JsonValue, index: number): JsonValue {
  if (!isJsonObject(row) || Object.hasOwn(row, "_uuid")) return row;
  return { _uuid: ["uuid", `00000000-0000-0000-0000-${String(index).padStart(12, "0")}`], ...row };
}

/** Filters a dump so that it contains only the data that the server would have returned for `selection`. */
export function filterDump(dump: DatabaseDump, selection: DatabaseSelection): DatabaseDump;
export function filterDump(dump: DumpResult, selection: DatabaseSelection): DumpResult;
export function filterDump(dump: DumpResult, selection: DatabaseSelection): DumpResult {
  if (!isDatabaseDump(dump)) return dump;
  const kept = Object.entries(dump.tables).flatMap(([table, rows]) => {
    const wanted = selection[table];
    return wanted === undefined
      ? []
      : [[table, wanted === true ? rows : applyRowSelection(rows, wanted)] as const];
  });
  return { ...dump, tables: Object.fromEntries(kept) };
}

/**
 * Loads a dump into an in-memory database.
 *
 * @param database the database that receives the rows; default: a new database
 * @throws ProtocolError or SchemaError if the dump does not match the schema.
 */
export function loadDump<S extends OvsSchema>(
  description: S,
  { schema, tables }: DatabaseDump,
  database = new MemoryDatabase(description, parseConstantSchema(schema)),
): MemoryDatabase<S> {
  for (const [table, rows] of Object.entries(tables))
    if (Object.hasOwn(description.tables, table)) database.load(table, rows.map(withSyntheticUuid));
  return database;
}
