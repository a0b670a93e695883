/** A digest of the databases, to check that two controllers wrote equivalent rows. */
import type { DatabaseName } from "#core/util/default-remotes";
import type { Clients } from "./databases.ts";

/**
 * The columns to compare. Tunnel keys are allowed to differ, as are the UUIDs of rows that a controller
 * creates.
 */
const COLUMNS: readonly (readonly [DatabaseName, string, readonly string[]])[] = [
  ["nb", "Logical_Router_Static_Route", ["ip_prefix", "nexthop", "route_table", "options", "external_ids"]],
  ["nb", "Logical_Switch_Port", ["name", "type", "addresses", "options"]],
  ["nb", "Logical_Switch", ["name"]],
  ["sb", "Chassis", ["name", "hostname"]],
  ["sb", "Port_Binding", ["logical_port", "chassis"]],
  ["icSb", "Route", ["transit_switch", "ip_prefix", "nexthop", "route_table", "origin"]],
  ["icSb", "Port_Binding", ["logical_port", "transit_switch", "address", "gateway"]],
  ["icSb", "Gateway", ["name", "hostname"]],
  ["icSb", "Availability_Zone", ["name"]],
];

/** The number of differing rows that are shown for each table and controller. */
const MAX_EXAMPLES = 2;

/** The compared columns of each row as text, keyed by table. */
export type Digest = ReadonlyMap<string, readonly string[]>;

/** Reads the rows that the controllers must agree on. */
export async function digestDatabases(clients: Clients): Promise<Digest> {
  const chassis = await clients.sb.select("Chassis", { columns: ["_uuid", "name"] });
  const chassisNames = new Map<unknown, unknown>(chassis.map(({ _uuid, name }) => [_uuid, name]));
  const digest = new Map<string, string[]>();
  for (const [database, table, columns] of COLUMNS) {
    // Without `_uuid`, the server would merge equal rows.
    const rows = await clients[database].select(table, { columns: ["_uuid", ...columns] });
    const texts = rows.map((row) => {
      const values = columns.map((column) => {
        const value = row[column];
        return value instanceof Map ? [...value] : (chassisNames.get(value) ?? value);
      });
      return JSON.stringify(values);
    });
    digest.set(`${database}.${table}`, texts.sort());
  }
  return digest;
}

/** Describes each table that differs, with examples of the rows that only `left` (-) or only `right` (+) has. */
export function listDifferences(left: Digest, right: Digest): string[] {
  return [...left].flatMap(([table, leftRows]) => {
    const rightRows = right.get(table) ?? [];
    if (leftRows.join("\n") === rightRows.join("\n")) return [];
    return [
      `${table}: ${leftRows.length} and ${rightRows.length} rows`,
      ...listMissing("-", leftRows, new Set(rightRows)),
      ...listMissing("+", rightRows, new Set(leftRows)),
    ];
  });
}

function listMissing(sign: string, rows: readonly string[], others: ReadonlySet<string>): string[] {
  const missing = rows.filter((row) => !others.has(row));
  const more = missing.length > MAX_EXAMPLES ? [`and ${missing.length - MAX_EXAMPLES} more`] : [];
  return [...missing.slice(0, MAX_EXAMPLES), ...more].map((line) => `  ${sign} ${line}`);
}
