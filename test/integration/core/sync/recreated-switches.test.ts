// A transit switch that is deleted and created again under the same name, on real servers.
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProgram } from "#client/test/fixtures/index";
import { syncZone } from "#core/sync/pass/sync-zone";
import type { Sandbox } from "#sandbox/index";
import { backUpOnline, whileStopped } from "#test/harness/databases/reset";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import {
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  setGateway,
  startTwoSyncedZones,
  startTwoZones,
  syncOnce,
} from "#test/harness/zones/zones";

const recreateSwitch = (sandbox: Sandbox) =>
  sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1", "--", "ts-add", "ts1"]);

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
  expect(await readState(sandbox)).toEqual(ATTACHED);
});

test("a restore of IC-NB withdraws nothing, and the next reuse of the name is still detected", async () => {
  const sandbox = await startTwoSyncedZones();
  await (await backUpOnline(sandbox, "nb"))();
  await syncOnce(sandbox, "az1");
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

test("a daemon keeps its port if one update replaces the switch, but not if a reconnect hides the order", async () => {
  const { sandbox, az1, az2, settled } = await startTwoZones();
  await recreateSwitch(sandbox);
  await settled();
  expect(await readState(sandbox)).toEqual(ATTACHED);

  const operations = [
    { op: "delete", table: "Transit_Switch", where: [] },
    { op: "insert", table: "Transit_Switch", row: { name: "ts1" } },
  ];
  await whileStopped(sandbox, "nb", (file) =>
    runProgram("ovsdb-tool", ["transact", file, JSON.stringify(["OVN_IC_Northbound", ...operations])]),
  );
  await waitUntil(async () => (await readState(sandbox)).isWithdrawn, "the port is withdrawn");
  await waitUntil(
    () => [az1, az2].every(({ state }) => state === "active"),
    "the controllers have reconnected",
  );
  await settled();
  expect(await readState(sandbox)).toEqual(WITHDRAWN);
});
