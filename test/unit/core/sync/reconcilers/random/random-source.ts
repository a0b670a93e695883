/** A seeded source of random rows and values. */
import type { Uuid } from "ovsdb-client-ts";
import type { DatabaseName, TableOf } from "#core/model/index";
import type { MemoryZone } from "#test/harness/memory/memory-zone";
import { createRandom, pickRandom } from "#test/harness/random";

export class RandomSource {
  readonly #random: () => number;
  /** The databases to pick rows from. */
  memoryZone: MemoryZone | null = null;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  /** Returns a number from 0 up to, but excluding, the limit. */
  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  /** Returns true with the given probability. */
  withProbability(probability: number): boolean {
    return this.#random() < probability;
  }

  pickOne<V>(values: readonly V[]): V {
    return pickRandom(this.#random, values);
  }

  /** Returns a random subset in the original order. */
  pickSome<V>(values: readonly V[], probability = 0.5): V[] {
    return values.filter(() => this.withProbability(probability));
  }

  /** Returns a random subset with at least one element, or an empty array if `values` is empty. */
  pickAtLeastOne<V>(values: readonly V[]): V[] {
    return values.length === 0 ? [] : [...this.pickSome(values, 0.3), this.pickOne(values)];
  }

  /** Returns the UUIDs of a table's rows. */
  listUuids<D extends DatabaseName, T extends TableOf<D>>(database: D, table: T): Uuid<T>[] {
    const rows = this.memoryZone?.databases[database].store(table) ?? [];
    return [...rows].map((row) => row._uuid as Uuid<T>); // The rows belong to table T.
  }

  /** Returns a random row, or null if the table is empty. */
  pickUuid<D extends DatabaseName, T extends TableOf<D>>(database: D, table: T): Uuid<T> | null {
    const all = this.listUuids(database, table);
    return all.length === 0 ? null : this.pickOne(all);
  }

  /** Returns a map with a random subset of the keys, or the existing map with one key changed. */
  mutateMap(
    pool: Readonly<Record<string, readonly string[]>>,
    now: ReadonlyMap<string, string> | undefined,
  ): ReadonlyMap<string, string> {
    const map = new Map(now);
    const keys = Object.keys(pool);
    for (const key of now === undefined ? this.pickSome(keys, 2 / keys.length) : [this.pickOne(keys)]) {
      if (map.has(key) && this.withProbability(0.5)) map.delete(key);
      else map.set(key, this.pickOne(pool[key] ?? []));
    }
    return map;
  }
}
