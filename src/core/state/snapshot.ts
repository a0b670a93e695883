/**
 * A file with all that could be read, at one time: for a colleague, for a support case, for later.
 *
 * It is gzip, and in it lines of JSON: a head, a line for each database and each report, and the SHA-256 of
 * all lines before the last. So it can be looked at with `zcat`, and a file that was cut off or changed is
 * found out.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { buffer } from "node:stream/consumers";
import { createGunzip, createGzip } from "node:zlib";
import type { JsonValue } from "ovsdb-client-ts";
import { Framer, ProtocolError, stringifyJson } from "ovsdb-client-ts";
import type { DatabaseName } from "../model/index.ts";
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import { decodeDumpResult, encodeDumpResult, getJsonMember, SnapshotError } from "./dump-codec.ts";
import type { FleetDumps, ZoneDumps } from "./fleet-state.ts";

const FORMAT = "ovn-ic snapshot";
const VERSION = 1;
/** What a file may become: it must not take all memory. */
export const MAX_SNAPSHOT_BYTES = 1024 * 1024 * 1024;

/** What programs have said besides, by a name: the diagnosis, versions, a controller's answers. */
export type SnapshotReports = ReadonlyMap<string, string>;

/** @returns the bytes of the file. */
export async function writeSnapshot(
  dumps: FleetDumps,
  timestamp: string,
  reports: SnapshotReports = new Map(),
): Promise<Buffer> {
  const hash = createHash("sha256");
  const zip = createGzip();
  const bytes = buffer(zip);
  const write = async (text: string) => {
    if (!zip.write(text)) await once(zip, "drain");
  };
  for (const text of encodeLines(dumps, timestamp, reports)) {
    hash.update(text);
    await write(text);
  }
  await write(`${stringifyJson({ sha256: hash.digest("hex") })}\n`);
  zip.end();
  return bytes;
}

/** All lines but the last, in pieces. */
function* encodeLines(
  { icNb, icSb, zones }: FleetDumps,
  timestamp: string,
  reports: SnapshotReports,
): Generator<string> {
  yield `${stringifyJson({ format: FORMAT, version: VERSION, timestamp })}\n`;
  for (const dumpResult of [icNb, icSb]) yield* encodeDumpLine(null, dumpResult);
  for (const { name, nb, sb } of zones)
    for (const dumpResult of [nb, sb]) yield* encodeDumpLine(name ?? "", dumpResult);
  for (const [report, text] of reports) yield `${stringifyJson({ report, text })}\n`;
}

/** Rows that are one piece: the text of a large database takes more memory than all else. */
const ROWS_PER_CHUNK = 1000;

function* encodeDumpLine(zone: string | null, dumpResult: DumpResult): Generator<string> {
  if (!isDatabaseDump(dumpResult)) {
    yield `${stringifyJson({ zone, dump: encodeDumpResult(dumpResult) })}\n`;
    return;
  }
  // The rows come last, where the text of one without any ends.
  const end = "}}}";
  yield stringifyJson({ zone, dump: encodeDumpResult({ ...dumpResult, tables: {} }) }).slice(0, -end.length);
  for (const [i, [table, rows]] of Object.entries(dumpResult.tables).entries()) {
    yield `${i === 0 ? "" : ","}${JSON.stringify(table)}:[`;
    for (let n = 0; n < rows.length; n += ROWS_PER_CHUNK)
      yield `${n === 0 ? "" : ","}${stringifyJson(rows.slice(n, n + ROWS_PER_CHUNK)).slice(1, -1)}`;
    yield "]";
  }
  yield `${end}\n`;
}

/** The contents of a snapshot file. */
export interface Snapshot {
  readonly dumps: FleetDumps;
  readonly reports: SnapshotReports;
  /** ISO 8601, UTC. */
  readonly timestamp: string;
}

/**
 * Parses a file written by `ovn-ic snapshot save`. See ovn-ic-snapshot(5).
 *
 * @throws SnapshotError if the file is invalid.
 * @example const { dumps, taken } = await readSnapshot(await readFile(file));
 */
export async function readSnapshot(bytes: Buffer): Promise<Snapshot> {
  const [head, ...lines] = await decodeLines(bytes);
  const timestamp = validateHeader(head);
  const reports = new Map(lines.flatMap(decodeReport));
  const databases = lines.filter((line) => getJsonMember(line, "report") === undefined);
  const dumps = databases.map((line) => ({
    zone: decodeZoneName(line),
    dump: decodeDumpResult(getJsonMember(line, "dump")),
  }));
  const findIcDump = (database: DatabaseName) => {
    const found = dumps.find(({ zone, dump }) => zone === null && dump.database === database);
    if (found === undefined) throw new SnapshotError(`it has no ${database}`);
    return found.dump;
  };
  return {
    timestamp,
    reports,
    dumps: { icNb: findIcDump("icNb"), icSb: findIcDump("icSb"), zones: groupDumpsByZone(dumps) },
  };
}

/** The last line: `{"sha256":"…"}`. */
const CHECKSUM_LINE = /^\{"sha256":"([0-9a-f]{64})"\}\n$/;
const CHECKSUM_LINE_BYTES = 78;

/**
 * All lines but the last, decoded as they are unpacked: the text of a database is never there in one piece.
 *
 * @throws SnapshotError
 */
async function decodeLines(bytes: Buffer): Promise<JsonValue[]> {
  const lines: JsonValue[] = [];
  const framer = new Framer((line) => lines.push(line), { maxMessageSize: MAX_SNAPSHOT_BYTES });
  const hash = createHash("sha256");
  let [end, size, isJson]: [Buffer, number, boolean] = [Buffer.alloc(0), 0, true];
  for await (const chunk of decompress(bytes)) {
    size += chunk.length;
    if (size > MAX_SNAPSHOT_BYTES)
      throw new SnapshotError(`it is no snapshot: it holds more than ${MAX_SNAPSHOT_BYTES} bytes`);
    const held = Buffer.concat([end, chunk]);
    const summed = Math.max(0, held.length - CHECKSUM_LINE_BYTES);
    hash.update(held.subarray(0, summed));
    end = held.subarray(summed);
    // Whether a file was changed is known at its end, and tells more than where it is no JSON.
    if (isJson) isJson = tryPush(framer, chunk);
  }
  const sum = CHECKSUM_LINE.exec(end.toString("latin1"))?.[1];
  if (sum !== undefined && hash.digest("hex") !== sum)
    throw new SnapshotError("it was changed, or is damaged: the checksum is another one");
  if (!isJson) throw new SnapshotError("it is no snapshot: a line is no JSON");
  if (sum === undefined) throw new SnapshotError("it is cut off: its last line is no checksum");
  return lines.slice(0, -1);
}

function tryPush(framer: Framer, chunk: Buffer): boolean {
  try {
    framer.push(chunk);
    return true;
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

async function* decompress(bytes: Buffer): AsyncGenerator<Buffer, void, void> {
  const zip = createGunzip({ chunkSize: 256 * 1024 });
  zip.end(bytes);
  try {
    for await (const chunk of zip) yield chunk;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new SnapshotError(`it is no snapshot, or cut off (${reason})`);
  }
}

function validateHeader(head: JsonValue | undefined): string {
  const version = getJsonMember(head, "version");
  const timestamp = getJsonMember(head, "timestamp");
  if (
    getJsonMember(head, "format") !== FORMAT ||
    typeof version !== "number" ||
    typeof timestamp !== "string"
  )
    throw new SnapshotError("it is no snapshot");
  if (version > VERSION)
    throw new SnapshotError(`it has version ${version}, and this program knows ${VERSION}: use a newer one`);
  return timestamp;
}

function decodeReport(line: JsonValue): [name: string, text: string][] {
  const [report, text] = [getJsonMember(line, "report"), getJsonMember(line, "text")];
  return typeof report === "string" && typeof text === "string" ? [[report, text]] : [];
}

function decodeZoneName(line: JsonValue): string | null {
  const zone = getJsonMember(line, "zone");
  if (zone === null || typeof zone === "string") return zone;
  throw new SnapshotError("it is no snapshot: a database of no zone");
}

function groupDumpsByZone(
  dumps: readonly { readonly zone: string | null; readonly dump: DumpResult }[],
): ZoneDumps[] {
  const zones: ZoneDumps[] = [];
  let pending: { readonly zone: string; readonly dump: DumpResult } | null = null;
  for (const { zone, dump } of dumps) {
    if (zone === null) continue;
    if (pending === null) pending = { zone, dump };
    else {
      const [nb, sb] = [pending.dump, dump];
      if (pending.zone !== zone || nb.database !== "nb" || sb.database !== "sb")
        throw new SnapshotError(`it is no snapshot: zone ${zone} has not both databases`);
      zones.push({ name: zone || null, nb, sb });
      pending = null;
    }
  }
  if (pending !== null)
    throw new SnapshotError(`it is no snapshot: zone ${pending.zone} has not both databases`);
  return zones;
}
