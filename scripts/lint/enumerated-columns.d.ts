/**
 * Makes the enumerated columns of NB opaque while `npm run check` checks the source, so that only `decide` can interpret them.
 * The tests and the published declarations keep the plain types.
 */
import type { ColumnValue } from "ovsdb-client-ts";
import type { nb } from "#core/schema/nb";
import type { Enumerated } from "#core/util/enumeration";

type Tables = typeof nb.tables;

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
    ? [`OVN_Northbound.${Table}.${C}`, OpaqueColumn<ColumnValue<Type>>]
    : never;
}[keyof Columns & string];

type EnumeratedColumns = {
  [E in { [T in keyof Tables]: Entries<T, Tables[T]["columns"]> }[keyof Tables] as E[0]]: E[1];
};

declare module "ovsdb-client-ts" {
  interface ColumnOverrides extends EnumeratedColumns {}
}
