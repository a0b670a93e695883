/** Decides the severity and the state of a finding. No other code changes the severity that a check has declared. */

import type { BrokenPaths } from "#analysis/fixes/finding";
import { isLocalPath } from "#analysis/paths/paths";
import type { CronJob } from "#core/model/liveness/cron-job";
import type { Severity } from "#core/util/severity";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isReadFromFiles } from "../facts/zones/zone-liveness.ts";
import type { DoctorCheck } from "../model/check.ts";
import { getAssertionKind } from "../model/check.ts";
import type { Detection, DoctorFinding } from "../model/doctor-finding.ts";
import { listSummarizedPaths } from "./broken-paths.ts";

/** Returns a finding with its final severity and, for a warning that degrades the state, the reason. */
export function assessFinding(
  deployment: DeploymentState,
  check: DoctorCheck,
  detection: Detection,
  isOverdue: boolean,
): DoctorFinding {
  if (detection.finding.grade !== undefined) return detection.finding;
  const { degrades: declared = check.degrades, ...finding } = detection.finding;
  // An invalid value is a mistake even if no path needs it, and write commands must refuse it.
  if (detection.isUnconfirmed)
    return { ...finding, severity: check.inChange?.validation === "invalid-input" ? "warning" : "note" };
  const isScheduled = !isOverdue && findAwaitedCronJob(deployment, check, detection) !== undefined;
  const severity = isScheduled ? "warning" : decideSeverity(deployment, check, detection, isOverdue);
  const ofPaths = detection.pending.length > 0 ? "paths-waiting" : "paths-broken";
  const degrades = finding.paths === undefined ? declared : ofPaths;
  const { paths } = finding;
  return {
    ...finding,
    severity,
    ...(severity === "warning" && degrades !== undefined && { degrades }),
    ...(isScheduled && paths && lacksOnlyRoutes(paths) && { paths: { ...paths, isWaiting: true } }),
  };
}

/** A controller that has not run has removed no route, so such paths are new. An outdated row can break an old one. */
function lacksOnlyRoutes(paths: BrokenPaths): boolean {
  return listSummarizedPaths(paths).every(({ causes }) => causes?.every(({ cause }) => cause === "no-route"));
}

/** Returns the state that an assessed finding gives to the zone or tenant that can repair it. */
export function getFindingState({ severity, degrades }: DoctorFinding): "failed" | "degraded" | "healthy" {
  if (severity === "error") return "failed";
  return degrades === undefined ? "healthy" : "degraded";
}

/** Returns the cron job whose next run clears a finding, if there is one. */
export function findAwaitedCronJob(
  { zones }: DeploymentState,
  { awaits }: DoctorCheck,
  { finding, pending }: Detection,
): CronJob | undefined {
  return awaits === "controller" && pending.length > 0
    ? zones.get(finding.zone)?.liveness.cronJob
    : undefined;
}

/**
 * Returns the severity of a finding.
 *
 * - A change that is on its way keeps its declared severity, even if paths wait for it, until it is overdue.
 *   In database files, it can be an error only if it breaks a path.
 * - Any other fault of the interconnection is an error if it is declared as one, or if it breaks a path.
 * - A tenant's intent is not known, so an error needs a violated assertion or a total loss.
 */
function decideSeverity(
  deployment: DeploymentState,
  check: DoctorCheck,
  { finding, pending }: Detection,
  isOverdue: boolean,
): Severity {
  const { subject, severity, paths } = finding;
  const belowError = severity === "error" ? "warning" : severity;
  if (pending.length > 0 && paths === undefined && isReadFromFiles(deployment.zones.get(finding.zone)))
    return belowError;
  if (pending.length > 0) return isOverdue && check.awaits !== "gateways" ? "error" : severity;
  if (subject === "interconnection" || getAssertionKind(check) !== undefined)
    return paths === undefined ? severity : "error";
  if (paths === undefined) return belowError;
  const isNeeded = listSummarizedPaths(paths).some(
    (set) => !isLocalPath(set) || (check.needsLocalPath?.(deployment, set) ?? true),
  );
  return paths.isTotalLoss && isNeeded ? "error" : "warning";
}
