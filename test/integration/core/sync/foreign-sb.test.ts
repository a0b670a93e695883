/** An NB and an SB of different zones, and the matching pairs that resemble them. */
import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { syncZone } from "#core/index";
import { ZONE_LOCK } from "#core/model/index";
import { STANDBY_CHALLENGE_LOCKS } from "#core/model/liveness/liveness-protocol";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { isSbLockHeld } from "#test/harness/databases/locks";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { createTestController, settle, startTwoSyncedZones } from "#test/harness/zones/zones";
import { deadline, getRemotes } from "./liveness-instance.ts";

/** Starts two zones and stops ovn-northd, so that only a controller can write. */
async function startWithoutNorthd(): Promise<Sandbox> {
  const sandbox = await startTwoSyncedZones();
  for (const zone of ["az1", "az2"]) {
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
    await sandbox.processes.get(`${zone}/northd`)?.stop();
  }
  return sandbox;
}

const runInAz1 = (sandbox: Sandbox, database: "nb" | "sb", ...commands: string[]) =>
  sandbox.run(`ovn-${database}ctl`, joinCtlCommands(...commands), "az1");

test("sync with the SB of another zone names both remotes, writes nothing and exits with 1", async () => {
  const sandbox = await startWithoutNorthd();
  const [nb, sb] = [getRemotes(sandbox).nb, sandbox.azs.get("az2")?.sb];
  const before = countTransactions(sandbox);
  for (const option of ["--once", "--cron=60", "--dry-run"]) {
    const { stderr, ...rest } = await runSyncCommand(sandbox, `--ovnsb-db=${sb}`, option);
    expect(rest).toEqual({ status: 1, stdout: "" });
    expect(stderr.match(/^\S.*/gm)).toEqual([
      expect.stringContaining(`NB (${nb}) and SB (${sb}) belong to different zones`),
      "hint: check the remotes:",
    ]);
  }
  await expect(syncZone({ environment: sandbox.env, remotes: { nb, sb } })).rejects.toMatchObject({
    code: "invalid-config",
  });
  expect(countTransactions(sandbox)).toEqual(before);
});

test.each([
  ["sb", "az1", "az2"],
  ["nb", "az2", "az1"],
] as const)(
  "a daemon holds no lock and writes nothing while its %s is that of another zone, and then resumes",
  async (database, ownZone, otherZone) => {
    const sandbox = await startWithoutNorthd();
    const [socket, foreignSb] = [join(sandbox.dir, "link.sock"), sandbox.azs.get("az2")?.sb ?? ""];
    const linkTo = (zone: string) => {
      rmSync(socket, { force: true });
      symlinkSync(sandbox.azs.get(zone)?.[database].replace("unix:", "") ?? "", socket);
    };
    linkTo(otherZone);
    const before = countTransactions(sandbox);
    const remotes = { ...getRemotes(sandbox), sb: foreignSb, [database]: `unix:${socket}` };
    const daemon = createTestController(sandbox, "az1", { remotes });
    const switchTo = (zone: string) => {
      linkTo(zone);
      daemon.connections[database].client.session.forceReconnect("the socket has changed");
    };
    const expectRefusal = async () => {
      await daemon.waitUntil(() => daemon.state === "standby" && daemon.blockedReason !== null, deadline());
      expect(daemon.checkReadiness()).toContain("belong to different zones");
      expect(daemon.holdsIcLock).toBe(false);
      await daemon.connections.sb.client.sync();
      for (const lock of [ZONE_LOCK, STANDBY_CHALLENGE_LOCKS.request])
        expect(await isSbLockHeld(foreignSb, lock)).toBe(false);
    };
    daemon.start();
    await expectRefusal();
    daemon.pause();
    daemon.resume();
    await expectRefusal();
    expect(countTransactions(sandbox)).toEqual(before);

    switchTo(ownZone);
    await settle(sandbox, daemon);
    expect([daemon.status.zone, daemon.checkReadiness()]).toEqual([ownZone, null]);

    const resumed = countTransactions(sandbox);
    switchTo(otherZone);
    await expectRefusal();
    expect(countTransactions(sandbox)).toEqual(resumed);
  },
);

/** Gives all switches and routers new UUIDs, as the restore of a logical backup does. */
const restoreNb = (sandbox: Sandbox) =>
  runInAz1(sandbox, "nb", "lr-del lr1", "ls-del ls1", "ls-del ts1", "lr-add lr1", "ls-add ls1");

const clearSb = (sandbox: Sandbox, ...tables: string[]) =>
  runInAz1(sandbox, "sb", ...tables.map((table) => `--all destroy ${table}`));

const DATAPATH_TABLES = [
  "Logical_Flow",
  "Multicast_Group",
  "IP_Multicast",
  "Port_Binding",
  "Datapath_Binding",
];

const MATCHING_PAIRS: Record<string, (sandbox: Sandbox) => Promise<unknown>> = {
  "an empty SB": (sandbox) => clearSb(sandbox, ...DATAPATH_TABLES, "Chassis"),
  "a rebuilt SB that has only chassis": (sandbox) => clearSb(sandbox, ...DATAPATH_TABLES),
  "an SB that is behind": (sandbox) => runInAz1(sandbox, "nb", "ls-del ls1", "ls-add ls2"),
  "a restored NB": restoreNb,
  "a restored NB and no local chassis": async (sandbox) => {
    await restoreNb(sandbox);
    await runInAz1(sandbox, "sb", "chassis-del gw1");
  },
  "a restored NB and a gateway that has kept is-remote": async (sandbox) => {
    await restoreNb(sandbox);
    await runInAz1(sandbox, "sb", "set Chassis gw1 other_config:is-remote=true");
  },
  "a restored NB and a remote gateway that was reassigned to the zone": async (sandbox) => {
    await restoreNb(sandbox);
    const zone = await sandbox.run("ovn-ic-sbctl", ["get", "Gateway", "gw1", "availability_zone"]);
    await sandbox.run("ovn-ic-sbctl", ["set", "Gateway", "gw2", `availability_zone=${zone.trim()}`]);
  },
  "a restored NB with a new name": async (sandbox) => {
    await restoreNb(sandbox);
    await runInAz1(sandbox, "nb", "set NB_Global . name=north");
  },
  "the name of another zone": (sandbox) => runInAz1(sandbox, "nb", "set NB_Global . name=az2"),
};

test.each(Object.entries(MATCHING_PAIRS))(
  "without ovn-northd, a controller with %s becomes active",
  async (_, prepare) => {
    const sandbox = await startWithoutNorthd();
    await prepare(sandbox);
    const reasons: string[] = [];
    const controller = createTestController(sandbox, "az1", { warn: ({ reason }) => reasons.push(reason) });
    controller.start();
    await controller.waitUntil(() => controller.settled || controller.stuck, deadline());
    expect(reasons).not.toContain("nb-sb-mismatch");
    expect(controller.status).toMatchObject({ state: "active", locked: true });
    expect(controller.blockedReason).toBeNull();
  },
);
