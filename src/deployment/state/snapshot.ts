/**
 * The snapshot file format: the contents of all databases at one point in time.
 *
 * A snapshot is a gzipped JSON Lines file that can be read with `zcat`. It contains a header, one line per
 * database and one line per report. The last line holds the SHA-256 checksum of the preceding lines, so that
 * truncation and modification can be detected.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { buffer } from "node:stream/consumers";
import { constants, createGunzip, createGzip, gunzipSync } from "node:zlib";
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { ProtocolError, stringifyJson } from "ovsdb-client-ts";
import { Framer, isJsonObject } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import { INPUT_LIMITS } from "#core/util/input-limits";
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import type { DeploymentDumps, ZoneDumps } from "./deployment-state.ts";
import {
  decodeDumpResult,
  decodeLiveness,
  encodeDumpResult,
  encodeLiveness,
  getJsonMember,
  SnapshotError,
} from "./dump-codec.ts";

const FORMAT = "ovn-ic snapshot";
const VERSION = 1;
/** The maximum decompressed size, which limits memory use. */
const MAX_SNAPSHOT_BYTES = INPUT_LIMITS.snapshot;

/**
 * Text reports that are stored in a snapshot, keyed by name. Examples are the doctor report, the versions and
 * the controller status.
 */
export type SnapshotReports = ReadonlyMap<string, string>;

/** Encodes a snapshot and returns the contents of the file. */
export async function writeSnapshot(
  dumps: DeploymentDumps,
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

/** Yields all lines except the checksum, in chunks. */
function* encodeLines(
  { icNb, icSb, zones, liveness }: DeploymentDumps,
  timestamp: string,
  reports: SnapshotReports,
): Generator<string> {
  const probed = liveness === undefined ? null : encodeLiveness(liveness);
  yield `${stringifyJson({ format: FORMAT, version: VERSION, timestamp, liveness: probed })}\n`;
  for (const dumpResult of [icNb, icSb]) yield* encodeDumpLine(null, dumpResult);
  for (const { name, nb, sb } of zones)
    for (const dumpResult of [nb, sb]) yield* encodeDumpLine(name ?? "", dumpResult);
  for (const [report, text] of reports) yield `${stringifyJson({ report, text })}\n`;
}

/** Rows are serialized in chunks, because the JSON text of a large database would dominate memory use. */
const ROWS_PER_CHUNK = 1000;

function* encodeDumpLine(zone: string | null, dumpResult: DumpResult): Generator<string> {
  if (!isDatabaseDump(dumpResult)) {
    yield `${stringifyJson({ zone, dump: encodeDumpResult(dumpResult) })}\n`;
    return;
  }
  // `tables` is the last property of the JSON object, so the rows can be written just before the closing
  // braces.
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
  readonly dumps: DeploymentDumps;
  readonly reports: SnapshotReports;
  /** ISO 8601, UTC. */
  readonly timestamp: string;
}

/**
 * Parses a file written by `ovn-icctl snapshot save`. See ovn-ic-snapshot(5).
 *
 * @param maxBytes the maximum decompressed size
 * @throws SnapshotError if the file is invalid or too large.
 * @example const { dumps, timestamp } = await readSnapshot(await readFile(file));
 */
export async function readSnapshot(bytes: Buffer, maxBytes = MAX_SNAPSHOT_BYTES): Promise<Snapshot> {
  requireArguments(arguments, {
    bytes: is.required(is.matching("a Buffer", Buffer.isBuffer)),
    maxBytes: is.number,
  });
  return parseSnapshot(bytes, undefined, maxBytes);
}

/**
 * Like `readSnapshot`, but repeatedly passes each large dump to `onPartialDump` while that dump is being parsed.
 * Rows that the callback removes are missing from the result.
 */
export async function parseSnapshot(
  bytes: Buffer,
  onPartialDump?: (dump: JsonObject) => void,
  maxBytes = MAX_SNAPSHOT_BYTES,
): Promise<Snapshot> {
  await checkDecompressedSize(bytes, maxBytes);
  const [head, ...lines] = await decodeLines(bytes, onPartialDump);
  const timestamp = validateHeader(head);
  const reports = new Map(lines.flatMap(decodeReport));
  const databases = lines.filter((line) => getJsonMember(line, "report") === undefined);
  const dumps = databases.map((line) => ({
    zone: decodeZoneName(line),
    dump: decodeDumpResult(getJsonMember(line, "dump")),
  }));
  const findIcDump = (database: DatabaseName) => {
    const found = dumps.find(({ zone, dump }) => zone === null && dump.database === database);
    if (found === undefined) throw new SnapshotError(`invalid snapshot: missing database ${database}`);
    return found.dump;
  };
  return {
    timestamp,
    reports,
    dumps: {
      icNb: findIcDump("icNb"),
      icSb: findIcDump("icSb"),
      zones: groupDumpsByZone(dumps),
      liveness: decodeLiveness(getJsonMember(head, "liveness")),
    },
  };
}

/** The number of bytes that `requireSnapshotStart` needs. They hold the start of the header. */
export const SNAPSHOT_START_BYTES = 4096;

/** Checks the first bytes of a file, so that a large wrong file need not be read. @throws SnapshotError */
export function requireSnapshotStart(start: Buffer): void {
  let text: Buffer;
  try {
    text = gunzipSync(start.subarray(0, SNAPSHOT_START_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
  } catch (error) {
    throw createGzipError(error);
  }
  if (!text.includes(JSON.stringify(FORMAT))) throw new SnapshotError("not a snapshot");
}

function createGzipError(cause: unknown): SnapshotError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  return new SnapshotError(`file is truncated or is not a snapshot: ${reason}`, { cause });
}

/**
 * Measures the decompressed size without keeping the data. Parsed JSON needs several times the memory of its
 * text, so the size must be known before parsing starts.
 */
async function checkDecompressedSize(bytes: Buffer, maxBytes: number): Promise<void> {
  let size = 0;
  for await (const chunk of decompress(bytes)) {
    size += chunk.length;
    if (size > maxBytes)
      throw new SnapshotError(`invalid snapshot: larger than ${maxBytes} bytes when decompressed`);
  }
}

/** The last line: `{"sha256":"…"}`. */
const CHECKSUM_LINE = /^\{"sha256":"([0-9a-f]{64})"\}\n$/;
const CHECKSUM_LINE_BYTES = 78;

/**
 * Decodes all lines except the checksum while decompressing, so that no line is buffered in full.
 *
 * @throws SnapshotError if the file is invalid.
 */
async function decodeLines(bytes: Buffer, onPartialDump?: (dump: JsonObject) => void): Promise<JsonValue[]> {
  const lines: JsonValue[] = [];
  let partialLine: JsonObject | undefined;
  const framer = new Framer((line) => lines.push(line), {
    maxMessageSize: MAX_SNAPSHOT_BYTES,
    onPartialMessage: ({ message }) => {
      partialLine = message;
      return false;
    },
  });
  const hash = createHash("sha256");
  let [end, isJson]: [Buffer, boolean] = [Buffer.alloc(0), true];
  for await (const chunk of decompress(bytes)) {
    const held = Buffer.concat([end, chunk]);
    const summed = Math.max(0, held.length - CHECKSUM_LINE_BYTES);
    hash.update(held.subarray(0, summed));
    end = held.subarray(summed);
    // Keep reading after a syntax error. If the checksum is also wrong, reporting the wrong checksum is more
    // useful than reporting the syntax error.
    if (isJson) isJson = tryPush(framer, chunk);
    const dump = getJsonMember(partialLine, "dump");
    if (isJsonObject(dump)) onPartialDump?.(dump);
  }
  const sum = CHECKSUM_LINE.exec(end.toString("latin1"))?.[1];
  if (sum !== undefined && hash.digest("hex") !== sum)
    throw new SnapshotError("checksum mismatch: the snapshot was modified or is corrupt");
  if (!isJson) throw new SnapshotError("invalid snapshot: a line is not valid JSON");
  if (sum === undefined) throw new SnapshotError("truncated snapshot: missing checksum");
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
    throw createGzipError(error);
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
    throw new SnapshotError("not a snapshot");
  if (version > VERSION)
    throw new SnapshotError(
      `unsupported format version ${version} (expected ${VERSION} or lower); upgrade ovn-ic-tools`,
    );
  return timestamp;
}

function decodeReport(line: JsonValue): [name: string, text: string][] {
  const [report, text] = [getJsonMember(line, "report"), getJsonMember(line, "text")];
  return typeof report === "string" && typeof text === "string" ? [[report, text]] : [];
}

function decodeZoneName(line: JsonValue): string | null {
  const zone = getJsonMember(line, "zone");
  if (zone === null || typeof zone === "string") return zone;
  throw new SnapshotError("invalid snapshot: a dump has no valid zone name");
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
        throw new SnapshotError(`invalid snapshot: missing NB or SB of zone ${zone}`);
      zones.push({ name: zone || null, nb, sb });
      pending = null;
    }
  }
  if (pending !== null) throw new SnapshotError(`invalid snapshot: missing NB or SB of zone ${pending.zone}`);
  return zones;
}
