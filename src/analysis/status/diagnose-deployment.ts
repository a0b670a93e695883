import { requireArguments } from "#core/util/arguments";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DEPLOYMENT } from "#deployment/state/deployment-state";
import { groupByCause } from "../doctor/causes.ts";
import type { BaselineOptions, DoctorReport } from "../doctor/run-checks.ts";
import { BASELINE_OPTIONS, DOCTOR_CHECKS } from "../doctor/run-checks.ts";
import { checkSelectedTenants } from "./attribution.ts";

/**
 * Runs all checks of `ovn-icctl doctor`. Findings with one cause are combined, and none is muted.
 *
 * @example for (const { code, zone, text } of diagnoseDeployment(deployment).problems) console.log(code, zone, text);
 */
export function diagnoseDeployment(deployment: DeploymentState, options: BaselineOptions = {}): DoctorReport {
  requireArguments(arguments, { deployment: DEPLOYMENT, options: BASELINE_OPTIONS });
  const report = checkSelectedTenants(deployment, DOCTOR_CHECKS, options);
  return { ...report, problems: groupByCause(deployment, report.problems) };
}
