/**
 * Defines the in-memory layout of a table's rows, and converts rows to and from JSON.
 *
 * Invariants: rows are immutable, and all rows of a table have the same properties in the same order. `_uuid`
 * comes first, followed by the client schema's columns, including any that the server lacks. Only the columns of
 * `includeUndeclaredColumns` can follow them.
 */

import type { JsonObject } from "../jsonrpc/json.ts";
import type { Datum, Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { ColumnSchema, DatabaseSchema, TableSchema } from "../schema/schema.ts";
import { ProtocolError } from "../support/errors.ts";
import { applyDiff, defaultDatum, describeType, encodeDatum, encodeUuid } from "../wire/datum.ts";
import { ColumnDecoder } from "./column-decoder.ts";
import type { SentRows } from "./sent-rows.ts";
import { preferSentValue } from "./sent-rows.ts";

/** A row whose columns are not known at compile time. */
export type AnyRow = { readonly _uuid: Uuid; readonly [column: string]: Datum };

interface ColumnLayout {
  readonly column: ColumnSchema;
  /** The server's column schema; null if the column is missing, incompatible or not requested. */
  readonly server: ColumnSchema | null;
  readonly initial: Datum;
  readonly decoder: ColumnDecoder;
  /** If false, a row has the property only if its value is not `initial`. */
  readonly isDeclared: boolean;
}

function createColumnLayout(
  column: ColumnSchema,
  server: ColumnSchema | null,
  isDeclared: boolean,
): ColumnLayout {
  return { column, server, initial: defaultDatum(column), decoder: new ColumnDecoder(column), isDeclared };
}

function setColumn(
  row: Record<string, Datum>,
  { column, initial, isDeclared }: ColumnLayout,
  value: Datum,
): void {
  if (isDeclared || !datumEquals(value, initial)) row[column.name] = value;
}

export class RowLayout {
  readonly table: string;
  /** Whether the server has the table. */
  readonly exists: boolean;
  readonly columns: readonly ColumnLayout[];
  readonly #sent: SentRows | undefined;
  readonly #byName: ReadonlyMap<string, ColumnLayout>;
  /**
   * A template row with default values. Each new row starts as a copy of the template, so that all properties
   * are created in one step.
   */
  readonly #defaultRow: Record<string, Datum>;
  /** The requested columns that exist on the server. */
  readonly monitored: readonly string[];

  /**
   * @param described the client's table schema
   * @param server the server's table schema; undefined if the server lacks the table
   * @param wanted columns to monitor. Default: all columns of `described`.
   * @param sent the rows whose strings the decoded rows share
   */
  constructor(
    described: TableSchema,
    server: TableSchema | undefined,
    wanted?: readonly string[],
    sent?: SentRows,
  ) {
    this.#sent = sent;
    this.table = described.name;
    this.exists = server !== undefined;
    const declared = [...described.columns.values()].map((column) => {
      const serverColumn = server?.columns.get(column.name);
      const usable =
        serverColumn !== undefined &&
        isReadableAs(serverColumn, column) &&
        (wanted?.includes(column.name) ?? true);
      return createColumnLayout(column, usable ? serverColumn : null, true);
    });
    const undeclared = [...(wanted === undefined ? (server?.columns.values() ?? []) : [])]
      .filter(({ name }) => !described.columns.has(name) && described.includesUndeclared?.(name))
      .map((column) => createColumnLayout(column, column, false));
    this.columns = [...declared, ...undeclared];
    // If many columns are assigned in a loop, V8 stores the object as a hash table, which is seven times slower to copy.
    const defaults = declared.map(({ column, initial }) => [column.name, initial] as const);
    this.#defaultRow = Object.fromEntries([["_uuid", ""], ...defaults]);
    this.#byName = new Map(this.columns.map((columnLayout) => [columnLayout.column.name, columnLayout]));
    this.monitored = this.columns.filter(({ server }) => server !== null).map(({ column }) => column.name);
  }

  /**
   * A string that identifies the layout. Two layouts with the same signature decode the same JSON to equal
   * rows.
   */
  get signature(): string {
    const types = this.columns.map(({ column, server }) => [
      column.name,
      describeType(column),
      server === null ? "-" : describeType(server),
    ]);
    return types.join(" ");
  }

  /** Checks whether a column is monitored. */
  has(column: string): boolean {
    return (this.#byName.get(column)?.server ?? null) !== null;
  }

  /** Returns a column's definition in the client schema, or undefined if there is no such column. */
  column(name: string): ColumnSchema | undefined {
    return this.#byName.get(name)?.column;
  }

  /** Decodes a row. Omitted columns get their default values. */
  decode(uuid: Uuid, json: Readonly<Record<string, unknown>>): AnyRow {
    const row = { ...this.#defaultRow };
    const sent = this.#sent?.get(uuid);
    row._uuid = sent?.uuid ?? uuid;
    for (const columnLayout of this.columns) {
      const { name } = columnLayout.column;
      const value = columnLayout.server === null ? undefined : getOwnMember(json, name);
      if (value === undefined) continue;
      const shared = sent === undefined ? value : preferSentValue(value, sent.encoded?.[name]);
      setColumn(row, columnLayout, this.#decodeColumn(uuid, shared, columnLayout));
    }
    return row as AnyRow;
  }

  /** Encodes the monitored columns in `select` result format. */
  encode(row: AnyRow): JsonObject {
    const columns = this.columns.flatMap(({ column, server, initial }) =>
      server === null
        ? []
        : [[column.name, encodeDatum(getOwnMember(row, column.name) ?? initial, server)] as const],
    );
    return { _uuid: encodeUuid(row._uuid), ...Object.fromEntries(columns) };
  }

  /**
   * Returns a copy of the row `old`, updated with the column values in `json`. The `json` argument is the
   * "new" member of an `update` notification.
   */
  replace(old: AnyRow, json: Readonly<Record<string, unknown>>): AnyRow {
    return this.#derive(old, json, (_laidOut, _oldValue, value) => value);
  }

  /**
   * Applies a "modify" diff (ovsdb-server(7) §4.1.14). Some columns are monitored only because they appear in
   * a monitor condition. If the diff affects no other columns, this method returns `old`.
   */
  patch(old: AnyRow, json: Readonly<Record<string, unknown>>): AnyRow {
    if (!this.monitored.some((column) => Object.hasOwn(json, column))) return old;
    return this.#derive(old, json, ({ server, column }, oldValue, value) =>
      applyDiff(server ?? column, oldValue, value),
    );
  }

  /**
   * Checks whether two rows are equal. Row `b` must have this layout, but row `a` may have been decoded with
   * an earlier layout.
   */
  equals(a: AnyRow, b: AnyRow): boolean {
    if (Object.keys(a).length !== Object.keys(b).length) return false;
    return this.columns.every(({ column }) => {
      const x = getOwnMember(a, column.name);
      const y = getOwnMember(b, column.name);
      return x === undefined || y === undefined ? x === y : datumEquals(x, y);
    });
  }

  #derive(
    old: AnyRow,
    json: Readonly<Record<string, unknown>>,
    combine: (columnLayout: ColumnLayout, oldValue: Datum, value: Datum) => Datum,
  ): AnyRow {
    const row: Record<string, Datum> = { ...this.#defaultRow, _uuid: old._uuid };
    for (const columnLayout of this.columns) {
      const { column, server, initial } = columnLayout;
      const oldValue = getOwnMember(old, column.name) ?? initial;
      const value = server === null ? undefined : getOwnMember(json, column.name);
      const combined =
        value === undefined
          ? oldValue
          : combine(columnLayout, oldValue, this.#decodeColumn(old._uuid, value, columnLayout));
      setColumn(row, columnLayout, combined);
    }
    return row as AnyRow;
  }

  #decodeColumn(uuid: Uuid, value: unknown, { decoder }: ColumnLayout): Datum {
    try {
      const datum = decoder.decode(value);
      return typeof datum === "object" ? (this.#sent?.shareUuids(datum) ?? datum) : datum;
    } catch (cause) {
      const text = cause instanceof Error ? cause.message : String(cause);
      throw new ProtocolError(`table ${this.table}, row ${uuid}: ${text}`, { cause });
    }
  }
}

/**
 * Returns an object's own property and ignores inherited properties, because a column may have a name such as
 * "constructor".
 */
function getOwnMember<T>(json: Readonly<Record<string, T>>, name: string): T | undefined {
  const value = json[name];
  return value !== undefined && Object.hasOwn(json, name) ? value : undefined;
}

/** Returns the server's table schema, modified to use the client's type for each compatible column. */
export function withClientColumnTypes(server: TableSchema, described: TableSchema | undefined): TableSchema {
  if (described === undefined) return server;
  const columns = [...server.columns].map(([name, serverColumn]): [string, ColumnSchema] => {
    const column = described.columns.get(name);
    return [name, column !== undefined && isReadableAs(serverColumn, column) ? column : serverColumn];
  });
  return { ...server, columns: new Map(columns) };
}

/** Lists the tables ("Table") and columns ("Table.column") that are missing or incompatible on the server. */
export function findMissingFromServer(described: DatabaseSchema, server: DatabaseSchema): string[] {
  return [...described.tables.values()].flatMap(({ name, columns }) => {
    const serverColumn = server.tables.get(name)?.columns;
    if (serverColumn === undefined) return [name];
    const missing = [...columns.values()].filter((column) => {
      const onServer = serverColumn.get(column.name);
      return onServer === undefined || !isReadableAs(onServer, column);
    });
    return missing.map((column) => `${name}.${column.name}`);
  });
}

const KIND_RANK = { scalar: 0, optional: 1, set: 2, map: 3 } as const;

/**
 * Checks whether the client can read the server's column. The atomic types must be the same. In addition, the
 * client's column (a scalar, optional value, set or map) must be able to hold the server's values.
 */
function isReadableAs(server: ColumnSchema, described: ColumnSchema): boolean {
  if (server.key.type !== described.key.type || server.value?.type !== described.value?.type) return false;
  return KIND_RANK[server.kind] <= KIND_RANK[described.kind];
}
