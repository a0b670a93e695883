/** Replaces a file atomically. A process that is killed leaves either the old or the new content. */

import { randomBytes } from "node:crypto";
import { readdir, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

/** Follows the file's name in the name of a temporary file. */
const TEMPORARY_SUFFIX = /^\.[0-9a-f]{16}\.tmp$/;

/** Returns an unused path next to `file`. It is random, because containers that share a directory can have the same pid. */
export function makeTemporaryPath(file: string): string {
  return `${file}.${randomBytes(8).toString("hex")}.tmp`;
}

/**
 * Creates or replaces a file. A symbolic link is replaced, and not followed.
 *
 * @param prepare called with the path of the new file, before it replaces the old one
 * @throws a system error
 */
export async function replaceFile(
  file: string,
  content: Buffer | string,
  mode = 0o600,
  prepare?: (path: string) => void,
): Promise<void> {
  const temporary = makeTemporaryPath(file);
  try {
    await writeFile(temporary, content, { mode, flag: "wx", flush: true });
    prepare?.(temporary);
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** Removes the remains of the writes to `file` during which a process was killed. */
export async function removeTemporaryFiles(file: string): Promise<void> {
  const [directory, own] = [dirname(file), basename(file)];
  for (const name of await readdir(directory))
    if (name.startsWith(own) && TEMPORARY_SUFFIX.test(name.slice(own.length)))
      await rm(join(directory, name), { force: true });
}
