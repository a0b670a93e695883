/**
 * Normalizes database contents so that two deployments can be compared. UUIDs are replaced with names. Each
 * tunnel key is replaced with a marker that shows whether the key is correct.
 */
import type { JsonValue } from "ovsdb-client-ts";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import type { DatabaseName } from "#core/model/tables/databases";
import type { DatabaseId } from "./names.ts";
import { toDatabaseName } from "./names.ts";
import type { JsonRow } from "./transact.ts";
import { getRowUuid } from "./transact.ts";

/** The rows, keyed by database and then by table. */
export type DatabaseContents = Map<DatabaseId, Map<string, JsonRow[]>>;

/**
 * The tables that tests compare. Each entry lists the columns to ignore. The ignored columns hold northd's
 * output, counters or UUIDs.
 */
const IGNORED_COLUMNS_BY_TABLE: {
  readonly [D in DatabaseName]: { readonly [table: string]: readonly string[] };
} = {
  nb: {
    Logical_Switch: [],
    Logical_Switch_Port: ["up"],
    Logical_Router: [],
    Logical_Router_Port: ["status"],
    Logical_Router_Static_Route: [],
    Load_Balancer: [],
    Load_Balancer_Group: [],
    Address_Set: [],
  },
  sb: {
    SB_Global: ["*"],
    Chassis: ["nb_cfg"],
    Encap: [],
    Port_Binding: ["*", "logical_port", "type", "chassis"],
    Service_Monitor: [],
    Learned_Route: ["datapath"],
  },
  icNb: {
    IC_NB_Global: ["nb_ic_cfg", "sb_ic_cfg", "connections", "ssl"],
    Transit_Switch: [],
    Transit_Switch_Port: [],
    Transit_Router: [],
    Transit_Router_Port: [],
  },
  icSb: {
    IC_SB_Global: ["nb_ic_cfg", "connections", "ssl"],
    Availability_Zone: ["nb_ic_cfg"],
    Gateway: [],
    Encap: [],
    Datapath_Binding: [],
    Port_Binding: [],
    Route: [],
    Address_Set: [],
    Service_Monitor: [],
  },
};

/**
 * The map keys that are ignored in comparisons. They hold internal UUIDs or record that RBAC is enabled.
 */
const IGNORED_MAP_KEYS = new Set(["lr-id", "nb-id", "router-id", "ovn-ic-rbac", "interconn-ts-identity"]);
/** Map keys that OVN's ovn-ic writes only in 25.03 and later. */
const NEWER_KEYS = new Set(["ic-vxlan_mode"]);
/** Columns that OVN's ovn-ic writes only in 26.03 and later. */
const NEWER_COLUMNS = new Set(["nb_ic_uuid", "type"]);
const TYPED_TABLES = new Set(["Datapath_Binding", "Port_Binding"]);
const IDENTIFYING_COLUMNS = [
  "name",
  "logical_port",
  "transit_switch",
  "type",
  "ip_prefix",
  "ip",
  "nexthop",
  "route_table",
];

/**
 * Returns the name of the transit switch that a logical switch represents. The two switches can have
 * different names.
 */
function getTransitSwitchName(row: JsonRow): JsonValue | undefined {
  const config = Array.isArray(row.other_config) ? row.other_config[1] : undefined;
  const pairs = Array.isArray(config) ? config : [];
  const pair = pairs.find((entry) => Array.isArray(entry) && entry[0] === "interconn-ts");
  return Array.isArray(pair) ? pair[1] : undefined;
}

/**
 * Returns one line per row. Each line contains the database, the table and the column values. Some columns
 * are written only by newer OVN releases; these columns are omitted unless `newer` is set.
 */
export function normalizeContents(contents: DatabaseContents, newer = true): string[] {
  const labels = buildUuidLabels(contents);
  const keys = collectTunnelKeys(contents);
  const lines: string[] = [];
  for (const [database, tables] of contents) {
    for (const [table, rows] of tables) {
      const ignored = createIgnoredColumnFilter(database, table);
      for (const row of rows)
        lines.push(`${database} ${table} ${JSON.stringify(normalizeRow(database, table, row, ignored))}`);
    }
  }
  return lines.sort();

  function normalizeRow(
    database: DatabaseId,
    table: string,
    row: JsonRow,
    ignored: (column: string) => boolean,
  ): JsonRow {
    const old = !newer && database === "ic.sb" && TYPED_TABLES.has(table) ? NEWER_COLUMNS : new Set<string>();
    const ownName = row.name || row.logical_port || row.transit_switch || "";
    const name =
      table === "Logical_Router" ? toRouterKey(ownName) : String(getTransitSwitchName(row) ?? ownName);
    const columns = Object.entries(row)
      .filter(([column]) => !ignored(column) && !old.has(column))
      .map(
        ([column, value]) => [column, column === "tunnel_key" ? "KEY" : normalizeValue(value, name)] as const,
      )
      .filter(([, value]) => !isEmpty(value));
    return Object.fromEntries(columns.sort(([left], [right]) => (left < right ? -1 : 1)));
  }

  function normalizeValue(value: JsonValue, name: string): JsonValue {
    if (!Array.isArray(value)) return typeof value === "string" ? (labels.get(value) ?? value) : value;
    const [kind, content] = value;
    // A referenced row has no label if its table is excluded from the comparison or if the row does not
    // exist. The row can be missing because ovsdb-server 3.7 sometimes keeps a weak reference to a deleted
    // row.
    if (kind === "uuid") return labels.get(String(content)) ?? "";
    if (!Array.isArray(content)) return value;
    if (kind === "set") {
      const elements = content
        .map((element) => normalizeValue(element, name))
        .filter((element) => element !== "")
        .sort();
      return elements.length === 1 ? (elements[0] ?? "") : elements;
    }
    const pairs = content.flatMap((pair) => {
      const [key = "", mapValue = ""] = Array.isArray(pair) ? pair : [];
      if (IGNORED_MAP_KEYS.has(String(key)) || (!newer && NEWER_KEYS.has(String(key)))) return [];
      if (key === "requested-tnl-key")
        return [[key, keys.get(name) === mapValue ? "KEY" : `not ${keys.get(name)}: ${mapValue}`]];
      return [[String(key), normalizeValue(mapValue, name)] as const];
    });
    return Object.fromEntries(pairs.sort(([left], [right]) => (String(left) < String(right) ? -1 : 1)));
  }
}

function createIgnoredColumnFilter(database: DatabaseId, table: string): (column: string) => boolean {
  const listed = new Set(getComparedTables(database)[table] ?? []);
  return (column) => {
    if (["_uuid", "_version", OWNER_COLUMN].includes(column)) return true;
    // With "*", the list names the columns to compare instead of the columns to ignore.
    return listed.has("*") ? !listed.has(column) : listed.has(column);
  };
}

/** Returns the tables to compare in a database, together with the columns to ignore in each table. */
export function getComparedTables(database: DatabaseId): { readonly [table: string]: readonly string[] } {
  return IGNORED_COLUMNS_BY_TABLE[toDatabaseName(database)];
}

/**
 * Returns the rows that appear in only one of the two lists. Each row is labelled to show which list it came
 * from.
 */
export function diffRows(
  left: readonly string[],
  right: readonly string[],
  [first, second]: readonly [string, string],
): string[] {
  const [firstRows, secondRows] = [new Set(left), new Set(right)];
  return [
    ...left.filter((row) => !secondRows.has(row)).map((row) => `${first}: ${row}`),
    ...right.filter((row) => !firstRows.has(row)).map((row) => `${second}: ${row}`),
  ];
}

function isEmpty(value: JsonValue): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length === 0;
  return value === "" || value === 0 || value === false;
}

function buildUuidLabels(contents: DatabaseContents): Map<string, string> {
  const labels = new Map<string, string>();
  for (const [database, tables] of contents) {
    for (const [table, rows] of tables) {
      for (const row of rows) {
        const mac = findServiceMonitorMac(row);
        if (mac !== undefined) labels.set(mac, `<address of ${database}>`);
        const names = IDENTIFYING_COLUMNS.flatMap((column) =>
          typeof row[column] === "string" ? [row[column]] : [],
        );
        const zone = Array.isArray(row.availability_zone)
          ? findZoneName(contents, String(row.availability_zone[1]))
          : [];
        labels.set(getRowUuid(row), `<${[database, table, ...zone, ...names].join(" ")}>`);
      }
    }
  }
  return labels;
}

/** Returns the random MAC address that northd assigned to a zone's service monitors. */
function findServiceMonitorMac(row: JsonRow): string | undefined {
  return /"svc_monitor_mac","([^"]+)"/.exec(JSON.stringify(row.options ?? ""))?.[1];
}

function findZoneName(contents: DatabaseContents, uuid: string): string[] {
  const zones = contents.get("ic.sb")?.get("Availability_Zone") ?? [];
  return zones.filter((zone) => getRowUuid(zone) === uuid).map((zone) => String(zone.name));
}

/** Adds a prefix to a router name, because a router and a switch may have the same name. */
const toRouterKey = (name: JsonValue): string => `router ${name}`;

/** Returns the IC-SB tunnel keys of switches, routers and ports, keyed by name. */
function collectTunnelKeys(contents: DatabaseContents): Map<string, string> {
  const keys = new Map<string, string>();
  const icSb = contents.get("ic.sb");
  const routers = new Map(
    (contents.get("ic.nb")?.get("Transit_Router") ?? []).map((row) => [
      getRowUuid(row),
      toRouterKey(row.name ?? ""),
    ]),
  );
  for (const row of icSb?.get("Datapath_Binding") ?? []) {
    const router = Array.isArray(row.nb_ic_uuid) ? routers.get(String(row.nb_ic_uuid[1])) : undefined;
    keys.set(router ?? String(row.transit_switch), String(row.tunnel_key));
  }
  for (const row of icSb?.get("Port_Binding") ?? [])
    keys.set(String(row.logical_port), String(row.tunnel_key));
  return keys;
}
