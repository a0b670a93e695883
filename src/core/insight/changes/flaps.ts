/**
 * What comes and goes again and again: each change adds one to what a thing is charged with, and half of that
 * is forgotten after each half-life, as routers do it with routes (RFC 2439).
 */

/** So much, and it flaps; so little, and it has come to rest; and so little, and it is forgotten. */
const FLAPS = 4;
const RESTS = 1;
const FORGOTTEN = 0.1;

export type Steadiness = "steady" | "begins to flap" | "flaps";

interface Charge<T> {
  last: T;
  charge: number;
  at: number;
  flaps: boolean;
}

/** @typeParam T what is remembered of the last change of a thing */
export class Flaps<T> {
  readonly #halfLife: number;
  readonly #charges = new Map<string, Charge<T>>();

  /** @param halfLife milliseconds; 0: nothing ever flaps */
  constructor(halfLife: number) {
    this.#halfLife = halfLife;
  }

  /** A thing has changed. @param at milliseconds, of any clock that doesn't go back */
  note(thing: string, last: T, at: number): Steadiness {
    if (this.#halfLife === 0) return "steady";
    const known = this.#charges.get(thing) ?? { last, charge: 0, at, flaps: false };
    // Several things may have one name, and change together.
    const charge = known.at === at ? Math.max(known.charge, 1) : this.#chargeAt(known, at) + 1;
    const flaps = known.flaps || charge > FLAPS;
    this.#charges.set(thing, { last, charge, at, flaps });
    return !flaps ? "steady" : known.flaps ? "flaps" : "begins to flap";
  }

  /** The last changes of those that have flapped, and have come to rest since this was asked last. */
  rested(at: number): T[] {
    const rested: T[] = [];
    for (const [thing, known] of this.#charges) {
      const charge = this.#chargeAt(known, at);
      if (known.flaps && charge < RESTS) {
        known.flaps = false;
        rested.push(known.last);
      }
      if (charge < FORGOTTEN) this.#charges.delete(thing);
    }
    return rested;
  }

  /** When `rested` will have more to say; null if never. */
  next(): number | null {
    const ends = [...this.#charges.values()].flatMap(({ charge, at, flaps }) =>
      flaps ? [at + this.#halfLife * Math.log2(charge / RESTS)] : [],
    );
    return ends.length === 0 ? null : ends.reduce((a, b) => Math.min(a, b));
  }

  #chargeAt({ charge, at }: Pick<Charge<T>, "charge" | "at">, now: number): number {
    return charge * 2 ** ((at - now) / this.#halfLife);
  }
}
