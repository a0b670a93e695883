// Reads the databases and runs the checks, for `status` and `doctor`.

import type { DoctorCheck, DoctorReport, Mute, MutedDiagnosis } from "#analysis/doctor/index";
import { applyMutes, confirmFindings } from "#analysis/doctor/index";
import { checkSelectedTenants, omitOtherTenants } from "#analysis/status/selected-findings";
import { getCommandClock } from "#commands/shared/command-clock";
import { toTimeoutMs } from "#commands/shared/seconds";
import { getResponseTimeout } from "#core/connection/timeouts";
import type { DeploymentWithTargets } from "../databases/read-deployment.ts";
import type { ComparisonOptions } from "./baseline.ts";
import { readWithBaseline } from "./baseline.ts";

interface CheckSelection {
  readonly checks: readonly DoctorCheck[];
  readonly mutes: readonly Mute[];
  readonly verbose?: boolean;
}

/**
 * Reads the databases, runs the checks and hides the muted findings. In live databases, changes that are on their
 * way are not reported.
 *
 * @throws CommandError in the same cases as `readWithBaseline`
 */
export async function readAndDiagnose(
  given: ComparisonOptions,
  { checks, mutes, verbose = false }: CheckSelection,
): Promise<MutedDiagnosis & DeploymentWithTargets> {
  const options = { ...given, diagnosesSplit: true };
  const hideMuted = (report: DoctorReport) => applyMutes(report, mutes, new Date());
  const { deployment: first, ctlTargets, baseline, readAgain } = await readWithBaseline(options);
  if (options.from !== undefined) {
    const report = checkSelectedTenants(first, checks, { verbose, baseline });
    return { deployment: first, ctlTargets, ...hideMuted(report) };
  }
  const { deployment, report } = await confirmFindings(first, {
    checks,
    verbose,
    timeout: getResponseTimeout(toTimeoutMs(options.timeout)),
    clock: getCommandClock(),
    baseline,
    readAgain,
    selectShown: (unfiltered) => hideMuted(unfiltered).diagnosis.findings,
  });
  return { deployment, ctlTargets, ...hideMuted(omitOtherTenants(deployment, report, baseline)) };
}
