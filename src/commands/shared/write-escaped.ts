/**
 * Prints text that contains untrusted database values. Control characters are escaped if the output is a
 * terminal. Output to files and pipes is not escaped, so that it is identical to the output of OVN's
 * programs.
 */
import { fstatSync } from "node:fs";
import { isatty } from "node:tty";
import { escapeMultiline } from "#core/util/printable";
import { writeStdio } from "#daemon/stdio";

/** Writes text synchronously, escaping it if the output is a terminal. */
export function writeEscaped(descriptor: 1 | 2, text: string): void {
  writeStdio(descriptor, isTerminal(descriptor) ? escapeMultiline(text) : text);
}

/** The Linux major device number of /dev/null and the other memory devices. See null(4). */
const MEMORY_DEVICE_MAJOR = 1;

/**
 * Returns whether the descriptor is a terminal. Checks the file type first, to avoid spending several
 * milliseconds on loading `node:tty`.
 */
function isTerminal(descriptor: 1 | 2): boolean {
  try {
    const status = fstatSync(descriptor);
    return status.isCharacterDevice() && status.rdev >> 8 !== MEMORY_DEVICE_MAJOR && isatty(descriptor);
  } catch {
    // The descriptor is not open.
    return false;
  }
}
