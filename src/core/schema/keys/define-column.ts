/**
 * Typed access to the keys of the string maps in which OVN stores its settings, such as `options`.
 *
 * Invariant: a key reads its row on every call, and caches nothing. `monitor` and
 * `watch-completeness.test.ts` record reads to find the rows on which a result depends, and a cache would
 * hide a read from them.
 */

type StringMap = ReadonlyMap<string, string>;

/** The names of the string map columns of a row. */
type MapColumnOf<R> = { [C in keyof R]: R[C] extends StringMap ? C : never }[keyof R] & string;

/**
 * The part of a row from which a key is read. The type of `_uuid` names the table, so a row of another table is
 * rejected. It is optional for partial rows, and for a `ZoneView`, whose `options` are those of NB_Global.
 */
export type RowWithColumn<R extends { readonly _uuid: string }, C extends string> = {
  readonly _uuid?: R["_uuid"];
} & Readonly<Record<C, StringMap>>;

/** A key of a map column. `R` is the row, and `V` is the parsed value. A missing row has no keys. */
export interface ColumnKey<R, V = unknown> {
  /** The key as it is stored in the database. */
  readonly name: string;
  /** Returns the parsed value. */
  readonly get: (row: R | null | undefined) => V;
  /** Returns the value as it is stored, or undefined if the key is absent. */
  readonly getText: (row: R | null | undefined) => string | undefined;
  /** Checks whether the key is present, with any value. */
  readonly has: (row: R | null | undefined) => boolean;
}

/** Declares the keys of one column, by the type of their value. */
export interface KeyedColumn<R> {
  /** Declares a key whose value is not parsed. */
  string(name: string): ColumnKey<R, string | undefined>;
  /** Declares a key that is parsed by `isTrue`. */
  boolean(name: string): ColumnKey<R, boolean>;
  /** Declares a key that is parsed by `parseOptionNumber`. */
  number(name: string): ColumnKey<R, number | null>;
}

/**
 * Selects a map column of one or more tables, in order to declare its keys.
 *
 * @example
 * const switchConfig = defineColumn<LogicalSwitch, "other_config">("other_config");
 * const TRANSIT_SWITCH_KEY = switchConfig.string("interconn-ts");
 */
export function defineColumn<R extends { readonly _uuid: string }, C extends MapColumnOf<R>>(
  column: C,
): KeyedColumn<RowWithColumn<R, C>> {
  function defineKey<V>(
    name: string,
    parse: (text: string | undefined) => V,
  ): ColumnKey<Readonly<Record<C, StringMap>>, V> {
    return {
      name,
      get: (row) => parse(row?.[column].get(name)),
      getText: (row) => row?.[column].get(name),
      has: (row) => row?.[column].has(name) ?? false,
    };
  }
  return {
    string: (name) => defineKey(name, (text) => text),
    boolean: (name) => defineKey(name, isTrue),
    number: (name) => defineKey(name, parseOptionNumber),
  };
}

/** Checks whether an option value is `true`, ignoring case. */
export function isTrue(value: string | undefined): boolean {
  return value === "true" || value?.toLowerCase() === "true";
}

/** Parses a non-negative integer of up to nine digits. Returns null if the text is missing or invalid. */
export function parseOptionNumber(text: string | undefined): number | null {
  return text !== undefined && /^[0-9]{1,9}$/.test(text) ? Number(text) : null;
}
