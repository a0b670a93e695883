/**
 * Detects a relay that serves a different database than the source server does. For example, the relay may
 * serve an old copy of the database.
 */
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject, stringifyJson } from "../jsonrpc/json.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import type { WaitOptions } from "../support/wait.ts";

/** A row that a committed transaction inserted, modified or deleted. */
export interface CommittedRow {
  readonly table: string;
  readonly uuid: string;
}

/** The servers to compare. */
export interface RelayComparison {
  readonly source: Session;
  readonly relay: Session;
  readonly schema: DatabaseSchema;
  /** Waits until the relay reports that it has caught up with the source. */
  readonly catchUp: () => Promise<void>;
  /** Sends a `transact` request to the relay. */
  readonly queryRelay: (params: readonly JsonValue[]) => Promise<JsonValue>;
  readonly options: WaitOptions;
}

/**
 * Checks whether two servers serve the same database, by comparing the rows of single-row tables.
 *
 * Row UUIDs are not enough, because a copy of a database has the same UUIDs as the original. A copy of a
 * clustered database lacks the source's transaction IDs and therefore never catches up. A standalone server
 * has no transaction IDs, but it assigns random row versions when it loads a database. If a transaction
 * contains a `commit` operation, a relay forwards the transaction to its upstream server. The reply therefore
 * contains the upstream server's row versions.
 *
 * @throws ConnectionError if either connection is lost; `signal.reason`.
 */
export function hasSameDatabase(comparison: RelayComparison): Promise<boolean> {
  const isStandalone = comparison.source.model === "standalone";
  const columns = isStandalone ? ["_uuid", "_version"] : ["_uuid"];
  const selects = [...comparison.schema.tables]
    .filter(([, { maxRows }]) => maxRows === 1)
    .map(([table]) => ({ op: "select", table, where: [], columns }));
  return hasSameRows(
    comparison,
    isStandalone ? [...selects, { op: "commit", durable: false }] : selects,
    columns,
  );
}

/**
 * Checks whether the rows that the client wrote have the same contents on the relay and on the source.
 *
 * @throws ConnectionError if either connection is lost; `signal.reason`.
 */
export async function showsCommittedRows(
  comparison: RelayComparison,
  rows: readonly CommittedRow[],
): Promise<boolean> {
  if (rows.length === 0) return true;
  const selects = rows.map(({ table, uuid }) => ({
    op: "select",
    table,
    where: [["_uuid", "==", ["uuid", uuid]]],
  }));
  // Each server assigns its own row versions, so `_version` is not compared.
  const columns = rows.flatMap(({ table }) => [
    ...(comparison.schema.tables.get(table)?.columns.keys() ?? []),
  ]);
  return hasSameRows(
    comparison,
    selects,
    columns.filter((column) => column !== "_version"),
  );
}

/**
 * Runs a query on the source server and on the relay, and compares the given columns. Another client may
 * change the rows in the meantime, so this function queries the source, then the relay, and then the source
 * again. A difference counts only if both replies from the source are equal.
 */
async function hasSameRows(
  { source, schema, catchUp, queryRelay, options }: RelayComparison,
  operations: readonly JsonObject[],
  columns: readonly string[],
): Promise<boolean> {
  const params = [schema.name, ...operations];
  const before = await source.request("transact", params, options);
  await catchUp();
  if (formatRows(await queryRelay(params), columns) === formatRows(before, columns)) return true;
  return stringifyJson(await source.request("transact", params, options)) !== stringifyJson(before);
}

/** Formats the selected rows of a `transact` reply. The column order does not affect the result. */
function formatRows(reply: JsonValue, columns: readonly string[]): string {
  const results = (isJsonArray(reply) ? reply : []).map((result) => {
    const rows = isJsonObject(result) && isJsonArray(result["rows"]) ? result["rows"] : [];
    return rows.map((row) => columns.map((column) => (isJsonObject(row) ? (row[column] ?? null) : null)));
  });
  return stringifyJson(results);
}
