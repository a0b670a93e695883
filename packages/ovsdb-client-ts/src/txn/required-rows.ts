/**
 * Finds the rows that must exist for a transaction to have its intended effect.
 *
 * A server reports success for a write to a nonexistent row (RFC 7047 §5.2.3), and removes a weak reference to
 * one (§3.2). A UUID of another table would therefore go unnoticed. The server itself rejects a strong reference
 * to a nonexistent row.
 */

import type { JsonObject } from "../jsonrpc/json.ts";
import type { Uuid } from "../schema/atom.ts";
import { toElementMap } from "../schema/atom.ts";
import type { ColumnSchema, TableSchema } from "../schema/schema.ts";
import { TransactionError } from "../support/errors.ts";
import { encodeUuid } from "../wire/datum.ts";
import type { PendingRow } from "./pending-row.ts";

export interface RequiredRow {
  readonly table: string;
  readonly uuid: Uuid;
}

/** The columns with weak references. They are cached, because a transaction may write 100,000 rows of a table. */
const weakColumnsCache = new WeakMap<TableSchema, readonly ColumnSchema[]>();

function getWeakColumns(table: TableSchema): readonly ColumnSchema[] {
  const known = weakColumnsCache.get(table);
  if (known !== undefined) return known;
  const columns = [...table.columns.values()].filter(
    ({ key, value }) => key.refType === "weak" || value?.refType === "weak",
  );
  weakColumnsCache.set(table, columns);
  return columns;
}

/** Calls `onReference` for each weak reference that the transaction adds to a row. */
export function forEachNewWeakReference(row: PendingRow, onReference: (target: RequiredRow) => void): void {
  for (const column of getWeakColumns(row.table)) {
    const written = row.getWrittenElements(column);
    if (written === undefined) continue;
    const old = toElementMap(row.old?.[column.name] ?? null);
    for (const [key, value] of written) {
      if (old.get(key) === value) continue;
      if (column.key.refType === "weak") onReference({ table: column.key.refTable ?? "", uuid: String(key) });
      if (column.value?.refType === "weak")
        onReference({ table: column.value.refTable ?? "", uuid: String(value) });
    }
  }
}

/** Builds a `wait` operation (RFC 7047 §5.2.6) that fails unless the row exists. */
export function buildExistenceCheck({ table, uuid }: RequiredRow): JsonObject {
  const where = [["_uuid", "==", encodeUuid(uuid)]];
  return { op: "wait", table, where, columns: ["_uuid"], until: "!=", rows: [], timeout: 0 };
}

/** Creates the error for a failed existence check, which is the operation at `index`. */
export function createRowNotFoundError(
  { table, uuid }: RequiredRow,
  at: { index: number; operation: unknown },
): TransactionError {
  return new TransactionError({ error: "row not found", details: `table ${table} has no row ${uuid}` }, at);
}
