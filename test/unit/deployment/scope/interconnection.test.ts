// Compares the diagnosis of the interconnection with that of the whole deployment, for the failing case of each check.

import { expect, test } from "vitest";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import {
  addUnattachedTenants,
  describeDiagnosis,
  selectInterconnection,
} from "#test/harness/analysis/interconnection";
import { sampleCases } from "#test/harness/combinations";
import { CASES } from "#test/unit/analysis/doctor/cases/all";

const build = (mutate: FixtureMutation) => addUnattachedTenants(buildDeployment(mutate));

/** The fix of this finding names a load balancer that no router or switch uses. */
const ABOUT_UNATTACHED_ROWS = /^IC0208 .* backend 10\.0\.2\.5 /;

function describeInterconnection(deployment: DeploymentState) {
  const { findings, ...rest } = describeDiagnosis(deployment);
  return { findings: findings.filter((text) => !ABOUT_UNATTACHED_ROWS.test(text)), ...rest };
}

test.each(sampleCases(CASES))(
  "the interconnection has the findings and paths of the deployment for $code (case %$)",
  ({ mutate }) => {
    const whole = build(mutate);
    expect(describeInterconnection(selectInterconnection(whole))).toEqual(describeInterconnection(whole));
  },
);

test("the interconnection lacks the routers, ports and port groups of unattached tenants", () => {
  const view = selectInterconnection(build(() => {})).loadedZones.get("az1")?.view;
  const tables = [view?.nb.Logical_Router, view?.nb.Logical_Switch_Port, view?.nb.Port_Group];
  const names = tables.map((rows) => Array.from<{ name: string }, string>(rows ?? [], ({ name }) => name));
  expect(names).toEqual([["lr1"], ["ts1-az1", "ts1-az2"], []]);
});
