/** A scenario is a list of changes to the databases of zones az1 and az2. */

import type { DifferenceName } from "./differences.ts";

export interface Scenario {
  /** The title of the scenario's test group. */
  readonly rule: string;
  readonly name: string;
  /**
   * Groups of commands for `Lab.run`. After each group, the test waits until both deployments are idle and
   * compares their rows.
   */
  readonly steps: readonly (readonly string[])[];
  /** The oldest tested OVN version that supports the scenario, such as `25.03`. Defaults to all versions. */
  readonly since?: string;
  /** The entries of `differences.ts` that the scenario triggers, each on the versions that the entry names. */
  readonly differs?: readonly DifferenceName[];
}
