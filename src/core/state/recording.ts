/**
 * A file with all that could be read from one time to another: what there was at its beginning, and then each
 * change. Every command can look at any time in it, as at a snapshot.
 *
 * It is gzip, and in it lines of JSON: a head, a line for each database, and one for each database in which
 * something has changed, with the rows as they are then. Whoever writes it may be killed at any time: what
 * was not written whole isn't there.
 */
import { promisify } from "node:util";
import { constants, gunzip, gunzipSync } from "node:zlib";
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { isJsonObject, parseJson, stringifyJson } from "ovsdb-client-ts";
import { DATABASE_NAMES } from "../model/index.ts";
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import { decodeDumpResult, encodeDumpResult, SnapshotError } from "./dump-codec.ts";
import type { ChangedRowIds, DatabaseId, MonitoredDatabase } from "./fleet-monitor.ts";
import type { FleetDumps } from "./fleet-state.ts";
import { MAX_SNAPSHOT_BYTES } from "./snapshot.ts";

const FORMAT = "ovn-ic recording";
const VERSION = 1;

/** Rows as `select` gives them, by table and uuid; null: it is gone. */
export type ChangedRows = Readonly<Record<string, Readonly<Record<string, JsonObject | null>>>>;

/** What has become of a database at some time. */
export interface RecordingEntry {
  /** ISO 8601, UTC. */
  readonly at: string;
  readonly where: DatabaseId;
  /** All of it, or why it can't be read: at the beginning, and when it could be read for the first time. */
  readonly dump?: DumpResult;
  readonly rows?: ChangedRows;
}

export interface Recording {
  /** When it begins: ISO 8601, UTC. */
  readonly timestamp: string;
  /** As whoever recorded them called the zones; null: as they call themselves. */
  readonly zones: readonly (string | null)[];
  /** When it was written to last. */
  readonly end: string;
  readonly entries: Iterable<RecordingEntry>;
}

export function encodeRecordingHeader(timestamp: string, zones: Recording["zones"]): string {
  return `${stringifyJson({ format: FORMAT, version: VERSION, timestamp, zones: [...zones] })}\n`;
}

export function encodeDumpEntry(at: string, { database, zone }: DatabaseId, dumpResult: DumpResult): string {
  return `${stringifyJson({ at, database, zone, dump: encodeDumpResult(dumpResult) })}\n`;
}

/** The rows of a database that were touched, as they are now. */
export function encodeRowsEntry(at: string, monitored: MonitoredDatabase, touched: ChangedRowIds): string {
  const rows = [...touched].map(([table, uuids]): [string, JsonObject] => [
    table,
    Object.fromEntries([...uuids].map((uuid) => [uuid, monitored.encode(table, uuid)])),
  ]);
  const { database, zone } = monitored;
  return `${stringifyJson({ at, database, zone, rows: Object.fromEntries(rows) })}\n`;
}

/** Nothing has changed until then. */
export function encodeHeartbeatEntry(at: string): string {
  return `${stringifyJson({ at })}\n`;
}

/** As much of a file as has its head. */
const HEADER_PROBE_BYTES = 4096;

/** Whether a file is one, as far as its beginning tells: not all of it has to be unpacked for that. */
export function isRecording(bytes: Buffer): boolean {
  try {
    const beginning = gunzipSync(bytes.subarray(0, HEADER_PROBE_BYTES), {
      finishFlush: constants.Z_SYNC_FLUSH,
    });
    return beginning.toString("latin1").startsWith(`{"format":${JSON.stringify(FORMAT)}`);
  } catch {
    return false;
  }
}

/** @throws SnapshotError if it can't be read */
export async function readRecording(bytes: Buffer): Promise<Recording> {
  const text = await decompress(bytes);
  const [head] = parseLines(text);
  if (!isJsonObject(head) || head.format !== FORMAT) throw new SnapshotError("it is no recording");
  const { version, timestamp, zones } = head;
  if (typeof version !== "number" || typeof timestamp !== "string" || !Array.isArray(zones))
    throw new SnapshotError("it is no recording: its head is incomplete");
  if (version > VERSION)
    throw new SnapshotError(`it has version ${version}, and this program knows ${VERSION}: use a newer one`);
  const names = zones.map((name) => (typeof name === "string" ? name : null));
  const entries = {
    *[Symbol.iterator]() {
      const all = parseLines(text);
      all.next();
      for (const line of all) {
        const entry = decodeEntry(line, names.length);
        if (entry !== null) yield entry;
      }
    },
  };
  return { timestamp, zones: names, end: findLastTimestamp(text) ?? timestamp, entries };
}

/** A recording that is being written, or whose writer was killed, has no end. */
async function decompress(bytes: Buffer): Promise<Buffer> {
  try {
    return await promisify(gunzip)(bytes, {
      finishFlush: constants.Z_SYNC_FLUSH,
      maxOutputLength: MAX_SNAPSHOT_BYTES,
    });
  } catch (error) {
    throw new SnapshotError(`it can't be read (${error instanceof Error ? error.message : error})`);
  }
}

/** All that were written whole. */
function* parseLines(text: Buffer): Generator<JsonValue, void, void> {
  for (let begin = 0, end = text.indexOf(10); end !== -1; begin = end + 1, end = text.indexOf(10, begin)) {
    try {
      yield parseJson(text.toString("utf8", begin, end));
    } catch {
      throw new SnapshotError("it is damaged: a line is no JSON");
    }
  }
}

function findLastTimestamp(text: Buffer): string | null {
  const end = text.lastIndexOf(10);
  const begin = text.lastIndexOf(10, end - 1) + 1;
  const at = /"at":"([^"]+)"/.exec(text.toString("latin1", begin, Math.min(end, begin + 100)))?.[1];
  return at ?? null;
}

/** null: it only says that time has passed. */
function decodeEntry(line: JsonValue, zones: number): RecordingEntry | null {
  const { at, database: name, zone, dump, rows } = isJsonObject(line) ? line : {};
  if (typeof at === "string" && name === undefined) return null;
  const database = DATABASE_NAMES.find((one) => one === name);
  const isOwn = database === "nb" || database === "sb";
  const isKnown = isOwn ? typeof zone === "number" && zone < zones : zone === null;
  if (typeof at !== "string" || database === undefined || !isKnown)
    throw new SnapshotError("it is damaged: a change of no database");
  const where = { database, zone: typeof zone === "number" ? zone : null };
  if (dump !== undefined) return { at, where, dump: decodeDumpResult(dump) };
  return { at, where, rows: isJsonObject(rows) ? decodeChangedRows(rows) : {} };
}

function decodeChangedRows(tables: JsonObject): ChangedRows {
  const rows = Object.entries(tables).map(([table, found]) => {
    if (!isJsonObject(found)) throw new SnapshotError(`it is damaged: ${table} has no rows`);
    const all = Object.entries(found).map(([uuid, row]) => [uuid, isJsonObject(row) ? row : null] as const);
    return [table, Object.fromEntries(all)] as const;
  });
  return Object.fromEntries(rows);
}

/** What could have been read at some time. @throws SnapshotError if that is before its beginning */
export function reconstructDumpsAt({ timestamp, zones, entries }: Recording, time: Date): FleetDumps {
  if (time < new Date(timestamp)) throw new SnapshotError(`it begins at ${timestamp}`);
  const states = new Map<string, { dump: DumpResult; tables: Map<string, Map<string, JsonValue>> }>();
  for (const { at, where, dump, rows } of entries) {
    if (new Date(at) > time) break;
    if (dump !== undefined) states.set(databaseKey(where), { dump, tables: indexRowsByUuid(dump) });
    const tables = states.get(databaseKey(where))?.tables;
    for (const [name, changed] of Object.entries(rows ?? {})) {
      const table = tables?.get(name) ?? new Map<string, JsonValue>();
      tables?.set(name, table);
      for (const [uuid, row] of Object.entries(changed))
        if (row === null) table.delete(uuid);
        else table.set(uuid, row);
    }
  }
  const at = (database: DatabaseId["database"], zone: number | null): DumpResult => {
    const state = states.get(databaseKey({ database, zone }));
    if (state === undefined) return { database, remote: null, reason: "it was not read then" };
    const { dump, tables } = state;
    if (!isDatabaseDump(dump)) return dump;
    const now = [...tables].map(([name, rows]) => [name, [...rows.values()]] as const);
    return { ...dump, timestamp: time.toISOString(), tables: Object.fromEntries(now) };
  };
  return {
    icNb: at("icNb", null),
    icSb: at("icSb", null),
    zones: zones.map((name, i) => ({ name, nb: at("nb", i), sb: at("sb", i) })),
  };
}

function indexRowsByUuid(dumpResult: DumpResult): Map<string, Map<string, JsonValue>> {
  if (!isDatabaseDump(dumpResult)) return new Map();
  const tables = Object.entries(dumpResult.tables).map(([name, rows]) => {
    const byUuid = rows.map((row) => [getRowUuid(row), row] as const);
    return [name, new Map(byUuid)] as const;
  });
  return new Map(tables);
}

function getRowUuid(row: JsonValue): string {
  const uuid = isJsonObject(row) ? row._uuid : undefined;
  return Array.isArray(uuid) ? String(uuid[1]) : "";
}

/** Returns a map key that is unique for each database of a recording. */
export function databaseKey({ database, zone }: DatabaseId): string {
  return `${zone ?? ""}/${database}`;
}
