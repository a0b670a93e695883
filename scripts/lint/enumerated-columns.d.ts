/**
 * Makes the enumerated columns of NB, SB and IC-SB opaque while `npm run check` checks the source, so that only `decide` can
 * interpret them. The tests and the published declarations keep the plain types.
 */
import type { ColumnValue, OvsSchema } from "ovsdb-client-ts";
import type { icSb } from "#core/schema/ic-sb";
import type { nb } from "#core/schema/nb";
import type { sb } from "#core/schema/sb";
import type { Enumerated } from "#core/util/enumeration";

/** The opaque form of an optional value, a single value, or the keys of a map. */
type OpaqueColumn<Value> = [Value] extends [string | null]
  ? Enumerated<Extract<Value, string>> | Extract<Value, null>
  : Value extends ReadonlyMap<infer Key extends string, infer Element>
    ? ReadonlyMap<Enumerated<Key>, Element>
    : never;

/** The name and the opaque type of each column of a table that has an `enum` constraint. */
type Entries<Table extends string, Columns> = {
  [C in keyof Columns & string]: Columns[C] extends {
    readonly type: infer Type extends { readonly key: { readonly enum: unknown } };
  }
    ? [`${Table}.${C}`, OpaqueColumn<ColumnValue<Type>>]
    : never;
}[keyof Columns & string];

type SchemaEntries<S extends OvsSchema> = {
  [T in keyof S["tables"] & string]: Entries<`${S["name"]}.${T}`, S["tables"][T]["columns"]>;
}[keyof S["tables"] & string];

type EnumeratedColumns = {
  [E in SchemaEntries<typeof nb> | SchemaEntries<typeof sb> | SchemaEntries<typeof icSb> as E[0]]: E[1];
};

declare module "ovsdb-client-ts" {
  interface ColumnOverrides extends EnumeratedColumns {}
}
