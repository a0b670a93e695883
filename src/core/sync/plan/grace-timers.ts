/**
 * Timers for faults that reconcilers tolerate for a short time, such as a port without a gateway during a
 * failover. The databases do not record when a fault began, so the timers exist only in memory.
 */

/**
 * The state of the grace period of a subject that has a fault.
 * - `running`: the subject was healthy less than one grace period ago.
 * - `unknown`: the fault may be new or old, because it existed before the timers started. A reconciler must keep
 *   the rows that depend on the subject as they are. This is always the state if there is no scheduler.
 * - `expired`: the fault has lasted for the whole grace period.
 */
export type GraceState = "running" | "unknown" | "expired";

/** The health of an object that has a grace period. */
export interface GraceSubject {
  /** Unique among the subjects of all reconcilers. */
  readonly name: string;
  readonly isFaulty: boolean;
  /** How long a fault is tolerated, in milliseconds. */
  readonly periodMs: number;
}

interface GraceTimer {
  readonly state: GraceState;
  /** The time at which the timer expires. Infinite if the subject is healthy or the timer has expired. */
  readonly deadline: number;
  readonly isExtended?: true;
}

/**
 * A timer that is checked this late indicates that the process was stopped or busy. Timers run before sockets
 * are read, so the recovery may be waiting in a socket. The timer is then extended once, by `EXTENSION_MS`.
 */
const MAX_LATENESS_MS = 100;
const EXTENSION_MS = 1000;

/**
 * The timer of a subject that was healthy at the last `update`. Its state is `running`, so that a new fault
 * is tolerated until the next `update` starts the grace period.
 */
const HEALTHY: GraceTimer = { state: "running", deadline: Number.POSITIVE_INFINITY };
const EXPIRED: GraceTimer = { state: "expired", deadline: Number.POSITIVE_INFINITY };

/** The grace timers of one zone. */
export class GraceTimers {
  #timers = new Map<string, GraceTimer>();
  #untrackedState: GraceState = "unknown";

  /** Returns the state of a subject's grace period. The result is meaningful only if the subject has a fault. */
  getState(name: string): GraceState {
    return this.#timers.get(name)?.state ?? this.#untrackedState;
  }

  /** The time at which the next timer expires, or null if no timer is running. */
  get deadline(): number | null {
    let earliest = Number.POSITIVE_INFINITY;
    for (const { deadline } of this.#timers.values()) earliest = Math.min(earliest, deadline);
    return earliest === Number.POSITIVE_INFINITY ? null : earliest;
  }

  /**
   * Starts, cancels and expires timers. Subjects that are not listed are no longer tracked.
   *
   * @param now monotonic time in milliseconds
   * @returns the names of the subjects whose timers have expired since the last call
   */
  update(subjects: Iterable<GraceSubject>, now: number): string[] {
    const timers = new Map<string, GraceTimer>();
    const expired: string[] = [];
    for (const { name, isFaulty, periodMs } of subjects) {
      const old = this.#timers.get(name);
      if (!isFaulty) timers.set(name, HEALTHY);
      else if (old === undefined || old === HEALTHY)
        timers.set(name, { state: old?.state ?? "unknown", deadline: now + periodMs });
      else if (old.deadline > now) timers.set(name, old);
      else if (now - old.deadline > MAX_LATENESS_MS && old.isExtended !== true)
        timers.set(name, { state: old.state, deadline: now + EXTENSION_MS, isExtended: true });
      else {
        timers.set(name, EXPIRED);
        expired.push(name);
      }
    }
    this.#timers = timers;
    return expired;
  }

  /** Discards all timers. Call this method if a subject may have recovered without an update. */
  clear(): void {
    this.#timers.clear();
  }

  /** Treats every fault as permanent, for a simulation that predicts the state after all timers have expired. */
  assumeExpired(): void {
    this.clear();
    this.#untrackedState = "expired";
  }
}
