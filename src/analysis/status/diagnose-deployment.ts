import { requireArguments } from "#core/util/arguments";
import type { Severity } from "#core/util/severity";
import { SEVERITIES } from "#core/util/severity";
import type { DeploymentState, UnavailableDatabase } from "#deployment/state/deployment-state";
import { DEPLOYMENT } from "#deployment/state/deployment-state";
import { groupByCause } from "../doctor/causes.ts";
import type { BaselineOptions, DoctorReport } from "../doctor/run/run-checks.ts";
import { BASELINE_OPTIONS, DOCTOR_CHECKS } from "../doctor/run/run-checks.ts";
import type { StatusReport } from "./health.ts";
import { checkSelectedTenants } from "./selected-findings.ts";
import { deriveStatus, selectShownStatus } from "./status.ts";

/** The result of `diagnoseDeployment`. */
export interface DeploymentDiagnosis extends DoctorReport, Pick<StatusReport, "state" | "hasFailingPaths"> {
  /** The highest severity of the findings; null if there are none. */
  readonly severity: Severity | null;
  /** The databases that could not be read. */
  readonly unavailable: readonly UnavailableDatabase[];
}

/** @internal Completes a report for output. Its findings must already be muted and selected. */
export function toDiagnosis(
  report: DoctorReport,
  { state, paths, hasFailingPaths, unavailable }: StatusReport,
): DeploymentDiagnosis {
  const highest = SEVERITIES.findLast((level) => report.findings.some(({ severity }) => severity === level));
  return {
    state,
    severity: highest ?? null,
    ...report,
    paths,
    ...(hasFailingPaths && { hasFailingPaths }),
    unavailable,
  };
}

/**
 * Runs all checks of `ovn-icctl doctor`. Findings with one cause are combined, and none is muted.
 *
 * @example for (const { code, zone, text } of diagnoseDeployment(deployment).findings) console.log(code, zone, text);
 */
export function diagnoseDeployment(
  deployment: DeploymentState,
  options: BaselineOptions = {},
): DeploymentDiagnosis {
  requireArguments(arguments, { deployment: DEPLOYMENT, options: BASELINE_OPTIONS });
  const report = checkSelectedTenants(deployment, DOCTOR_CHECKS, options);
  const findings = groupByCause(deployment, report.findings);
  return toDiagnosis(
    { ...report, findings },
    selectShownStatus(deployment, deriveStatus(deployment, report)),
  );
}
