import { excuseAwaitedPeer, findViolations } from "#analysis/doctor/facts/routes/assertion-findings";
import { defineCheck } from "#analysis/doctor/model/check";

export const requiredPathMissing = defineCheck({
  code: "IC0651",
  name: "required-path-missing",
  subject: "tenant",
  severity: "error",
  reports: "required-paths",
  title: "traffic that an assertion requires does not arrive",
  inChange: { needsPaths: true, excuse: excuseAwaitedPeer },
  find: (deployment) => findViolations(deployment, "reachable"),
});
