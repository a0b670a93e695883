/**
 * Infers row, insert and update types from a schema constant.
 *
 * The constant is a regular RFC 7047 §3.2 schema (`{…} as const satisfies OvsSchema`), so it can also be
 * saved as an `.ovsschema` file. Programs that work with arbitrary databases use the general `OvsSchema` type
 * instead. With that type, table and column names are plain strings and values are `Datum`.
 */
import type { Atom, Datum, Integer, Uuid } from "./atom.ts";
import type { OvsSchema, OvsType } from "./schema.ts";

/** The names of a schema's tables. */
export type TableName<S extends OvsSchema> = keyof S["tables"] & string;

/** The names of a table's columns (without `_uuid`). */
export type ColumnName<S extends OvsSchema, T extends TableName<S>> = keyof S["tables"][T]["columns"] &
  string;

type NamedAtom<N> = N extends "integer"
  ? Integer
  : N extends "real"
    ? number
    : N extends "boolean"
      ? boolean
      : N extends "string"
        ? string
        : N extends "uuid"
          ? Uuid
          : never;

/** The JavaScript type of an element: an enum union, a reference, a bounded integer or a plain atom. */
type AtomOf<B> = B extends {
  readonly enum: readonly ["set", readonly (infer V)[]] | (infer V & (string | number));
}
  ? V
  : B extends { readonly refTable: infer T extends string }
    ? Uuid<T>
    : B extends { readonly minInteger: number; readonly maxInteger: number }
      ? number
      : B extends { readonly type: infer N }
        ? NamedAtom<N>
        : NamedAtom<B>;

type IsSingle<T> = T extends { readonly max: infer M } ? (M extends 1 ? true : false) : true;

/** The JavaScript type of a column: see `ColumnKind`. */
export type ColumnValue<T> = OvsType extends T
  ? Datum
  : T extends string
    ? NamedAtom<T>
    : T extends { readonly key: infer K; readonly value: infer V }
      ? ReadonlyMap<AtomOf<K>, AtomOf<V>>
      : T extends { readonly key: infer K }
        ? IsSingle<T> extends true
          ? T extends { readonly min: 0 }
            ? AtomOf<K> | null
            : AtomOf<K>
          : readonly AtomOf<K>[]
        : never;

/**
 * The type accepted when writing a column. In addition to `ColumnValue`, a set column accepts a Set and a map
 * column accepts a plain object.
 */
export type ColumnInput<T> = OvsType extends T
  ? DatumInput
  : T extends { readonly key: infer K; readonly value: infer V }
    ?
        | ReadonlyMap<AtomOf<K>, AtomOf<V>>
        | (AtomOf<K> extends string ? Readonly<Record<string, AtomOf<V>>> : never)
    : ColumnValue<T> extends readonly (infer A)[]
      ? readonly A[] | ReadonlySet<A>
      : ColumnValue<T>;

/** The untyped form of `ColumnInput`. */
export type DatumInput = Datum | ReadonlySet<Atom> | Readonly<Record<string, Atom>>;

type TypeOf<S extends OvsSchema, T extends TableName<S>, C> = C extends keyof S["tables"][T]["columns"]
  ? S["tables"][T]["columns"][C]["type"]
  : never;

/**
 * Replaces the inferred types of columns in `Row`. Add a member `"DATABASE.TABLE.COLUMN"` by declaration merging, for
 * example to give a string column a branded type. The values at run time do not change.
 */
// biome-ignore lint/suspicious/noEmptyInterface: programs add the members
export interface ColumnOverrides {}

type Overridden<Name, Inferred> = Name extends keyof ColumnOverrides ? ColumnOverrides[Name] : Inferred;

/**
 * An immutable row with every column of the client schema. A column that is not monitored or is missing on
 * the server has its type's default value ("", 0, false, null, [] or an empty Map).
 * @example
 *   type TransitSwitch = Row<typeof icNb, "Transit_Switch">; // { _uuid: Uuid<"Transit_Switch">; name: string; … }
 */
export type Row<S extends OvsSchema, T extends TableName<S>> = {
  readonly _uuid: Uuid<T>;
} & { readonly [C in ColumnName<S, T>]: Overridden<`${S["name"]}.${T}.${C}`, ColumnValue<TypeOf<S, T, C>>> };

/**
 * A schema in which some tables have fewer columns. `C` maps the name of each such table to the names of its
 * remaining columns. Rows of this schema lack the columns that were not read, so the compiler rejects their use.
 */
export type PartialSchema<S extends OvsSchema, C> = [keyof C] extends [never]
  ? S
  : string extends TableName<S>
    ? S
    : {
        readonly name: S["name"];
        readonly version: S["version"];
        readonly tables: {
          readonly [T in TableName<S>]: T extends keyof C
            ? { readonly columns: Pick<S["tables"][T]["columns"], C[T] & ColumnName<S, T>> }
            : S["tables"][T];
        };
      };

/** A row with only the columns `C`. */
export type PartialRow<S extends OvsSchema, T extends TableName<S>, C extends string> =
  ColumnName<S, T> extends C ? Row<S, T> : Pick<Row<S, T>, "_uuid" | (C & ColumnName<S, T>)>;

/**
 * A UUID argument for the table `T`. The argument must not widen `T` to a union with the UUID's own table.
 * Without a client schema, any UUID is accepted.
 */
export type TableUuid<S extends OvsSchema, T extends string> =
  Uuid<NoInfer<T>> | (string extends TableName<S> ? Uuid : never);

/** Columns of a new row. Omitted columns get their default values. */
export type Insert<S extends OvsSchema, T extends TableName<S>> = {
  readonly [C in ColumnName<S, T>]?: ColumnInput<TypeOf<S, T, C>>;
};

/** The columns to update. Omitted columns are unchanged. */
export type Update<S extends OvsSchema, T extends TableName<S>> = Insert<S, T>;

/** The columns that support `insert` and `delete` mutations: sets, maps and optional values. */
export type CollectionColumn<S extends OvsSchema, T extends TableName<S>> = {
  [C in ColumnName<S, T>]: OvsType extends TypeOf<S, T, C>
    ? C
    : ColumnValue<TypeOf<S, T, C>> extends readonly unknown[] | ReadonlyMap<unknown, unknown> | null
      ? C
      : null extends ColumnValue<TypeOf<S, T, C>>
        ? C
        : never;
}[ColumnName<S, T>];

/** A table's map columns. */
export type MapColumn<S extends OvsSchema, T extends TableName<S>> = {
  [C in ColumnName<S, T>]: OvsType extends TypeOf<S, T, C>
    ? C
    : ColumnValue<TypeOf<S, T, C>> extends ReadonlyMap<unknown, unknown>
      ? C
      : never;
}[ColumnName<S, T>];

/** A key of a map column. */
export type MapKey<S extends OvsSchema, T extends TableName<S>, C extends ColumnName<S, T>> =
  OvsType extends TypeOf<S, T, C>
    ? Atom
    : ColumnValue<TypeOf<S, T, C>> extends ReadonlyMap<infer K, unknown>
      ? K
      : never;

/** A value of a map column. */
export type MapValue<S extends OvsSchema, T extends TableName<S>, C extends ColumnName<S, T>> =
  OvsType extends TypeOf<S, T, C>
    ? Atom
    : ColumnValue<TypeOf<S, T, C>> extends ReadonlyMap<unknown, infer V>
      ? V
      : never;

/** The operand of an `insert` mutation: set elements or map pairs. */
export type InsertElements<
  S extends OvsSchema,
  T extends TableName<S>,
  C extends ColumnName<S, T>,
> = NonNullable<ColumnInput<TypeOf<S, T, C>>>;

/** The operand of a `delete` mutation: set elements, map keys or exact map pairs. */
export type DeleteElements<S extends OvsSchema, T extends TableName<S>, C extends ColumnName<S, T>> =
  OvsType extends TypeOf<S, T, C>
    ? DatumInput
    : ColumnValue<TypeOf<S, T, C>> extends ReadonlyMap<infer K, infer V>
      ? readonly K[] | ReadonlySet<K> | ReadonlyMap<K, V>
      : NonNullable<ColumnInput<TypeOf<S, T, C>>>;
