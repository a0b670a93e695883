import type { Diagnostic } from "#core/model/index";
import type { ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { Impact } from "../impact/impact.ts";
import type { RowDescription, WorkItemProblem } from "../plan/index.ts";

/**
 * The outcome of a pass.
 *
 * - `in-sync`: the zone has converged, and no changes remain.
 * - `changes`: a dry run found changes.
 * - `standby`: another controller is active for the zone, so this pass has left the work to that controller.
 * - `not-converged`: the pass ended before all changes were written. The next pass continues the work.
 * - `error`: a database is unreachable, or the zone cannot converge until its configuration is fixed or its frozen
 *   controller is restarted. Only a `SyncError` has this status.
 */
export type SyncStatus = "in-sync" | "changes" | "standby" | "not-converged" | "error";

/** The outcome of a pass, and the changes that it made or, in a dry run, would make. */
export interface SyncResult {
  /** The zone's name (`NB_Global.name`), or "" if it has none or NB could not be read. */
  readonly zone: string;
  readonly status: SyncStatus;
  /** The reason why the zone is not in sync. Absent for `in-sync` and `changes`. */
  readonly message?: string;
  /** The number of transactions. */
  readonly transactions: number;
  /** The changed rows, in the order of the transactions. */
  readonly rows: readonly RowDescription[];
  /** The effects on traffic. Present only for a dry run whose plan is complete. */
  readonly impact?: readonly Impact[];
  /** The invalid data that the pass has skipped. */
  readonly notes: readonly Diagnostic[];
  /** Configuration that is valid but probably a mistake. */
  readonly findings: readonly Diagnostic[];
  /** The work items that keep failing. */
  readonly problems: readonly WorkItemProblem[];
}

/**
 * The failure of a pass that has started: a database did not respond, or the zone cannot converge.
 *
 * @example if (error instanceof SyncError) console.log(error.code, error.result.rows.length);
 */
export class SyncError extends ProblemError {
  /** The name of the class. */
  override readonly name = "SyncError";
  /** The changes that were written before the failure. */
  readonly result: SyncResult;

  /** @internal */
  constructor(result: SyncResult, options: ProblemErrorOptions) {
    super(result.message ?? result.status, options);
    this.result = result;
  }
}
