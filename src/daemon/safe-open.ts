/**
 * Opens a file as root on behalf of another user (`--user` with `--log-file`). If that user controls the
 * directory, the user could create a link to an arbitrary file. Without the checks in this module, root would
 * write to the link's target and then change the target's owner.
 */
import { closeSync, constants, fstatSync, lstatSync, openSync, readlinkSync } from "node:fs";
import { resolve } from "node:path";
import { NotRegularFileError, openRegularFile } from "#core/util/regular-file";

const { O_APPEND, O_CREAT, O_DIRECTORY, O_NOFOLLOW, O_RDONLY, O_WRONLY } = constants;

/** Maximum number of symbolic links in one path, as in path_resolution(7). */
const MAX_SYMLINKS = 40;

/** Thrown when a file is unsafe to open. The message is user-facing. */
export class UnsafeFileError extends Error {
  override readonly name = "UnsafeFileError";
}

/**
 * Opens a file for appending. When the process runs as root, two restrictions apply. First, a symbolic link
 * is followed only if it is owned by root and points to a directory. Second, the file must be a regular file
 * with a single hard link.
 *
 * @returns the file descriptor.
 * @throws UnsafeFileError, or a system error.
 */
export function safeOpenAppend(path: string, mode: number): number {
  if (process.geteuid?.() !== 0) return openSync(path, "a", mode);
  const names = resolve(path).split("/").slice(1);
  const last = names.pop() ?? "";
  const directory = openDirectory(names);
  try {
    const file = openRegularFile(pathInDirectory(directory, last), O_WRONLY | O_APPEND | O_CREAT, mode);
    if (isSingleLinkRegularFile(file)) return file;
    closeSync(file);
    throw notRegularFileError();
  } catch (error) {
    if (!(error instanceof NotRegularFileError)) throw error;
    throw error.isSymbolicLink
      ? new UnsafeFileError("symbolic links are not allowed with --user")
      : notRegularFileError();
  } finally {
    closeSync(directory);
  }
}

function notRegularFileError(): UnsafeFileError {
  return new UnsafeFileError("--user requires a regular file with a single hard link");
}

/** Returns whether it is safe to transfer ownership of a file to another user. */
export function isSingleLinkRegularFile(descriptor: number): boolean {
  const stats = fstatSync(descriptor);
  return stats.isFile() && stats.nlink === 1;
}

/**
 * Opens a directory one path component at a time. This prevents a component that has already been checked
 * from being replaced with a link.
 */
function openDirectory(path: readonly string[]): number {
  const names = [...path];
  let at = openSync("/", O_RDONLY | O_DIRECTORY);
  for (let links = 0; ; ) {
    const name = names.shift();
    if (name === undefined) return at;
    if (name === "") continue;
    const next = pathInDirectory(at, name);
    const stats = lstatSync(next);
    const target = stats.isSymbolicLink() ? readlinkSync(next) : null;
    if (target !== null && (stats.uid !== 0 || ++links > MAX_SYMLINKS)) {
      closeSync(at);
      throw new UnsafeFileError(
        `path component ${name} is a symbolic link owned by another user, which is not allowed with --user`,
      );
    }
    if (target !== null) names.unshift(...target.split("/"));
    const following = target === null ? next : target.startsWith("/") ? "/" : null;
    if (following === null) continue;
    const before = at;
    try {
      at = openSync(following, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
    } finally {
      closeSync(before);
    }
  }
}

/**
 * Returns a path relative to an open directory. This is a replacement for openat(2), which Node.js does not
 * provide.
 */
function pathInDirectory(directory: number, name: string): string {
  return `/proc/self/fd/${directory}/${name}`;
}
