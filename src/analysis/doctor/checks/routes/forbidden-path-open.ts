import type { DeploymentCheck } from "#analysis/doctor/framework/check";
import { findViolations } from "#analysis/doctor/shared/assertion-findings";

export const forbiddenPathOpen: DeploymentCheck = {
  code: "IC0652",
  name: "forbidden-path-open",
  severity: "error",
  title: "traffic that an assertion forbids is delivered",
  requires: ["icNb", "icSb"],
  find: (deployment) => findViolations(deployment, "unreachable"),
};
