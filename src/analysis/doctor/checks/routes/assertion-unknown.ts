import {
  excuseLostProof,
  findLostProofs,
  toAssertionFinding,
} from "#analysis/doctor/facts/routes/assertion-findings";
import { defineCheck } from "#analysis/doctor/model/check";
import { evaluateAssertions } from "#analysis/reachability/index";

export const assertionUnknown = defineCheck({
  code: "IC0654",
  name: "assertion-unknown",
  subject: "tenant",
  severity: "warning",
  title: "an assertion can be neither proved nor refuted",
  inChange: { needsPaths: true, find: findLostProofs, excuse: excuseLostProof },
  find: (deployment) =>
    evaluateAssertions(deployment)
      .filter(({ state }) => state === "unknown")
      .map((result) => toAssertionFinding(deployment, result)),
});
