// Tests the analyses of zones that run OVN's controller, and the changes that such zones refuse.
import { expect, onTestFinished, test } from "vitest";
import { startLab } from "#test/harness/lab/releases";
import { ATTACHED_TOPOLOGY } from "#test/harness/lab/topology";
import { OVN_ICCTL_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { detectVersion, ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { expectEventually } from "#test/harness/wait";
import { addRouter, attachToSwitch, startTestSandbox } from "#test/harness/zones/zones";

test("reports a filter that OVN's controller ignores, and the option on its help page removes the route", async () => {
  const zones = ["az1", "az2"];
  const sandbox = await startTestSandbox({
    ovnRoot: ensureOvnRoot("23.03.1"),
    controllers: new Map(zones.map((zone) => [zone, "c"])),
  });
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
  // The finding is a warning, so it suggests no command that filters a route.
  expect([...stdout.matchAll(/ovn-nbctl --db=\S+ (\w+)/g)].map(([, verb]) => verb)).toEqual(["list"]);
  expect((await runOvnIc(sandbox, "doctor", "--explain=IC0511")).stdout).toContain("ic-route-blacklist");
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-route-blacklist=10.0.2.0/24"], "az1");
  await expectEventually(explain, "10.0.2.0/24 from az2/lr1 is not learned by az1/lr1: deny-list");
});

test("an unchanged manifest does not wait for the router ID that OVN 23.03 omits from its routes", async () => {
  const sandbox = [
    ...OVN_ICCTL_COMMAND,
    "sandbox",
    `--ovn-root=${ensureOvnRoot("23.03.1")}`,
    "--example=kube-ovn",
    "--controller=c",
    "--",
  ];
  const script = ["sh", "-c", '"$@" export | "$@" apply --adopt --yes -', "sh", ...OVN_ICCTL_COMMAND];
  const { status, stdout, stderr } = await runProgram([...sandbox, ...script]);
  expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: "No changes.\n" });
});

test.each(["23.03.1", "sid"] as const)(
  "an aggregate is refused after a rollback to OVN %s that the rows do not show",
  async (release) => {
    const lab = await startLab(release);
    onTestFinished(() => lab.stop());
    await lab.reset();
    await lab.startControllers(() => "ovn-ic-tools");
    for (const commands of ATTACHED_TOPOLOGY) {
      await lab.run(commands);
      await lab.settle();
    }
    // Without advertised routes, only the marker in NB indicates the controller.
    await lab.run(["az1 set NB_Global . options:ic-route-adv=false"]);
    await lab.settle();
    const run = (line: string) => runOvnIc(lab.sandbox, ...line.split(" "));
    await lab.stopControllers();
    await lab.startControllers((zone) => (zone === "az1" ? "upstream" : "ovn-ic-tools"));
    await lab.settle();
    expect(await lab.query("az1 get NB_Global . external_ids")).toContain("interconn-nb");

    const [rolledBack, unchanged] = await Promise.all([
      run("attach az1/lr1 ts1 --aggregate=10.1.0.0/16 --yes"),
      run("attach az2/lr2 ts1 --aggregate=10.2.0.0/16 --dry-run"),
    ]);
    expect(rolledBack.stderr).toContain(
      `has no effect: zone az1 runs OVN's ovn-ic ${detectVersion(release)}`,
    );
    expect([rolledBack.status, unchanged.status]).toEqual([1, 2]);
    expect((await run("status -v")).stdout).toContain(`OVN's ovn-ic ${detectVersion(release)}`);
  },
);
