/**
 * Protects the zone after an IC database is recreated. All writes are suspended while a new IC-NB lacks the
 * zone's resources. After IC-SB is recreated, local deletions are delayed so that other zones have time to
 * re-register.
 */
import type { DatabaseName, Diagnostic } from "#core/model/index";
import { describeIcSbReset, describeOrphans, isIcDatabaseReplaced } from "#core/model/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type { PlannedOperation } from "../plan/index.ts";
import type { WriteDelay } from "./write-conflict-damper.ts";

/**
 * How long to delay local deletions after IC-SB is recreated, so that other zones have time to register
 * again. In a test, 16 zones needed 15 seconds.
 */
const REREGISTRATION_GRACE_MS = 30_000;

export class DatabaseResetGuard {
  readonly #view: ControllerView;
  readonly #warn: (diagnostic: Diagnostic) => void;
  #isBlocked = false;
  /** The end of the grace period; null if IC-SB was not replaced. */
  #graceDeadline: number | null = null;

  constructor(view: ControllerView, warn: (diagnostic: Diagnostic) => void = () => {}) {
    this.#view = view;
    this.#warn = warn;
  }

  /** Checks whether an IC database has been recreated. Returns true if writes are allowed. */
  mayWrite(now: number): boolean {
    const blocker = describeOrphans(this.#view);
    this.#isBlocked = blocker !== null;
    if (blocker !== null) {
      this.#warn(blocker);
      // No zone can register while writes are suspended, so the grace period starts when writes resume.
      this.#graceDeadline = null;
      return false;
    }
    if (!isIcDatabaseReplaced(this.#view, "icSb")) this.#graceDeadline = null;
    else if (this.#graceDeadline === null) {
      this.#graceDeadline = now + REREGISTRATION_GRACE_MS;
      this.#warn(describeIcSbReset(this.#view, REREGISTRATION_GRACE_MS / 1000));
    }
    return true;
  }

  /**
   * Whether writes were suspended by the last call to `mayWrite`. Writes can resume only after a change to a
   * database.
   */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /**
   * Returns a delay if the operations would delete NB or SB rows during the grace period. Otherwise returns
   * null.
   */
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
