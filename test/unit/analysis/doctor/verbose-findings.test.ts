import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { isDatabaseDump } from "#deployment/state/database-dump";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

/**
 * Returns two booleans: whether a check reports a finding without `verbose`, and whether the check reports a
 * finding with `verbose`.
 */
function isReported(deployment: DeploymentState, code: string): boolean[] {
  return [false, true].map((verbose) =>
    runChecks(deployment, DOCTOR_CHECKS, { verbose }).findings.some((finding) => finding.code === code),
  );
}

test.each([
  { keys: "1023", byDefault: false },
  { keys: "3", byDefault: false },
  { keys: "2", byDefault: true },
])("IC0801 with 2 of $keys keys in use: reported by default is $byDefault", ({ keys, byDefault }) => {
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "Logical_Switch", "ts1", { other_config: { "ic-vxlan_mode": "false" } });
  fixture.set("az1.nb", "NB_Global", "az1", { options: { max_tunid: keys } });
  expect(isReported(new DeploymentState(fixture.dumps), "IC0801")).toEqual([byDefault, true]);
});

test.each([
  { options: {}, byDefault: false },
  { options: { "ic-as-adv": "true" }, byDefault: true },
  { options: { "ic-as-learn": "true" }, byDefault: true },
])("IC0901 without Address_Set and with $options: reported by default is $byDefault", (input) => {
  const fixture = new DeploymentFixture();
  fixture.set("az2.nb", "NB_Global", "az2", { options: input.options });
  const { icSb, ...others } = fixture.dumps;
  if (!isDatabaseDump(icSb)) throw new Error("the fixture has no IC-SB dump");
  const schema = JSON.parse(JSON.stringify(icSb.schema));
  delete schema.tables.Address_Set;
  const deployment = new DeploymentState({ ...others, icSb: { ...icSb, schema } });
  expect(isReported(deployment, "IC0901")).toEqual([input.byDefault, true]);
});
