/** Keeps messages that come again and again from filling a log, and counts those that are left out. */

/** What became of a message: left out, or shown after a line about those that were left out before. */
export type RateLimitDecision =
  | { readonly shown: false }
  | { readonly shown: true; readonly droppedSummary: string | null };

/** Texts that are remembered: more different ones than these are told apart by the bucket alone. */
const MAX_TRACKED_MESSAGES = 1000;

export class LogRateLimiter {
  readonly #perMinute: number;
  readonly #burst: number;
  readonly #now: () => number;
  /** When each text was shown last. */
  readonly #lastLoggedAt = new Map<string, number>();
  #tokens: number;
  #refilledAt: number;
  #dropped = 0;
  #firstDropped = 0;
  #lastDropped = 0;

  /**
   * @param perMinute messages that may be shown in a minute; the same text is shown once a minute.
   * @param burst messages that may be shown at once.
   * @param now seconds of a clock that never goes back.
   */
  constructor(perMinute: number, burst: number, now: () => number = () => performance.now() / 1000) {
    this.#perMinute = perMinute;
    this.#burst = burst;
    this.#now = now;
    this.#tokens = burst;
    this.#refilledAt = now();
  }

  /** Asks whether a message may be shown. */
  check(text: string): RateLimitDecision {
    const now = this.#now();
    this.#tokens = Math.min(this.#burst, this.#tokens + ((now - this.#refilledAt) * this.#perMinute) / 60);
    this.#refilledAt = now;
    if (this.#tokens < 1 || now - (this.#lastLoggedAt.get(text) ?? Number.NEGATIVE_INFINITY) < 60) {
      this.#firstDropped = this.#dropped === 0 ? now : this.#firstDropped;
      this.#lastDropped = now;
      this.#dropped++;
      return { shown: false };
    }
    this.#tokens--;
    this.#remember(text, now);
    const droppedSummary = this.#dropped === 0 ? null : this.#describeDropped(now);
    this.#dropped = 0;
    return { shown: true, droppedSummary };
  }

  #remember(text: string, now: number): void {
    // The newest is last, so that the oldest is found first.
    this.#lastLoggedAt.delete(text);
    this.#lastLoggedAt.set(text, now);
    const [oldest] = this.#lastLoggedAt.keys();
    if (this.#lastLoggedAt.size > MAX_TRACKED_MESSAGES && oldest !== undefined)
      this.#lastLoggedAt.delete(oldest);
  }

  #describeDropped(now: number): string {
    const first = Math.floor(now - this.#firstDropped);
    const last = Math.floor(now - this.#lastDropped);
    return (
      `Dropped ${this.#dropped} log messages in last ${first} seconds ` +
      `(most recently, ${last} seconds ago) due to excessive rate`
    );
  }
}
