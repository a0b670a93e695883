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
  /** True for a TLS socket. */
  readonly encrypted?: boolean;
  /** Closes the sending side. */
  end?(): unknown;
  destroy(): unknown;
}

/** Closes a stream without waiting for the peer. Unsent data may be discarded. */
export function closeStream(stream: ByteStream): void {
  stream.on("error", () => {});
  if (stream.encrypted !== true) {
    stream.destroy();
    return;
  }
  // Without a close_notify alert (RFC 8446 §6.1), ovsdb-server logs an I/O error. Node.js completes each TLS write
  // in the next turn of the event loop: first that of the last request, and then that of the alert.
  stream.end?.();
  setImmediate(() => setImmediate(() => stream.destroy()));
}
