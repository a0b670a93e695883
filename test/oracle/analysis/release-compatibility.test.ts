/** Runs the incompatible pairs of releases with OVN's controller, and checks the findings against their real effect. */
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import { SCHEMAS, ZONE_LOCK } from "#core/model/index";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { Lab } from "#test/harness/lab/lab";
import { ATTACHED_TOPOLOGY, attachCommands, routerCommands } from "#test/harness/lab/topology";
import { OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { detectVersion, ensureOvnRoot, isAtLeast } from "#test/harness/programs/ovn-releases";
import { waitUntil } from "#test/harness/wait";

/** Starts two connected zones with this project's controller, or with OVN's. The IC databases have the release of az1. */
async function startZones(az1: OvnRelease, az2: OvnRelease, controller: "upstream" | "ovn-ic-tools") {
  const lab = await Lab.start({ azs: ["az1"], ovnRoot: ensureOvnRoot(az1) }, false, [
    { azs: ["az2"], ovnRoot: ensureOvnRoot(az2) },
  ]);
  onTestFinished(() => lab.stop());
  await lab.reset();
  await lab.startControllers(() => controller);
  const change = async (...commands: readonly string[]) => {
    await lab.run(commands);
    await lab.settle();
  };
  for (const commands of ATTACHED_TOPOLOGY) await change(...commands);
  await change(...[1, 2].map((n) => `az${n} lrp-set-gateway-chassis lr${n}-ts1 gw${n}`));
  await change(...[1, 2].map((n) => `az${n}.sb lsp-bind cr-lr${n}-ts1 gw${n}`));
  const { nb, sb } = lab.findZone("az2");
  const runInAz1 = (line: string) =>
    runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")], { ...process.env, ...lab.sandbox.env });
  const run = (line: string) => runInAz1(`${line} --az az2,nb=${nb},sb=${sb}`);
  return {
    lab,
    change,
    run,
    runInAz1,
    listRoutes: (n: number) => lab.query(`az${n} lr-route-list lr${n}`),
    diagnose: async (runner = run) => parseJsonOutput((await runner("doctor --check IC0220 --json")).stdout),
    /** Replaces the controller of az2 with a client that only holds the zone lock, and so counts as OVN's. */
    async holdZoneLockInAz2() {
      await lab.stopControllers();
      await lab.startControllers((zone) => (zone === "az1" ? "ovn-ic-tools" : null));
      const client = await OvsdbClient.connect({ remotes: sb, database: SCHEMAS.sb.name });
      onTestFinished(() => client.close());
      const lock = client.lock(ZONE_LOCK);
      lock.request();
      await waitUntil(() => lock.held, "the client holds the zone lock");
      await lab.settle();
    },
    async useOvnControllerIn(...zones: readonly string[]) {
      await lab.stopControllers();
      await lab.startControllers((zone) => (zones.includes(zone) ? "upstream" : "ovn-ic-tools"));
      await lab.settle();
    },
  };
}

const finding = (zone: string, severity: string, text: string) => ({
  zone,
  severity,
  text: expect.stringContaining(text),
});

test("no order upgrades OVN's controller from 23.03 to 25.03.0, unless one zone runs this controller", async () => {
  const { run, runInAz1, useOvnControllerIn } = await startZones("23.03.1", "23.03.1", "upstream");
  const unsafe = await run("doctor --upgrade-to 25.03");
  expect(unsafe.stdout).toMatch(/^No order is safe for the upgrade to OVN 25.03.0.\n/);
  expect(unsafe.stdout).toContain(
    "hint: run the controller of ovn-ic-tools in az2, or use OVN 25.03.2 in az1",
  );
  expect(unsafe.status).toBe(2);
  expect(await runInAz1("doctor --upgrade-to 25.03.0")).toMatchObject({ status: 2 });
  expect(await runInAz1("doctor --upgrade-to 25.03.2")).toMatchObject({
    status: 1,
    stdout: expect.stringContaining("Not evaluated: the databases of zone az2 were not read."),
  });
  expect(await run("doctor --upgrade-to trixie")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("expected an OVN version"),
  });

  await useOvnControllerIn("az2");
  const safe = await run("doctor --upgrade-to 25.03.0 --json");
  expect(parseJsonOutput(safe.stdout)).toMatchObject({
    upgrade: { verdict: "safe", steps: [{ zone: null }, { zone: "az1" }, { zone: "az2" }] },
  });
  expect(safe.status).toBe(0);
});

test("25.03.0 ignores the routes of 23.03, and this controller in the older zone restores them", async () => {
  const zones = await startZones("25.03.0", "23.03.1", "upstream");
  const { run, diagnose, listRoutes } = zones;
  const note = finding("az2", "note", "--wait=sb times out");
  // A point update of Debian 13 may bring the fix.
  if (isAtLeast("25.03.0", "25.03.2")) return expect(await diagnose()).toMatchObject({ findings: [note] });
  const newer = `zone az1 (OVN's ovn-ic ${detectVersion("25.03.0")}) ignores the routes of zone az2`;
  expect(await listRoutes(1)).not.toContain("10.0.2.0/24");
  expect(await diagnose()).toMatchObject({
    findings: [finding("az1", "error", `${newer} (OVN's ovn-ic 23.03.1)`), note],
  });
  expect(await diagnose(zones.runInAz1)).toMatchObject({
    findings: [finding("az1", "error", `${newer} (OVN's ovn-ic before 23.09)`), note],
  });
  expect((await run("route explain 10.0.2.0/24")).stdout).toContain("router-id-missing");

  await zones.change(...routerCommands("az2", 3), "ic ts-add ts2");
  expect(await run("attach az2/lr3 ts1 --dry-run")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(newer),
  });
  expect(await run("attach az2/lr3 ts2 --address 169.254.101.3/24 --dry-run")).toMatchObject({ status: 2 });
  expect(await run("detach az2/lr2 ts1 --dry-run")).toMatchObject({ status: 2 });

  await zones.change("az2 set NB_Global . options:ic-route-adv=false options:ovn-ic-drained=true");
  expect(await run("az undrain az2 --dry-run")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining(`warning: az1: ${newer}`),
  });
  await zones.change("az2 set NB_Global . options:ic-route-adv=true");

  await zones.useOvnControllerIn("az1");
  expect(await listRoutes(1)).toContain("10.0.2.0/24");
  expect(await diagnose()).toMatchObject({ findings: [] });
});

test("OVN's controller from sid on an IC-SB of 25.03 is a warning, and an error once a change is not published", async () => {
  const { run, change, diagnose, holdZoneLockInAz2 } = await startZones("25.03.0", "sid", "ovn-ic-tools");
  await change(...routerCommands("az1", 3), ...routerCommands("az2", 4));
  expect(await diagnose()).toMatchObject({ findings: [] });

  await holdZoneLockInAz2();
  const cause = "IC-SB schema 1.3.0 (OVN 25.03) has no column nb_ic_uuid";
  expect(await diagnose()).toMatchObject({ findings: [finding("az2", "warning", cause)] });
  expect(await run("attach az2/lr4 ts1 --dry-run")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(cause),
  });
  expect(await run("attach az1/lr3 ts1 --dry-run")).toMatchObject({ status: 2 });

  await change("az2 lr-route-add lr2 172.16.0.0/16 10.0.2.9");
  expect(await diagnose()).toMatchObject({
    findings: [finding("az2", isAtLeast("sid", "26.09") ? "warning" : "error", cause)],
  });

  await change(...attachCommands("az2", 4));
  expect(await diagnose()).toMatchObject({ findings: [finding("az2", "error", cause)] });
});

test("a controller that does not acknowledge nb_ic_cfg in an IC-SB of 25.03 confirms the conflict", async () => {
  const { run, holdZoneLockInAz2 } = await startZones("25.03.0", "sid", "ovn-ic-tools");
  await holdZoneLockInAz2();
  const { stdout } = await expireWaits(/^(controller az2|changes):/, () => run("status --probe"));
  expect(stdout).toMatch(isAtLeast("sid", "26.09") ? /az2 +FAILED/ : /az2 +FAILED .*no column nb_ic_uuid/);
});

test("25.03 keeps its load balancer routes under this controller if ic-route-learn-lb is set in advance", async () => {
  const { run, change, diagnose, listRoutes, useOvnControllerIn } = await startZones(
    "sid",
    "25.03.0",
    "upstream",
  );
  await change(
    "az1 lb-add web 198.51.100.1:80 10.0.1.10:80",
    "az1 lr-lb-add lr1 web",
    "az1 set NB_Global . options:ic-route-adv-lb=true",
  );
  expect(await listRoutes(2)).toContain("198.51.100.1");
  const fix = ["set", "NB_Global", ".", "options:ic-route-learn-lb=true"];
  expect(await diagnose()).toMatchObject({
    findings: [
      { ...finding("az2", "warning", "1 load balancer route"), fix: [{ argv: ["ovn-nbctl", ...fix] }] },
    ],
  });
  expect((await run("doctor --check IC0220 --upgrade-to 26.03.1")).stdout).toMatch(/^No order is safe/);

  await change(`az2 ${fix.join(" ")}`);
  expect((await run("doctor --check IC0220,IC0511 --upgrade-to 26.03.1")).stdout).toMatch(
    /is safe in this order:\n\n1. Upgrade zone az2.\n\n.*No errors or warnings/s,
  );
  await useOvnControllerIn("az1");
  expect(await listRoutes(2)).toContain("198.51.100.1");
});

test("25.03 deletes the datapath of a transit router, and this controller in that zone does not", async () => {
  const { lab, change, diagnose } = await startZones("sid", "25.03.0", "ovn-ic-tools");
  await change("ic tr-add tr1");
  expect(await lab.query("ic.sb list Datapath_Binding")).toContain("transit-router");
  expect(await diagnose()).toMatchObject({ findings: [] });

  await lab.stopControllers();
  await lab.startControllers((zone) => (zone === "az2" ? "upstream" : null));
  await lab.settle();
  expect(await lab.query("ic.sb list Datapath_Binding")).not.toContain("transit-router");
  expect(await diagnose()).toMatchObject({
    findings: [finding("az2", "error", "deletes the IC-SB datapath of each transit router (tr1)")],
  });
});
