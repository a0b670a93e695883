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
  readonly destroyed?: boolean;
  /** Lets the process exit while the stream is open. */
  unref?(): unknown;
}

/** How long a TLS connection may take to end cleanly. The wait does not keep the process alive. */
const LINGER_TIMEOUT_MS = 5000;
/** How long `waitForClosingStreams` waits for one connection, so that a frozen server barely delays an exit. */
const EXIT_DELAY_MS = 250;

const closingStreams = new Set<Promise<void>>();

/**
 * Closes a stream. Unsent data may be discarded.
 *
 * ovsdb-server logs an error if a TLS connection ends without a close_notify alert (RFC 8446 §6.1), or before the
 * server has written its data. Such a connection therefore closes in the background.
 *
 * @param expectsData whether the peer may still send, such as a reply or the end of its handshake
 */
export function closeStream(stream: ByteStream, expectsData = true): void {
  if (stream.encrypted !== true) {
    stream.on("error", () => {}).destroy();
    return;
  }
  linger(stream);
  stream.end?.();
  // Node.js completes each TLS write in the next turn of the event loop: first that of the last request, and then
  // that of the alert.
  if (!expectsData) setImmediate(() => setImmediate(() => stream.destroy()));
}

/** Discards a stream's input until the stream closes, and destroys the stream if that takes too long. */
export function linger(stream: ByteStream): void {
  stream.on("error", () => {}).on("data", () => {});
  if (stream.destroyed === true) return;
  stream.unref?.();
  const deadline = setTimeout(() => stream.destroy(), LINGER_TIMEOUT_MS).unref();
  const closing = new Promise<void>((resolve) => {
    const delay = setTimeout(resolve, EXIT_DELAY_MS);
    stream.on("close", () => {
      clearTimeout(deadline);
      clearTimeout(delay);
      resolve();
    });
  });
  closingStreams.add(closing);
  void closing.then(() => closingStreams.delete(closing));
}

/** Waits briefly for the connections that close in the background. `process.exit()` would cut them off. */
export async function waitForClosingStreams(): Promise<void> {
  await Promise.all(closingStreams);
}
