/** Converts planned operations to per-row descriptions for display and JSON output. */

import type { DatumInput } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import type { ColumnValues, PlannedOperation, UpdateOperation } from "./operations.ts";
import { getRowName } from "./operations.ts";
import type { PlannedTransaction } from "./work-item.ts";

/** A column value as JSON: a set is an array, a map is an object, and a bigint is a decimal string. */
export type JsonColumn =
  string | number | boolean | null | readonly JsonColumn[] | { readonly [key: string]: JsonColumn };

/** The old and new values of a column. `old` is absent if the row is being inserted. */
export interface ColumnChange {
  readonly old?: JsonColumn;
  readonly new?: JsonColumn;
  /** How the new value was allocated. Set only if the committed value may differ from the planned value. */
  readonly choice?: "lowest free";
  /**
   * The names of the rows that are added to a reference set column. Such a column has no `old` and `new`
   * values.
   */
  readonly added?: JsonColumn;
  /** The names of the rows that are removed from a reference set column. */
  readonly removed?: JsonColumn;
}

/** A change to one row. */
export interface RowDescription {
  /** The database name as it appears in the schema, such as `OVN_IC_Southbound`. */
  readonly database: string;
  readonly table: string;
  readonly action: "insert" | "update" | "delete";
  /** Null if the row does not exist yet. */
  readonly uuid: string | null;
  /** The row's display name. */
  readonly name: string;
  /** The changed columns. A map key is written as `column:key`. */
  readonly columns: { readonly [column: string]: ColumnChange };
  /** The reconciler and the reason for the change. Absent if an administrator requested the change. */
  readonly why?: string;
  /** An external event that must happen before the row is written. */
  readonly after?: string;
}

/** Describes a row that does not exist yet, so that references to the row can be displayed. */
export interface NewRow {
  readonly table: string;
  readonly name: string;
  /** The external event that creates the row. Undefined if no external event is needed. */
  readonly after?: string | undefined;
}

/** Maps a UUID placeholder or a simulated UUID to the new row that it identifies. */
export type NewRows = ReadonlyMap<string, NewRow>;

const NO_NEW_ROWS: NewRows = new Map();

/** The numbers of inserted, updated and deleted rows in one table. */
export interface RowCounts {
  inserted: number;
  updated: number;
  deleted: number;
}

/**
 * Lists the rows that are inserted, updated or deleted by the given transactions.
 *
 * @example for (const { action, table } of describeRows([transaction])) console.log(action, table);
 */
export function describeRows(transactions: readonly PlannedTransaction[]): RowDescription[] {
  requireArguments([transactions], {
    transactions: is.required(is.array(is.having("a transaction", "parts"))),
  });
  return describeSimulatedRows(transactions, NO_NEW_ROWS);
}

/**
 * Like `describeRows`, but also takes `newRows`, the rows that were created by earlier simulated
 * transactions.
 */
export function describeSimulatedRows(
  transactions: readonly PlannedTransaction[],
  newRows: NewRows,
): RowDescription[] {
  return transactions.flatMap(({ database, parts }) =>
    parts.flatMap(({ operations }) => new OperationDescriber(database, operations, newRows).rows),
  );
}

/** Describes the operations that one work item performs on one database. */
class OperationDescriber {
  readonly #database: DatabaseName;
  readonly #operations: readonly PlannedOperation[];
  readonly #newRows: NewRows;
  /** The inserted rows, keyed by UUID placeholder. */
  readonly #inserted = new Map<string, NewRow>();

  constructor(database: DatabaseName, operations: readonly PlannedOperation[], newRows: NewRows) {
    this.#database = database;
    this.#operations = operations;
    this.#newRows = newRows;
    for (const operation of operations)
      if (operation.kind === "insert")
        this.#inserted.set(operation.uuid, { table: operation.table, name: getRowName(operation.columns) });
  }

  get rows(): RowDescription[] {
    return this.#operations.flatMap((operation) => this.#describeRow(operation) ?? []);
  }

  #describeRow(operation: PlannedOperation): RowDescription | null {
    const { kind, table, why } = operation;
    const database = SCHEMAS[this.#database].name;
    if (kind === "absent") return null;
    if (kind === "insert") {
      const { columns } = operation;
      return {
        database,
        table,
        why,
        action: kind,
        uuid: null,
        name: getRowName(columns),
        columns: this.#describeValues(columns),
      };
    }
    const { old } = operation;
    const newRows = this.#newRows.get(old._uuid);
    return {
      database,
      table,
      why,
      action: kind,
      uuid: newRows === undefined ? old._uuid : null,
      name: getRowName(old),
      columns: kind === "delete" ? {} : this.#describeChanges(operation),
      ...(newRows?.after === undefined ? {} : { after: newRows.after }),
    };
  }

  #describeValues(columns: ColumnValues): RowDescription["columns"] {
    return Object.fromEntries(
      Object.entries(columns).map(([column, value]) => [column, this.#newValue(column, value)]),
    );
  }

  #describeChanges({ old, columns, keys }: UpdateOperation): RowDescription["columns"] {
    const changes: Record<string, ColumnChange> = {};
    for (const [column, value] of Object.entries(columns))
      changes[column] = { old: this.#toJson(old[column] ?? null), ...this.#newValue(column, value) };
    for (const [column, pairs] of Object.entries(keys)) {
      const current = old[column];
      for (const [key, value] of Object.entries(pairs)) {
        const before = current instanceof Map ? (current.get(key) ?? null) : null;
        changes[`${column}:${key}`] = { old: this.#toJson(before), new: this.#toJson(value) };
      }
    }
    return changes;
  }

  /**
   * Describes the new value of a column. A tunnel key is marked as provisional, because another zone may
   * allocate the same key first.
   */
  #newValue(column: string, value: DatumInput): ColumnChange {
    const isChosen = this.#database === "icSb" && column === "tunnel_key";
    return { new: this.#toJson(value), ...(isChosen ? { choice: "lowest free" } : {}) };
  }

  #toJson(value: DatumInput): JsonColumn {
    if (typeof value === "bigint") return value.toString();
    if (typeof value === "string") return this.#formatReference(value) ?? value;
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value) || value instanceof Set)
      return [...value].map((element) => this.#toJson(element));
    const pairs = value instanceof Map ? [...value] : Object.entries(value);
    return Object.fromEntries(pairs.map(([key, element]) => [String(key), this.#toJson(element)]));
  }

  /**
   * Formats a reference to a new row. The row's name is used, because the row does not have a real UUID yet.
   */
  #formatReference(text: string): string | undefined {
    const row = this.#inserted.get(text) ?? this.#newRows.get(text);
    return row && `(new ${row.table} ${row.name})`;
  }
}

/**
 * Counts rows by database and table. Databases and tables are listed in the order in which they first appear.
 */
export function countRows(rows: Iterable<RowDescription>): Map<string, Map<string, RowCounts>> {
  const counts = new Map<string, Map<string, RowCounts>>();
  for (const row of rows) {
    const tables = counts.get(row.database) ?? new Map<string, RowCounts>();
    const table = tables.get(row.table) ?? { inserted: 0, updated: 0, deleted: 0 };
    if (row.action === "insert") table.inserted++;
    else if (row.action === "update") table.updated++;
    else table.deleted++;
    counts.set(row.database, tables.set(row.table, table));
  }
  return counts;
}
