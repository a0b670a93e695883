/**
 * Splits and parses the stream of JSON messages on a control socket. This parser is separate from the OVSDB
 * client to reduce the startup time of processes that only forward a command to a daemon.
 *
 * Each byte is scanned once, regardless of chunk boundaries. The parser is unusable after an exception.
 */

/** Maximum size of a control socket message. The limit is larger than any legitimate request or reply. */
const MAX_MESSAGE_BYTES = 1 << 28;
/** Maximum nesting depth, as in Open vSwitch. A reply repeats the request's ID, and JSON.stringify recurses. */
const MAX_DEPTH = 1000;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

export class JsonStreamParser {
  /** Chunks of the current incomplete message. */
  #chunks: Buffer[] = [];
  #size = 0;
  #depth = 0;
  #inString = false;
  #escaped = false;

  /**
   * Consumes a chunk of input and returns all messages that are now complete.
   *
   * @throws SyntaxError if a message is not a JSON object or array, or RangeError if a message is too long
   *   or nested too deeply.
   * @example new JsonStreamParser().push(Buffer.from('{"id":1}{"id"')); // [{ id: 1 }]
   */
  push(chunk: Buffer): unknown[] {
    const values: unknown[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      if (!this.#scanByte(chunk[at] ?? 0)) continue;
      this.#append(chunk.subarray(start, at + 1));
      values.push(JSON.parse(Buffer.concat(this.#chunks).toString("utf8")));
      this.#chunks = [];
      this.#size = 0;
      start = at + 1;
    }
    if (start < chunk.length) this.#append(chunk.subarray(start));
    return values;
  }

  #append(bytes: Buffer): void {
    this.#size += bytes.length;
    if (this.#size > MAX_MESSAGE_BYTES)
      throw new RangeError(`JSON message exceeds ${MAX_MESSAGE_BYTES} bytes`);
    this.#chunks.push(bytes);
  }

  /** Returns whether `byte` completes a message. */
  #scanByte(byte: number): boolean {
    if (this.#inString) {
      if (this.#escaped) this.#escaped = false;
      else if (byte === BACKSLASH) this.#escaped = true;
      else if (byte === QUOTE) this.#inString = false;
      return false;
    }
    if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      this.#depth += 1;
      if (this.#depth > MAX_DEPTH)
        throw new RangeError(`JSON message is nested more than ${MAX_DEPTH} levels deep`);
      return false;
    }
    if (this.#depth === 0) {
      if (byte === 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d) return false;
      throw new SyntaxError("a JSON text must be an object or an array");
    }
    if (byte === QUOTE) this.#inString = true;
    if (byte !== CLOSE_OBJECT && byte !== CLOSE_ARRAY) return false;
    this.#depth -= 1;
    return this.#depth === 0;
  }
}
