import type { Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { OvsSchema } from "../schema/schema.ts";
import type { AnyRow } from "./row-layout.ts";

/** An inserted (`old` is null), deleted (`new` is null) or updated row, discriminated by `table`. */
export type Change<S extends OvsSchema = OvsSchema> = {
  [T in TableName<S>]: {
    readonly table: T;
    readonly uuid: Uuid<T>;
    readonly old: Row<S, T> | null;
    readonly new: Row<S, T> | null;
    /**
     * The columns that differ between the old row and the new row. The set is computed when this property is
     * read. For an insert or a delete, the set includes all columns.
     */
    readonly changed: ReadonlySet<ColumnName<S, T>>;
  };
}[TableName<S>];

/**
 * One batch of row changes. A batch comes either from one server notification or from comparing a new full
 * dump with the cache. `initial` is true for the first batch, in which every row is reported.
 */
export type ChangeSet<S extends OvsSchema = OvsSchema> = readonly Change<S>[] & { readonly initial: boolean };

/** Untyped implementation of `Change`. */
export class AnyChange {
  readonly table: string;
  readonly uuid: Uuid;
  readonly old: AnyRow | null;
  readonly new: AnyRow | null;

  constructor(table: string, uuid: Uuid, old: AnyRow | null, row: AnyRow | null) {
    this.table = table;
    this.uuid = uuid;
    this.old = old;
    this.new = row;
  }

  get changed(): ReadonlySet<string> {
    const { old, new: row } = this;
    // Only one version may have an undeclared column.
    const columns = Object.keys({ ...row, ...old }).filter((name) => name !== "_uuid");
    if (old === null || row === null) return new Set(columns);
    return new Set(columns.filter((name) => !datumEquals(old[name] ?? null, row[name] ?? null)));
  }
}

export function createChangeSet(
  changes: AnyChange[],
  initial: boolean,
): readonly AnyChange[] & { readonly initial: boolean } {
  return Object.assign(changes, { initial });
}
