import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { setPortOptions } from "./cases/mutations.ts";

test.each([
  ["an unknown option", "IC0506", setPortOptions({ "ic-route-communities": "65000:1" })],
  ["a misspelled option", "IC0506", setPortOptions({ "ic-route-tags": "red" })],
  ["tag rules on NB_Global", "IC0506", setZoneOptions(1, { "ic-route-learn-tag-rules": "block:red" })],
])("reports that %s may be valid on an unknown release, but not on 26.09", (_, code, mutate) => {
  const mayBeValid = (version: string) => {
    const fixture = new DeploymentFixture();
    mutate(setZoneOptions(1, { northd_internal_version: `${version}-21.13.0-90.0` })(fixture));
    const { findings } = runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS);
    return findings.find((finding) => finding.code === code)?.text.includes("may support it");
  };
  expect(["26.09.0", "40.03.0"].map(mayBeValid)).toEqual([false, true]);
});
