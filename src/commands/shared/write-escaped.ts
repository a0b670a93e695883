/**
 * Prints text that contains untrusted database values. Control characters are escaped on a terminal. Files
 * and pipes receive the same bytes as from OVN's programs.
 */
import { fstatSync } from "node:fs";
import { isatty } from "node:tty";
import { escapeMultiline } from "#core/util/printable";
import { writeStdio } from "#daemon/stdio";

/** Writes text synchronously, escaping it if the output is a terminal. */
export function writeEscaped(descriptor: 1 | 2, text: string): void {
  writeStdio(descriptor, isTerminal(descriptor) ? escapeMultiline(text) : text);
}

/** The Linux major number of memory devices such as /dev/null. See null(4). */
const MEMORY_DEVICE_MAJOR = 1;

/** Checks the file type first, because loading `node:tty` takes milliseconds. */
function isTerminal(descriptor: 1 | 2): boolean {
  try {
    const status = fstatSync(descriptor);
    return status.isCharacterDevice() && status.rdev >> 8 !== MEMORY_DEVICE_MAJOR && isatty(descriptor);
  } catch {
    // The descriptor is closed.
    return false;
  }
}
