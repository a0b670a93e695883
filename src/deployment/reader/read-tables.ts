/**
 * Reads one state of a database in short requests, because a server serves no client or Raft peer while it builds a
 * reply. The rows of large tables are selected by UUID, while a monitor reports their changes. A last transaction reads
 * the other tables. The server sends pending updates before each reply, so the result is the state at that transaction.
 */
import { randomUUID } from "node:crypto";
import type { JsonObject, JsonValue, Session, Uuid } from "ovsdb-client-ts";
import { ProtocolError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { PoolLimits } from "#core/connection/connection-pool";
import type { IncrementalLoader } from "../state/incremental-loader.ts";

/** A table with more rows is read in parts, at twice the CPU time. Only a cluster member risks an election. */
const getMaxRowsPerSelect = ({ status }: Session) => (status?.model === "clustered" ? 1000 : 30_000);
/** In parts of 1,000, a row costs the server three times as much CPU time, mostly in `malloc`. */
const ROWS_PER_PART = 32;
/** The server takes one request of a connection at a time, so pending parts do not delay its other clients. */
const MAX_PENDING_PARTS = 256;

export type Select = { op: string; table: string; columns: string[]; where: JsonValue[] };

interface TableRead extends PoolLimits {
  /** Receives the rows that `loader` does not take. */
  readonly dump: { database: string; schema: JsonObject; tables: Record<string, JsonValue[]> };
  readonly loader?: IncrementalLoader | undefined;
  readonly selects: readonly Select[];
  /** The operations with which the last transaction ends. */
  readonly suffix: readonly JsonValue[];
  readonly onlyIfSmall: boolean;
}

/** Returns the reply to the last transaction, or undefined if a table is too large for `onlyIfSmall`. */
export async function readTables(session: Session, read: TableRead): Promise<JsonValue | undefined> {
  const { pool, timeout, dump, loader, selects } = read;
  const request = (method: string, params: readonly JsonValue[]) =>
    pool.read(session, timeout, (limits) => session.request(method, [session.database, ...params], limits));
  const store = (batch: readonly Select[], reply: JsonValue) => {
    for (const [i, { table }] of batch.entries())
      for (const row of extractRows(reply, i, table)) dump.tables[table]?.push(row);
    loader?.takeRows(dump);
  };
  const listIfLarge = async (select: Select) => {
    const rows = extractRows(await request("transact", [{ ...select, columns: ["_uuid"] }]), 0, select.table);
    return rows.length > getMaxRowsPerSelect(session) ? [[select, rows.map(getUuid)] as const] : [];
  };
  const whole = selects.filter(({ where, columns }) => where.length === 0 && columns[0] === "_uuid");
  const monitors = whole.map(({ table, columns }) => [table, { columns, select: { initial: false } }]);
  const id = randomUUID();
  const updates: JsonObject[] = [];
  let interruption: Error | undefined;
  const detach = session.attach({
    up: () => {},
    down: (error) => (interruption = error),
    notification: (_, [monitor, update]) => monitor === id && isJsonObject(update) && updates.push(update),
  });
  try {
    const monitored = whole.length > 0 && request("monitor", [id, Object.fromEntries(monitors)]);
    const [, ...listed] = await Promise.all([monitored, ...whole.map(listIfLarge)]);
    const large = new Map(listed.flat());
    if (large.size > 0 && read.onlyIfSmall) return undefined;
    const parts = splitSelects(large);
    const readParts = async () => {
      for (const part of parts) store(part, await request("transact", part));
    };
    await Promise.all(Array.from({ length: MAX_PENDING_PARTS }, readParts));
    const others = selects.filter((select) => !large.has(select));
    const operations = [session.database, ...others, ...read.suffix];
    const reply = await pool.read(session, timeout, (limits) => {
      const pending = session.request("transact", operations, { ...limits, onResult: detach });
      const requestId = session.connection?.lastId;
      const removeReader = session.connection?.addPartialMessageReader(({ message }) => {
        const arrived = others.map(({ table }, i) => [table, findRows(message.result, i) ?? []]);
        if (message.id === requestId) loader?.takeRows({ ...dump, tables: Object.fromEntries(arrived) });
        return false;
      });
      return pending.finally(removeReader);
    });
    if (large.size > 0 && interruption !== undefined) throw interruption;
    store(others, reply);
    for (const { table } of large.keys()) applyUpdates(read, table, updates);
    return reply;
  } finally {
    detach();
    if (whole.length > 0) session.request("monitor_cancel", [id]).catch(() => {});
  }
}

function* splitSelects(tables: ReadonlyMap<Select, string[]>): Generator<Select[]> {
  for (const [select, ids] of tables)
    while (ids.length > 0)
      yield ids.splice(0, ROWS_PER_PART).map((id) => ({ ...select, where: [["_uuid", "==", ["uuid", id]]] }));
}

/** Applies `<table-updates>` (RFC 7047 §4.1.6), in which `new` is a complete row. */
function applyUpdates({ dump, loader }: TableRead, table: string, updates: readonly JsonObject[]): void {
  const changes = new Map(updates.flatMap((update) => Object.entries(update[table] ?? {})));
  loader?.databases.get(dump.schema)?.unload(table, changes.keys() as Iterable<Uuid>);
  const current = [...changes.values()].flatMap((change) => (isJsonObject(change) && change.new) || []);
  dump.tables[table] = (dump.tables[table] ?? []).filter((row) => !changes.has(getUuid(row))).concat(current);
}

function getUuid(row: JsonValue): string {
  return String(isJsonObject(row) && Array.isArray(row._uuid) && row._uuid[1]);
}

function findRows(reply: JsonValue | undefined, index: number): readonly JsonValue[] | undefined {
  const result = Array.isArray(reply) ? reply[index] : undefined;
  return isJsonObject(result) && Array.isArray(result.rows) ? result.rows : undefined;
}

/** Returns the rows of one `select` in the reply to a transaction. */
export function extractRows(reply: JsonValue, index: number, table: string): readonly JsonValue[] {
  const rows = findRows(reply, index);
  if (rows !== undefined) return rows;
  const result = Array.isArray(reply) ? reply[index] : undefined;
  const details = isJsonObject(result) ? `: ${String(result.error)} ${String(result.details ?? "")}` : "";
  throw new ProtocolError(`cannot read table ${table}${details}`);
}
