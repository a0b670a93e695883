/** What a connection needs of the stream below it: a `Duplex` of Node's is one. */
import type { Buffer } from "node:buffer";

export interface ByteStream {
  /** Bytes that were written and have not left yet. */
  readonly writableLength: number;
  on(event: "data", listener: (chunk: Buffer) => void): ByteStream;
  on(event: "error", listener: (error: Error) => void): ByteStream;
  on(event: "end" | "close", listener: () => void): ByteStream;
  /** @param onFlushed called when the text has left */
  write(text: string, onFlushed?: () => void): unknown;
  /** Holds back what is written from now on, until `uncork`. */
  cork(): void;
  uncork(): void;
  destroy(): unknown;
}
