import { createRandom, pickRandom } from "#test/harness/random";

/** Seeded random choices. */
export class Choices {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  pick<T>(values: readonly T[]): T {
    return pickRandom(this.#random, values);
  }

  /** Returns true with the given probability. */
  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  /** Returns `words` with the given probability, and otherwise an empty list. */
  maybe(probability: number, ...words: string[]): string[] {
    return this.chance(probability) ? words : [];
  }
}
