/** Follows the periods in which a monitor cannot see a fault start or end, so that no incident claims a time in them. */

import type { MonitorReport } from "../reports/monitor-report.ts";

/** A time in milliseconds, on the clocks of `performance.now` and `Date.now`. */
export type Instant = MonitorReport["analyzedAt"];

/** The times that depend on a monitor's process and options, in milliseconds. */
export interface HistoryTiming {
  /** When the process started to follow the databases, on the system clock. */
  readonly launchedAt: number;
  /** How long a fault can take to be reported again after a database has returned. */
  readonly settleMs: number;
  /** After a longer pause between two reports, the monitor counts as stopped. */
  readonly maxSilenceMs: number;
}

/** A period without results. */
interface BlindPeriod {
  /** The last time with results; null if there is none. */
  readonly start: number | null;
  /** When the results are reliable again, on the monotonic clock; `NEVER` until the period has ended. */
  readonly settlesAt: number;
}

/** A period in which a database was unreadable. */
interface Outage extends BlindPeriod {
  /** When the monitor first reported it; null if its first analysis did. */
  readonly since: number | null;
  readonly isOver: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;

/** Times are in milliseconds since the Unix epoch. Call `begin` before judging a report, and `finish` afterwards. */
export class Coverage {
  /** When the first analysis ended; null until then. */
  startedAt: number | null = null;
  /** The time of the last report after a start, including the reports of an earlier process. */
  aliveAt: number | null;
  readonly #timing: HistoryTiming;
  /** The last time at which an earlier process was running. */
  readonly #earlierAliveAt: number | null;
  /** The period in which the monitor was stopped or suspended, until it has settled. */
  #stop: BlindPeriod | null;
  /** The outages by zone, until they have settled. The key null stands for the IC databases. */
  readonly #outages = new Map<string | null, Outage>();

  constructor(timing: HistoryTiming, aliveAt: number | null) {
    this.#timing = timing;
    this.aliveAt = aliveAt;
    this.#earlierAliveAt = aliveAt;
    this.#stop = { start: aliveAt, settlesAt: NEVER };
  }

  /** The start of the period in which the monitor was not running; undefined if its results have settled since. */
  get stoppedAt(): number | null | undefined {
    return this.#stop?.start;
  }

  /** When each zone, or with the key null an IC database, became unreadable; null if before the first analysis ended. */
  listUnread(): [zone: string | null, since: number | null][] {
    return [...this.#outages].flatMap(([zone, { since, isOver }]) => (isOver ? [] : [[zone, since]]));
  }

  /** Returns true if the report ends a period in which the monitor was not running. */
  begin({ isStarting }: MonitorReport, now: Instant): boolean {
    if (this.startedAt === null) {
      if (isStarting) return false;
      this.startedAt = now.epoch;
      // The start has already waited for the pending changes.
      this.#stop = { start: this.aliveAt, settlesAt: Number.NEGATIVE_INFINITY };
      return true;
    }
    if (now.epoch - (this.aliveAt ?? now.epoch) <= this.#timing.maxSilenceMs) return false;
    this.#stop = { start: this.aliveAt, settlesAt: now.monotonic + this.#timing.settleMs };
    return true;
  }

  /** Notes the unreadable databases of a report whose results have changed. */
  followOutages({ health, isComplete }: MonitorReport, now: Instant): void {
    const unread = new Set(health.skipped.flatMap(({ failed, zone }) => (failed ? [zone] : [])));
    for (const zone of unread) {
      const earlier = this.#outages.get(zone);
      const since = this.isInStart(now.epoch) ? null : now.epoch;
      this.#outages.set(zone, {
        start: earlier ? earlier.start : this.aliveAt,
        since: earlier?.settlesAt === NEVER ? earlier.since : since,
        settlesAt: NEVER,
        isOver: false,
      });
    }
    for (const [zone, outage] of this.#outages) {
      if (unread.has(zone) || outage.settlesAt !== NEVER) continue;
      const settlesAt = isComplete ? now.monotonic + this.#timing.settleMs : NEVER;
      this.#outages.set(zone, { ...outage, settlesAt, isOver: true });
    }
  }

  finish({ analyzedAt }: MonitorReport, now: Instant): void {
    if (this.startedAt !== null) this.aliveAt = now.epoch;
    if (this.#stop !== null && analyzedAt.monotonic >= this.#stop.settlesAt) this.#stop = null;
    for (const [zone, { settlesAt }] of this.#outages)
      if (analyzedAt.monotonic >= settlesAt) this.#outages.delete(zone);
  }

  /** Checks whether the monitor has noticed a fault in its first analysis, so that the fault can be older. */
  isInStart(noticedAt: number): boolean {
    const { launchedAt } = this.#timing;

    if (this.startedAt === null || this.#stop?.settlesAt === Number.NEGATIVE_INFINITY) return true;
    // A loss can be confirmed after the start.
    return noticedAt >= launchedAt && noticedAt <= this.startedAt;
  }

  /**
   * Returns `Incident.startedAfter` for a fault in these zones that the monitor has just reported.
   *
   * @param noticedAt when the monitor first noticed the fault
   */
  findEarliestStart(zones: readonly string[], noticedAt: number): number | null | undefined {
    const outages = [...this.#outages].flatMap(([zone, outage]) =>
      outage.isOver && (zone === null || zones.length === 0 || zones.includes(zone)) ? outage : [],
    );
    const starts = [...outages, ...(this.#stop ? [this.#stop] : [])].map(({ start }) => start);
    if (this.isInStart(noticedAt)) starts.push(this.#earlierAliveAt);
    if (starts.includes(null)) return null;
    const earliest = starts.reduce<number>((first, start) => Math.min(first, start ?? first), noticedAt);
    return earliest < noticedAt ? earliest : undefined;
  }
}
