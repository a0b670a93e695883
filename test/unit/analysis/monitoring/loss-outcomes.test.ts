import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { LossOutcomes } from "#analysis/monitoring/losses/loss-outcomes";
import { DeploymentState } from "#deployment/state/deployment-state";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { createSummary } from "./summary-fixtures.ts";

test("a finding whose paths belong to no tracked loss is still recorded as lost", () => {
  const { dumps } = setRouterPort(2, "lr2-ts1", { enabled: false })(createDeploymentWithVms());
  const findings = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings.filter(({ paths }) => paths);
  const outcomes = new LossOutcomes();
  outcomes.assignFindings([], createSummary({ findings }));
  expect([...outcomes.byFinding]).toEqual([[findings[0]?.id, "lost"]]);
});
