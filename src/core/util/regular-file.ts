/** Opens and reads files in a directory that another user may control. */

import type { Stats } from "node:fs";
import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { readTextFile } from "ovsdb-client-ts/internal";
import { getErrno } from "./system-error.ts";

/** Thrown for a symbolic link, a directory or a special file. The message omits the path, which the caller adds. */
export class NotRegularFileError extends Error {
  override readonly name = "NotRegularFileError";
  readonly isSymbolicLink: boolean;

  constructor(isSymbolicLink: boolean) {
    super(isSymbolicLink ? "it is a symbolic link" : "it is not a regular file");
    this.isSymbolicLink = isSymbolicLink;
  }
}

/**
 * Opens a regular file. It neither follows a symbolic link in the path's last component nor blocks on a FIFO.
 *
 * @param flags the flags of open(2), such as `O_RDONLY`
 * @param mode the permissions of a file that `O_CREAT` creates
 * @returns a descriptor, which the caller closes
 * @throws NotRegularFileError, or a system error
 */
export function openRegularFile(path: string, flags: number, mode?: number): number {
  let descriptor: number;
  try {
    descriptor = openSync(path, flags | constants.O_NOFOLLOW | constants.O_NONBLOCK, mode);
  } catch (error) {
    const code = getErrno(error);
    // ENXIO means a socket, or a FIFO without a reader.
    throw ["ELOOP", "EISDIR", "ENXIO"].includes(code) ? new NotRegularFileError(code === "ELOOP") : error;
  }
  if (fstatSync(descriptor).isFile()) return descriptor;
  closeSync(descriptor);
  throw new NotRegularFileError(false);
}

/**
 * Reads a text file with `openRegularFile`. `stats` describes the file that was read, even if the path has been
 * replaced since, so the caller can check its owner.
 *
 * @throws NotRegularFileError, InputError, or a system error
 */
export function readRegularFile(path: string, maxBytes: number): { text: string; stats: Stats } {
  const descriptor = openRegularFile(path, constants.O_RDONLY);
  try {
    return { stats: fstatSync(descriptor), text: readTextFile(descriptor, maxBytes) };
  } finally {
    closeSync(descriptor);
  }
}
