/** Finds the OVSDB files below a path, and rejects an ambiguous choice between them. */

import { readdir, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { isDatabaseFile } from "ovsdb-client-ts";
import { ProblemError } from "#core/util/problem";
import { describeErrno } from "#core/util/system-error";
import type { DatabaseDump } from "#deployment/state/database-dump";

/** Checks whether a path is a directory or an OVSDB file. Returns false if it cannot be read. */
export async function isDatabasePath(path: string): Promise<boolean> {
  return (await isDirectory(path)) || isDatabaseFile(path).catch(() => false);
}

async function isDirectory(path: string): Promise<boolean> {
  const status = await stat(path).catch(() => null);
  return status?.isDirectory() === true;
}

/**
 * Lists the OVSDB files below a directory, or returns a path that is not a directory. Links to directories are not
 * followed, because they can form a loop or leave a support bundle.
 *
 * @param warnings receives a message for each unreadable entry, which could be a database
 */
export async function findDatabaseFiles(root: string, warnings: string[]): Promise<string[]> {
  if (!(await isDirectory(root))) return [root];
  // A file and a link to it are one candidate.
  const pathByTarget = new Map<string, string>();
  const visit = async (path: string, isSubdirectory: boolean): Promise<void> => {
    try {
      if (isSubdirectory)
        for (const entry of await readdir(path, { withFileTypes: true }))
          await visit(join(path, entry.name), entry.isDirectory());
      else if (await isDatabaseFile(path)) pathByTarget.set(await realpath(path), path);
    } catch (error) {
      warnings.push(`${path}: could not be read (${describeErrno(error)})`);
    }
  };
  await visit(root, true);
  return [...pathByTarget.values()].sort();
}

/**
 * Returns the only candidate for a database, or undefined if no file contains that database.
 *
 * @param subject the name of the database in the error message
 * @throws ProblemError if there are several candidates
 */
export function selectOnlyFile(
  candidates: readonly DatabaseDump[],
  subject: string,
): DatabaseDump | undefined {
  const [first, second] = candidates;
  if (first === undefined || second === undefined) return first;
  throw new ProblemError(`two files contain ${subject}: ${first.remote} and ${second.remote}`, {
    code: "invalid-snapshot",
    hints: [
      "pass only one file for each database; ovn-icctl snapshot show FILE prints the time of its last record",
    ],
  });
}
