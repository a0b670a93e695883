/** Chance, of which tests ask for rows and values. The same seed gives the same answers. */
import type { Uuid } from "ovsdb-client-ts";
import type { DatabaseName, TableOf } from "#core/model/index";
import type { MemoryZone } from "#test/harness/memory/memory-zone";
import { createRandom, pickRandom } from "#test/harness/random";

export class RandomSource {
  readonly #random: () => number;
  /** Whose rows are asked for. */
  memoryZone: MemoryZone | null = null;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  /** A number from 0 up to a limit, which it does not reach. */
  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  /** Whether something happens that does so in a part of all cases. */
  withProbability(probability: number): boolean {
    return this.#random() < probability;
  }

  pickOne<V>(values: readonly V[]): V {
    return pickRandom(this.#random, values);
  }

  /** Some of them, in their order. */
  pickSome<V>(values: readonly V[], probability = 0.5): V[] {
    return values.filter(() => this.withProbability(probability));
  }

  /** Some of them, and one at least where there are any. */
  pickAtLeastOne<V>(values: readonly V[]): V[] {
    return values.length === 0 ? [] : [...this.pickSome(values, 0.3), this.pickOne(values)];
  }

  /** The uuids of a table's rows. */
  listUuids<D extends DatabaseName, T extends TableOf<D>>(database: D, table: T): Uuid<T>[] {
    const rows = this.memoryZone?.databases[database].store(table) ?? [];
    return [...rows].map((row) => row._uuid as Uuid<T>); // of that table's rows
  }

  /** Any row of a table; null if there is none. */
  pickUuid<D extends DatabaseName, T extends TableOf<D>>(database: D, table: T): Uuid<T> | null {
    const all = this.listUuids(database, table);
    return all.length === 0 ? null : this.pickOne(all);
  }

  /** A map with some of these keys, or with one of them changed in the map that is there. */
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
