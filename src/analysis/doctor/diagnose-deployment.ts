import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorReport } from "./run-checks.ts";
import { DOCTOR_CHECKS, runChecks } from "./run-checks.ts";

/**
 * Runs all checks of `ovn-icctl doctor`. No findings are muted.
 *
 * @example for (const { code, zone, text } of diagnoseDeployment(deployment).problems) console.log(code, zone, text);
 */
export function diagnoseDeployment(deployment: DeploymentState): DoctorReport {
  return runChecks(deployment, DOCTOR_CHECKS);
}
