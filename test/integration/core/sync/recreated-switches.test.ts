// A transit switch that is deleted and created again under the same name, on real servers.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runProgram } from "#client/test/fixtures/index";
import { startProxy } from "#client/test/fixtures/proxy";
import { syncZone } from "#core/sync/pass/sync-zone";
import type { Sandbox } from "#sandbox/index";
import { waitForPortWrites } from "#test/harness/controllers";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { backUpOnline, backUpRemote, whileStopped } from "#test/harness/databases/reset";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import {
  attachToSwitch,
  createTestController,
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  setGateway,
  settle,
  startTwoSyncedZones,
  startTwoZones,
  syncOnce,
} from "#test/harness/zones/zones";

/** Deletes ts1 and adds it again. Only az2 processes the deletion. */
async function recreateSwitch(sandbox: Sandbox): Promise<void> {
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
  await syncOnce(sandbox, "az2");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await syncOnce(sandbox, "az2");
}

async function readState(sandbox: Sandbox) {
  const ports = await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name,external_ids");
  return {
    isWithdrawn: JSON.stringify(ports.find(([name]) => name === "ts1-az1")?.[1]).includes(
      "interconn-withdrawn",
    ),
    isRegistered: (await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port"))
      .flat()
      .includes("ts1-az1"),
    advertised: (await listAdvertisedRoutes(sandbox, "az1")).length,
    learned: (await listLearnedRoutes(sandbox, "az1")).length,
  };
}

const ATTACHED = { isWithdrawn: false, isRegistered: true, advertised: 1, learned: 1 };
const WITHDRAWN = { isWithdrawn: true, isRegistered: false, advertised: 0, learned: 0 };

test("a zone that has missed the deletion withdraws its port, until the mark is removed", async () => {
  const sandbox = await startTwoSyncedZones();
  await recreateSwitch(sandbox);
  const { notes } = await syncZone({ environment: sandbox.env, zone: "az1" });
  expect(notes).toMatchObject([{ reason: "port-withdrawn" }]);
  expect(await readState(sandbox)).toEqual(WITHDRAWN);
  const options = await sandbox.run("ovn-nbctl", ["get", "Logical_Switch_Port", "ts1-az1", "options"], "az1");
  expect(options).not.toContain("requested-tnl-key");
  expect(await syncOnce(sandbox, "az1")).toEqual([]);

  await sandbox.run(
    "ovn-nbctl",
    ["remove", "Logical_Switch_Port", "ts1-az1", "external_ids", "interconn-withdrawn"],
    "az1",
  );
  await syncOnce(sandbox, "az1");
  expect(await readState(sandbox)).toEqual({ ...ATTACHED, learned: 0 });
});

test("a restore of IC-NB withdraws nothing, and the next reuse of the name is still detected", async () => {
  const sandbox = await startTwoSyncedZones();
  await (await backUpOnline(sandbox, "nb"))();
  for (const zone of ["az1", "az2"]) await syncOnce(sandbox, zone);
  expect(await readState(sandbox)).toEqual(ATTACHED);
  await recreateSwitch(sandbox);
  await syncOnce(sandbox, "az1");
  expect(await readState(sandbox)).toEqual(WITHDRAWN);
});

test("a snapshot from before a restore of IC-NB undoes a deletion that the zone has missed", async () => {
  const sandbox = await startTwoSyncedZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  await (await backUpOnline(sandbox, "nb"))();
  for (const zone of ["az1", "az2"]) await syncZone({ environment: sandbox.env, zone, mode: "cron" });
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
  const { status, stdout, stderr } = await runOvnIc(sandbox, "snapshot", "restore", file, "--yes");
  expect(status, stdout + stderr).toBe(0);
  await syncOnce(sandbox, "az1");
  expect(await readState(sandbox)).toEqual(ATTACHED);
});

test("daemons keep their ports if the switch is replaced in one update, or during a reconnect", async () => {
  const { sandbox, az1, az2, settled } = await startTwoZones();
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1", "--", "ts-add", "ts1"]);
  await settled();
  expect(await readState(sandbox)).toEqual(ATTACHED);

  const readRecord = () => sandbox.run("ovn-nbctl", ["get", "Logical_Switch", "ts1", "external_ids"], "az1");
  const record = await readRecord();
  const operations = [
    { op: "delete", table: "Transit_Switch", where: [] },
    { op: "insert", table: "Transit_Switch", row: { name: "ts1" } },
  ];
  await whileStopped(sandbox, "nb", (file) =>
    runProgram("ovsdb-tool", ["transact", file, JSON.stringify(["OVN_IC_Northbound", ...operations])]),
  );
  await waitUntil(async () => (await readRecord()) !== record, "the new switch is recorded");
  await waitUntil(
    () => [az1, az2].every(({ state }) => state === "active"),
    "the controllers have reconnected",
  );
  await settled();
  expect(await readState(sandbox)).toEqual(ATTACHED);
});

test("a port that arrives while IC-NB is stalled does not count as a survivor", async () => {
  const sandbox = await startTwoSyncedZones();
  const proxy = await startProxy({ target: sandbox.icNb });
  onTestFinished(() => proxy.stop());
  const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
  const remotes = { nb, sb, icNb: proxy.remote, icSb: sandbox.icSb };
  const az1 = createTestController(sandbox, "az1", { remotes });
  az1.start();
  await settle(sandbox, az1);
  proxy.stall();
  await recreateSwitch(sandbox);
  // The new tenant's port has another MAC.
  await sandbox.run("ovn-nbctl", ["lrp-del", "lr1-ts1"], "az2");
  await attachToSwitch(sandbox, "az2", 3);
  await syncOnce(sandbox, "az2");
  await waitForPortWrites(az1);
  // A reload shows only the new switch, and not the deletion.
  proxy.cut();
  proxy.resume();
  await waitUntil(async () => (await readState(sandbox)).isWithdrawn, "the port is withdrawn");
  await settle(sandbox, az1);
  expect(await readState(sandbox)).toEqual(WITHDRAWN);
});

test("a restored port is withdrawn without being registered on the new switch first", async () => {
  const { sandbox, settled } = await startTwoZones();
  const restore = await backUpRemote(sandbox.azs.get("az1")?.nb ?? "");
  for (const command of ["ts-del", "ts-add"]) {
    await sandbox.run("ovn-ic-nbctl", [command, "ts1"]);
    await settled();
  }
  // With the port's binding in SB, the controller could register the port at once.
  await sandbox.processes.get("az1/northd")?.stop();
  await sandbox.run(
    "ovn-sbctl",
    [
      "--id=@dp",
      "create",
      "Datapath_Binding",
      "tunnel_key=99",
      "--",
      "create",
      "Port_Binding",
      "logical_port=ts1-az1",
      "datapath=@dp",
      "tunnel_key=1",
    ],
    "az1",
  );
  const readLog = () => readFileSync(getDatabaseFile(sandbox.icSb), "utf8");
  const before = readLog().length;
  await restore();
  await waitUntil(async () => (await readState(sandbox)).isWithdrawn, "the port is withdrawn");
  await sandbox.processes.get("az1/northd")?.start();
  await settled();
  expect(await readState(sandbox)).toEqual(WITHDRAWN);
  expect(readLog().slice(before)).not.toContain("ts1-az1");
});

test("a port that attach adds to the outdated copy of a cron zone is registered", async () => {
  const sandbox = await startTwoSyncedZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  const runJob = () => syncZone({ environment: sandbox.env, zone: "az1", mode: "cron", cronInterval: 60 });
  await runJob();
  await sandbox.run("ovn-nbctl", ["lsp-del", "ts1-az1", "--", "lrp-del", "lr1-ts1"], "az1");
  await recreateSwitch(sandbox);
  const options = ["--switch-port=ts1-az1", "--address=169.254.100.1/24", "--yes", "--force"];
  const { status, stdout, stderr } = await runOvnIc(sandbox, "attach", "az1/lr1", "ts1", ...options);
  expect(status, stdout + stderr).not.toBe(1);
  await runJob();
  expect(await readState(sandbox)).toEqual({ ...ATTACHED, learned: 0 });
});
