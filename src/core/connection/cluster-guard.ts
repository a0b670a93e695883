import type { IcDatabaseName } from "../model/index.ts";
import { DATABASE_LABELS } from "../model/index.ts";
import { toPrintable } from "../util/printable.ts";
import { ProblemError } from "../util/problem.ts";
import { describeSplit, groupServers, SPLIT_HINTS } from "./cluster-split.ts";
import { assessDatabase } from "./database-liveness.ts";
import type { DatabaseServers } from "./database-servers.ts";
import type { ProbedServer } from "./server-status.ts";
import { getResponseTimeout } from "./timeouts.ts";

/** Returns the error that a command reports if the servers of a database are split, or else null. */
export function findSplitError(
  database: IcDatabaseName,
  servers: readonly ProbedServer[],
): ProblemError | null {
  const groups = groupServers(servers);
  if (groups.length <= 1) return null;
  const message = toPrintable(`${DATABASE_LABELS[database]} is split: ${describeSplit(groups)}`);
  return new ProblemError(message, { code: "unreachable", hints: SPLIT_HINTS });
}

/**
 * Compares the servers of an IC database. A single remote is not contacted.
 *
 * @param required a remote that gets the full timeout to respond
 * @returns the result of `findSplitError`
 */
export async function checkForSplit(
  group: DatabaseServers,
  timeout: number,
  required?: string,
): Promise<ProblemError | null> {
  const { database, connections } = group;
  if (connections.length <= 1 || database === "nb" || database === "sb") return null;
  return findSplitError(database, await group.identify({ timeout: getResponseTimeout(timeout), required }));
}

/**
 * Explains why a client could not connect to an IC database. The client's own error is only about the last remote
 * that it tried, so it does not show a lost quorum. A single remote is not contacted.
 *
 * @returns null if the servers show no fault of the database
 */
export async function findDatabaseError(
  group: DatabaseServers,
  timeout: number,
): Promise<ProblemError | null> {
  if (group.connections.length <= 1) return null;
  const { liveness, hints } = assessDatabase(await group.identify({ timeout: getResponseTimeout(timeout) }));
  if (liveness.state !== "not-working") return null;
  return new ProblemError(toPrintable(`${DATABASE_LABELS[group.database]} ${liveness.text}`), {
    code: "unreachable",
    hints,
  });
}
