/**
 * Reads the files that users supply. A wrong path, such as that of a log or a device, must not use up the memory.
 * The messages of the errors omit the file's name, which the caller adds.
 */
import { closeSync, openSync, readSync } from "node:fs";

const MIB = 2 ** 20;
const CHUNK_BYTES = 64 * 1024;

/** The size limit of a file with keys or certificates. */
export const MAX_PEM_BYTES = 4 * MIB;
/** The size limit of a schema file. */
export const MAX_SCHEMA_BYTES = 16 * MIB;

/** The error for input that is too large, or is not UTF-8. */
export class InputError extends Error {
  override readonly name = "InputError";
}

/** Collects chunks up to a total size. */
export class BoundedBuffer {
  readonly #maxBytes: number;
  #chunks: Uint8Array[] = [];
  #size = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get size(): number {
    return this.#size;
  }

  /** @throws InputError if the total size exceeds the limit */
  push(chunk: Uint8Array): void {
    this.#size += chunk.length;
    if (this.#size > this.#maxBytes)
      throw new InputError(`it exceeds the limit of ${this.#maxBytes / MIB} MiB`);
    this.#chunks.push(chunk);
  }

  /** Returns the collected bytes, and empties the buffer. */
  take(): Buffer {
    const bytes = Buffer.concat(this.#chunks, this.#size);
    [this.#chunks, this.#size] = [[], 0];
    return bytes;
  }
}

/** Converts UTF-8 to text, without a byte order mark. @throws InputError for any other encoding */
export function decodeText(bytes: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new InputError("it must be UTF-8", { cause });
  }
}

/**
 * Reads a text file, which can be a pipe or a device.
 *
 * @param file a path, or a descriptor that the caller closes
 * @throws InputError, or the file system's error
 */
export function readTextFile(file: string | number, maxBytes: number): string {
  return decodeText(readBytes(file, maxBytes));
}

/**
 * Reads a PEM file without its byte order marks, which not every TLS library skips. The text around the PEM blocks
 * can have any encoding.
 *
 * @throws InputError, or the file system's error
 */
export function readPemFile(file: string): Buffer {
  // Latin-1 maps each byte to itself. A bundle of concatenated files has a mark before each of them.
  return Buffer.from(
    readBytes(file, MAX_PEM_BYTES)
      .toString("latin1")
      .replace(/^\xef\xbb\xbf/gm, ""),
    "latin1",
  );
}

function readBytes(file: string | number, maxBytes: number): Buffer {
  const descriptor = typeof file === "number" ? file : openSync(file, "r");
  try {
    const [bytes, chunk] = [new BoundedBuffer(maxBytes), Buffer.allocUnsafe(CHUNK_BYTES)];
    for (let size = readSync(descriptor, chunk); size > 0; size = readSync(descriptor, chunk))
      bytes.push(Buffer.from(chunk.subarray(0, size)));
    return bytes.take();
  } finally {
    if (descriptor !== file) closeSync(descriptor);
  }
}
