/** The input and the results of the rules that need the states before and after a change. */

import type { Finding } from "#analysis/fixes/finding";
import type { DatabaseName } from "#core/model/index";
import type { ForwardingDiff, ForwardingState } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import type { Problem } from "#core/util/problem";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";

/** A change whose edits and controllers have been simulated. */
export interface SimulatedChange {
  /** The state that was read from the databases. */
  readonly current: DeploymentState;
  /** The state that the controllers would reach without the change. */
  readonly baseline: DeploymentState;
  /** The state that the controllers would reach with the change. */
  readonly after: DeploymentState;
  /** The forwarding entries of `after`. */
  readonly forwarding: ForwardingState;
  /** The forwarding entries that the change adds and removes. */
  readonly diff: ForwardingDiff;
  /** Whether the edits write only to the IC databases. */
  readonly isIcOnly: boolean;
  /** Lists the rows that a zone's controller must write because of the change. */
  readonly listWrites: (zone: ZoneState, database: DatabaseName) => RowDescription[];
  /** Checks whether the change proceeds without a zone's controller. */
  readonly isControllerOptional: (zone: string) => boolean;
}

/** A finding about a change. An error refuses the change, and a warning is listed in its plan. */
export interface ChangeFinding extends Omit<Finding, "fix">, Pick<Problem, "hints"> {
  readonly severity: "error" | "warning";
}

/** The effect of a finding on a change. */
export type ChangeVerdict = "refuse" | "warn" | "ignore";
