// The files in a sandbox determine which processes are killed, which directories are removed and which code a
// shell evaluates. The files must therefore belong to the current user. This is especially important when
// running as root.

import { statSync } from "node:fs";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { readRegularFile } from "#core/util/regular-file";
import { describeErrno, getErrno } from "#core/util/system-error";
import { SandboxError } from "./error.ts";

/** @throws SandboxError if `path` belongs to another user. */
export function assertOwnedByUser(path: string): void {
  checkOwner(path, statSync(path).uid);
}

/**
 * Reads a file. Returns null if the file does not exist.
 *
 * @throws SandboxError if the file belongs to another user or is not a regular file.
 */
export function readOwnedFile(path: string): string | null {
  let file: ReturnType<typeof readRegularFile>;
  try {
    file = readRegularFile(path, INPUT_LIMITS.config);
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(getErrno(error))) return null;
    throw new SandboxError(
      `${path}: not a valid sandbox file (${describeErrno(error)}); remove it if it is not needed`,
    );
  }
  checkOwner(path, file.stats.uid);
  return file.text;
}

function checkOwner(path: string, owner: number): void {
  const uid = process.geteuid?.() ?? owner;
  if (owner === uid) return;
  throw new SandboxError(
    `${path}: owned by uid ${owner}, not ${uid}: only the user who started a sandbox can use it`,
  );
}
