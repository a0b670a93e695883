/**
 * Printing for whoever reads it: a file and a pipe get each byte as the C programs print it, a terminal gets
 * nothing that it would obey. What is printed are names and values of rows, which others have written.
 */
import { fstatSync } from "node:fs";
import { isatty } from "node:tty";
import { escapeMultiline } from "#core/util/printable";
import { writeStdio } from "#daemon/stdio";

/** Writes all of a text before it returns. */
export function writeEscaped(descriptor: 1 | 2, text: string): void {
  writeStdio(descriptor, isTerminal(descriptor) ? escapeMultiline(text) : text);
}

/** What Linux numbers as memory, /dev/null above all (null(4)). */
const MEMORY_DEVICE_MAJOR = 1;

/** The module that really tells takes milliseconds to load, and most outputs can't be terminals anyway. */
function isTerminal(descriptor: 1 | 2): boolean {
  try {
    const status = fstatSync(descriptor);
    return status.isCharacterDevice() && status.rdev >> 8 !== MEMORY_DEVICE_MAJOR && isatty(descriptor);
  } catch {
    // It is closed: nothing gets anywhere.
    return false;
  }
}
