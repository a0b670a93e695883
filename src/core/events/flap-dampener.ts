/**
 * What comes and goes again and again: each change adds one to what a thing is charged with, and half of that
 * is forgotten after each half-life, as routers do it with routes (RFC 2439).
 */

/** So much, and it flaps; so little, and it has come to rest; and so little, and it is forgotten. */
const SUPPRESS_THRESHOLD = 4;
const REUSE_THRESHOLD = 1;
const EXPIRY_THRESHOLD = 0.1;

export type FlapState = "steady" | "started-flapping" | "flapping";

interface FlapHistory<T> {
  last: T;
  penalty: number;
  at: number;
  isFlapping: boolean;
}

/** @typeParam T what is remembered of the last change of a thing */
export class FlapDampener<T> {
  readonly #halfLifeMs: number;
  readonly #histories = new Map<string, FlapHistory<T>>();

  /** @param halfLife milliseconds; 0: nothing ever flaps */
  constructor(halfLife: number) {
    this.#halfLifeMs = halfLife;
  }

  /** A thing has changed. @param at milliseconds, of any clock that doesn't go back */
  recordChange(resource: string, last: T, at: number): FlapState {
    if (this.#halfLifeMs === 0) return "steady";
    const known = this.#histories.get(resource) ?? { last, penalty: 0, at, isFlapping: false };
    // Several things may have one name, and change together.
    const penalty = known.at === at ? Math.max(known.penalty, 1) : this.#penaltyAt(known, at) + 1;
    const isFlapping = known.isFlapping || penalty > SUPPRESS_THRESHOLD;
    this.#histories.set(resource, { last, penalty, at, isFlapping });
    return !isFlapping ? "steady" : known.isFlapping ? "flapping" : "started-flapping";
  }

  /** The last changes of those that have flapped, and have come to rest since this was asked last. */
  takeStabilized(at: number): T[] {
    const rested: T[] = [];
    for (const [resource, known] of this.#histories) {
      const penalty = this.#penaltyAt(known, at);
      if (known.isFlapping && penalty < REUSE_THRESHOLD) {
        known.isFlapping = false;
        rested.push(known.last);
      }
      if (penalty < EXPIRY_THRESHOLD) this.#histories.delete(resource);
    }
    return rested;
  }

  /** When `takeStabilized` will have more to say; null if never. */
  nextReuseTime(): number | null {
    const ends = [...this.#histories.values()].flatMap(({ penalty, at, isFlapping }) =>
      isFlapping ? [at + this.#halfLifeMs * Math.log2(penalty / REUSE_THRESHOLD)] : [],
    );
    return ends.length === 0 ? null : ends.reduce((a, b) => Math.min(a, b));
  }

  #penaltyAt({ penalty, at }: Pick<FlapHistory<T>, "penalty" | "at">, now: number): number {
    return penalty * 2 ** ((at - now) / this.#halfLifeMs);
  }
}
