// Tests how the commands report a zone without a running controller.
import { join } from "node:path";
import { expect, test } from "vitest";
import { expireWaits } from "#test/harness/expiring-waits";
import { startMonitor } from "#test/harness/icctl/monitor";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

const OLD_RUN = 'external_ids:interconn-cron-last-run="2020-01-01T00:00:00Z"';

test("status, doctor and wait report a killed ovn-ic, and a snapshot records it", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const controller = await sandbox.startController("az1", "c");
  const check = ["doctor", "--check=IC0215"];
  expect(await runOvnIc(sandbox, ...check)).toMatchObject({
    status: 0,
    stdout: "No errors or warnings.\n\nNot tested: 2 components, the underlay (use -v).\n",
  });
  expect(await runOvnIc(sandbox, "wait", "--all")).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(
      /^ovn-icctl wait: warning: the controller of zone az1 holds the zone lock, but /,
    ),
  });
  const { stdout } = await runOvnIc(sandbox, "status", "-v");
  expect(stdout).toMatch(/^ +controller +healthy +running$/m);
  expect(stdout).toMatch(/^az1 +OVN's ovn-ic [\d.]+( +\d+\.\d+\.\d+){3}$/m);

  controller.kill("SIGKILL");
  await waitUntil(async () => (await runOvnIc(sandbox, ...check)).status === 2, "the lock is free");
  const text = "the controller (ovn-ic) of zone az1 is stopped or paused";
  const reported = { status: 2, stdout: expect.stringContaining(text) };
  expect(await runOvnIc(sandbox, ...check)).toMatchObject(reported);
  expect(await runOvnIc(sandbox, "status", "-v")).toMatchObject(reported);
  expect(
    await expireWaits(/^wait: the controller of zone az1 is stopped or paused/, () =>
      runOvnIc(sandbox, "wait", "--all"),
    ),
  ).toMatchObject({
    status: 4,
    stderr: "ovn-icctl wait: the controller of zone az1 is stopped or paused\n",
  });
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect(await runOvnIc(sandbox, ...check, "--from", file)).toMatchObject(reported);
});

test("a stopped controller of this project is reported until it is muted, and is unknown without its SB", async () => {
  const { sandbox, az2 } = await startTwoZones();
  await az2.close();
  const readStages = async () =>
    (await runOvnIc(sandbox, "status", "-v")).stdout.match(/(?<= controller +)(healthy|FAILED).*/g);
  expect(await readStages()).toEqual([
    expect.stringMatching(/^healthy +running$/),
    expect.stringMatching(/^FAILED +the controller \(ovn-ic\) of zone az2 is stopped or paused$/),
  ]);
  await runOvnIc(sandbox, "doctor", "mute", "controller-not-running=az2");
  expect((await readStages())?.[1]).toMatch(/^healthy +stopped or paused \(muted\)$/);

  const { OVN_IC_NB_DB, OVN_IC_SB_DB } = sandbox.env;
  const env = { OVN_IC_NB_DB, OVN_IC_SB_DB, OVN_RUNDIR: createTempDirectory(), HOME: "/nonexistent" };
  expect(await runProgram([...OVN_IC_COMMAND, "wait", "--zone=az1", "--timeout=0"], env)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("cannot check zone az1: its SB is not configured"),
  });
});

test("the sync command that doctor suggests for a cron job finds the zone in the config file", async () => {
  const { sandbox, az2 } = await startTwoZones();
  await az2.close();
  const diagnose = () => runOvnIc(sandbox, "doctor", "--check=IC0215");
  const [, suggested = ""] = /^ +# ovn-icctl (sync .*?) +#/m.exec((await diagnose()).stdout) ?? [];
  expect(await runOvnIc(sandbox, ...suggested.split(" "))).toMatchObject({ status: 0 });
  expect(await diagnose()).toMatchObject({ status: 0 });
});

test("a cron zone is healthy after a probe, and a change that waits for its next run is only a warning", async () => {
  const { sandbox, az1, nbctl } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  await az1.close();
  expect(await runSyncCommand(sandbox, "--once", "--cron")).toMatchObject({ status: 0 });
  const readZone = async (...args: string[]) =>
    parseJsonOutput((await runOvnIc(sandbox, "status", "--zone=az1", "--json", ...args)).stdout);
  const northd = { state: "working" };
  expect(await readZone("--probe")).toMatchObject({
    zones: [{ liveness: { activeController: "cron", northd } }],
  });
  const withStep = (step: object) => ({
    zones: [{ steps: expect.arrayContaining([expect.objectContaining(step)]) }],
  });
  expect(await readZone()).toMatchObject(
    withStep({
      state: "healthy",
      text: expect.stringMatching(/^runs from cron .*; last successful run .* ago/),
    }),
  );
  await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
  expect(await readZone()).not.toMatchObject(withStep({ state: "failed", code: "IC0206" }));
  expect(await runOvnIc(sandbox, "doctor", "--check=IC0206")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("warning IC0206"),
  });
  for (const option of ["--watch", "--from=file"])
    expect(await runOvnIc(sandbox, "status", "--probe", option)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("--probe cannot be used with"),
    });
});

test("attach succeeds in a cron zone, and status and monitor report the change once the job is overdue", async () => {
  const { sandbox, az1, nbctl } = await startTwoZones();
  await az1.close();
  await runSyncCommand(sandbox, "--cron=600");
  await nbctl("az1", ..."lr-add lr9 -- lrp-add lr9 lr9-ls 0a:00:00:00:09:01 10.0.9.1/24".split(" "));
  const monitor = await startMonitor(sandbox.env, "--timeout=3", "--interval=1");
  expect(await runOvnIc(sandbox, "attach", "az1/lr9", "ts1", "--yes")).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("Applied, and waiting for the next sync from cron"),
  });
  expect(await runOvnIc(sandbox, "doctor", "--check=IC0206", "--fail-on=warning")).toMatchObject({
    status: 2,
    stdout: expect.stringContaining("; waiting for the next sync from cron"),
  });
  await nbctl("az1", "set", "NB_Global", ".", OLD_RUN);
  expect(await runOvnIc(sandbox, "status")).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^az1 +FAILED .*; the sync from cron is overdue/m),
  });
  await waitUntil(() => monitor.readLog().includes("the sync from cron is overdue"), "the change is overdue");
  await expectEventually(async () => Object.keys(await monitor.read("ovn_ic_overdue_changes")), ["az1"]);
  expect((await monitor.read("ovn_ic_cron_last_run_age_seconds")).az1).toBeGreaterThan(86_400);
  await runSyncCommand(sandbox, "--cron=600");
  await waitUntil(() => monitor.readLog().includes("repaired: IC0206"), "the error ends");
});

test("an overdue job degrades an idle zone, also in a snapshot, and stops wait and attach", async () => {
  const { sandbox, az1, nbctl } = await startTwoZones();
  await az1.close();
  await nbctl("az1", ..."lr-add lr9 -- lrp-add lr9 lr9-ls 0a:00:00:00:09:01 10.0.9.1/24".split(" "));
  await runSyncCommand(sandbox, "--cron=600");
  await nbctl("az1", "set", "NB_Global", ".", OLD_RUN);
  const file = join(createTempDirectory(), "snapshot");
  await runOvnIc(sandbox, "snapshot", "save", file);
  const overdue = {
    steps: expect.arrayContaining([expect.objectContaining({ state: "degraded", reason: "sync-overdue" })]),
    liveness: { cronJob: { state: "overdue", intervalSeconds: 600, lastRun: "2020-01-01T00:00:00Z" } },
  };
  const readStatus = async (...args: string[]) =>
    parseJsonOutput((await runOvnIc(sandbox, "status", "--zone=az1", "--json", ...args)).stdout);
  expect(await readStatus()).toMatchObject({ zones: [overdue] });
  const saved = await readStatus(`--from=${file}`);
  expect(saved).toMatchObject({ zones: [overdue] });

  expect(
    await expireWaits(/^wait: .* is overdue/, () => runOvnIc(sandbox, "wait", "--zone=az1")),
  ).toMatchObject({
    status: 4,
    stderr: expect.stringContaining("the sync from cron in zone az1 is overdue"),
  });
  expect(await runOvnIc(sandbox, "attach", "az1/lr9", "ts1", "--yes")).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/and is overdue; last successful run \d+ days ago.*--allow IC0221/s),
  });
  // The age in a snapshot does not grow.
  expect(await readStatus(`--from=${file}`)).toEqual(saved);
});

test("the record of a job is ignored once OVN's controller has replaced it", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  await runSyncCommand(sandbox, "--cron=60");
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", OLD_RUN], "az1");
  const diagnose = async () => (await runOvnIc(sandbox, "doctor", "--check=IC0221")).stdout;
  expect(await diagnose()).toContain("warning IC0221");
  await sandbox.startController("az1", "c");
  await waitUntil(async () => (await diagnose()).startsWith("No errors or warnings."), "the finding ends");
});
