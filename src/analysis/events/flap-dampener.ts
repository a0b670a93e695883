/** Flap dampening as in RFC 2439: each change adds 1 to a resource's penalty, which decays exponentially. */

/** A resource is flapping once its penalty exceeds this value. */
const SUPPRESS_THRESHOLD = 4;
/** A flapping resource is stable again once its penalty decays to this value. */
const REUSE_THRESHOLD = 1;
/** A resource is dropped from the history once its penalty decays below this value. */
const EXPIRY_THRESHOLD = 0.1;

export type FlapState = "steady" | "started-flapping" | "flapping";

interface FlapHistory<T> {
  last: T;
  penalty: number;
  at: number;
  isFlapping: boolean;
}

/**
 * Detects resources that change repeatedly (flap), and reports when they are stable again.
 * @typeParam T the data kept for the last change of a resource
 */
export class FlapDampener<T> {
  readonly #halfLifeMs: number;
  readonly #histories = new Map<string, FlapHistory<T>>();

  /**
   * Creates a dampener.
   * @param halfLife the half-life of a resource's penalty, in milliseconds; 0 disables dampening
   */
  constructor(halfLife: number) {
    this.#halfLifeMs = halfLife;
  }

  /** Records a change and returns the new state. @param at monotonic time, in milliseconds */
  recordChange(resource: string, last: T, at: number): FlapState {
    if (this.#halfLifeMs === 0) return "steady";
    const known = this.#histories.get(resource) ?? { last, penalty: 0, at, isFlapping: false };
    // If several changes have the same resource name and the same time, count them as one change. They may
    // belong to different resources with the same name.
    const penalty = known.at === at ? Math.max(known.penalty, 1) : this.#penaltyAt(known, at) + 1;
    const isFlapping = known.isFlapping || penalty > SUPPRESS_THRESHOLD;
    this.#histories.set(resource, { last, penalty, at, isFlapping });
    if (!isFlapping) return "steady";
    return known.isFlapping ? "flapping" : "started-flapping";
  }

  /** Returns the last change of each resource that has stopped flapping since the previous call. */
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

  /** Returns the time when the next resource stops flapping; null if none is flapping. */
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
