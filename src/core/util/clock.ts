/** A wait with a time limit. */
export interface TimedWait {
  /** The subject of the wait, such as `verification` or `controller az2`. */
  readonly name: string;
  /** The time limit, in milliseconds. */
  readonly timeout: number;
  /** Whether the limit only delays a message about slow progress. Default: false. */
  readonly isNotice?: boolean;
  /** Describes each condition that was unmet in the latest observation. */
  listPending(): readonly string[];
}

/**
 * The source of time for waits. Each wait has a time of its own, so that a test can expire one wait while all others
 * keep their limits. The timeouts of requests to a server do not use a clock.
 */
export interface Clock {
  /** Returns a function that reads the time of a wait that polls. That time starts at `performance.now()`. */
  startWait(wait: TimedWait): () => number;
  /** Calls `onTimeout` when a wait expires. Returns a function that cancels the timer. */
  startTimer(wait: TimedWait, onTimeout: () => void): () => void;
}

/** The clock on which every wait runs in real time. */
export const REAL_CLOCK: Clock = {
  startWait: () => () => performance.now(),
  startTimer({ timeout }, onTimeout) {
    const timer = setTimeout(onTimeout, timeout);
    return () => clearTimeout(timer);
  },
};
