/** Tests the thresholds of the check for exhausted datapath tunnel keys. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

const CHECKS = DOCTOR_CHECKS.filter(({ name }) => name === "datapath-keys-exhausted");

/** Returns the findings for a zone in which `used` of its `wanted` switches and routers have a key. */
function check(limit: string | undefined, used: number, wanted: number): string[] {
  const fixture = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", {
    options: { max_tunid: limit },
  });
  // The fixture already has ts1 and lr1.
  for (let n = 3; n <= wanted; n++) {
    fixture.add("az1.nb", "Logical_Switch", { name: `ls${n}` });
    if (n <= used) fixture.add("az1.sb", "Datapath_Binding", { _uuid: `ls${n}`, tunnel_key: n });
  }
  const { findings } = runChecks(new DeploymentState(fixture.dumps), CHECKS);
  return findings.map(({ severity, text }) => `${severity}: ${text}`);
}

test.each([
  [8, 8, []],
  [9, 9, ["warning: zone az1 uses 9 of 10 datapath tunnel keys"]],
  [9, 10, ["warning: zone az1 uses 9 of 10 datapath tunnel keys"]],
  [10, 10, ["warning: zone az1 uses 10 of 10 datapath tunnel keys"]],
  [10, 11, ["error: zone az1 uses 10 of 10 datapath tunnel keys, leaving 1 datapath without a key"]],
])("with 10 keys, %i of which are used for %i datapaths, the findings are %j", (used, wanted, findings) => {
  expect(check("10", used, wanted)).toEqual(findings);
});

test.each([undefined, "", "0", "-1", "1.5", "many"])("max_tunid=%s is not a limit", (limit) => {
  expect(check(limit, 2, 3)).toEqual([]);
});
