/** A digest of the databases, to check that two controllers wrote equivalent rows. */
import { createHash } from "node:crypto";
import type { OvsSchema, Row } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/util/default-remotes";
import type { Clients } from "./databases.ts";

/**
 * The columns to compare. Tunnel keys are allowed to differ, as are the UUIDs of rows that a controller
 * creates.
 */
const COLUMNS: readonly (readonly [DatabaseName, string, readonly string[]])[] = [
  ["nb", "Logical_Router_Static_Route", ["ip_prefix", "nexthop", "route_table", "options", "external_ids"]],
  ["nb", "Logical_Switch_Port", ["name", "type", "addresses"]],
  ["nb", "Logical_Switch", ["name"]],
  ["sb", "Chassis", ["name", "hostname"]],
  ["icSb", "Route", ["transit_switch", "ip_prefix", "nexthop", "route_table", "origin"]],
  ["icSb", "Port_Binding", ["logical_port", "transit_switch", "address", "gateway"]],
  ["icSb", "Gateway", ["name", "hostname"]],
  ["icSb", "Availability_Zone", ["name"]],
];

/** Returns one line per table: its name, row count and hash. */
export async function digestDatabases(clients: Clients): Promise<string> {
  const lines: string[] = [];
  for (const [database, table, columns] of COLUMNS) {
    const rows = await clients[database].select(table, { columns });
    const texts = rows.map((row) => formatRow(row, columns)).sort();
    const hash = createHash("sha256").update(texts.join("\n")).digest("hex").slice(0, 12);
    lines.push(`${database}.${table}: ${rows.length} rows, ${hash}`);
  }
  return lines.join("\n");
}

function formatRow(row: Partial<Row<OvsSchema, string>>, columns: readonly string[]): string {
  const values = columns.map((column) => {
    const value = row[column];
    return value instanceof Map ? [...value] : value;
  });
  return JSON.stringify(values);
}
