// The results of `status` and `doctor`. Printing them needs no rows, so the monitor can serve them.

import { createFixCompleter } from "#analysis/doctor/assessment/loss-fixes";
import type { DoctorReport, MutedDiagnosis, MuteState } from "#analysis/doctor/index";
import { getFindingState, groupByCause } from "#analysis/doctor/index";
import type { DeploymentDiagnosis } from "#analysis/status/diagnose-deployment";
import { toDiagnosis } from "#analysis/status/diagnose-deployment";
import { noteFailingPaths } from "#analysis/status/failing-paths";
import type { StatusReport } from "#analysis/status/health";
import { deriveStatus, selectShownStatus } from "#analysis/status/status";
import { keepUnknownTenants } from "#analysis/status/tenant-states";
import { requireKnownNames } from "#core/util/known-names";
import type { Severity } from "#core/util/severity";
import { listUnreadableMessages, selectZoneDumps } from "../databases/unreadable-zones.ts";

/** The period that the results of a monitor cover. See `monitor` in json-schema/common.json. */
export interface MonitorTimes {
  readonly ageSeconds: number;
  readonly deferredSeconds?: number;
  readonly remembersSince: string;
}

/** See json-schema/monitor.json. */
export interface StatusResults {
  readonly monitor?: MonitorTimes;
  readonly status: StatusReport;
  readonly findings: {
    readonly severities: readonly Severity[];
    readonly isIncomplete: boolean;
    readonly readErrors: readonly string[];
    readonly muted: number;
    readonly otherWarnings: number;
    readonly otherZonesAtFault: readonly string[];
  };
}

/** See json-schema/monitor.json. */
export interface DoctorResults extends Omit<StatusResults, "findings"> {
  readonly doctor: DeploymentDiagnosis & { readonly mutes?: readonly MuteState[] };
}

/** Restricts the report and the status to the zones in `names`, unless it is empty. */
function selectZones(
  { deployment, diagnosis: report }: MutedDiagnosis,
  names: readonly string[],
): { readonly report: DoctorReport; readonly status: StatusReport } {
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", names, deployment.zones.keys());
  const all = deriveStatus(deployment, report);
  if (names.length === 0) return { report, status: selectShownStatus(deployment, all) };
  const isShown = (zone: string | null) => zone === null || names.includes(zone);
  // A zone loses its traffic regardless of which end of a path is at fault.
  const findings = report.findings.filter(({ zone, suspectZones, paths }) =>
    [...(suspectZones ?? [zone]), ...(paths?.zones ?? [])].some(isShown),
  );
  const { transits, detachedRouters } = keepUnknownTenants(
    deriveStatus(deployment, { ...report, findings }),
    all,
  );
  const ignored = names
    .filter((zone) => deployment.zones.get(zone)?.kind === "ignored")
    .map((zone) => ({ zone, reason: "the zone was not read", failed: true, checks: report.checks }));
  const skipped = [...report.skipped.filter(({ zone }) => isShown(zone)), ...ignored];
  const selected = { ...report, findings, skipped };
  const { hasFailingPaths: _, ...shared } = all;
  const status = { ...shared, transits, detachedRouters, ...noteFailingPaths(selected, names) };
  return { report: selected, status: selectShownStatus(deployment, status, names) };
}

/**
 * Computes the status of the zones in `names`, or of all zones if it is empty.
 *
 * @throws ProblemError if a zone is unknown
 */
export function buildStatusResults(diagnosed: MutedDiagnosis, names: readonly string[]): StatusResults {
  const { deployment, mutedCount } = diagnosed;
  const { report, status } = selectZones(diagnosed, names);
  const { findings } = report;
  // `doctor` does not list a warning separately if another finding is its cause.
  const otherWarnings = groupByCause(deployment, findings).filter(
    (finding) => finding.severity === "warning" && getFindingState(finding) === "healthy",
  );
  const zonesAtFault = new Set(findings.flatMap(({ zone }) => zone ?? []));
  return {
    status,
    findings: {
      severities: [...new Set(findings.map(({ severity }) => severity))],
      isIncomplete: report.skipped.some(({ failed }) => failed),
      readErrors: listUnreadableMessages(selectZoneDumps(deployment.dumps, names)),
      muted: mutedCount,
      otherWarnings: otherWarnings.length,
      otherZonesAtFault: [...zonesAtFault].filter((zone) => names.length > 0 && !names.includes(zone)),
    },
  };
}

/** Like `buildStatusResults`, but lists the findings. Those with one cause are combined, unless `verbose` is set. */
export function buildDoctorResults(
  diagnosed: MutedDiagnosis,
  names: readonly string[],
  verbose = false,
): DoctorResults {
  const { deployment, mutes } = diagnosed;
  const { report, status } = selectZones(diagnosed, names);
  const findings = verbose
    ? report.findings.map(createFixCompleter(report.findings))
    : groupByCause(deployment, report.findings);
  return { status, doctor: { ...toDiagnosis({ ...report, findings }, status), mutes } };
}
