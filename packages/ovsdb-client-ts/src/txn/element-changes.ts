/**
 * Tracks the elements that a transaction adds or removes in a set or map column. The changes are sent as
 * mutations, so that concurrent changes to other elements are preserved.
 *
 * For each element that the caller specified, only the final state is kept: present or absent. For a map, the
 * state also includes the value. If the effect of a mutation depends on a value that the client has not read,
 * the mutation is kept as is and sent before all other mutations.
 */

import type { JsonValue } from "../jsonrpc/json.ts";
import type { Atom, Datum } from "../schema/atom.ts";
import { makeMap, makeSet, setHas, toElementMap } from "../schema/atom.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { EncodeUuid } from "../wire/datum.ts";
import { encodeDatum, symmetricDifference } from "../wire/datum.ts";

/** The contents of a map or a set. Each element of a set is stored as a key whose value is null. */
export type Elements = ReadonlyMap<Atom, Atom | null>;

const ABSENT = Symbol("absent");
type DesiredElement = Atom | null | typeof ABSENT;

interface ConditionalMutation {
  readonly mutator: "insert" | "delete";
  readonly pairs: Map<Atom, Atom | null>;
}

interface NetChanges {
  readonly added: Elements;
  readonly removed: ReadonlySet<Atom>;
}

export class ElementChanges {
  readonly #column: ColumnSchema;
  /** The column's value before the changes; undefined if the value is unknown. */
  readonly #base: Datum | undefined;
  readonly #desired = new Map<Atom, DesiredElement>();
  readonly #conditional: ConditionalMutation[] = [];
  /**
   * The map keys that the commit deletes unconditionally. Each key is deleted regardless of its value on the
   * server, even if the key was absent when the row was read.
   */
  readonly #overwritten = new Set<Atom>();
  /** Whether the caller requested a change that has no effect on the column's known value. */
  #hasNoOpChange = false;
  /**
   * The key-value pairs that the commit deletes conditionally. A pair is deleted only if its key still has
   * the given value on the server.
   */
  readonly #exactDeletes = new Map<Atom, Atom>();
  /**
   * A cache of the column's value after the changes. The cache also lists the keys that have changed since
   * the value was computed. This avoids recomputing the whole value when writes and reads alternate.
   */
  #result: Datum | undefined;
  readonly #dirtyKeys = new Set<Atom>();
  /** A cache of `net`, which a commit reads several times. */
  #net: NetChanges | null = null;

  constructor(column: ColumnSchema, base: Datum | undefined) {
    this.#column = column;
    this.#base = base;
    this.#result = base;
  }

  /** Adds elements or pairs. An existing key keeps its value (RFC 7047 §5.1) unless `replace` is set. */
  insert(elements: Elements, replace: boolean): void {
    for (const [key, element] of elements) {
      if (replace) this.#overwrite(key);
      if (element === null) this.#addElement(key);
      else if (replace || this.#state(key) === ABSENT) this.#setDesired(key, element);
      else if (this.#state(key) === undefined) this.#addConditional("insert", key, element);
      else this.#hasNoOpChange = true;
    }
  }

  /** Removes elements of a set, or keys of a map. */
  remove(keys: Iterable<Atom>): void {
    for (const key of keys) {
      this.#overwrite(key);
      this.#setDesired(key, ABSENT);
    }
  }

  /** Removes map pairs whose key and value both match. */
  removePairs(pairs: ReadonlyMap<Atom, Atom>): void {
    for (const [key, value] of pairs) {
      const now = this.#state(key);
      if (now === undefined) this.#addConditional("delete", key, value);
      else if (now === value) {
        this.#setDesired(key, ABSENT);
        // If the removed value was written by this same transaction, the value is never sent to the server.
        // In that case, no mutation is needed to delete the key-value pair.
        if (!this.#overwritten.has(key) && !this.#exactDeletes.has(key)) this.#exactDeletes.set(key, value);
      } else this.#hasNoOpChange = true;
    }
  }

  get isEmpty(): boolean {
    const { added, removed } = this.net;
    return added.size === 0 && removed.size === 0 && this.#conditional.length === 0;
  }

  /** Whether a requested change was skipped because it would have had no effect on the original value. */
  get hasSkippedWrite(): boolean {
    return this.#hasNoOpChange || [...this.#desired].some(([key, desired]) => this.#before(key) === desired);
  }

  /** The elements or pairs that the commit inserts, with or without a condition. */
  get inserted(): (readonly [Atom, Atom | null])[] {
    const conditional = this.#conditional
      .filter(({ mutator }) => mutator === "insert")
      .flatMap(({ pairs }) => [...pairs]);
    return [...conditional, ...this.net.added];
  }

  /** The value after the changes; undefined if the original value is unknown. */
  get result(): Datum | undefined {
    if (this.#result !== undefined && this.#dirtyKeys.size > 0)
      this.#result = this.#applyDirtyKeys(this.#result);
    this.#dirtyKeys.clear();
    return this.#result;
  }

  #applyDirtyKeys(last: Datum): Datum {
    if (Array.isArray(last)) {
      const isOther = (key: Atom) => setHas(last, key) !== (this.#desired.get(key) === null);
      return symmetricDifference(last, makeSet([...this.#dirtyKeys].filter(isOther)));
    }
    const elements = new Map(toElementMap(last));
    for (const key of this.#dirtyKeys) {
      const desired = this.#desired.get(key) ?? null;
      if (desired === ABSENT) elements.delete(key);
      else elements.set(key, desired);
    }
    return this.#datum(elements);
  }

  /**
   * The net additions and removals after all changes are merged. Changes that depend on the server's current
   * value are excluded. Removals apply before additions.
   */
  get net(): NetChanges {
    this.#net ??= this.#computeNet();
    return this.#net;
  }

  #computeNet(): NetChanges {
    const added = new Map<Atom, Atom | null>();
    const removed = new Set<Atom>();
    for (const [key, desired] of this.#desired) {
      const before = this.#before(key);
      if (before === desired) continue;
      // "insert" does not replace an existing map key, so the old pair must be deleted first.
      if (desired !== null && (before !== ABSENT || this.#overwritten.has(key))) removed.add(key);
      if (desired !== ABSENT) added.set(key, desired);
    }
    return { added, removed };
  }

  /** Encodes the changes as mutations (RFC 7047 §5.1). */
  mutations(uuid: EncodeUuid): JsonValue[] {
    const column = this.#column;
    const keys: ColumnSchema = { ...column, kind: "set", value: null };
    const { added, removed } = this.net;
    const exact = new Map([...this.#exactDeletes].filter(([key]) => removed.has(key)));
    const wholeKeys = new Set([...removed].filter((key) => !exact.has(key)));
    const mutation = (mutator: string, elements: Elements): JsonValue => [
      column.name,
      mutator,
      encodeDatum(this.#datum(elements, "set"), column.kind === "map" ? column : keys, uuid),
    ];
    return [
      ...this.#conditional.map(({ mutator, pairs }) => mutation(mutator, pairs)),
      ...(exact.size > 0 ? [mutation("delete", exact)] : []),
      ...(wholeKeys.size > 0 ? [[column.name, "delete", encodeDatum(makeSet(wholeKeys), keys, uuid)]] : []),
      ...(added.size > 0 ? [mutation("insert", added)] : []),
    ];
  }

  #setDesired(key: Atom, desired: DesiredElement): void {
    this.#desired.set(key, desired);
    this.#dirtyKeys.add(key);
    this.#net = null;
  }

  #overwrite(key: Atom): void {
    this.#overwritten.add(key);
    this.#exactDeletes.delete(key);
    this.#net = null;
  }

  #addElement(key: Atom): void {
    if (this.#column.kind === "optional") {
      const present = [...toElementMap(this.#base ?? null).keys(), ...this.#desired.keys()];
      const other = present.find((presentKey) => presentKey !== key && this.#state(presentKey) === null);
      if (other !== undefined) {
        throw new SchemaError(
          `column ${this.#column.name}: cannot insert ${key}: the optional column already contains ${other}`,
        );
      }
    }
    this.#setDesired(key, null);
  }

  #addConditional(mutator: ConditionalMutation["mutator"], key: Atom, value: Atom): void {
    const last = this.#conditional.at(-1);
    if (last?.mutator !== mutator || last.pairs.has(key))
      this.#conditional.push({ mutator, pairs: new Map([[key, value]]) });
    else last.pairs.set(key, value);
  }

  /** Returns an element's state after the changes so far; undefined if unknown. */
  #state(key: Atom): DesiredElement | undefined {
    const desired = this.#desired.get(key);
    return desired === undefined ? this.#before(key) : desired;
  }

  /** Returns an element's original state; undefined if unknown. */
  #before(key: Atom): DesiredElement | undefined {
    const base = this.#base;
    if (base === undefined) return undefined;
    if (base instanceof Map) return base.get(key) ?? ABSENT;
    const isThere = Array.isArray(base) ? setHas(base, key) : base === key;
    return isThere ? null : ABSENT;
  }

  #datum(elements: Elements, optionalAs: "set" | "single" = "single"): Datum {
    if (this.#column.kind === "map") {
      const pairs: [Atom, Atom][] = [];
      for (const [key, value] of elements) if (value !== null) pairs.push([key, value]);
      return makeMap(pairs);
    }
    if (this.#column.kind === "optional" && optionalAs === "single")
      return elements.keys().next().value ?? null;
    return makeSet(elements.keys());
  }
}
