/**
 * Splits a byte stream into JSON messages and decodes them. The stream has no delimiter between messages (RFC
 * 7047 §4).
 *
 * The framer scans the input once, tracking strings, nesting depth and digit sequences. A small message is
 * decoded when it is complete. A large message is decoded incrementally, so that its full text is never in
 * memory. Whenever `DECODE_BATCH_BYTES` bytes are pending, the framer parses each open container (array or
 * object) up to its last comma. The parsed values are added to the `PartialJsonBuilder`, and their bytes are
 * dropped from the buffer.
 *
 * States:
 * - Between messages (depth 0): whitespace is skipped, `{` or `[` starts a message, and anything else is an
 *   error.
 * - In a message (depth ≥ 1): a quote starts a string, and the outermost closing bracket ends the message.
 * - In a string: an unescaped quote ends the string.
 *
 * After an exception, the caller must discard both the framer and the stream.
 *
 * Invariants (positions are offsets in `#buffer`):
 * - `#start` ≤ `#scanned` ≤ `#end`. After a trailing backslash, `#scanned` is `#end` + 1.
 * - All bytes before `#start` have been decoded.
 * - The builder holds the containers at depths 1 to `#builder.depth`. `#start` is inside the innermost of
 *   these containers.
 */
import { Buffer, isAscii, isUtf8 } from "node:buffer";
import { ProtocolError } from "../support/errors.ts";
import { parseJsonWithBigInt } from "./bigint-parser.ts";
import type { JsonValue } from "./json.ts";
import { LONG_INTEGER_DIGITS, MAX_JSON_DEPTH, parseJsonNative } from "./json.ts";
import type { PartialMessageReader } from "./partial-json-builder.ts";
import { PartialJsonBuilder } from "./partial-json-builder.ts";

export interface FramerOptions {
  /** Maximum message size in bytes. Default 1 GiB. */
  maxMessageSize?: number;
  /**
   * Maximum number of JSON values per message (counted as opening brackets and commas), at least 65536. The
   * default, `maxMessageSize / 8`, is enough for real databases.
   */
  maxNodes?: number;
  /** Maximum nesting depth of arrays and objects. Default 1000, as in Open vSwitch. */
  maxDepth?: number;
  /** Receives decoded parts of a large message as it arrives. */
  onPartialMessage?: PartialMessageReader;
}

/** Incremental decoding of a message starts when this many of its bytes are buffered but not yet decoded. */
const DECODE_BATCH_BYTES = 256 * 1024;
/** Maximum number of bytes appended and scanned at a time. */
const MAX_SLICE_BYTES = 64 * 1024;
/**
 * The divisor used to derive the default `maxNodes` from `maxMessageSize`. A parsed JSON value takes 10 to
 * 100 bytes of memory, even if its text is short. For example, 10 MB of `{},{},…` expands to 218 MB. Real OVN
 * rows stay within the default limit, because they have at least 12 bytes of text per value.
 */
const BYTES_PER_NODE = 8;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const OPEN_OBJECT = 0x7b;

const OPEN = 1;
const CLOSE = 2;
const DIGIT = 3;
const SPACE = 4;

const BYTE_CLASSES = new Uint8Array(256);
for (const [characters, kind] of [
  ["{[", OPEN],
  ["}]", CLOSE],
  ["0123456789", DIGIT],
  [" \t\n\r", SPACE],
] as const) {
  for (const character of characters) BYTE_CLASSES[character.charCodeAt(0)] = kind;
}

/**
 * Incremental decoder of concatenated JSON texts.
 *
 * @example
 * const framer = new Framer((message) => console.log(message));
 * framer.push(Buffer.from('{"id":1}{"i'));
 * framer.push(Buffer.from('d":2}'));
 */
export class Framer {
  readonly #onMessage: (message: JsonValue) => void;
  readonly #maxMessageSize: number;
  readonly #maxNodes: number;
  readonly #maxDepth: number;
  readonly #builder: PartialJsonBuilder;
  #buffer = Buffer.allocUnsafe(MAX_SLICE_BYTES);
  #end = 0;
  #scanned = 0;
  #start = 0;
  /**
   * Offset in the buffer at which the current message starts. The offset becomes negative once the first
   * bytes of the message have been dropped from the buffer.
   */
  #messageAt = 0;
  /** Number of opening brackets and commas in the current message. */
  #nodes = 0;
  #inString = false;
  #depth = 0;
  /**
   * The buffer offset at which the most recent long number ends. A number is long if it may have too many
   * digits to fit in a double.
   */
  #longNumberAt = -1;
  /**
   * These arrays are indexed by nesting depth. For each open JSON array or object, they store the opening
   * bracket, the offset of that bracket, and the offset of the last comma (or −1). Plain arrays are used
   * because a Float64Array would force the scanning loops to use floating-point arithmetic.
   */
  readonly #kind = [0];
  readonly #openAt = [0];
  readonly #commaAt = [-1];

  constructor(onMessage: (message: JsonValue) => void, options: FramerOptions = {}) {
    this.#onMessage = onMessage;
    this.#builder = new PartialJsonBuilder(options.onPartialMessage);
    this.#maxMessageSize = options.maxMessageSize ?? 2 ** 30;
    // `maxNodes` must be at least `MAX_SLICE_BYTES`, because the framer checks the number of JSON values only
    // after it has scanned a whole slice of input.
    this.#maxNodes = Math.max(
      MAX_SLICE_BYTES,
      options.maxNodes ?? Math.floor(this.#maxMessageSize / BYTES_PER_NODE),
    );
    this.#maxDepth = options.maxDepth ?? MAX_JSON_DEPTH;
  }

  /** Whether a message has begun and is not complete yet. */
  get hasPartialMessage(): boolean {
    return this.#depth > 0;
  }

  /**
   * Consumes a chunk of the stream and calls `onMessage` for each message that is now complete.
   *
   * @throws ProtocolError if the stream is not valid JSON or UTF-8, or exceeds a limit; any error from
   * `onMessage`.
   */
  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length; at += MAX_SLICE_BYTES) {
      this.#append(chunk.subarray(at, at + MAX_SLICE_BYTES));
      this.#scan();
      if (this.#depth > 0) this.#checkSize(this.#end);
      if (this.#end - this.#start >= DECODE_BATCH_BYTES) this.#decodeBatch();
      this.#dropDecoded();
    }
  }

  #append(piece: Uint8Array): void {
    const end = this.#end + piece.length;
    if (end > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(end, this.#buffer.length * 2));
      larger.set(this.#buffer.subarray(0, this.#end));
      this.#buffer = larger;
    }
    this.#buffer.set(piece, this.#end);
    this.#end = end;
  }

  #scan(): void {
    for (this.#scanWithinMessage(); this.#scanned < this.#end; this.#scanWithinMessage()) {
      const at = this.#scanned++;
      const byte = this.#buffer[at] ?? 0;
      const kind = BYTE_CLASSES[byte];
      if (kind === SPACE) continue;
      if (kind === OPEN) this.#beginMessage(byte, at);
      else if (this.#depth === 0) this.#failBetweenMessages(byte);
      else this.#close(at);
    }
  }

  /**
   * Scans the bytes of the current message. Scanning stops at the first of the following:
   * - the end of the input
   * - a bracket that exceeds the depth limit
   * - the closing bracket of the message
   * - the closing bracket of the innermost container in the `PartialJsonBuilder`
   *
   * This is the hot loop. It is kept small so that the JIT compiles it early and only once.
   */
  #scanWithinMessage(): void {
    let depth = this.#depth;
    if (depth === 0) return;
    const bytes = this.#buffer;
    const end = this.#end;
    const floor = Math.max(this.#builder.depth, 1);
    let inString = this.#inString;
    let at = this.#scanned;
    for (; at < end; at++) {
      const byte = bytes[at] ?? 0;
      if (inString || byte === QUOTE) {
        at = findStringEnd(bytes, inString ? at : at + 1, end);
        inString = at >= end;
        if (inString) at--;
      } else if (byte === COMMA) {
        this.#commaAt[depth] = at;
        this.#nodes++;
      } else if (BYTE_CLASSES[byte] === OPEN) {
        if (depth === this.#maxDepth) break;
        this.#open(++depth, byte, at);
      } else if (BYTE_CLASSES[byte] === CLOSE) {
        if (depth === floor) break;
        depth--;
      } else if (BYTE_CLASSES[byte] === DIGIT) at = this.#findDigitsEnd(at) - 1;
    }
    this.#depth = depth;
    this.#inString = inString;
    this.#scanned = at;
  }

  #findDigitsEnd(from: number): number {
    const bytes = this.#buffer;
    const end = this.#end;
    let to = from + 1;
    while (to < end && BYTE_CLASSES[bytes[to] ?? 0] === DIGIT) to++;
    // The digits of this number may have started in an earlier slice of the input.
    let first = from;
    while (to - first < LONG_INTEGER_DIGITS && first > 0 && BYTE_CLASSES[bytes[first - 1] ?? 0] === DIGIT)
      first--;
    if (to - first >= LONG_INTEGER_DIGITS) this.#longNumberAt = to;
    return to;
  }

  /**
   * Handles an opening bracket that `#scanWithinMessage` did not consume. Such a bracket either starts a
   * message or exceeds the depth limit.
   */
  #beginMessage(bracket: number, at: number): void {
    if (this.#depth === this.#maxDepth) {
      throw new ProtocolError(`message is nested deeper than the limit of ${this.#maxDepth}`);
    }
    this.#start = at;
    this.#messageAt = at;
    this.#nodes = 0;
    this.#open(++this.#depth, bracket, at);
  }

  #open(depth: number, bracket: number, at: number): void {
    this.#nodes++;
    this.#kind[depth] = bracket;
    this.#openAt[depth] = at;
    this.#commaAt[depth] = -1;
  }

  #close(at: number): void {
    const depth = this.#depth--;
    if (depth === this.#builder.depth) {
      this.#decodeMembers(depth, at, true);
      this.#start = at + 1;
      this.#commaAt[depth - 1] = -1;
      const message = this.#builder.leave();
      if (depth === 1) this.#emit(message, at);
    } else {
      const message = this.#parse(this.#start, at + 1);
      this.#start = at + 1;
      this.#emit(message, at);
    }
  }

  #emit(message: JsonValue, at: number): void {
    this.#checkSize(at + 1);
    this.#onMessage(message);
  }

  /**
   * Decodes the part of the message that has arrived so far: the complete members of every array or object
   * that is still open.
   */
  #decodeBatch(): void {
    if (this.#depth === 0) return;
    if (this.#builder.depth === 0) this.#builder.enter(null, this.#kind[1] === OPEN_OBJECT);
    for (let depth = this.#builder.depth; ; depth++) {
      const comma = this.#commaAt[depth] ?? -1;
      if (comma > this.#start) {
        this.#decodeMembers(depth, comma, false);
        this.#start = comma;
      }
      if (depth === this.#depth) break;
      this.#enter(depth + 1);
    }
  }

  /**
   * Opens the array or object at nesting level `depth` in the `PartialJsonBuilder`. The new container becomes
   * the last member of the builder's innermost container.
   */
  #enter(depth: number): void {
    const at = this.#openAt[depth] ?? 0;
    const from = this.#builder.fresh ? this.#start : this.#skipSpace(this.#start);
    if (!this.#builder.fresh && this.#buffer[from] !== COMMA)
      this.#failSyntax(this.#decode(this.#start, at + 1));
    const text = this.#decode(from + 1, at);
    const key = this.#kind[depth - 1] === OPEN_OBJECT ? /^(.*):[ \t\n\r]*$/s.exec(text)?.[1] : null;
    const name = key == null ? key : this.#parseText(key, false);
    if (name === null ? /[^ \t\n\r]/.test(text) : typeof name !== "string") this.#failSyntax(text);
    this.#builder.enter(typeof name === "string" ? name : null, this.#kind[depth] === OPEN_OBJECT);
    this.#start = at;
  }

  /**
   * Decodes the JSON members between the offsets `#start` and `to`, and adds them to the innermost open
   * container in the `PartialJsonBuilder`. The offset `to` points to a comma, or to the closing bracket if
   * `closing` is set. The offset `#start` points just past the last decoded member. If no member has been
   * decoded yet, `#start` points to the opening bracket.
   */
  #decodeMembers(depth: number, to: number, closing: boolean): void {
    const { fresh } = this.#builder;
    const bytes = this.#buffer;
    const from = fresh ? this.#start : this.#skipSpace(this.#start);
    const opening = this.#kind[depth] ?? 0;
    const bracket = opening + 2; // in ASCII, "]" is "[" + 2 and "}" is "{" + 2
    if (closing && bytes[to] !== bracket) this.#failSyntax(String.fromCharCode(bytes[to] ?? 0));
    if (from === to) return;
    if (!fresh && bytes[from] !== COMMA) this.#failSyntax(this.#decode(from, to));
    // Replacing the surrounding commas with brackets turns the members into a complete JSON text.
    bytes[from] = opening;
    bytes[to] = bracket;
    const count = this.#builder.add(this.#parse(from, to + 1));
    if (count === 0 && !(fresh && closing)) this.#failSyntax(closing ? ",}" : ",,");
    if (!closing) bytes[to] = COMMA;
  }

  #skipSpace(from: number): number {
    let at = from;
    while (BYTE_CLASSES[this.#buffer[at] ?? 0] === SPACE) at++;
    return at;
  }

  #parse(from: number, to: number): JsonValue {
    return this.#parseText(this.#decode(from, to), this.#longNumberAt > from);
  }

  #parseText(text: string, withBigInt: boolean): JsonValue {
    try {
      return withBigInt ? parseJsonWithBigInt(text) : parseJsonNative(text);
    } catch (error) {
      if (error instanceof RangeError) throw new ProtocolError(error.message, { cause: error });
      if (!(error instanceof SyntaxError)) throw error;
      throw new ProtocolError(`message is not JSON: ${error.message}`, { cause: error });
    }
  }

  #decode(from: number, to: number): string {
    const bytes = this.#buffer.subarray(from, to);
    if (isAscii(bytes)) return bytes.toString("latin1");
    if (!isUtf8(bytes)) throw new ProtocolError("message is not UTF-8");
    return bytes.toString("utf8");
  }

  /** Moves the undecoded bytes to the start of the buffer. */
  #dropDecoded(): void {
    const shift = this.#depth === 0 ? this.#end : this.#start;
    if (shift === 0) return;
    this.#buffer.copyWithin(0, shift, this.#end);
    this.#end -= shift;
    this.#scanned -= shift;
    this.#start = 0;
    this.#messageAt -= shift;
    this.#longNumberAt -= shift;
    for (let depth = Math.max(this.#builder.depth, 1); depth <= this.#depth; depth++) {
      this.#openAt[depth] = (this.#openAt[depth] ?? 0) - shift;
      this.#commaAt[depth] = Math.max(-1, (this.#commaAt[depth] ?? 0) - shift);
    }
    if (this.#buffer.length > 4 * DECODE_BATCH_BYTES && this.#end < DECODE_BATCH_BYTES) {
      this.#buffer = Buffer.from(this.#buffer.subarray(0, Math.max(this.#end, MAX_SLICE_BYTES)));
    }
  }

  #checkSize(end: number): void {
    if (end - this.#messageAt > this.#maxMessageSize) {
      throw new ProtocolError(`message exceeds the limit of ${this.#maxMessageSize} bytes (maxMessageSize)`);
    }
    if (this.#nodes > this.#maxNodes) {
      throw new ProtocolError(
        `message exceeds the limit of ${this.#maxNodes} values (maxNodes, maxMessageSize)`,
      );
    }
  }

  #failBetweenMessages(byte: number): never {
    const what = JSON.stringify(String.fromCharCode(byte));
    throw new ProtocolError(`expected a JSON object or array, not ${what}`);
  }

  #failSyntax(text: string): never {
    throw new ProtocolError(`message is not JSON: unexpected ${JSON.stringify(text.slice(0, 40))}`);
  }
}

/**
 * Returns the offset of a string's closing quote. If the quote has not arrived yet, returns the offset at
 * which scanning must resume.
 */
function findStringEnd(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  for (; at < end; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) break;
    if (byte === BACKSLASH) at++;
  }
  return at;
}
