// Reads the databases and runs the checks, for `status` and `doctor`.

import type { DoctorCheck, DoctorReport, Mute, MuteState } from "#core/analysis/doctor/index";
import { applyMutes, confirmProblems, runChecks } from "#core/analysis/doctor/index";
import { getResponseTimeout } from "#core/deployment/liveness/probe-liveness";
import type { FleetState } from "#core/deployment/state/fleet-state";
import type { FleetOptions } from "./databases/read-fleet.ts";
import { readFleet } from "./databases/read-fleet.ts";
import { toTimeoutMs } from "./seconds.ts";

interface CheckSelection {
  readonly checks: readonly DoctorCheck[];
  readonly mutes: readonly Mute[];
  readonly verbose?: boolean;
}

interface MutedDiagnosis {
  readonly fleet: FleetState;
  /** The report without the muted problems. */
  readonly diagnosis: DoctorReport;
  readonly mutes: readonly MuteState[];
}

/**
 * Reads the databases, runs the checks and hides the muted findings. In live databases, changes that are on their
 * way are not reported.
 *
 * @throws CommandError in the same cases as `readFleet`
 */
export async function readAndDiagnose(
  given: FleetOptions,
  { checks, mutes, verbose = false }: CheckSelection,
): Promise<MutedDiagnosis> {
  const options = { ...given, diagnosesSplit: true };
  const hideMuted = (report: DoctorReport) => applyMutes(report, mutes, new Date());
  const first = await readFleet(options, process.env);
  if (options.from !== undefined)
    return { fleet: first, ...hideMuted(runChecks(first, checks, { verbose })) };
  const { fleet, report } = await confirmProblems(first, {
    checks,
    verbose,
    timeout: getResponseTimeout(toTimeoutMs(options.timeout)),
    readAgain: (before) => readFleet(options, process.env, undefined, before),
    selectShown: (one) => hideMuted(one).diagnosis.problems,
  });
  return { fleet, ...hideMuted(report) };
}
