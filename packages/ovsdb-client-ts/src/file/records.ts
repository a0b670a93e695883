/** Splits a database file into records, and verifies their lengths and checksums (ovsdb(5), "Description"). */
import type { Hash } from "node:crypto";
import { createHash } from "node:crypto";
import { Framer } from "../jsonrpc/framer.ts";
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import type { PartialMessageReader } from "../jsonrpc/partial-json-builder.ts";
import { ProtocolError } from "../support/errors.ts";

/** The text with which each record of a file starts, by service model. */
export const MAGIC = { standalone: "OVSDB JSON ", clustered: "OVSDB CLUSTER " } as const;

const LENGTH_AND_HASH = /^([1-9][0-9]{0,14}) ([0-9a-f]{40})\n$/i;
const PARTIAL_LENGTH_AND_HASH = /^([0-9]{1,15}( [0-9a-f]{0,40})?)?$/i;
const LINE_FEED = 0x0a;

/** The second line of the record that is being read. */
interface RecordBody {
  readonly length: number;
  readonly checksum: string;
  readonly hash: Hash;
  bytesRead: number;
  hasLineFeed: boolean;
}

/** Incremental decoder of records. The text of a large record is never in memory as a whole. */
export class RecordDecoder {
  /** The position in the file at which the current record starts, in bytes. */
  offset = 0;
  readonly #magic: string;
  readonly #framer: Framer;
  readonly #values: JsonValue[] = [];
  #header = "";
  #body: RecordBody | null = null;

  /** @param skipPart returns true for the parts of a large record that the caller does not need */
  constructor(magic: string, skipPart: PartialMessageReader) {
    this.#magic = magic;
    this.#framer = new Framer((value) => this.#values.push(value), {
      maxMessageSize: Number.POSITIVE_INFINITY,
      onPartialMessage: skipPart,
    });
  }

  /**
   * Consumes the next bytes of the file, and yields each record that is now complete.
   *
   * @throws ProtocolError if the record at `offset` is damaged.
   */
  *decode(chunk: Buffer): Generator<JsonObject> {
    for (let rest = chunk; rest.length > 0; ) {
      const body = this.#body;
      rest = rest.subarray(body === null ? this.#readHeader(rest) : this.#readBody(rest, body));
      if (body === null || body.bytesRead < body.length) continue;
      yield this.#takeRecord(body);
      this.offset += this.#header.length + body.length;
      this.#header = "";
      this.#body = null;
    }
  }

  /**
   * Handles the end of the file. Returns the offset of the last record if it is truncated, and otherwise null.
   *
   * @throws ProtocolError if the record only seems truncated because its length is damaged.
   */
  finish(): number | null {
    // A server writes a line feed only as the last byte of a body.
    if (this.#body?.hasLineFeed) throw new ProtocolError("the record is shorter than its header specifies");
    return this.#header === "" ? null : this.offset;
  }

  /** Returns the number of bytes consumed. */
  #readHeader(bytes: Buffer): number {
    const end = bytes.indexOf(LINE_FEED) + 1 || bytes.length;
    this.#header += bytes.toString("latin1", 0, end);
    const hasMagic = this.#magic.startsWith(this.#header.slice(0, this.#magic.length));
    const fields = this.#header.slice(this.#magic.length);
    if (hasMagic && PARTIAL_LENGTH_AND_HASH.test(fields)) return end;
    const [, length, checksum] = LENGTH_AND_HASH.exec(fields.toLowerCase()) ?? [];
    if (!hasMagic || checksum === undefined) throw new ProtocolError("invalid record header");
    const hash = createHash("sha1");
    this.#body = { length: Number(length), checksum, hash, bytesRead: 0, hasLineFeed: false };
    return end;
  }

  /** Returns the number of bytes consumed. */
  #readBody(bytes: Buffer, body: RecordBody): number {
    const part = bytes.subarray(0, body.length - body.bytesRead);
    body.bytesRead += part.length;
    body.hasLineFeed ||= part.includes(LINE_FEED);
    body.hash.update(part);
    try {
      this.#framer.push(part);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      throw new ProtocolError("the record has invalid JSON or a wrong length", { cause });
    }
    return part.length;
  }

  #takeRecord({ hash, checksum }: RecordBody): JsonObject {
    if (hash.digest("hex") !== checksum) throw new ProtocolError("the record does not match its checksum");
    const record = this.#values.pop();
    if (!isJsonObject(record) || this.#values.length > 0 || this.#framer.hasPartialMessage)
      throw new ProtocolError("the record is not a JSON object");
    return record;
  }
}
