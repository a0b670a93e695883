/** A digest of the databases, to check that two controllers wrote equivalent rows. */
import type { DatabaseName } from "#core/util/default-remotes";
import type { Clients } from "./databases.ts";

/** The controllers choose different keys for a local port. This option must equal the port's key in IC-SB. */
const KEY_OPTION = "requested-tnl-key";

/** The columns to compare. */
const COLUMNS: readonly (readonly [DatabaseName, string, readonly string[]])[] = [
  ["nb", "Logical_Router_Static_Route", ["ip_prefix", "nexthop", "route_table", "options", "external_ids"]],
  ["nb", "Logical_Switch_Port", ["name", "type", "addresses", "options"]],
  ["nb", "Logical_Switch", ["name"]],
  ["sb", "Chassis", ["name", "hostname", "other_config"]],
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
  const names = await readRowNames(clients);
  const ports = await clients.icSb.select("Port_Binding", { columns: ["logical_port", "tunnel_key"] });
  const portKeys = new Map<unknown, string>(
    ports.map((port) => [port.logical_port, String(port.tunnel_key)]),
  );
  const digest = new Map<string, string[]>();
  for (const [database, table, columns] of COLUMNS) {
    // Without `_uuid`, the server would merge equal rows.
    const rows = await clients[database].select(table, { columns: ["_uuid", ...columns] });
    const texts = rows.map((row) => {
      const values = columns.map((column) => {
        const value = row[column];
        if (!(value instanceof Map)) return names.get(value) ?? value;
        return [...value].map(([key, text]) => [
          key,
          key === KEY_OPTION && text === portKeys.get(row.name)
            ? "the key in IC-SB"
            : (names.get(text) ?? text),
        ]);
      });
      return JSON.stringify(values);
    });
    digest.set(`${database}.${table}`, texts.sort());
  }
  return digest;
}

/** Returns names for the rows that the compared columns refer to, because their UUIDs differ between runs. */
async function readRowNames({ sb, icSb }: Clients): Promise<Map<unknown, unknown>> {
  const chassis = await sb.select("Chassis", { columns: ["_uuid", "name"] });
  const routes = await icSb.select("Route", { columns: ["_uuid", "transit_switch", "ip_prefix", "nexthop"] });
  return new Map<unknown, unknown>([
    ...chassis.map(({ _uuid, name }) => [_uuid, name] as const),
    ...routes.map(
      (row) => [row._uuid, `${row.ip_prefix} via ${row.nexthop} on ${row.transit_switch}`] as const,
    ),
  ]);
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
