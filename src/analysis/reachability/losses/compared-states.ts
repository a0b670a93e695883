/** The two states of a comparison. */

import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";

export type ComparedStates = readonly [before: DeploymentState, after: DeploymentState];

export function withMemoizationInBoth<R>([before, after]: ComparedStates, work: () => R): R {
  return withMemoization(before, () => withMemoization(after, work));
}
