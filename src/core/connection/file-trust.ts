import { lstatSync, readlinkSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { describeErrno } from "../util/system-error.ts";

const GROUP_OR_OTHER_WRITE = 0o022;
const STICKY = 0o1000;
/** The limit of Linux; see path_resolution(7). */
const MAX_SYMLINKS = 40;

/**
 * Returns why a user other than the caller or root could write or replace a file, or null if none could. The
 * path is checked from the root down, so such a user cannot change a component that has passed. The result
 * therefore holds for a later read, but not for an earlier one.
 */
export function findUntrustedAccess(path: string): string | null {
  let current = "/";
  let symlinks = 0;
  try {
    // The path is not normalized, because ".." after a symbolic link refers to the parent of the target.
    const names = (isAbsolute(path) ? path : `${process.cwd()}/${path}`).split("/");
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      current = join(current, name);
      const stats = lstatSync(current);
      if (stats.uid !== 0 && stats.uid !== process.geteuid?.())
        return `${current} is owned by user ${stats.uid}`;
      // In a sticky directory such as /tmp, other users cannot replace an entry that they do not own.
      const isSticky = stats.isDirectory() && (stats.mode & STICKY) !== 0;
      if (stats.isSymbolicLink()) {
        symlinks++;
        if (symlinks > MAX_SYMLINKS) return `${path} has too many levels of symbolic links`;
        const target = readlinkSync(current);
        names.unshift(...target.split("/"));
        current = isAbsolute(target) ? "/" : join(current, "..");
      } else if ((stats.mode & GROUP_OR_OTHER_WRITE) !== 0 && !isSticky)
        return `${current} is writable by its group or by others (remove this with chmod go-w)`;
    }
    return null;
  } catch (error) {
    return `${current} cannot be checked (${describeErrno(error)})`;
  }
}
