/**
 * How the rows of one table are laid out in memory, and how they come from the wire: the columns that the
 * program described, each with what the server has for it. The border from JSON to rows is here and in
 * updates.ts, nowhere else.
 *
 * Invariants: every row has the same properties in the same order (`_uuid`, then the described columns),
 * whatever the server lacks; a row is never changed once made.
 */

import type { JsonObject } from "../jsonrpc/json.ts";
import type { Datum, Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { ColumnSchema, DatabaseSchema, TableSchema } from "../schema/schema.ts";
import { ProtocolError } from "../support/errors.ts";
import {
  applyDiff,
  decodeDatum,
  defaultDatum,
  describeType,
  encodeDatum,
  encodeUuid,
  jsonEqualsDatum,
} from "../wire/datum.ts";

/** A row whose columns are not known at compile time. */
export type AnyRow = { readonly _uuid: Uuid; readonly [column: string]: Datum };

interface ColumnLayout {
  readonly column: ColumnSchema;
  /** The server's own description, null when it lacks the column or has it with another type. */
  readonly server: ColumnSchema | null;
  readonly initial: Datum;
  /** The value decoded last. */
  last: Datum;
}

/** The layout of one table's rows. */
export class RowLayout {
  readonly table: string;
  /** Whether the server has the table. */
  readonly exists: boolean;
  readonly columns: readonly ColumnLayout[];
  readonly #byName: ReadonlyMap<string, ColumnLayout>;
  /** A row of defaults: a copy has its shape at once, and need not grow column by column. */
  readonly #defaultRow: Record<string, Datum> = { _uuid: "" };
  /** The columns to be monitored: wanted by the program and known to the server. */
  readonly monitored: readonly string[];
  /** Layouts with the same signature make the same rows of the same contents. */
  readonly signature: string;

  /**
   * @param described what the program says of the table
   * @param server what the server has, undefined if it lacks the table
   * @param wanted the columns that the program wants to see; undefined for all described ones
   */
  constructor(described: TableSchema, server: TableSchema | undefined, wanted?: readonly string[]) {
    this.table = described.name;
    this.exists = server !== undefined;
    this.columns = [...described.columns.values()].map((column) => {
      const serverColumn = server?.columns.get(column.name);
      const usable =
        serverColumn !== undefined &&
        isReadableAs(serverColumn, column) &&
        (wanted?.includes(column.name) ?? true);
      const initial = defaultDatum(column);
      return { column, server: usable ? serverColumn : null, initial, last: initial };
    });
    for (const { column, initial } of this.columns) this.#defaultRow[column.name] = initial;
    this.#byName = new Map(this.columns.map((columnLayout) => [columnLayout.column.name, columnLayout]));
    this.monitored = this.columns.filter(({ server }) => server !== null).map(({ column }) => column.name);
    const types = this.columns.map(({ column, server }) => [
      column.name,
      describeType(column),
      server === null ? "-" : describeType(server),
    ]);
    this.signature = types.join(" ");
  }

  /** Whether rows carry the server's value of a column. */
  has(column: string): boolean {
    return (this.#byName.get(column)?.server ?? null) !== null;
  }

  /** The described column, undefined if there is none of that name. */
  column(name: string): ColumnSchema | undefined {
    return this.#byName.get(name)?.column;
  }

  /** A row from its JSON; what is left out has its default. */
  decode(uuid: Uuid, json: Readonly<Record<string, unknown>>): AnyRow {
    const row = { ...this.#defaultRow };
    row._uuid = uuid;
    for (const columnLayout of this.columns) {
      const { name } = columnLayout.column;
      const value = columnLayout.server === null ? undefined : getOwnMember(json, name);
      if (value !== undefined) row[name] = this.#decodeColumn(uuid, value, columnLayout);
    }
    return row as AnyRow;
  }

  /** A row as `select` gives it, with those columns that the server has and the program wants. */
  encode(row: AnyRow): JsonObject {
    const columns = this.columns.flatMap(({ column, server, initial }) =>
      server === null ? [] : [[column.name, encodeDatum(row[column.name] ?? initial, server)] as const],
    );
    return { _uuid: encodeUuid(row._uuid), ...Object.fromEntries(columns) };
  }

  /** A row with some columns replaced by their JSON (`update`, "new" of a row that is there already). */
  replace(old: AnyRow, json: Readonly<Record<string, unknown>>): AnyRow {
    return this.#derive(old, json, (_laidOut, _oldValue, value) => value);
  }

  /**
   * A row with the differences of a "modify" applied (ovsdb-server(7) §4.1.14): the same one if they are all
   * in columns that are monitored for conditions only.
   */
  patch(old: AnyRow, json: Readonly<Record<string, unknown>>): AnyRow {
    if (!this.monitored.some((column) => Object.hasOwn(json, column))) return old;
    return this.#derive(old, json, ({ server, column }, oldValue, value) =>
      applyDiff(server ?? column, oldValue, value),
    );
  }

  /** Whether a row, perhaps of an earlier layout, is the same as one of this layout. */
  equals(a: AnyRow, b: AnyRow): boolean {
    if (Object.keys(a).length !== this.columns.length + 1) return false;
    return this.columns.every(({ column }) => {
      const x = a[column.name];
      const y = b[column.name];
      return x !== undefined && y !== undefined && datumEquals(x, y);
    });
  }

  #derive(
    old: AnyRow,
    json: Readonly<Record<string, unknown>>,
    combine: (columnLayout: ColumnLayout, oldValue: Datum, value: Datum) => Datum,
  ): AnyRow {
    const row: Record<string, Datum> = { _uuid: old._uuid };
    for (const columnLayout of this.columns) {
      const { column, server, initial } = columnLayout;
      const oldValue = old[column.name] ?? initial;
      const value = server === null ? undefined : getOwnMember(json, column.name);
      row[column.name] =
        value === undefined
          ? oldValue
          : combine(columnLayout, oldValue, this.#decodeColumn(old._uuid, value, columnLayout));
    }
    return row as AnyRow;
  }

  /**
   * In many columns one row has what the row before it had (the same zone, the same options): these share one
   * value, which takes a third off the memory of 100,000 routes.
   */
  #decodeColumn(uuid: Uuid, value: unknown, columnLayout: ColumnLayout): Datum {
    if (jsonEqualsDatum(value, columnLayout.last, columnLayout.column)) return columnLayout.last;
    try {
      const datum = decodeDatum(value, columnLayout.column);
      if (!datumEquals(datum, columnLayout.last)) columnLayout.last = datum;
      return columnLayout.last;
    } catch (cause) {
      const text = cause instanceof Error ? cause.message : String(cause);
      throw new ProtocolError(`table ${this.table}, row ${uuid}: ${text}`, { cause });
    }
  }
}

/** A member of a JSON object, unlike what every object inherits: a column may be called "constructor". */
function getOwnMember(json: Readonly<Record<string, unknown>>, name: string): unknown {
  return Object.hasOwn(json, name) ? json[name] : undefined;
}

/** A server's table as a program writes to it: its columns, with the described types where those fit. */
export function withClientColumnTypes(server: TableSchema, described: TableSchema | undefined): TableSchema {
  if (described === undefined) return server;
  const columns = [...server.columns].map(([name, serverColumn]): [string, ColumnSchema] => {
    const column = described.columns.get(name);
    return [name, column !== undefined && isReadableAs(serverColumn, column) ? column : serverColumn];
  });
  return { ...server, columns: new Map(columns) };
}

/** What a program describes and a server lacks, or has with another type: "Table" and "Table.column". */
export function findMissingFromServer(described: DatabaseSchema, server: DatabaseSchema): string[] {
  return [...described.tables.values()].flatMap(({ name, columns }) => {
    const serverColumn = server.tables.get(name)?.columns;
    if (serverColumn === undefined) return [name];
    const missing = [...columns.values()].filter((column) => {
      const one = serverColumn.get(column.name);
      return one === undefined || !isReadableAs(one, column);
    });
    return missing.map((column) => `${name}.${column.name}`);
  });
}

const KIND_RANK = { scalar: 0, optional: 1, set: 2, map: 3 } as const;

/**
 * Whether each value of a server's column is one of the described column: the same atoms, in the same or a
 * narrower container.
 */
function isReadableAs(server: ColumnSchema, described: ColumnSchema): boolean {
  if (server.key.type !== described.key.type || server.value?.type !== described.value?.type) return false;
  return KIND_RANK[server.kind] <= KIND_RANK[described.kind];
}
