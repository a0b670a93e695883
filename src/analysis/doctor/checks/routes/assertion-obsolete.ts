import { toAssertionFinding } from "#analysis/doctor/facts/routes/assertion-findings";
import { defineCheck } from "#analysis/doctor/model/check";
import { evaluateAssertions } from "#analysis/reachability/index";

export const assertionObsolete = defineCheck({
  code: "IC0661",
  name: "assertion-obsolete",
  subject: "tenant",
  severity: "warning",
  title: "an assertion holds only because one of its routers is not attached",
  inChange: { needsPaths: true },
  find: (deployment) =>
    evaluateAssertions(deployment)
      .filter(({ state }) => state === "obsolete")
      .map((result) => toAssertionFinding(deployment, result)),
});
