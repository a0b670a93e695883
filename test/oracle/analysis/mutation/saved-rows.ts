/** The rows that a mutation can change. They are saved before the mutation, and restored to undo it. */
import { isDeepStrictEqual } from "node:util";
import type { JsonValue } from "ovsdb-client-ts";
import type { DatabaseClients } from "#test/harness/databases/database-clients";
import type { DatabaseId } from "#test/harness/databases/names";
import type { JsonRow } from "#test/harness/databases/transact";
import { getRowUuid, getSelectedRows, selectAll } from "#test/harness/databases/transact";

/** The SB tables that mutations change. northd and the controllers restore the other tables. */
const SB_TABLES = ["BFD", "Chassis", "Encap", "Learned_Route", "Port_Binding"];
const RESTORED_SB_TABLES = ["BFD", "Encap", "Learned_Route"];
/** The columns that are not configuration. */
const UNRESTORED_COLUMNS = /^(_uuid|_version|up|\w+_cfg(_timestamp)?)$/;
export const UUID_PATTERN = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** A row in wire format, read without the schemas and the model that are under test. */
export class SavedRow {
  readonly database: DatabaseId;
  readonly table: string;
  readonly json: JsonRow;

  constructor(database: DatabaseId, table: string, json: JsonRow) {
    this.database = database;
    this.table = table;
    this.json = json;
  }

  get uuid(): string {
    return getRowUuid(this.json);
  }

  /** The zone's name, or `ic`. */
  get zone(): string {
    return this.database.slice(0, -3);
  }

  /** The number of the zone. */
  get n(): number {
    return Number(this.zone.slice(2));
  }

  /** A short description that is the same in each run. */
  get label(): string {
    const columns = [
      "name",
      "logical_port",
      "chassis_name",
      "type",
      "ip_prefix",
      "nexthop",
      "external_ip",
      "logical_ip",
      "match",
      "action",
      "dst_ip",
    ];
    const values = columns.map((column) => this.get(column).replace(UUID_PATTERN, ""));
    return [this.database, this.table, ...values.filter((value) => value !== "")].join(" ");
  }

  /** Returns the elements of a column as strings. */
  list(column: string): string[] {
    const value = this.json[column] ?? ["set", []];
    const elements =
      Array.isArray(value) && value[0] === "set" && Array.isArray(value[1]) ? value[1] : [value];
    return elements.map((element) => String(Array.isArray(element) ? element[1] : element));
  }

  /** Returns the first element of a column, or an empty string. */
  get(column: string): string {
    return this.list(column)[0] ?? "";
  }

  /** Returns the contents of a map column. */
  map(column: string): Map<string, string> {
    const value = this.json[column];
    const pairs = Array.isArray(value) && Array.isArray(value[1]) ? value[1] : [];
    return new Map(
      pairs.flatMap((pair) => (Array.isArray(pair) ? [[String(pair[0]), String(pair[1])]] : [])),
    );
  }
}

/** Reads the rows of a database, in an order that does not depend on UUIDs. */
export async function saveRows(clients: DatabaseClients, database: DatabaseId): Promise<SavedRow[]> {
  const all = await clients.listTables(database);
  const tables = all.filter((table) => !database.endsWith(".sb") || SB_TABLES.includes(table));
  const results = await clients.transact(database, tables.map(selectAll));
  return tables
    .flatMap((table, i) => getSelectedRows(results[i]).map((json) => new SavedRow(database, table, json)))
    .map((row) => ({ row, label: row.label }))
    .sort((left, right) => left.label.localeCompare(right.label))
    .map(({ row }) => row);
}

/** Restores the saved rows of a database, with their UUIDs, in one transaction. */
export async function restoreRows(
  clients: DatabaseClients,
  database: DatabaseId,
  saved: readonly SavedRow[],
): Promise<void> {
  const isRestored = (row: SavedRow) =>
    row.database === database && (database.endsWith(".nb") || RESTORED_SB_TABLES.includes(row.table));
  const current = new Map(
    (await saveRows(clients, database)).filter(isRestored).map((row) => [row.uuid, row]),
  );
  const operations: JsonValue[] = [];
  for (const { table, uuid, json } of saved.filter(isRestored)) {
    const now = current.get(uuid)?.json;
    current.delete(uuid);
    const changed = Object.entries(json).filter(
      ([column, value]) => !UNRESTORED_COLUMNS.test(column) && !isDeepStrictEqual(value, now?.[column]),
    );
    const row = Object.fromEntries(changed);
    if (now === undefined) operations.push({ op: "insert", table, uuid, row });
    else if (changed.length > 0) operations.push({ op: "update", table, where: whereUuid(uuid), row });
  }
  // ovn-controller replaces Encap rows, and its Chassis row refers to the replacements.
  for (const { table, uuid } of current.values())
    if (table !== "Encap") operations.push({ op: "delete", table, where: whereUuid(uuid) });
  await clients.transact(database, operations);
}

function whereUuid(uuid: string): JsonValue {
  return [["_uuid", "==", ["uuid", uuid]]];
}
