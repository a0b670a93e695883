import type { DeploymentCheck } from "#analysis/doctor/framework/check";
import { findViolations } from "#analysis/doctor/shared/assertion-findings";

export const requiredPathMissing: DeploymentCheck = {
  code: "IC0651",
  name: "required-path-missing",
  severity: "error",
  title: "traffic that an assertion requires does not arrive",
  requires: ["icNb", "icSb"],
  find: (deployment) => findViolations(deployment, "reachable"),
};
