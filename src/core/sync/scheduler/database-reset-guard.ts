/**
 * Protects the zone after an IC database is reset. All writes are suspended while a new IC-NB lacks the zone's
 * resources. During the grace period of IC-SB (`ic-sb-grace-period.ts`), some local deletions are held.
 *
 * A held work item is not in the work queue, so the scheduler settles and a single run does not wait.
 */
import type { Diagnostic, IcSbGracePeriod } from "#core/model/index";
import {
  describeExpiredRows,
  describeHeldRows,
  describeOrphans,
  findIcSbGracePeriod,
  formatGracePeriod,
} from "#core/model/index";
import type { ControllerView, IcSbResetState } from "../plan/controller-view.ts";
import { holdDeletions } from "../plan/held-rows.ts";
import type { PlannedOperation, Reconciler, WorkItem } from "../plan/index.ts";

export class DatabaseResetGuard {
  readonly #view: ControllerView;
  readonly #warn: (diagnostic: Diagnostic) => void;
  /** The names of the held rows, by reconciler and work key. No inner map is empty. */
  readonly #held = new Map<Reconciler, Map<string, string[]>>();
  /** The names of the rows that are deleted because the period has ended, until they are reported. */
  readonly #expired = new Set<string>();
  #isBlocked = false;
  /** The grace period. Its start is also kept in monotonic time, so that a clock step does not move its end. */
  #period: (IcSbGracePeriod & { readonly monotonicStart: number }) | null = null;
  #isHolding = false;
  /** The record of the period that was last reported. */
  #reported: string | undefined;

  constructor(view: ControllerView, warn: (diagnostic: Diagnostic) => void = () => {}) {
    this.#view = view;
    this.#warn = warn;
  }

  /**
   * Checks whether an IC database has been reset. Returns true if writes are allowed.
   *
   * @param now monotonic time in milliseconds
   * @param wallTime the same instant in milliseconds since the epoch, for the record of the period in NB
   */
  mayWrite(now: number, wallTime: number): boolean {
    const blocker = describeOrphans(this.#view);
    this.#isBlocked = blocker !== null;
    if (blocker !== null) {
      this.#warn(blocker);
      // No zone can register while writes are suspended, so the grace period starts when writes resume.
      this.forgetPeriod();
      return false;
    }
    this.#updatePeriod(now, wallTime);
    this.#isHolding = now < (this.#end ?? now);
    return true;
  }

  /** Makes the guard read the period from NB again. Call it if another controller may write the record. */
  forgetPeriod(): void {
    this.#period = null;
  }

  /**
   * Whether writes were suspended by the last call to `mayWrite`. Writes can resume only after a change to a
   * database.
   */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /** Whether the grace period was running at the last call to `mayWrite`. */
  get isHolding(): boolean {
    return this.#isHolding;
  }

  /** The monotonic time at which the held items are released. Null if no item is held. */
  get deadline(): number | null {
    return this.#held.size === 0 ? null : this.#end;
  }

  get state(): IcSbResetState {
    const record = this.#period === null ? undefined : formatGracePeriod(this.#period);
    return { holdsRows: this.#held.size > 0, record };
  }

  /** Holds the operations of a work item that must wait for the end of the grace period, and returns the others. */
  hold({ reconciler, key }: WorkItem, operations: readonly PlannedOperation[]): readonly PlannedOperation[] {
    if (this.#period === null) return operations;
    const { ready, heldRows: rows } = holdDeletions(this.#view, operations);
    if (!this.#isHolding) for (const row of rows) this.#expired.add(row);
    if (!this.#isHolding || rows.length === 0) return operations;
    const items = this.#held.get(reconciler) ?? new Map<string, string[]>();
    items.set(key, [...(items.get(key) ?? []), ...rows]);
    this.#held.set(reconciler, items);
    return ready;
  }

  /** Stops holding a work item, because it is planned again. */
  forget({ reconciler, key }: WorkItem): void {
    const items = this.#held.get(reconciler);
    items?.delete(key);
    if (items?.size === 0) this.#held.delete(reconciler);
  }

  /** Stops holding the work items of a reconciler, because all of them are planned again. */
  forgetAll(reconciler: Reconciler): void {
    this.#held.delete(reconciler);
  }

  /** Removes and returns the held items if the grace period is over. */
  release(): [Reconciler, Iterable<string>][] {
    if (this.#isHolding) return [];
    const released = Array.from(this.#held, ([reconciler, items]): [Reconciler, Iterable<string>] => [
      reconciler,
      items.keys(),
    ]);
    this.#held.clear();
    return released;
  }

  /** Warns about the held rows once for each period, and about their deletion. Call it when the other work is done. */
  reportRows(): void {
    if (this.#expired.size > 0) this.#warn(describeExpiredRows(this.#view, [...this.#expired]));
    this.#expired.clear();
    const { holdsRows, record } = this.state;
    if (this.#period === null || !holdsRows || record === this.#reported) return;
    this.#reported = record;
    const rows = [...this.#held.values()].flatMap((items) => [...items.values()].flat());
    this.#warn(describeHeldRows(this.#view, this.#period, rows));
  }

  #updatePeriod(now: number, wallTime: number): void {
    const found = findIcSbGracePeriod(this.#view, this.#view.mode === "daemon", wallTime);
    const known = this.#period;
    if (found === null) this.#period = null;
    else if (found.databases === known?.databases)
      this.#period = { ...known, seconds: Math.max(known.seconds, found.seconds) };
    else this.#period = { ...found, hasStarted: true, monotonicStart: now - (wallTime - found.start) };
  }

  /** The end of the grace period in monotonic time. */
  get #end(): number | null {
    const period = this.#period;
    return period === null ? null : period.monotonicStart + period.seconds * 1000;
  }
}
