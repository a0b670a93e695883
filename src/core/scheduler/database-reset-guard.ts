/**
 * Interconnection databases that were made anew. While the northbound one lacks what the zone has, nothing
 * may be written at all. In the southbound one zones come back one after the other: until all had their time,
 * nothing is deleted here.
 */
import type { DatabaseName, Diagnostic, ZoneView } from "../model/index.ts";
import { describeIcSbReset, describeOrphans, isIcSbReplaced } from "../model/index.ts";
import type { PlannedOperation } from "../reconcile/index.ts";
import type { WriteDelay } from "./write-conflict-damper.ts";

/** Milliseconds that other zones have to register again. With 16 zones it took them 15 seconds. */
const REREGISTRATION_GRACE_MS = 30_000;

export class DatabaseResetGuard {
  readonly #view: ZoneView;
  readonly #warn: (diagnostic: Diagnostic) => void;
  #isBlocked = false;
  /** Until when others have time; null while the southbound database is the one of before. */
  #graceDeadline: number | null = null;

  constructor(view: ZoneView, warn: (diagnostic: Diagnostic) => void = () => {}) {
    this.#view = view;
    this.#warn = warn;
  }

  /** Looks at the databases. Returns whether something may be written. */
  mayWrite(now: number): boolean {
    const blocker = describeOrphans(this.#view);
    this.#isBlocked = blocker !== null;
    if (blocker !== null) {
      this.#warn(blocker);
      // Who is held registers nowhere, and others are, too: their time begins when that is over.
      this.#graceDeadline = null;
      return false;
    }
    if (!isIcSbReplaced(this.#view)) this.#graceDeadline = null;
    else if (this.#graceDeadline === null) {
      this.#graceDeadline = now + REREGISTRATION_GRACE_MS;
      this.#warn(describeIcSbReset(this.#view, REREGISTRATION_GRACE_MS / 1000));
    }
    return true;
  }

  /** Whether nothing could be written when that was last looked at: only a change can end it. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /** Until when operations have to wait that delete something here; null if they don't. */
  getDelay(database: DatabaseName, operations: readonly PlannedOperation[], now: number): WriteDelay | null {
    if (
      this.#graceDeadline === null ||
      this.#graceDeadline <= now ||
      (database !== "nb" && database !== "sb")
    )
      return null;
    const deletes = operations.some(({ kind }) => kind === "delete");
    return deletes ? { until: this.#graceDeadline, isConflict: false } : null;
  }
}
