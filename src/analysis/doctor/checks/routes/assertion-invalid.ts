import { toAssertionFinding } from "#analysis/doctor/facts/routes/assertion-findings";
import { defineCheck } from "#analysis/doctor/model/check";
import { evaluateAssertions } from "#analysis/reachability/index";
import { listStoredAssertions } from "#core/model/transit/assertions";

export const assertionInvalid = defineCheck({
  code: "IC0653",
  name: "assertion-invalid",
  subject: "tenant",
  severity: "warning",
  title: "an assertion cannot be read, or names a router that does not exist",
  inChange: { needsPaths: true },
  *find(deployment) {
    yield* evaluateAssertions(deployment)
      .filter(({ state }) => state === "invalid")
      .map((result) => toAssertionFinding(deployment, result));
    for (const { _uuid: uuid, name, external_ids } of deployment.ic.icNb.Transit_Switch)
      for (const { manifest, error } of listStoredAssertions(external_ids))
        if (error !== null)
          yield {
            zone: null,
            key: [name, manifest, error],
            text: `${name}: the assertions of manifest ${manifest} are invalid: ${error}`,
            rows: [{ database: "icNb", table: "Transit_Switch", uuid, name }],
            fix: [],
          };
  },
});
