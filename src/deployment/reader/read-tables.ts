/**
 * Reads one state of a database in short requests, because a server serves no client or Raft peer while it builds a
 * reply. The rows of large tables are selected by UUID, while a monitor reports their changes. A last transaction reads
 * the other tables. The server sends pending updates before each reply, so the result is the state at that transaction.
 */
import { randomUUID } from "node:crypto";
import type { JsonObject, JsonValue, Session } from "ovsdb-client-ts";
import { ProtocolError } from "ovsdb-client-ts";
import { isJsonObject, matchUuid, readInParts } from "ovsdb-client-ts/internal";
import type { PoolLimits } from "#core/connection/connection-pool";

/** A table with more rows is read in parts. */
const MAX_ROWS_PER_SELECT = 1000;

export type Select = { op: string; table: string; columns: string[]; where: JsonValue[] };

interface TableRead extends PoolLimits {
  /** Receives the rows. */
  readonly tables: Record<string, JsonValue[]>;
  readonly selects: readonly Select[];
  /** The operations with which the last transaction ends. */
  readonly suffix: readonly JsonValue[];
  readonly onlyIfSmall: boolean;
}

/**
 * Reads the selected rows into `read.tables`, and returns the reply to the last transaction. If
 * `read.onlyIfSmall` is set and a table would have to be read in parts, stores no rows and returns undefined.
 */
export async function readTables(session: Session, read: TableRead): Promise<JsonValue | undefined> {
  const { pool, timeout, tables, selects } = read;
  const request = (method: string, params: readonly JsonValue[]) =>
    pool.read(session, timeout, (limits) => session.request(method, [session.database, ...params], limits));
  const store = (batch: readonly Select[], reply: JsonValue) => {
    for (const [i, { table }] of batch.entries())
      for (const row of extractRows(reply, i, table)) tables[table]?.push(row);
  };
  const listIfLarge = async (select: Select) => {
    const rows = extractRows(await request("transact", [{ ...select, columns: ["_uuid"] }]), 0, select.table);
    return rows.length > MAX_ROWS_PER_SELECT ? [[select, rows.map(getUuid)] as const] : [];
  };
  const whole = selects.filter(({ where, columns }) => where.length === 0 && columns[0] === "_uuid");
  const monitors = whole.map(({ table, columns }) => [table, { columns, select: { initial: false } }]);
  const id = randomUUID();
  const updates: JsonObject[] = [];
  let interruption: Error | undefined;
  const detach = session.attach({
    up: () => {},
    down: (error) => {
      interruption = error;
    },
    notification: (_, [monitor, update]) => {
      if (monitor === id && isJsonObject(update)) updates.push(update);
    },
  });
  try {
    const monitored = whole.length > 0 && request("monitor", [id, Object.fromEntries(monitors)]);
    const [, ...listed] = await Promise.all([monitored, ...whole.map(listIfLarge)]);
    const large = new Map(listed.flat());
    if (large.size > 0 && read.onlyIfSmall) return undefined;
    for (const [select, uuids] of large)
      await readInParts(uuids, async (part) => {
        const batch = part.map((uuid) => ({ ...select, where: [matchUuid(uuid)] }));
        store(batch, await request("transact", batch));
      });
    const others = selects.filter((select) => !large.has(select));
    const operations = [session.database, ...others, ...read.suffix];
    const reply = await pool.read(session, timeout, (limits) =>
      session.request("transact", operations, { ...limits, onResult: detach }),
    );
    if (large.size > 0 && interruption !== undefined) throw interruption;
    store(others, reply);
    for (const { table } of large.keys()) applyUpdates(read, table, updates);
    return reply;
  } finally {
    detach();
    if (whole.length > 0) session.request("monitor_cancel", [id]).catch(() => {});
  }
}

/** Applies `<table-updates>` (RFC 7047 §4.1.6), in which `new` is a complete row. */
function applyUpdates({ tables }: TableRead, table: string, updates: readonly JsonObject[]): void {
  const changes = new Map(updates.flatMap((update) => Object.entries(update[table] ?? {})));
  const current = [...changes.values()].flatMap((change) => (isJsonObject(change) && change.new) || []);
  tables[table] = (tables[table] ?? []).filter((row) => !changes.has(getUuid(row))).concat(current);
}

function getUuid(row: JsonValue): string {
  return String(isJsonObject(row) && Array.isArray(row._uuid) && row._uuid[1]);
}

/** Returns the rows of one `select` in the reply to a transaction. */
function extractRows(reply: JsonValue, index: number, table: string): readonly JsonValue[] {
  const result = Array.isArray(reply) ? reply[index] : undefined;
  if (isJsonObject(result) && Array.isArray(result.rows)) return result.rows;
  const details = isJsonObject(result) ? `: ${String(result.error)} ${String(result.details ?? "")}` : "";
  throw new ProtocolError(`cannot read table ${table}${details}`);
}
