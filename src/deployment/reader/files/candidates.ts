/** Finds the OVSDB files below a path, and chooses between the files of one database. */

import { readdir, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import type { DatabaseFile } from "ovsdb-client-ts";
import { isDatabaseFile } from "ovsdb-client-ts";
import { ProblemError } from "#core/util/problem";
import { describeErrno } from "#core/util/system-error";
import type { DatabaseDump } from "#deployment/state/database-dump";

/** A usable file. */
export interface Candidate extends Pick<DatabaseFile, "clusterId" | "commitIndex"> {
  readonly dump: DatabaseDump;
  /** The UUID of the global row, which all copies of a database share; undefined if there is no such row. */
  readonly globalId: string | undefined;
}

/** Checks whether a path is a directory or an OVSDB file. Returns false if it cannot be read. */
export async function isDatabasePath(path: string): Promise<boolean> {
  return (await isDirectory(path)) || isDatabaseFile(path).catch(() => false);
}

async function isDirectory(path: string): Promise<boolean> {
  const status = await stat(path).catch(() => null);
  return status?.isDirectory() === true;
}

/**
 * Lists the files below a directory that are OVSDB files or end in `.db`, or returns a path that is not a directory.
 * Links to directories are not followed, because they can form a loop or leave a support bundle.
 *
 * @param unusable receives a message for the path of each unreadable entry, which could be a database
 */
export async function findDatabaseFiles(root: string, unusable: Map<string, string>): Promise<string[]> {
  if (!(await isDirectory(root))) return [root];
  // A file and a link to it are one candidate.
  const pathByTarget = new Map<string, string>();
  const visit = async (path: string, isSubdirectory: boolean): Promise<void> => {
    try {
      if (isSubdirectory)
        for (const entry of await readdir(path, { withFileTypes: true }))
          await visit(join(path, entry.name), entry.isDirectory());
      else if (path.endsWith(".db") || (await isDatabaseFile(path)))
        pathByTarget.set(await realpath(path), path);
    } catch (error) {
      unusable.set(path, `${path}: could not be read (${describeErrno(error)})`);
    }
  };
  await visit(root, true);
  return [...pathByTarget.values()].sort();
}

/**
 * Returns the file of which a path is a backup by its name, or else the path itself.
 *
 * @example getOriginalPath("nb.db.backup7.0.0-1"); // "nb.db", as for "nb.db.old" and "nb_backup_1.db"
 */
export function getOriginalPath(path: string): string {
  return path.replace(/(?:\.db|[._-]backup)[^/]*$/, ".db");
}

/** Returns the newest file, or the first of equally new ones. Within a cluster, the servers' clocks do not matter. */
export function selectNewest<C extends Candidate>(candidates: readonly C[]): C | undefined {
  return candidates.toSorted((a, b) =>
    a.clusterId !== null && a.clusterId === b.clusterId
      ? b.commitIndex - a.commitIndex
      : Date.parse(b.dump.timestamp) - Date.parse(a.dump.timestamp),
  )[0];
}

/**
 * Like `selectNewest`, but requires copies of one database.
 *
 * @param subject the name of the database in the error message
 * @throws ProblemError if the files have different global rows
 */
export function selectNewestCopy<C extends Candidate>(
  candidates: readonly C[],
  subject: string,
): C | undefined {
  const [first, ...others] = candidates.filter(({ globalId }) => globalId !== undefined);
  const second = others.find(({ globalId }) => globalId !== first?.globalId);
  if (first === undefined || second === undefined) return selectNewest(candidates);
  throw new ProblemError(
    `two unrelated files contain ${subject}: ${first.dump.remote} and ${second.dump.remote}`,
    {
      code: "invalid-snapshot",
      hints: ["pass only files of one deployment; if the database was recreated, omit its older file"],
    },
  );
}
