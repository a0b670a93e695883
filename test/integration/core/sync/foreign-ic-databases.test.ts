/** IC databases that lack the rows of a zone. Most zones here have not recorded them, as after OVN's controller. */
import { expect, test } from "vitest";
import { ZONE_LOCK } from "#core/model/index";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { isSbLockHeld } from "#test/harness/databases/locks";
import type { IcDatabase } from "#test/harness/databases/reset";
import { backUpDatabase, backUpOnline, resetDatabase } from "#test/harness/databases/reset";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  listLearnedRoutes,
  selectRows,
  settle,
  startTestSandbox,
  startTwoSyncedZones,
  syncOnce,
} from "#test/harness/zones/zones";
import { deadline } from "./liveness-instance.ts";

/** Removes the records of az1 and empties IC databases. Stops ovn-northd, so that only a controller can write. */
async function loseDatabases(sandbox: Sandbox, ...databases: IcDatabase[]): Promise<void> {
  await sandbox.run("ovn-nbctl", ["clear", "NB_Global", ".", "external_ids"], "az1");
  for (const zone of sandbox.azs.keys()) {
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
    await sandbox.processes.get(`${zone}/northd`)?.stop();
  }
  for (const database of databases) await resetDatabase(sandbox, database, false);
}

const listSwitches = async (sandbox: Sandbox) =>
  (await selectRows(sandbox, "az1.nb", "Logical_Switch", "name")).flat();

test("sync with empty IC databases names the remotes, writes nothing and exits with 1, until they are accepted", async () => {
  const sandbox = await startTwoSyncedZones();
  await loseDatabases(sandbox, "nb", "sb");
  const before = countTransactions(sandbox);
  for (const option of ["--once", "--cron=60", "--dry-run"]) {
    const { stderr, ...rest } = await runSyncCommand(sandbox, option);
    expect(rest).toEqual({ status: 1, stdout: "" });
    expect(stderr).toContain("missing transit switch ts1 of zone az1 (IC0211)");
    expect(stderr).toContain(`IC-NB: ${sandbox.icNb}, from ${sandbox.env.OVN_IC_CONFIG}\n`);
    expect(stderr).toContain("ovn-nbctl set NB_Global . external_ids:interconn-nb=accept");
  }
  expect(countTransactions(sandbox)).toEqual(before);

  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "external_ids:interconn-nb=accept"], "az1");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "other"]);
  await syncOnce(sandbox, "az1");
  expect(await listSwitches(sandbox)).toEqual(["ls1", "other"]);
  expect(await sandbox.run("ovn-nbctl", ["get", "NB_Global", ".", "external_ids"], "az1")).not.toContain(
    "accept",
  );
});

test("a daemon with empty IC databases holds no lock, writes nothing, and resumes after a restore", async () => {
  const sandbox = await startTwoSyncedZones();
  const restores = [backUpDatabase(sandbox, "nb"), backUpDatabase(sandbox, "sb")];
  await loseDatabases(sandbox, "nb", "sb");
  const before = countTransactions(sandbox);
  const daemon = createTestController(sandbox, "az1");
  daemon.start();
  await daemon.waitUntil(() => daemon.state === "standby" && daemon.blockedReason !== null, deadline());
  await daemon.connections.sb.client.sync();
  expect(daemon.checkReadiness()).toContain("IC0211");
  expect(await isSbLockHeld(sandbox.azs.get("az1")?.sb ?? "", ZONE_LOCK)).toBe(false);
  expect(countTransactions(sandbox)).toEqual(before);

  // IC-SB comes first, so the zone is listed while IC-NB is still empty.
  await restores[1]?.();
  await daemon.waitUntil(() => daemon.state !== "connecting" && daemon.view.zone !== null, deadline());
  expect(daemon.blockedReason).not.toBeNull();
  await restores[0]?.();
  await settle(sandbox, daemon);
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
});

test("a daemon that has refused the databases waits until every switch is recreated", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await syncOnce(sandbox, "az1");
  await attachToSwitch(sandbox, "az1", 1, "ts2");
  await loseDatabases(sandbox, "nb", "sb");
  const daemon = createTestController(sandbox, "az1");
  daemon.start();
  await daemon.waitUntil(() => daemon.blockedReason !== null, deadline());
  const arrival = daemon.waitUntil(() => daemon.view.icNb.Transit_Switch.size === 1, deadline());
  await Promise.all([arrival, sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"])]);
  expect(daemon.blockedReason).not.toBeNull();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await settle(sandbox, daemon);
  expect(await listSwitches(sandbox)).toEqual(["ls1", "ts1", "ts2"]);
});

test("a zone with only a transit router is protected too", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const sandbox = await startTestSandbox({ ovnRoot: ensureOvnRoot("sid") });
  await addRouter(sandbox, "az2", 2);
  await sandbox.run(
    "ovn-ic-nbctl",
    joinCtlCommands("tr-add tr1", "trp-add tr1 trp2 aa:aa:aa:00:00:02 10.99.0.1/24 chassis=gw2"),
  );
  for (const zone of ["az2", "az1"]) await syncOnce(sandbox, zone);
  await sandbox.run("ovn-nbctl", ["lrp-add", "tr1", "own", "aa:aa:aa:00:00:01", "10.98.0.1/24"], "az1");
  await loseDatabases(sandbox, "nb", "sb");
  expect(await runSyncCommand(sandbox)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("missing transit router tr1"),
  });
});

test.each(["with", "without"])(
  "a zone %s a record refuses an empty or foreign IC-NB although it has an unused switch",
  async (record) => {
    const sandbox = await startTwoSyncedZones();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "unused"]);
    await syncOnce(sandbox, "az1");
    if (record === "with") await resetDatabase(sandbox, "nb");
    else await loseDatabases(sandbox, "nb", "sb");
    for (const command of ["init", "ts-add other", "ts-add unused"]) {
      await sandbox.run("ovn-ic-nbctl", joinCtlCommands(command));
      expect(await runSyncCommand(sandbox), command).toMatchObject({
        status: 1,
        stderr: expect.stringContaining("transit switch ts1"),
      });
    }
    expect(await listSwitches(sandbox)).toEqual(["ls1", "ts1", "unused"]);
  },
);

test("a job keeps a missing switch and router that have only ports of another zone", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const sandbox = await startTwoSyncedZones({ ovnRoot: ensureOvnRoot("sid") });
  const restore = await backUpOnline(sandbox, "nb");
  await sandbox.run(
    "ovn-ic-nbctl",
    joinCtlCommands(
      "ts-add ts2",
      "tr-add tr1",
      "trp-add tr1 trp2 aa:aa:aa:00:00:02 10.99.0.1/24 chassis=gw2",
    ),
  );
  await syncOnce(sandbox, "az2");
  await attachToSwitch(sandbox, "az2", 2, "ts2");
  for (const zone of ["az2", "az1"]) await syncOnce(sandbox, zone);
  await restore();
  const stderr = expect.stringContaining("lacks this zone's transit switch ts2 and transit router tr1");
  for (const option of ["--dry-run", "--cron=60"])
    expect(await runSyncCommand(sandbox, option)).toMatchObject({ status: 1, stderr });
  expect(await listSwitches(sandbox)).toEqual(["ls1", "ts1", "ts2"]);
  expect(await selectRows(sandbox, "az1.nb", "Logical_Router", "name")).toEqual([["lr1"], ["tr1"]]);
});

test("the last switch of a registered zone is deleted, and the dry run prints IC0211", async () => {
  const sandbox = await startTwoSyncedZones();
  await loseDatabases(sandbox);
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
  expect(await runSyncCommand(sandbox, "--dry-run")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("IC0211"),
  });
  await syncOnce(sandbox, "az1");
  expect(await listSwitches(sandbox)).toEqual(["ls1"]);
});

test("with only an empty IC-SB, the dry run reports the lost route, and sync registers the zone", async () => {
  const sandbox = await startTwoSyncedZones();
  await loseDatabases(sandbox, "sb");
  expect(await runSyncCommand(sandbox, "--dry-run")).toEqual({
    status: 2,
    stdout: expect.stringContaining("az1 loses 1 route via ts1: 10.0.2.0/24"),
    stderr: expect.stringContaining("IC0211"),
  });
  await syncOnce(sandbox, "az1");
  expect(await selectRows(sandbox, "ic.sb", "Availability_Zone", "name")).toEqual([["az1"]]);
});
