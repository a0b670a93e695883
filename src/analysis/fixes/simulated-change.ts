/** The input and the results of the rules that need the states before and after a change. */

import type { DatabaseName } from "#core/model/index";
import type { ForwardingDiff, ForwardingState } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import type { Severity } from "#core/util/severity";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import type { Finding } from "./finding.ts";

/** A change whose edits and controllers have been simulated. */
export interface SimulatedChange {
  /** The state that was read from the databases. */
  readonly current: DeploymentState;
  /** The state that the controllers would reach without the change. */
  readonly unchanged: DeploymentState;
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
export interface ChangeFinding extends Omit<Finding, "fix"> {
  readonly severity: "error" | "warning";
}

/** The effect of a finding on a change. */
export type ChangeVerdict = "refuse" | "warn" | "ignore";

/** The properties of a diagnosed finding by which a check recognizes an exception. */
export interface ExcusableFinding {
  readonly id: string;
  readonly text: string;
  readonly severity?: Severity;
  readonly zone?: string | null;
  readonly rows?: Finding["rows"];
  /** Absent if the finding breaks no path. */
  readonly paths?: { readonly count: number };
}
