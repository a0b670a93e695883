import { writeSync } from "node:fs";

/**
 * Writes to stdout or stderr synchronously, so that no output is lost on exit. As in OVN's utilities, a
 * closed pipe (`| head`) is not an error.
 *
 * @returns false if the reader has closed the pipe.
 */
export function writeStdio(descriptor: 1 | 2, text: string): boolean {
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; ) {
    try {
      at += writeSync(descriptor, bytes, at);
    } catch (error) {
      if (!(error instanceof Error && "code" in error) || error.code !== "EAGAIN") return false;
      // The non-blocking pipe is full. Sleep briefly without yielding to the event loop.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    }
  }
  return true;
}
