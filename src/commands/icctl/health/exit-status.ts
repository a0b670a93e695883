// The exit status of `status` and `doctor`, for every source of their results.

import type { FailOnSeverity } from "#commands/shared/output";
import { decideExitStatus, meetsFailThreshold } from "#commands/shared/output";
import type { Severity } from "#core/util/severity";

/** The facts about a selection that decide the exit status. */
export interface HealthOutcome {
  readonly severities: readonly Severity[];
  /** See `StatusReport.hasFailingPaths`. */
  readonly hasFailingPaths: boolean;
  readonly isIncomplete: boolean;
}

/** Returns the exit status. A failing path counts as an error. */
export function decideHealthExitStatus(
  { severities, hasFailingPaths, isIncomplete }: HealthOutcome,
  failOn: FailOnSeverity,
): number {
  return decideExitStatus(hasFailingPaths ? [...severities, "error"] : severities, isIncomplete, failOn);
}

/** Returns the line that explains exit status 2, if no severity does. */
export function explainExitStatus(
  { severities, hasFailingPaths }: HealthOutcome,
  failOn: FailOnSeverity,
): string[] {
  const isExplained = severities.some((severity) => meetsFailThreshold(severity, failOn));
  return hasFailingPaths && meetsFailThreshold("error", failOn) && !isExplained
    ? ["Exit status 2: paths between zones are broken."]
    : [];
}
