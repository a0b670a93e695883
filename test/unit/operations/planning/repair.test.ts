import { expect, test } from "vitest";
import type { DoctorFinding } from "#analysis/doctor/index";
import { getCheck } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeOptions } from "#operations/pipeline/index";
import type { RepairSpec } from "#operations/repair/apply-fixes";
import { applyFixes } from "#operations/repair/apply-fixes";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = cacheDeployments(useRuleDeployments());

const STALE_CHASSIS = "IC0702";

/** Plans the fixes for a deployment in which az1 has a remote chassis without a gateway. */
async function planFixes(spec: RepairSpec, options: ChangeOptions = {}, fixture = new DeploymentFixture()) {
  fixture
    .add("az1.sb", "Encap", { _uuid: "gw9", type: "geneve", ip: "10.255.0.9", chassis_name: "gw9" })
    .add("az1.sb", "Chassis", { name: "gw9", encaps: ["gw9"], other_config: { "is-remote": "true" } });
  const deployment = await createDeployment();
  // The controllers must not run, because they would delete the chassis.
  deployment.state = new DeploymentState(fixture.dumps);
  let fixed: readonly DoctorFinding[] = [];
  const { plan, skipped } = await applyFixes(await deployment.openSession(), spec, {
    ...options,
    dryRun: true,
    onFindings: (findings) => {
      fixed = findings;
    },
  });
  return {
    fixed: fixed.map(({ code }) => code),
    skipped: skipped.map(({ code }) => code),
    rows: plan.steps.flatMap(({ rows }) =>
      rows.filter(({ table }) => table === "Chassis").map(({ name }) => name),
    ),
    warnings: plan.warnings.map(({ text }) => text),
  };
}

test.each<[string, RepairSpec, boolean]>([
  ["all checks", {}, true],
  ["another check", { checks: [getCheck("IC0701")] }, false],
])("a repair with %s deletes the stale chassis only if its check runs", async (_, spec, isFixed) => {
  expect(await planFixes(spec)).toMatchObject({
    fixed: isFixed ? [STALE_CHASSIS] : [],
    rows: isFixed ? ["gw9"] : [],
    skipped: [],
  });
});

/** Makes every change fail validation. */
const withOtherIcNb = () =>
  new DeploymentFixture().set("az2.nb", "NB_Global", "az2", {
    external_ids: { "interconn-nb": "00000000-0000-4000-8000-000000000001" },
  });

test("a fix that fails validation is skipped with the reason, unless it is forced", async () => {
  const spec = { checks: [getCheck(STALE_CHASSIS)] };
  expect(await planFixes(spec, {}, withOtherIcNb())).toEqual({
    fixed: [],
    skipped: [STALE_CHASSIS],
    rows: [],
    warnings: [expect.stringMatching(/^not fixing IC0702 \(.*gw9.*\): in az2, the zone previously used/)],
  });
  expect(await planFixes(spec, { force: true }, withOtherIcNb())).toMatchObject({
    rows: ["gw9"],
    skipped: [],
  });
});

test("a repair of one tenant skips a check that needs all tenants", async () => {
  expect(await planFixes({ domains: { switches: ["ts1"] } })).toMatchObject({ fixed: [], rows: [] });
});

test("a finding without an automatic fix is neither fixed nor skipped", async () => {
  const fixture = new DeploymentFixture().set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
    options: { "ic-route-filter-adv": "invalid" },
  });
  expect(await planFixes({}, {}, fixture)).toMatchObject({ fixed: [STALE_CHASSIS], skipped: [] });
});
