/**
 * A transaction's pending changes to one row. Consecutive operations are merged. An update is combined with
 * an earlier update or insert. Deleting the row discards all earlier writes and cancels a pending insert.
 */

import type { JsonValue } from "../jsonrpc/json.ts";
import type { AnyRow } from "../replica/row-layout.ts";
import type { Datum, Uuid } from "../schema/atom.ts";
import type { DatumInput } from "../schema/infer.ts";
import type { TableSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { EncodeUuid } from "../wire/datum.ts";
import { defaultDatum, encodeDatum, normalizeDatum } from "../wire/datum.ts";
import { ColumnWrite } from "./column-write.ts";

export type RowKind = "insert" | "update" | "delete";

export interface PendingRowOptions {
  readonly table: TableSchema;
  /** The row schema that the client exposes, including columns that the server lacks. */
  readonly rowSchema: TableSchema;
  readonly uuid: Uuid;
  /**
   * The "uuid-name" of an inserted row (RFC 7047 §5.1 `<id>`). Other operations use this name to refer to the
   * row.
   */
  readonly name: string;
  readonly kind: RowKind;
  readonly old: AnyRow | undefined;
  /** Whether the caller specified the inserted row's UUID. */
  readonly hasExplicitUuid?: boolean;
  /**
   * Checks whether the replica monitors a column. If so, the column's cached value matches the value on the
   * server. A write to an unmonitored column is never skipped as a no-op.
   */
  isMonitored(column: string): boolean;
}

export class PendingRow {
  readonly table: TableSchema;
  readonly uuid: Uuid;
  readonly name: string;
  readonly hasExplicitUuid: boolean;
  kind: RowKind;
  /** The row as it was read from the replica; undefined if the row is new or not in the replica. */
  readonly old: AnyRow | undefined;
  /**
   * One entry for each column that the transaction has written. A transaction writes only a few columns per
   * row, so an array uses less memory than a Map.
   */
  readonly writes: ColumnWrite[] = [];
  readonly #rowSchema: TableSchema;
  readonly #isMonitored: (column: string) => boolean;

  constructor(row: PendingRowOptions) {
    this.table = row.table;
    this.uuid = row.uuid;
    this.name = row.name;
    this.hasExplicitUuid = row.hasExplicitUuid ?? false;
    this.kind = row.kind;
    this.old = row.old;
    this.#rowSchema = row.rowSchema;
    this.#isMonitored = row.isMonitored;
  }

  findWrite(name: string): ColumnWrite | undefined {
    for (const write of this.writes) if (write.column.name === name) return write;
    return undefined;
  }

  /**
   * Returns the object that records writes to a column. The object is created if necessary.
   *
   * @throws SchemaError if the server has no such column.
   */
  write(name: string): ColumnWrite {
    const known = this.findWrite(name);
    if (known !== undefined) return known;
    const write = this.#newWrite(name);
    if (this.kind === "insert") write.overwrite(defaultDatum(write.column));
    return write;
  }

  /** Overwrites a column. @throws SchemaError for an unknown column or a value of the wrong type. */
  overwrite(name: string, value: DatumInput): void {
    const write = this.findWrite(name) ?? this.#newWrite(name);
    write.overwrite(normalizeDatum(value, write.column));
  }

  #newWrite(name: string): ColumnWrite {
    const column = this.table.columns.get(name);
    if (column === undefined) {
      throw new SchemaError(`table ${this.table.name} on the server has no column ${name}`);
    }
    const write = new ColumnWrite(column, this.old && this.#isMonitored(name) ? this.old[name] : undefined);
    this.writes.push(write);
    return write;
  }

  /** Whether the transaction has nothing to send for this row. */
  get isEmpty(): boolean {
    if (this.kind !== "update") return false;
    for (const write of this.writes) if (!write.isEmpty) return false;
    return true;
  }

  /** The columns for which a write was skipped because the column already had the requested value. */
  get skippedColumns(): string[] {
    return this.writes.filter((write) => write.hasSkippedWrite).map(({ column }) => column.name);
  }

  /** The row after the transaction; undefined if it is deleted or was not read. */
  get result(): AnyRow | undefined {
    if (this.kind === "delete") return undefined;
    if (this.kind === "update" && this.old === undefined) return undefined;
    const row: Record<string, Datum> = { _uuid: this.uuid };
    for (const column of this.#rowSchema.columns.values())
      row[column.name] = this.old?.[column.name] ?? defaultDatum(column);
    for (const write of this.writes) {
      const value = write.result;
      if (value !== undefined) row[write.column.name] = value;
    }
    return row as AnyRow;
  }

  /** Returns the value that one column has after the transaction, without building the whole row. */
  getResultColumn(name: string): Datum | undefined {
    if (this.kind === "delete" || (this.kind === "update" && this.old === undefined)) return undefined;
    const written = this.findWrite(name)?.result;
    if (written !== undefined) return written;
    const column = this.#rowSchema.columns.get(name);
    return column === undefined ? undefined : (this.old?.[name] ?? defaultDatum(column));
  }

  /** Encodes the row's operations (RFC 7047 §5.2). @param uuids whether an insert specifies its UUID */
  operations(uuid: EncodeUuid, uuids: boolean): JsonValue[] {
    const table = this.table.name;
    if (this.kind === "insert") {
      const row = this.#encodeReplacements(uuid);
      return this.hasExplicitUuid || uuids
        ? [{ op: "insert", table, row, uuid: this.uuid }]
        : [{ op: "insert", table, row, "uuid-name": this.name }];
    }
    const where: JsonValue = [["_uuid", "==", ["uuid", this.uuid]]];
    switch (this.kind) {
      case "delete":
        return [{ op: "delete", table, where }];
      case "update": {
        const row = this.#encodeReplacements(uuid);
        const mutations = this.writes.flatMap((write) => write.mutations(uuid));
        return [
          ...(Object.keys(row).length > 0 ? [{ op: "update", table, where, row }] : []),
          ...(mutations.length > 0 ? [{ op: "mutate", table, where, mutations }] : []),
        ];
      }
    }
  }

  #encodeReplacements(uuid: EncodeUuid): Record<string, JsonValue> {
    const row: Record<string, JsonValue> = {};
    for (const write of this.writes) {
      if (write.replacement !== undefined && !write.isEmpty)
        row[write.column.name] = encodeDatum(write.replacement, write.column, uuid);
    }
    return row;
  }
}
