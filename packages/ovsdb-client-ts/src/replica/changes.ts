/** What a replica tells its subscribers: which rows changed, from what to what. */

import type { Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { OvsSchema } from "../schema/schema.ts";
import type { AnyRow } from "./row-layout.ts";

/** A row that came (`old` null), went (`new` null) or changed. Typed by its table's name. */
export type Change<S extends OvsSchema = OvsSchema> = {
  [T in TableName<S>]: {
    readonly table: T;
    readonly uuid: Uuid<T>;
    readonly old: Row<S, T> | null;
    readonly new: Row<S, T> | null;
    /** The columns in which the two differ, worked out when asked for; all, of a row that came or went. */
    readonly changed: ReadonlySet<ColumnName<S, T>>;
  };
}[TableName<S>];

/**
 * All that changed in one batch: one notification of the server, or the difference that a fresh dump made.
 * `initial` is true for the first dump, which announces every row.
 */
export type ChangeSet<S extends OvsSchema = OvsSchema> = readonly Change<S>[] & { readonly initial: boolean };

/** The untyped form, as the replica makes it. */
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
    const columns = Object.keys(row ?? old ?? {}).filter((name) => name !== "_uuid");
    if (old === null || row === null) return new Set(columns);
    return new Set(columns.filter((name) => !datumEquals(old[name] ?? null, row[name] ?? null)));
  }
}

/** Makes a ChangeSet from a list of changes. */
export function createChangeSet(
  changes: AnyChange[],
  initial: boolean,
): readonly AnyChange[] & { readonly initial: boolean } {
  return Object.assign(changes, { initial });
}
