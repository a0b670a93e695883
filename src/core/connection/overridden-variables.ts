// A config file that was found by default takes precedence over $OVN_IC_NB_DB and $OVN_IC_SB_DB. If such a variable
// names another database, the user may mean either of them, so nothing is written.

import { OvsdbError } from "ovsdb-client-ts";
import { IC_GLOBAL_TABLES } from "../model/recovery/ic-database-reset.ts";
import type { IcDatabaseName } from "../model/tables/databases.ts";
import { DATABASE_LABELS, IC_DATABASES } from "../model/tables/databases.ts";
import { REMOTE_VARIABLES } from "../util/default-remotes.ts";
import { toPrintable } from "../util/printable.ts";
import { ProblemError } from "../util/problem.ts";
import type { ConnectionLimits, ConnectionPool } from "./connection-pool.ts";
import { withPool } from "./connection-pool.ts";
import type { DatabaseEndpoint } from "./endpoints.ts";
import { shareRemote } from "./remotes.ts";
import { isConnected } from "./server-connection.ts";
import { getResponseTimeout } from "./timeouts.ts";

/** The IC databases that a command uses. */
export type IcEndpoints = Readonly<Partial<Record<IcDatabaseName, DatabaseEndpoint>>>;

/** An IC database whose variable is not known to name the database of the config file. */
export interface OverriddenVariable {
  readonly database: IcDatabaseName;
  readonly endpoint: DatabaseEndpoint;
}

/**
 * Lists the IC databases whose overridden variable may name another database. A shared remote or an equal global row
 * shows that both are the same. No server is contacted unless a variable has no remote of the config file.
 */
export async function findOverriddenVariables(
  endpoints: IcEndpoints,
  { timeout, maxMessageSize }: Pick<ConnectionLimits, "timeout" | "maxMessageSize">,
): Promise<OverriddenVariable[]> {
  const check = async (database: IcDatabaseName): Promise<OverriddenVariable[]> => {
    const endpoint = endpoints[database];
    const remotes = endpoint?.overriddenRemotes;
    if (endpoint === undefined || remotes === undefined) return [];
    const limits = { timeout: getResponseTimeout(timeout), maxMessageSize };
    try {
      if (shareRemote(endpoint.remotes, remotes)) return [];
      const [configured, named] = await withPool(limits, (pool) =>
        Promise.all(
          [endpoint, { remotes, tls: endpoint.tls }].map((each) =>
            readIdentity(pool, database, each, limits),
          ),
        ),
      );
      if (configured !== undefined && configured === named) return [];
    } catch (error) {
      // An invalid or unreachable remote proves nothing.
      if (!(error instanceof OvsdbError || error instanceof ProblemError)) throw error;
    }
    return [{ database, endpoint }];
  };
  return (await Promise.all(IC_DATABASES.map(check))).flat();
}

/** Returns the UUID of the global row, or undefined if no server responds or the database is empty. */
async function readIdentity(
  pool: ConnectionPool,
  database: IcDatabaseName,
  endpoint: DatabaseEndpoint,
  { timeout }: ConnectionLimits,
): Promise<string | undefined> {
  const client = await pool.getServers(database, endpoint).findClient(isConnected, { timeout });
  const rows = await client?.select(IC_GLOBAL_TABLES[database], { columns: ["_uuid"], timeout });
  return rows?.[0]?._uuid;
}

/** Names both databases, as in `IC-NB is tcp:192.0.2.1:6645 in FILE, but unix:db.sock in $OVN_IC_NB_DB`. */
export function describeOverriddenVariable({ database, endpoint }: OverriddenVariable): string {
  const { remotes, source, overriddenRemotes } = endpoint;
  return toPrintable(
    `${DATABASE_LABELS[database]} is ${remotes} in ${source}, but ${overriddenRemotes} in $${REMOTE_VARIABLES[database]}`,
  );
}

/**
 * Call this function before the first write.
 *
 * @throws ProblemError if `findOverriddenVariables` finds a variable
 */
export async function requireUnambiguousDatabases(
  ...args: Parameters<typeof findOverriddenVariables>
): Promise<void> {
  const found = await findOverriddenVariables(...args);
  const [first] = found;
  if (first === undefined) return;
  const variables = found.map(({ database }) => REMOTE_VARIABLES[database]).join(" ");
  throw new ProblemError(
    `cannot determine which database to change: ${found.map(describeOverriddenVariable).join("; ")}`,
    {
      code: "invalid-config",
      hints: [
        toPrintable(
          `to use the config file, run "unset ${variables}", or set OVN_IC_CONFIG=${first.endpoint.source}`,
        ),
        "to use only the variables, set OVN_IC_CONFIG=/dev/null",
      ],
    },
  );
}
