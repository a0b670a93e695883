// Tests `doctor` and `route explain` on zones that run the controller from the OVN 23.03 system installation.
import { expect, test } from "vitest";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";
import { addRouter, attachToSwitch, startTestSandbox } from "#test/harness/zones/zones";

test("reports a filter that OVN's controller ignores, and the suggested filter removes the route", async () => {
  const zones = ["az1", "az2"];
  const sandbox = await startTestSandbox({ controllers: new Map(zones.map((zone) => [zone, "c"])) });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  for (const [i, zone] of zones.entries()) {
    await addRouter(sandbox, zone, i + 1);
    await sandbox.run("ovn-nbctl", ["wait-until", "Logical_Switch", "ts1"], zone);
    await attachToSwitch(sandbox, zone, i + 1);
  }
  const explain = async () =>
    (await runOvnIc(sandbox, "route", "explain", "10.0.2.0/24")).stdout.split(/\n| \(/)[0];
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-route-denylist=10.0.2.0/24"], "az1");
  await expectEventually(explain, "10.0.2.0/24 is learned by az1/lr1.");

  const { stdout } = await runOvnIc(sandbox, "doctor", "--check=IC0511,IC0701");
  expect(stdout).toMatch(/has no effect: zone az1 runs OVN's ovn-ic 23\.03/);
  expect(stdout).not.toContain("IC0701");
  const commands = [...stdout.matchAll(/^ +ovn-nbctl (.*?) +# in az1$/gm)].map(([, args = ""]) => args);
  for (const command of commands) await sandbox.run("ovn-nbctl", command.split(" "), "az1");
  await expectEventually(explain, "10.0.2.0/24 from az2/lr1 is not learned by az1/lr1: deny-list");
});
