/** The subset of a Node.js `Duplex` that a connection uses. */
import type { Buffer } from "node:buffer";

export interface ByteStream {
  /** Number of bytes written but not yet flushed. */
  readonly writableLength: number;
  on(event: "data", listener: (chunk: Buffer) => void): ByteStream;
  on(event: "error", listener: (error: Error) => void): ByteStream;
  on(event: "end" | "close", listener: () => void): ByteStream;
  write(text: string, onFlushed?: () => void): unknown;
  /** Buffers writes until `uncork`. */
  cork(): void;
  uncork(): void;
  destroy(): unknown;
}
