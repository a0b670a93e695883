/**
 * Loads large tables in short requests, because a server serves no other client and no Raft peer while it builds a
 * reply. The monitor already reports every change of these tables, but has not sent their initial rows.
 *
 * The rows are selected by UUID. An update has only the differences, and cannot be applied to a selected row of unknown
 * age. The rows that change meanwhile are therefore read again at the end, with a temporary monitor.
 */

import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import type { Uuid } from "../schema/atom.ts";
import { ProtocolError } from "../support/errors.ts";
import { defaultDatum, encodeDatum } from "../wire/datum.ts";
import { AnyChange } from "./changes.ts";
import { InitialDump, SKIP_INITIAL_ROWS } from "./initial-dump.ts";
import type { AnyRow } from "./row-layout.ts";
import type { TableStore } from "./table.ts";
import { decodeUpdates } from "./updates.ts";

/** In parts of 1,000, a row costs the server three times as much CPU time, mostly in `malloc`. */
const ROWS_PER_PART = 32;
/** The server takes one request of a connection at a time, so pending parts do not delay its other clients. */
const MAX_PENDING_PARTS = 256;

/** Lists all rows of a table. The list must be current, so it must come from a replica on the same connection. */
export type RowLister = () => readonly Uuid[];

/** Passes consecutive parts of `uuids` to `read`, and limits the number of pending calls. */
export async function readInParts<T>(
  uuids: readonly T[],
  read: (part: T[]) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const readParts = async () => {
    while (next < uuids.length) {
      const part = uuids.slice(next, next + ROWS_PER_PART);
      next += part.length;
      await read(part);
    }
  };
  await Promise.all(Array.from({ length: MAX_PENDING_PARTS }, readParts));
}

/** Builds the clause that selects one row. ovsdb-server evaluates it without a table scan. */
export function matchUuid(uuid: string): JsonValue {
  return ["_uuid", "==", ["uuid", uuid]];
}

/** Returns the rows of the `select` at a position in a transaction. @throws ProtocolError */
function getSelectedRows(reply: JsonValue, position: number, table: string): readonly JsonValue[] {
  const result = isJsonArray(reply) ? reply[position] : undefined;
  if (isJsonObject(result) && isJsonArray(result.rows)) return result.rows;
  throw new ProtocolError(`table ${table}: the reply to a select has no rows`);
}

interface PartLoaderHost {
  readonly connection: Connection;
  readonly database: string;
  /** An unused monitor ID. */
  readonly monitor: string;
  /** @throws OvsdbError if the rows are no longer wanted */
  apply(changes: AnyChange[]): void;
}

/** Loads the rows that one table lacks. */
export class PartLoader {
  /** The rows that were updated during the load. The caller adds them. */
  readonly updatedRows = new Set<Uuid>();
  readonly #host: PartLoaderHost;
  readonly #store: TableStore;
  /** The columns that the parts select. */
  #columns: readonly string[];
  #dump: InitialDump | undefined;

  constructor(host: PartLoaderHost, store: TableStore) {
    this.#host = host;
    this.#store = store;
    this.#columns = store.layout.monitored;
  }

  /**
   * Leaves the columns that are empty in all rows out of the parts. Otherwise, both the request and the reply name
   * them for each row. Call it after sending the monitor request, so that the monitor reports any later value.
   */
  async omitEmptyColumns(): Promise<void> {
    const { connection, database } = this.#host;
    const { name: table, layout } = this.#store;
    const checks = layout.columns.map(async ({ server: column }) => {
      if (column?.min !== 0) return;
      const where = [[column.name, "!=", encodeDatum(defaultDatum(column), column)]];
      // The server omits duplicates (RFC 7047 §5.2.2), so a select without columns returns at most one row.
      const reply = await connection.request("transact", [
        database,
        { op: "select", table, where, columns: [] },
      ]);
      if (getSelectedRows(reply, 0, table).length === 0)
        this.#columns = this.#columns.filter((name) => name !== column.name);
    });
    await Promise.all(checks);
  }

  /** @param uuids all rows that the table had when the monitor started, or later */
  async load(uuids: readonly Uuid[]): Promise<void> {
    const isMissing = (uuid: Uuid) => this.#store.get(uuid) === undefined;
    const rows: AnyRow[] = [];
    await readInParts(uuids.filter(isMissing), async (part) => {
      for (const row of await this.#select(part)) rows.push(row);
    });
    // Apply all parts together, so that listeners receive one batch, as after any other condition change.
    const current = rows.filter(({ _uuid }) => !this.updatedRows.has(_uuid));
    this.#host.apply(current.map((row) => new AnyChange(this.#store.name, row._uuid, null, row)));
    const outdated = [...this.updatedRows].filter(isMissing);
    if (outdated.length > 0) await this.#readAgain(outdated);
  }

  notification(method: string, params: readonly JsonValue[]): void {
    if (params[0] === this.#host.monitor) this.#dump?.notification(method, params);
  }

  #select(uuids: readonly Uuid[]): Promise<AnyRow[]> {
    const { connection, database } = this.#host;
    const { name: table, layout } = this.#store;
    const decodeRows = (reply: JsonValue) =>
      uuids.flatMap((uuid, i) => {
        const [row] = getSelectedRows(reply, i, table);
        return isJsonObject(row) ? layout.decode(uuid, row) : [];
      });
    const selects = uuids.map((uuid) => ({
      op: "select",
      table,
      columns: this.#columns,
      where: [matchUuid(uuid)],
    }));
    return connection.request("transact", [database, ...selects]).then(decodeRows);
  }

  async #readAgain(uuids: readonly Uuid[]): Promise<void> {
    const { connection, database, monitor } = this.#host;
    const { name, layout } = this.#store;
    const request = { columns: ["_uuid", ...layout.monitored], where: [false], ...SKIP_INITIAL_ROWS };
    this.#dump = new InitialDump(connection, {
      monitor,
      method: "monitor_cond",
      params: [database, monitor, { [name]: [request] }],
      conditions: { [name]: [{ where: uuids.map(matchUuid) }] },
      onReply: (rows) => this.#host.apply(decodeUpdates(rows, "update2", new Map([[name, this.#store]]))),
    });
    connection.request("monitor_cancel", [monitor]).catch(() => undefined);
    if (!(await this.#dump.done)) throw new ProtocolError(`table ${name}: the server rejected a condition`);
  }
}
