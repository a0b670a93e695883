/**
 * Determines whether a transaction was committed when the server's reply has been lost. The client queries
 * the rows that the transaction wrote.
 *
 * Transactions are atomic, so the state of any one row is evidence for the whole transaction. However, the
 * only proof is an inserted row with a client-generated UUID, because another client could have made or
 * reverted any other change. If the evidence is missing or contradictory, the outcome is undetermined.
 */
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import type { Atom, Datum, Uuid } from "../schema/atom.ts";
import { datumEquals, setHas } from "../schema/atom.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import type { CommitOutcome } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { decodeDatum, encodeDatum } from "../wire/datum.ts";
import type { ColumnWrite } from "./column-write.ts";
import type { CommitHost } from "./commit-host.ts";
import type { PendingRow } from "./pending-row.ts";
import { buildSelectOperation, parseRowUuid, parseSelectReply } from "./select.ts";

/** A transaction whose reply was lost. */
export interface UnconfirmedCommit {
  readonly rows: readonly PendingRow[];
  /** Rows that existed before the commit was sent. */
  readonly before: ReadonlySet<Uuid>;
  /**
   * Whether the client chose the UUIDs of the inserted rows. If so, finding one of those rows on the server
   * proves that the transaction was committed.
   */
  readonly uuids: boolean;
}

/** Waits for a connection and queries the transaction's rows. Retries if the connection is lost again. */
export async function resolveOutcome(
  host: CommitHost,
  unconfirmed: UnconfirmedCommit,
  options: WaitOptions,
): Promise<CommitOutcome> {
  const outcomes = await host.read(options, (connection, remaining) =>
    Promise.all(
      unconfirmed.rows.map((row) => checkRowOutcome(host.database, connection, row, unconfirmed, remaining)),
    ),
  );
  if (outcomes.includes("proven")) return "applied";
  if (outcomes.includes("applied")) return outcomes.includes("notApplied") ? "undetermined" : "applied";
  return outcomes.includes("notApplied") ? "notApplied" : "undetermined";
}

async function checkRowOutcome(
  database: string,
  connection: Connection,
  row: PendingRow,
  { before, uuids }: UnconfirmedCommit,
  options: WaitOptions,
): Promise<CommitOutcome | "proven"> {
  const columns = row.writes.map((write) => write.column);
  const hasUuid = row.kind !== "insert" || uuids;
  const where = hasUuid ? [["_uuid", "==", ["uuid", row.uuid]]] : buildInsertedRowWhere(row);
  if (where.length === 0) return "undetermined";
  const select = buildSelectOperation(
    row.table.name,
    where,
    columns.map(({ name }) => name),
  );
  const reply = await connection.request("transact", [database, select], options);
  const rows = parseSelectReply(reply, select);
  const [found] = rows;
  switch (row.kind) {
    case "insert":
      if (uuids) return found === undefined ? "notApplied" : "proven";
      return rows.some((selectedRow) => !before.has(parseRowUuid(selectedRow))) ? "applied" : "notApplied";
    case "delete":
      return found === undefined ? "applied" : "notApplied";
    case "update": {
      const outcome = found === undefined ? "undetermined" : checkUpdateOutcome(row, found);
      // The server may have skipped a conditional update and committed the other writes.
      return row.isConditional && outcome === "notApplied" ? "undetermined" : outcome;
    }
  }
}

/**
 * Builds conditions that identify an inserted row. If the transaction wrote every column in one of the
 * table's indexes, the conditions use those columns. Otherwise, the conditions use every written column. UUID
 * columns are skipped, since they may reference rows inserted by the same transaction.
 */
function buildInsertedRowWhere(row: PendingRow): JsonValue[] {
  const index = row.table.indexes.find((columns) =>
    columns.every((name) => row.findWrite(name) !== undefined),
  );
  const writes = index?.flatMap((name) => row.findWrite(name) ?? []) ?? row.writes;
  const conditions: JsonValue[] = [];
  for (const { column, replacement } of writes) {
    if (replacement === undefined || hasUuidType(column)) continue;
    conditions.push([column.name, "==", encodeDatum(replacement, column)]);
  }
  return conditions;
}

function hasUuidType(column: ColumnSchema): boolean {
  return column.key.type === "uuid" || column.value?.type === "uuid";
}

function checkUpdateOutcome(row: PendingRow, found: JsonObject): CommitOutcome {
  for (const write of row.writes) {
    if (write.isEmpty) continue;
    const now = decodeDatum(found[write.column.name], write.column);
    const outcome = checkWriteOutcome(write, now, row.old?.[write.column.name]);
    if (outcome !== "undetermined") return outcome;
  }
  return "undetermined";
}

function checkWriteOutcome(write: ColumnWrite, now: Datum, old: Datum | undefined): CommitOutcome {
  if (write.replacement !== undefined) {
    if (datumEquals(now, write.replacement)) return "applied";
    return old !== undefined && datumEquals(now, old) ? "notApplied" : "undetermined";
  }
  const { delta } = write;
  if (delta === null || delta.added.size + delta.removed.size === 0) return "undetermined";
  const { added, removed } = delta;
  const isThere = [...added].every(([key, value]) => hasElement(now, key, value));
  const isGone = [...removed].every((key) => added.has(key) || !hasElement(now, key, null));
  if (isThere && isGone) return "applied";
  if (old === undefined) return "undetermined";
  // Compare only the elements that this transaction changed, because other clients may have changed the rest
  // of the column.
  const isAsBefore = [...added.keys(), ...removed].every(
    (key) => getElement(now, key) === getElement(old, key),
  );
  return isAsBefore ? "notApplied" : "undetermined";
}

/**
 * Looks up a key in a map or an element in a set. Returns the key's value for a map, null for an element of a
 * set, or undefined if the key or element is absent.
 */
function getElement(value: Datum, key: Atom): Atom | null | undefined {
  if (value instanceof Map) return value.get(key);
  return hasElement(value, key, null) ? null : undefined;
}

function hasElement(value: Datum, key: Atom, element: Atom | null): boolean {
  if (value instanceof Map) return element === null ? value.has(key) : value.get(key) === element;
  return Array.isArray(value) ? setHas(value, key) : value === key;
}
