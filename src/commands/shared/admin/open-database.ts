// The databases that a command writes to, with the rows that it looks at.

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

/** A database's rows: they can be looked at, copied and written. */
export interface OpenDatabase<D extends DatabaseName> extends RowSource<Schemas[D]> {
  readonly replica: Replica<Schemas[D]>;
}

/** All tables of a database. */
export function selectAllTables(database: DatabaseName): DatabaseSelection {
  return Object.fromEntries(Object.keys(SCHEMAS[database].tables).map((table) => [table, true] as const));
}

/**
 * Reads some tables of a database, and keeps them current.
 *
 * @param timeout seconds
 * @throws CommandError if it can't be read
 */
export async function openDatabase<D extends DatabaseName>(
  clients: ClientPool,
  database: D,
  endpoint: DatabaseEndpoint,
  tables: DatabaseSelection,
  timeout: number,
): Promise<OpenDatabase<D>> {
  // Somebody waits for the answer: a server that isn't there is said at once, as `ovn-ic status` does.
  const client = clients.open(database, endpoint, false);
  const replica = client.replica(buildTableRequests<Schemas[D]>(SCHEMAS[database], tables));
  try {
    await replica.synced({ timeout: toTimeoutMs(timeout) });
    client.session.setRetry(true);
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    const { remote, lastError } = client.session;
    const timeoutMessage = `${SCHEMAS[database].name} at ${remote ?? endpoint.remotes} has not answered within ${timeout} s`;
    throw new CommandError(
      lastError?.message ?? (error instanceof TimeoutError ? timeoutMessage : error.message),
    );
  }
  return { replica, table: (name) => replica.table(name), serverSchema: client.serverSchema };
}

/** What there is to be known of routers' places on transit switches. */
export const ATTACHMENT_TABLES = {
  Logical_Router: true,
  Logical_Router_Port: true,
  Logical_Switch: true,
  Logical_Switch_Port: true,
  Gateway_Chassis: true,
  HA_Chassis_Group: true,
  HA_Chassis: true,
} as const;

/** What `findAttachedZone` looks at. */
export const ATTACHED_ZONE_TABLES = { Port_Binding: true, Availability_Zone: true } as const;

/** A zone that has ports on a transit switch or router, of all but some; null: none has. */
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
