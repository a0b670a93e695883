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

/**
 * The effect of a write on the operator's configuration. It decides whether a fix may suggest the write.
 *
 * - `widens-filter`: it may admit routes or gateways that a filter, a tag rule, a limit or a route table rejects.
 * - `changes-forwarding`: it removes, filters or changes a route, a policy, a NAT rule or an ACL.
 */
export type WriteEffect = "widens-filter" | "changes-forwarding" | "none";

/**
 * The effect of changing an NB key. For these keys, the `WriteEffect` depends on the zone's rows:
 *
 * - `starts-exchange`: the key enables the advertising or learning of routes.
 * - `denies-in-zone`: the key is one of the names of the zone's deny list.
 * - `denies-at-row`: the key is a deny list of the row in which it is set.
 */
export type KeyEffect = WriteEffect | "starts-exchange" | "denies-in-zone" | "denies-at-row";

const effectByName = new Map<string, KeyEffect>();

/** Returns the declared effect of the NB keys with a name. To be safe, the default is `widens-filter`. */
export function getKeyEffect(name: string): KeyEffect {
  return effectByName.get(name) ?? "widens-filter";
}

/** Declares the keys of one column, by the type of their value. Only a key that a fix writes needs an effect. */
export interface KeyedColumn<R> {
  /** Declares a key whose value is not parsed. */
  string(name: string, effect?: KeyEffect): ColumnKey<R, string | undefined>;
  /** Declares a key that is parsed by `isTrue`. */
  boolean(name: string, effect?: KeyEffect): ColumnKey<R, boolean>;
  /** Declares a key that is parsed by `parseOptionNumber`. */
  number(name: string, effect?: KeyEffect): ColumnKey<R, number | null>;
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
  return {
    string: (name, effect) => defineKey(column, name, (text) => text, effect),
    boolean: (name, effect) => defineKey(column, name, isTrue, effect),
    number: (name, effect) => defineKey(column, name, parseOptionNumber, effect),
  };
}

/** Declares a key for any row that has the column. `defineColumn` and `defineOptions` restrict it to their tables. */
export function defineKey<C extends string, V>(
  column: C,
  name: string,
  parse: (text: string | undefined) => V,
  effect: KeyEffect | undefined,
): ColumnKey<Readonly<Record<C, StringMap>>, V> {
  if (effect !== undefined) effectByName.set(name, effect);
  return {
    name,
    get: (row) => parse(row?.[column].get(name)),
    getText: (row) => row?.[column].get(name),
    has: (row) => row?.[column].has(name) ?? false,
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
