import type { Replica } from "ovsdb-client-ts";
import { OvsdbError, TimeoutError } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { buildTableRequests } from "#core/state/fleet-monitor";
import type { DatabaseSelection } from "#core/state/table-selection";
import type { ClientPool } from "../databases/client-pool.ts";
import type { DatabaseEndpoint } from "../databases/config-file.ts";
import { CommandError } from "../index.ts";
import { toTimeoutMs } from "../seconds.ts";

/** A synchronized replica that a command reads and writes. */
export interface OpenDatabase<D extends DatabaseName> extends RowSource<Schemas[D]> {
  readonly replica: Replica<Schemas[D]>;
}

/** Selects all tables of a database. */
export function selectAllTables(database: DatabaseName): DatabaseSelection {
  return Object.fromEntries(Object.keys(SCHEMAS[database].tables).map((table) => [table, true] as const));
}

/**
 * Opens a replica of some tables and waits until it is in sync.
 *
 * @param timeout in seconds
 * @throws CommandError if the database cannot be read
 */
export async function openDatabase<D extends DatabaseName>(
  clients: ClientPool,
  database: D,
  endpoint: DatabaseEndpoint,
  tables: DatabaseSelection,
  timeout: number,
): Promise<OpenDatabase<D>> {
  // Do not retry the first connection: an interactive command should fail at once.
  const client = clients.open(database, endpoint, false);
  const replica = client.replica(buildTableRequests<Schemas[D]>(SCHEMAS[database], tables));
  try {
    await replica.synced({ timeout: toTimeoutMs(timeout) });
    client.session.setRetry(true);
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    const { remote, lastError } = client.session;
    const timeoutMessage = `${SCHEMAS[database].name} at ${remote ?? endpoint.remotes} did not respond within ${timeout} s`;
    throw new CommandError(
      lastError?.message ?? (error instanceof TimeoutError ? timeoutMessage : error.message),
    );
  }
  return { replica, table: (name) => replica.table(name), serverSchema: client.serverSchema };
}

/** The NB tables that describe attachments to transit switches. */
export const ATTACHMENT_TABLES = {
  Logical_Router: true,
  Logical_Router_Port: true,
  Logical_Switch: true,
  Logical_Switch_Port: true,
  Gateway_Chassis: true,
  HA_Chassis_Group: true,
  HA_Chassis: true,
} as const;

/** The IC-SB tables that `findAttachedZone` reads. */
export const ATTACHED_ZONE_TABLES = { Port_Binding: true, Availability_Zone: true } as const;

/**
 * Returns the name of a zone that has a port on the given transit switch or router, ignoring the zones in
 * `others`. Returns null if there is no such zone.
 */
export function findAttachedZone(
  icSb: OpenDatabase<"icSb">,
  transit: string,
  others: ReadonlySet<string> = new Set(),
): string | null {
  for (const port of icSb.table("Port_Binding").index(["transit_switch"]).find(transit)) {
    const name = icSb.table("Availability_Zone").get(port.availability_zone)?.name ?? "a zone";
    if (!others.has(name)) return name;
  }
  return null;
}
