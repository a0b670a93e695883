import { writeSync } from "node:fs";
import { basename } from "node:path";
import { describeErrno } from "#core/util/system-error";
import { IS_STANDALONE_EXECUTABLE } from "#platform/self-exec";

let hasStdoutFailed = false;
let outputListener: (() => void) | null = null;
let writeListener: ((descriptor: 1 | 2) => void) | null = null;

/** Sets the function that is called once, before the next write to stdout. */
export function onNextOutput(listener: () => void): void {
  outputListener = listener;
}

/** Sets the function that is called before each write to stdout or stderr. */
export function setWriteListener(listener: ((descriptor: 1 | 2) => void) | null): void {
  writeListener = listener;
}

/**
 * Writes to stdout or stderr synchronously, so that no output is lost on exit. As in OVN's utilities, a
 * closed pipe (`| head`) is not an error. Any other error on stdout is reported on stderr. After such an
 * error, further output is discarded and the exit status is set to 1. The program keeps running, because
 * stopping could leave a change half applied.
 *
 * @returns false if the text could not be written.
 */
export function writeStdio(descriptor: 1 | 2, text: string | Buffer): boolean {
  if (descriptor === 1 && hasStdoutFailed) return false;
  if (text.length > 0) writeListener?.(descriptor);
  if (descriptor === 1 && text.length > 0) {
    outputListener?.();
    outputListener = null;
  }
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; ) {
    try {
      at += writeSync(descriptor, bytes, at);
    } catch (error) {
      const code = error instanceof Error && "code" in error ? error.code : undefined;
      if (code !== "EAGAIN") {
        if (descriptor === 1 && code !== "EPIPE") reportStdoutFailure(error);
        return false;
      }
      // The non-blocking pipe is full. Sleep briefly without yielding to the event loop.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    }
  }
  return true;
}

function reportStdoutFailure(error: unknown): void {
  hasStdoutFailed = true;
  const program = basename(IS_STANDALONE_EXECUTABLE ? process.argv0 : (process.argv[1] ?? ""));
  writeStdio(2, `${program}: cannot write to standard output: ${describeErrno(error)}\n`);
  // Use an exit listener, so that this status overrides any status that the command sets later.
  process.once("exit", () => {
    process.exitCode = 1;
  });
}
