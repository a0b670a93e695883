/** Raw RFC 7047 operations and their results. */
import type { JsonValue, OvsdbClient, OvsSchema } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { assertTransactSucceeded } from "#client/src/testing/programs";

/** A row or an operation result, in wire format. */
export type JsonRow = { readonly [column: string]: JsonValue };

/**
 * Waits for a connection and sends the operations.
 *
 * @throws Error if an operation fails.
 */
export async function transact(
  client: OvsdbClient<OvsSchema>,
  operations: readonly JsonValue[],
): Promise<JsonRow[]> {
  const reply = await client.session.request("transact", [client.database, ...operations], { wait: true });
  return assertTransactSucceeded(client.database, reply).filter(isJsonObject);
}

/** Returns the rows of a `select` result. */
export function getSelectedRows(result: JsonRow | undefined): JsonRow[] {
  const rows = result?.rows;
  return Array.isArray(rows) ? rows.filter(isJsonObject) : [];
}

export function selectAll(table: string): JsonValue {
  return { op: "select", table, where: [] };
}

export function insert(table: string, name: string, row: JsonRow): JsonValue {
  return { op: "insert", table, "uuid-name": name, row: { ...row } };
}

/**
 * Helpers that build values in the OVSDB wire format. `namedUuid` refers to a row inserted by the same
 * transaction.
 */
export const ovsdbMap = (pairs: Readonly<Record<string, string>>): JsonValue => [
  "map",
  Object.entries(pairs),
];
export const ovsdbSet = (...elements: JsonValue[]): JsonValue => ["set", elements];
export const namedUuid = (name: string): JsonValue => ["named-uuid", name];

export function getRowUuid(row: JsonRow): string {
  return Array.isArray(row._uuid) ? String(row._uuid[1]) : "";
}
