/** Token bucket rate limiter for log messages, with suppression of duplicates. */

/**
 * The rate limiter's decision on whether to log a message. If earlier messages were dropped, the decision
 * also includes a summary that must be logged first.
 */
export type RateLimitDecision =
  { readonly shown: false } | { readonly shown: true; readonly droppedSummary: string | null };

/**
 * The maximum number of messages to store for duplicate detection. Messages that are not stored are limited
 * only by the token bucket.
 */
const MAX_TRACKED_MESSAGES = 1000;

export class LogRateLimiter {
  readonly #perMinute: number;
  readonly #burst: number;
  readonly #now: () => number;
  readonly #lastLoggedAt = new Map<string, number>();
  #tokens: number;
  #refilledAt: number;
  #dropped = 0;
  #firstDropped = 0;
  #lastDropped = 0;

  /**
   * @param perMinute sustained message rate. Identical messages are logged at most once a minute.
   * @param burst size of the token bucket.
   * @param now monotonic clock, in seconds.
   */
  constructor(perMinute: number, burst: number, now: () => number = () => performance.now() / 1000) {
    this.#perMinute = perMinute;
    this.#burst = burst;
    this.#now = now;
    this.#tokens = burst;
    this.#refilledAt = now();
  }

  /** Decides whether to log a message, and records the decision. */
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
    // Reinsert the entry to keep the map ordered from oldest to newest.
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
