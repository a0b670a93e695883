// The results of `status` and `doctor`. Printing them needs no rows, so the monitor can serve them.

import type { DoctorReport, MutedDiagnosis, MuteState } from "#analysis/doctor/index";
import { getProblemState, groupByCause } from "#analysis/doctor/index";
import type { DeploymentStatus } from "#analysis/status/status";
import { deriveStatus, selectShownStatus } from "#analysis/status/status";
import { requireKnownNames } from "#core/util/known-names";
import type { Severity } from "#core/util/severity";

/** The period that the results of a monitor cover. See `monitor` in json-schema/common.json. */
export interface MonitorTimes {
  readonly ageSeconds: number;
  readonly deferredSeconds?: number;
  readonly remembersSince: string;
}

/** See json-schema/monitor.json. */
export interface StatusResults {
  readonly monitor?: MonitorTimes;
  readonly status: DeploymentStatus;
  readonly findings: {
    readonly severities: readonly Severity[];
    readonly isIncomplete: boolean;
    readonly muted: number;
    readonly advice: number;
    readonly otherZonesAtFault: readonly string[];
  };
}

/** See json-schema/monitor.json. */
export interface DoctorResults extends Omit<StatusResults, "findings"> {
  readonly doctor: DoctorReport & { readonly mutes?: readonly MuteState[] };
}

/**
 * Computes the status of the zones in `names`, or of all zones if it is empty.
 *
 * @throws ProblemError if a zone is unknown
 */
export function buildStatusResults(
  { deployment, diagnosis: report, mutes }: MutedDiagnosis,
  names: readonly string[],
): StatusResults {
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", names, deployment.zones.keys());
  const isShown = (zone: string | null) => names.length === 0 || zone === null || names.includes(zone);
  const all = deriveStatus(deployment, report);
  // A zone loses its traffic regardless of which end of a path is at fault.
  const problems = report.problems.filter(({ zone, paths }) => isShown(zone) || paths?.zones.some(isShown));
  const { transits, detachedRouters } =
    names.length === 0 ? all : deriveStatus(deployment, { ...report, problems });
  const isIgnored = (zone: string) => deployment.zones.get(zone)?.kind === "ignored";
  // `doctor` does not list a warning separately if another finding is its cause.
  const advice = groupByCause(deployment, problems).filter(
    (problem) => problem.severity === "warning" && getProblemState(problem) === "healthy",
  );
  const zonesAtFault = new Set(problems.flatMap(({ zone }) => zone ?? []));
  return {
    status: selectShownStatus(deployment, { ...all, transits, detachedRouters }, names),
    findings: {
      severities: [...new Set(problems.map(({ severity }) => severity))],
      isIncomplete:
        names.some(isIgnored) || report.skipped.some(({ zone, failed }) => failed && isShown(zone)),
      muted: mutes.reduce((sum, mute) => sum + mute.problems, 0),
      advice: advice.length,
      otherZonesAtFault: [...zonesAtFault].filter((zone) => !isShown(zone)),
    },
  };
}

/** Combines the findings that have one cause, unless `verbose` is set. */
export function buildDoctorResults(
  { deployment, diagnosis, mutes }: MutedDiagnosis,
  verbose = false,
): DoctorResults {
  const problems = verbose ? diagnosis.problems : groupByCause(deployment, diagnosis.problems);
  return {
    status: selectShownStatus(deployment, deriveStatus(deployment, diagnosis)),
    doctor: { ...diagnosis, problems, mutes },
  };
}
