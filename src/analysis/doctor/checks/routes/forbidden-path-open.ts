import { excuseAwaitedPeer, findViolations } from "#analysis/doctor/facts/routes/assertion-findings";
import { defineCheck } from "#analysis/doctor/model/check";

export const forbiddenPathOpen = defineCheck({
  code: "IC0652",
  name: "forbidden-path-open",
  subject: "tenant",
  severity: "error",
  reports: "forbidden-paths",
  title: "traffic that an assertion forbids is delivered",
  inChange: { needsPaths: true, excuse: excuseAwaitedPeer },
  find: (deployment) => findViolations(deployment, "unreachable"),
});
