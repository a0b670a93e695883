import { expect, test } from "vitest";
import { DOCTOR_CHECKS, inspectDeployment, inspectInSteps } from "#analysis/doctor/run/run-checks";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildTenantFixture, releasePort } from "../doctor/tenant-fixture.ts";

const TENANTS = 3;

function buildDeployment(): DeploymentState {
  const fixture = buildTenantFixture(TENANTS);
  releasePort(fixture, 1);
  return new DeploymentState(fixture.dumps);
}

test("the tracing of paths can be suspended after each source router", () => {
  expect([...getProbedPairs(buildDeployment())].length).toBeGreaterThanOrEqual(2 * TENANTS);
});

test("an inspection that is suspended while another state is inspected gives the same report", () => {
  const steps = inspectInSteps(buildDeployment(), DOCTOR_CHECKS, {});
  steps.next();
  const { report } = inspectDeployment(buildDeployment(), DOCTOR_CHECKS, {});
  expect(runSteps(steps).report).toEqual(report);
});
