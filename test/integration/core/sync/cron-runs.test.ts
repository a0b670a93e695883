// Tests the record of a cron job's runs, and a run that finds the zone lock taken.
import type { ChildProcess } from "node:child_process";
import { expect, onTestFinished, test, vi } from "vitest";
import { SB_CHALLENGE_LOCKS, STANDBY_CHALLENGE_LOCKS } from "#core/model/liveness/liveness-protocol";
import { availabilityZoneReconciler } from "#core/sync/reconcilers/availability-zone/availability-zone";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import type { Sandbox } from "#sandbox/index";
import { isSbLockHeld } from "#test/harness/databases/locks";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { runSyncCommand, startSyncCommand } from "#test/harness/programs/sync-command";
import { waitUntil } from "#test/harness/wait";
import { createTestController, startTwoSyncedZones } from "#test/harness/zones/zones";
import { getRemotes, startInstance, startZone } from "./liveness-instance.ts";

const setGlobal = (sandbox: Sandbox, setting: string) =>
  sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", setting], "az1");

const sumTransactions = (sandbox: Sandbox) =>
  Object.values(countTransactions(sandbox)).reduce((sum, value) => sum + value);

async function readRecord(sandbox: Sandbox, name: string): Promise<string> {
  const args = ["--if-exists", "get", "NB_Global", ".", `external_ids:interconn-cron-${name}`];
  return (await sandbox.run("ovn-nbctl", args, "az1")).trim().replaceAll('"', "");
}

/** Starts `sync` in the background, and waits until it holds a lock in SB. */
async function startInBackground(sandbox: Sandbox, args: string[], lock: string): Promise<ChildProcess> {
  const child = startSyncCommand(sandbox, args);
  onTestFinished(() => void child.kill("SIGKILL"));
  await waitUntil(() => isSbLockHeld(sandbox.azs.get("az1")?.sb ?? "", lock), `sync holds ${lock}`);
  return child;
}

/** A run with these options holds the zone lock until it is killed, and records no problem. */
const ENDLESS_RUN = ["--timeout=0", "--ic-nb-db=unix:/nonexistent"];

test.each([
  ["23.03.1", "300", 0],
  ["24.09.3", "300", 0],
  ["25.03.0", "", 1],
])(
  "with ovn-northd %s, the resolution is %j and a second run writes %i times",
  async (version, resolution, writes) => {
    const sandbox = await startZone();
    await setGlobal(sandbox, `options:northd_internal_version=${version}-20.27.0-70.6`);
    expect(await runSyncCommand(sandbox, "--cron=60", "--quiet")).toEqual({
      status: 0,
      stdout: "",
      stderr: "",
    });
    const first = await readRecord(sandbox, "last-run");
    expect(Date.parse(first)).not.toBeNaN();
    expect(await readRecord(sandbox, "resolution")).toBe(resolution);

    const before = sumTransactions(sandbox);
    const { stdout } = await runSyncCommand(sandbox, "--cron=60", "--json");
    expect(parseJsonOutput(stdout)).toMatchObject({ status: "in-sync", transactions: 0, updated: 0 });
    expect(sumTransactions(sandbox) - before).toBe(writes);
    expect((await readRecord(sandbox, "last-run")) !== first).toBe(writes > 0);
  },
);

test("a dry run, a manual run and a failed run leave the record, and a daemon removes it", async () => {
  const sandbox = await startZone();
  await runSyncCommand(sandbox, "--cron=60");
  const old = "2020-01-01T00:00:00Z";
  await setGlobal(sandbox, `external_ids:interconn-cron-last-run="${old}"`);
  for (const option of ["--dry-run", "--once"])
    expect(await runSyncCommand(sandbox, option)).toMatchObject({ stdout: "az1: in sync, no changes\n" });
  await setGlobal(sandbox, 'name=""');
  expect(await runSyncCommand(sandbox, "--cron=60")).toMatchObject({ status: 1 });
  expect(await readRecord(sandbox, "last-run")).toBe(old);

  await setGlobal(sandbox, "name=az1");
  await (await startInstance(sandbox)).waitUntilSettled();
  expect(await sandbox.run("ovn-nbctl", ["get", "NB_Global", ".", "external_ids"], "az1")).not.toContain(
    "cron",
  );
});

test.each([
  ["daemon", ["--watch"]],
  ["run", ENDLESS_RUN],
])(
  "--quiet is silent while another %s holds the lock, and reports it once it is frozen",
  async (_, args) => {
    const sandbox = await startZone();
    const holder = await startInBackground(sandbox, args, SB_CHALLENGE_LOCKS.request);
    expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 3, stdout: "", stderr: "" });
    holder.kill("SIGSTOP");
    expect(await runSyncCommand(sandbox, "--quiet", "--timeout=15")).toEqual({
      status: 1,
      stdout: "",
      stderr: expect.stringContaining(
        "the controller that holds the zone lock has not responded for 5 seconds",
      ),
    });
  },
  60_000,
);

test("--quiet prints the problem that the lock holder has recorded, but not that of an earlier holder", async () => {
  const sandbox = await startZone();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const remotes = { ...getRemotes(sandbox), icSb: "unix:/nonexistent" };
  const holder = await startInstance(sandbox, { remotes });
  await holder.runChecks(8);
  expect(await runSyncCommand(sandbox, "--cron=60", "--quiet")).toEqual({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("is not working: cannot connect to IC-SB: unix:/nonexistent"),
  });

  await holder.controller.close();
  const successor = await startInstance(sandbox, { mode: "once" });
  await successor.waitUntilSettled();
  expect(successor.readStatus().problem).not.toBeNull();
  expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 3, stdout: "", stderr: "" });
});

test("--quiet reports a standby that was granted the lock while it was frozen", async () => {
  const sandbox = await startZone();
  const active = await startInstance(sandbox);
  await active.waitUntilSettled();
  (await startInBackground(sandbox, ["--watch"], STANDBY_CHALLENGE_LOCKS.request)).kill("SIGSTOP");
  expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 3, stdout: "", stderr: "" });
  await active.controller.close();
  expect(await runSyncCommand(sandbox, "--quiet", "--timeout=15")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("a controller that holds or waits for the zone lock has not responded"),
  });
});

test("--quiet is silent while OVN's controller, which cannot be challenged, holds the lock", async () => {
  const sandbox = await startZone();
  await sandbox.startController("az1", "c");
  await waitUntil(() => isSbLockHeld(sandbox.azs.get("az1")?.sb ?? "", "ovn_ic"), "ovn-ic holds the lock");
  expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 3, stdout: "", stderr: "" });
});

test("a run does not converge while another zone holds the IC-SB lock and allocates no tunnel key", async () => {
  const sandbox = await startTwoSyncedZones();
  const holder = createTestController(sandbox, "az2", {
    rules: { ...CONTROLLER_RULES, reconcilers: [availabilityZoneReconciler] },
  });
  holder.start();
  await waitUntil(() => holder.settled && holder.holdsIcLock, "az2 holds the IC-SB lock");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts9"]);
  expect(
    await expireWaits(/^bindings: .*tunnel key/, () => runSyncCommand(sandbox, "--cron=60", "--quiet")),
  ).toMatchObject({
    status: 4,
    stderr: expect.stringContaining("has not allocated a tunnel key for transit switch ts9"),
  });
  expect(await readRecord(sandbox, "last-run")).toBe("");

  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts10"]);
  const run = runSyncCommand(sandbox, "--cron=60", "--quiet");
  await waitUntil(
    async () => (await sandbox.run("ovn-nbctl", ["ls-list"], "az1")).includes("ts10"),
    "the run creates ts10",
  );
  await holder.close();
  expect(await run).toEqual({ status: 0, stdout: "", stderr: "" });
  const key = ["get", "Logical_Switch", "ts10", "other_config:requested-tnl-key"];
  expect(await sandbox.run("ovn-nbctl", key, "az1")).toMatch(/\d/);
});
