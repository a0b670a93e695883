/** Single runs after IC-SB has lost rows. */
import { expect, it } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { CronTestbed } from "#test/harness/cron/cron-testbed";
import { backUpDatabase, backUpOnline, resetDatabase, whileStopped } from "#test/harness/databases/reset";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { listLearnedRoutes, selectRows, startTwoSyncedZones, syncOnce } from "#test/harness/zones/zones";

it("sync keeps the rows that a recreated IC-SB lacks, and ends the period when they are back", async () => {
  const sandbox = await startTwoSyncedZones();
  await resetDatabase(sandbox, "sb", false);
  const stderr = expect.stringMatching(/IC-SB was recreated: keeping 3 rows until \d{4}-.*: Chassis gw2, /);
  expect(await runSyncCommand(sandbox, "--cron=60", "--quiet")).toEqual({ status: 0, stdout: "", stderr });
  expect(await runSyncCommand(sandbox, "--dry-run")).toMatchObject({ status: 0, stderr });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);

  await syncOnce(sandbox, "az2");
  expect(await runSyncCommand(sandbox, "--cron=60", "--quiet")).toEqual({
    status: 0,
    stdout: "",
    stderr: "",
  });
  const externalIds = await selectRows(sandbox, "az1.nb", "NB_Global", "external_ids");
  expect(JSON.stringify(externalIds)).not.toContain("interconn-sb-grace");
});

it("sync --quiet names the rows that it deletes at the end of the grace period, once", async () => {
  const testbed = await CronTestbed.start();
  const { sandbox } = testbed;
  await resetDatabase(sandbox, "sb", false);
  // The command uses the system clock, so the period must start in the past.
  testbed.advanceClock(-3600);
  await testbed.run("az1");
  const run = () => runSyncCommand(sandbox, "--cron=60", "--quiet");
  const stderr = expect.stringMatching(
    /^.*grace period of IC-SB has ended: deleting 3 rows .*Chassis gw2, .*\n$/,
  );
  expect(await run()).toEqual({ status: 0, stdout: "", stderr });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
  expect(await run()).toEqual({ status: 0, stdout: "", stderr: "" });
});

it("a restart of IC-SB does not delay a withdrawal that a job has not seen yet", async () => {
  const testbed = await CronTestbed.start();
  await testbed.addRoute("az2");
  for (const zone of ["az2", "az1"] as const) await testbed.run(zone);
  for (const prefix of testbed.routes.az2) await testbed.removeRoute("az2", prefix);
  await testbed.run("az2");
  await whileStopped(testbed.sandbox, "sb");
  await testbed.run("az1");
  await testbed.expectConverged("after the withdrawal");
});

it("a job keeps a route that an online restore of IC-SB has lost, and a dry run agrees", async () => {
  const testbed = await CronTestbed.start();
  const { sandbox } = testbed;
  const restore = await backUpOnline(sandbox, "sb");
  await testbed.addRoute("az2");
  for (const zone of ["az2", "az1"] as const) await testbed.run(zone);
  await restore();
  const stderr = expect.stringContaining("IC-SB was recreated: keeping 1 row for 600 seconds from the next");
  const stdout = expect.stringContaining("0 to delete");
  expect(await runSyncCommand(sandbox, "--dry-run")).toMatchObject({ stdout, stderr });
  const counts: number[] = [];
  for (const seconds of [0, 599, 1]) {
    testbed.advanceClock(seconds);
    await testbed.run("az1");
    counts.push((await listLearnedRoutes(sandbox, "az1")).length);
  }
  expect(counts).toEqual([2, 2, 1]);
});

it("a job deletes a route that a copied file of IC-SB lacks, and learns it after the other zone has run", async () => {
  const testbed = await CronTestbed.start();
  const { sandbox } = testbed;
  const restore = backUpDatabase(sandbox, "sb");
  await testbed.addRoute("az2");
  for (const zone of ["az2", "az1"] as const) await testbed.run(zone);
  await restore();
  await testbed.run("az1");
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  for (const zone of ["az2", "az1"] as const) await testbed.run(zone);
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(2);
});

it.each(["cron", "daemon"] as const)(
  "a %s zone keeps the rows of an hourly job for two hours after IC-SB is recreated",
  async (mode) => {
    const testbed = await CronTestbed.start();
    const { sandbox } = testbed;
    const runPeer = () => testbed.run("az1", mode === "cron" ? {} : { mode, cronInterval: undefined });
    await testbed.run("az2", { cronInterval: 3600 });
    await runPeer();
    await resetDatabase(sandbox, "sb", false);
    const counts: number[] = [];
    for (const seconds of [0, 7199, 1]) {
      testbed.advanceClock(seconds);
      await runPeer();
      counts.push((await listLearnedRoutes(sandbox, "az1")).length);
    }
    expect(counts).toEqual([1, 1, 0]);
  },
);

it("a daemon that replaces a job withdraws the job's request for a grace period", async () => {
  const testbed = await CronTestbed.start();
  const readIds = async () =>
    JSON.stringify(await selectRows(testbed.sandbox, "az1.nb", "NB_Global", "external_ids"));
  await testbed.run("az1");
  expect(await readIds()).toContain("interconn-peer-grace-seconds");
  await testbed.run("az2", { mode: "daemon", cronInterval: undefined });
  await testbed.run("az1");
  expect(await readIds()).not.toContain("interconn-peer-grace-seconds");
});

it("a job gives an IC-SB without a global row an identity, so that a daemon detects a reset", async () => {
  const testbed = await CronTestbed.start();
  const { sandbox } = testbed;
  const daemon = { mode: "daemon", cronInterval: undefined } as const;
  await sandbox.run("ovn-ic-sbctl", ["--all", "destroy", "IC_SB_Global"]);
  for (const zone of ["az1", "az2"])
    await sandbox.run("ovn-nbctl", ["remove", "NB_Global", ".", "external_ids", "interconn-sb"], zone);
  await testbed.run("az2");
  await testbed.run("az1", daemon);
  await resetDatabase(sandbox, "sb", false);
  await testbed.run("az1", daemon);
  expect(testbed.listWrongDeletions()).toEqual([]);
});

it("a new switch and a new port do not take the tunnel keys that a recreated IC-SB has lost", async () => {
  const testbed = await CronTestbed.start();
  const { sandbox } = testbed;
  await testbed.addPort("az2");
  for (const zone of ["az2", "az1"] as const) await testbed.run(zone);
  const readKeys = async () => [
    ...(await selectRows(sandbox, "az1.nb", "Logical_Switch", "name,other_config")),
    ...(await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name,options")),
  ];
  const before = await readKeys();
  await resetDatabase(sandbox, "sb", false);
  // The controller plans the switches in no particular order, so one new switch could come last by chance.
  await sandbox.run(
    "ovn-ic-nbctl",
    joinCtlCommands(...Array.from({ length: 20 }, (_, i) => `ts-add new${i}`)),
  );
  await testbed.addPort("az1");
  const { stdout } = await runSyncCommand(sandbox, "--dry-run", "--verbose");
  expect(stdout).not.toMatch(/~ Logical_Switch ts/);
  for (const zone of ["az1", "az2", "az1"] as const) await testbed.run(zone);
  expect(await readKeys()).toEqual(expect.arrayContaining(before));
  await testbed.expectConverged("after both zones have run");
});
