/** A scenario is a list of changes to the databases of zones az1 and az2. */

import type { OvnRelease } from "#test/harness/programs/ovn-releases";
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
  /** The releases that support the scenario. Defaults to all. */
  readonly releases?: readonly OvnRelease[];
  /**
   * The difference that this scenario is expected to trigger, keyed by OVN release. Each value is the name of
   * an entry in `differences.ts`.
   */
  readonly differs?: Readonly<Partial<Record<OvnRelease, DifferenceName>>>;
}

export const NEWER_RELEASES: readonly OvnRelease[] = ["sid"];
