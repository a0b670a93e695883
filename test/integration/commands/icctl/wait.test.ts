import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { switchToBackupMode } from "#test/harness/databases/backup-mode";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { OVN_IC_COMMAND, runOvnIc } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { waitUntil } from "#test/harness/wait";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { shareSandbox } from "#test/harness/zones/shared-sandbox";
import { selectRows, startTestSandbox, startTwoSyncedZones, startTwoZones } from "#test/harness/zones/zones";

test("wait returns immediately for a met condition and exits 4 naming an unmet one", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await nbctl("az1", "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", "gw1");
  await claimGatewayPorts(sandbox, "az1", "gw1");
  await settled();
  const there = await runOvnIc(
    sandbox,
    ...["wait", "--all", "--zone=az1", "--route", "10.0.2.0/24@az1/lr1", "--port", "ts1-az1", "--gone=az9"],
  );
  expect(there).toMatchObject({ status: 0, stderr: "" });
  expect(there.stdout).toMatch(
    /^Ready after \d+\.\d s:\n {2}zone az1: the controller and ovn-northd responded; 1 gateway not tested\n {2}zone az2: /,
  );
  const [json, late] = await Promise.all([
    expireWaits(/^wait: zone az2 is still registered/, () =>
      runOvnIc(sandbox, "wait", "--zone=az1", "--gone=az2", "--json"),
    ),
    expireWaits(/^wait: (no route|zone az2 is still registered|zone az9 is not registered)/, () =>
      runOvnIc(sandbox, "wait", "--zone=az9", "--gone=az2", "--route=10.9.9.0/24@az2"),
    ),
  ]);
  expect(parseJsonOutput(json.stdout)).toMatchObject({
    met: false,
    goals: [{ state: "reached" }, { name: "az2 gone", state: "missing" }],
  });
  expect(late.status).toBe(4);
  expect(late.stdout).toMatch(/^Not ready after \d+\.\d s\.\n$/);
  // Each condition is reported once.
  expect(late.stderr.trimEnd().split("\n").sort()).toEqual([
    "ovn-icctl wait: no route to 10.9.9.0/24 in zone az2",
    "ovn-icctl wait: zone az2 is still registered",
    "ovn-icctl wait: zone az9 is not registered",
  ]);
  expect(await runOvnIc(sandbox, "wait", "--any", "--zone=az9,az1")).toMatchObject({ status: 0 });
});

/** Starts `wait` without a time limit. */
function startWait(sandbox: Sandbox, ...words: string[]) {
  const [file = "", ...args] = [...OVN_IC_COMMAND, "wait", "--timeout=0", ...words];
  const child = spawn(file, args, {
    env: { ...process.env, ...sandbox.env },
    stdio: ["ignore", "ignore", "pipe"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  let stderr = "";
  child.stderr.on("data", (chunk) => {
    stderr += chunk;
  });
  return {
    ended: once(child, "exit"),
    waitForReport: (text: string) => waitUntil(() => stderr.includes(text), `wait reports "${text}"`),
  };
}

test("wait names a frozen ovn-northd and a silent gateway, and succeeds with one increment each", async () => {
  const { sandbox, sbctl } = await startTwoZones();
  const readSequenceNumbers = () =>
    Promise.all(
      (["az1.nb", "az2.nb"] as const).map(async (id) =>
        Number(await selectRows(sandbox, id, "NB_Global", "nb_cfg")),
      ),
    );
  const [first = 0, second = 0] = await readSequenceNumbers();
  await sbctl("az2", "create", "Chassis_Private", "name=gw2", `nb_cfg=${second}`);
  const northd = sandbox.processes.get("az1/northd");
  northd?.kill("SIGSTOP");
  onTestFinished(() => void northd?.kill("SIGCONT"));
  const zones = startWait(sandbox, "--all");
  await zones.waitForReport("ovn-northd of zone az1 is not responding");
  await zones.waitForReport("ovn-controller on gateway gw2 of zone az2 is not responding");
  northd?.kill("SIGCONT");
  await sbctl("az2", "set", "Chassis_Private", "gw2", `nb_cfg=${second + 1}`);
  expect(await zones.ended).toEqual([0, null]);
  expect(await readSequenceNumbers()).toEqual([first + 1, second + 1]);
});

test("wait exits 4 for a zone and for a route in NB while ovn-northd is stopped", async () => {
  const { sandbox } = await startTwoZones();
  await sandbox.processes.get("az1/northd")?.stop();
  const { status, stderr } = await expireWaits(
    [/^flows /, /^wait: .*(is stopped or paused|has not confirmed)/],
    () => runOvnIc(sandbox, "wait", "--any", "--zone=az1", "--route=10.0.2.0/24@az1"),
  );
  expect(stderr).toContain("ovn-northd of zone az1 is stopped or paused\n");
  expect(stderr).toContain("has a route to 10.0.2.0/24, but ovn-northd has not confirmed");
  expect(status).toBe(4);
});

test("wait reports a connection that may not increment nb_cfg, and does not succeed", async () => {
  const { sandbox } = await startTwoZones();
  await switchToBackupMode(sandbox.azs.get("az1")?.nb ?? "");
  const { status, stderr } = await expireWaits(/^wait: .*cannot increment nb_cfg/, () =>
    runOvnIc(sandbox, "wait", "--route=10.0.2.0/24@az1"),
  );
  expect(stderr).toMatch(/ovn-northd of zone az1 was not tested: NB: cannot increment nb_cfg: not allowed/);
  expect(status).toBe(1);
});

test("a zone that runs from cron is ready when no changes are pending", async () => {
  const { sandbox, az1, nbctl } = await startTwoZones();
  await az1.close();
  await nbctl("az1", "set", "NB_Global", ".", "external_ids:interconn-mode=cron");
  await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
  const waiting = startWait(sandbox, "--zone=az1");
  await waiting.waitForReport("zone az1 runs sync from cron, and has 1 pending change\n");
  await runOvnIc(sandbox, "sync", "--zone=az1");
  expect(await waiting.ended).toEqual([0, null]);
});

test("a transit router port is ready once its zone creates it, without a gateway in IC-SB", async () => {
  const sandbox = await startTwoSyncedZones({ schemas: writeNewestSchemas() });
  const wait = () => expireWaits(/^wait: .*ts1-az1/, () => runOvnIc(sandbox, "wait", "--port=ts1-az1"));
  expect(await wait()).toMatchObject({ status: 4 });
  await runOvnIc(sandbox, "sbctl", "set", "Port_Binding", "ts1-az1", "type=transit-router-port");
  expect(await wait()).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("transit router port ts1-az1"),
  });
});

test("wait reports a missing route and exits when it is learned", async () => {
  const sandbox = await startTwoSyncedZones();
  const waiting = runOvnIc(sandbox, "wait", "--route=172.16.0.0/16@az2/lr1", "--timeout=60");
  await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9"], "az2");
  expect(await waiting).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(
      /^Ready after .*\n {2}router lr1 of zone az2 has a route to 172\.16\.0\.0\/16\n$/,
    ),
  });
});

test("wait exits 5 for a filtered route and names the option", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.run(
    "ovn-nbctl",
    ["set", "Logical_Router", "lr1", "options:ic-route-deny-learn=10.0.0.0/8"],
    "az1",
  );
  await sandbox.run("ovn-nbctl", ["lr-route-del", "lr1"], "az1");
  const { status, stderr } = await runOvnIc(sandbox, "wait", "--route=10.0.2.0/24@az1", "--timeout=60");
  expect(status).toBe(5);
  expect(stderr).toContain(
    "10.0.2.0/24@az1 is blocked by the configuration: deny-list (Logical_Router lr1 ic-route-deny-learn=10.0.0.0/8)\n",
  );
});

test("wait exits 5 for a suppressed route and names the aggregate", async () => {
  const sandbox = await startTwoSyncedZones();
  const option = "options:ic-route-aggregate=10.0.2.0/23";
  await sandbox.run("ovn-nbctl", ["set", "Logical_Router", "lr1", option], "az2");
  await sandbox.run("ovn-ic-sbctl", ["--all", "destroy", "Route"]);
  await sandbox.run("ovn-nbctl", ["lr-route-del", "lr1"], "az1");
  expect(await runOvnIc(sandbox, "wait", "--route=10.0.2.0/24@az1", "--timeout=60")).toMatchObject({
    status: 5,
    stderr: expect.stringContaining(
      "is suppressed by aggregate 10.0.2.0/23; use --route 10.0.2.0/23@az1 instead\n",
    ),
  });
});

test("wait stops if the route becomes filtered later", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.run("ovn-nbctl", ["lr-route-del", "lr1"], "az1");
  const wait = (seconds: number) =>
    runOvnIc(sandbox, "wait", "--route=10.0.2.0/24@az1", `--timeout=${seconds}`);
  const waiting = wait(0);
  expect(await expireWaits(/^wait: no route/, () => wait(60))).toMatchObject({ status: 4 });
  // No event shows that the first diagnosis is over. If it is late, the test still passes, but covers no repetition.
  await delay(2000);
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-route-denylist=10.0.0.0/8"], "az1");
  expect(await waiting).toMatchObject({ status: 5, stderr: expect.stringContaining("ic-route-denylist") });
});

test("wait reports an unreadable database without a verdict", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.processes.get("ic-sb")?.stop();
  const result = await runOvnIc(sandbox, "wait", "--zone=az1", "--timeout=1.5");
  expect(result.status).toBe(1);
  expect(result.stderr).toMatch(/^ovn-icctl wait: OVN_IC_Southbound: .*\n/m);
  const soon = await runOvnIc(sandbox, "wait", "--zone=az1", "--timeout=0.3");
  expect(soon.stderr).toMatch(/^ovn-icctl wait: OVN_IC_Southbound: .*\n$/);
  const all = await runOvnIc(sandbox, "wait", "--all", "--timeout=0.5");
  expect(all).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^ovn-icctl wait: cannot list the zones: OVN_IC_South/),
  });
});

const getEmptyZone = shareSandbox({ azs: ["az1"], northd: false });

test.each<[what: string, args: string[], said: RegExp]>([
  ["nothing", [], /nothing to wait for: use --zone, --all/],
  ["a route without a zone", ["--route=10.0.0.0/8"], /--route 10\.0\.0\.0\/8: expected PREFIX@ZONE/],
  ["a route in an unknown zone", ["--route=10.0.0.0/8@az9"], /unknown zone "az9"\nhint: .*--az az9,nb=/],
  [
    "a route with an invalid prefix",
    ["--route=ten@az1"],
    /--route ten@az1: ten is not a valid prefix or IP address/,
  ],
  ["--except an unknown zone", ["--all", "--except=az9"], /unknown zone "az9"/],
  ["--except without --all", ["--except=az1"], /--except requires --all/],
])("%s: exits 1 with an error", async (_, args, output) => {
  const sandbox = await getEmptyZone();
  const result = await runOvnIc(sandbox, "wait", ...args);
  expect(result).toMatchObject({ status: 1, stdout: "" });
  expect(result.stderr).toMatch(output);
});

test("wait exits on success while its diagnosis is blocked on a hung server", async () => {
  const sandbox = await startTwoSyncedZones();
  const [nb, sb] = [sandbox.processes.get("az2/nb"), sandbox.processes.get("az1/sb")];
  for (const server of [nb, sb]) server?.kill("SIGSTOP");
  const [file = "", ...args] = [...OVN_IC_COMMAND, "wait", "--route=10.0.1.0/24@az2", "--timeout=600"];
  const env = { ...process.env, ...sandbox.env };
  const waiting = spawn(file, args, { env, stdio: ["ignore", "ignore", "pipe"] });
  onTestFinished(() => {
    waiting.kill("SIGKILL");
    sb?.kill("SIGCONT");
  });
  const ended = once(waiting, "exit");
  // This message appears once the diagnosis has started.
  await once(waiting.stderr, "data");
  nb?.kill("SIGCONT");
  expect(await ended).toEqual([0, null]);
});
