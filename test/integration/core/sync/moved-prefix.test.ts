/** A prefix moves to another zone after maintenance of the IC databases. */
import { describe, expect, test } from "vitest";
import { MAX_BULK_ADDITIONS } from "#core/sync/scheduler/staged-writes";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import type { IcDatabase } from "#test/harness/databases/reset";
import { backUpDatabase, backUpOnline, resetDatabase, whileStopped } from "#test/harness/databases/reset";
import {
  createTestController,
  listLearnedRoutes,
  settle,
  startThreeSyncedZones,
  syncOnce,
} from "#test/harness/zones/zones";

const PREFIX = "10.50.0.0/24";

const MAINTENANCE: Record<string, (sandbox: Sandbox, which: IcDatabase) => Promise<void>> = {
  restart: whileStopped,
  "restore of the file": (sandbox, which) => backUpDatabase(sandbox, which)(),
  "online restore": async (sandbox, which) => (await backUpOnline(sandbox, which))(),
  async rebuild(sandbox, which) {
    await resetDatabase(sandbox, which);
    if (which === "nb") await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  },
};

/** Starts three zones. az1 runs in the given mode, and has learned the prefix from az3. */
async function startZones(mode: "daemon" | "cron") {
  const sandbox = await startThreeSyncedZones();
  const startAz1 = () => {
    const controller = createTestController(
      sandbox,
      "az1",
      mode === "cron" ? { mode, cronInterval: 300 } : {},
    );
    controller.start();
    return controller;
  };
  const daemon = mode === "daemon" ? startAz1() : null;
  /** Lets az1 reconcile, and returns its learned routes. */
  const reconcile = async () => {
    const controller = daemon ?? startAz1();
    await settle(sandbox, controller);
    if (daemon === null) await controller.close();
    return listLearnedRoutes(sandbox, "az1");
  };
  const expectRouteTo = async (n: number, message?: string) => {
    expect(await reconcile(), message).toEqual([
      "10.0.2.1/24 169.254.100.2",
      "10.0.3.1/24 169.254.100.3",
      `${PREFIX} 169.254.100.${n}`,
    ]);
  };
  const advertise = async (n: number) => {
    await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", PREFIX, `10.0.${n}.9`], `az${n}`);
    await syncOnce(sandbox, `az${n}`);
  };
  const movePrefix = async (from: number, to: number) => {
    await sandbox.run("ovn-nbctl", ["lr-route-del", "lr1", PREFIX], `az${from}`);
    await syncOnce(sandbox, `az${from}`);
    await advertise(to);
  };
  await advertise(3);
  await expectRouteTo(3);
  return { sandbox, movePrefix, reconcile, expectRouteTo };
}

describe.each(["daemon", "cron"] as const)("a %s zone", (mode) => {
  test.each(["nb", "sb"] as const)(
    "follows a moved prefix after a restart, restore or rebuild of ic-%s",
    async (which) => {
      const { sandbox, movePrefix, expectRouteTo } = await startZones(mode);
      let [from, to] = [3, 2];
      for (const [name, maintain] of Object.entries(MAINTENANCE)) {
        await maintain(sandbox, which);
        await movePrefix(from, to);
        await expectRouteTo(to, name);
        [from, to] = [to, from];
      }
    },
  );

  test("learns an old route from a restored IC-SB until the other zones have run", async () => {
    const { sandbox, movePrefix, expectRouteTo } = await startZones(mode);
    const restore = await backUpOnline(sandbox, "sb");
    await movePrefix(3, 2);
    await expectRouteTo(2);
    await restore();
    await expectRouteTo(3);
    for (const zone of ["az3", "az2"]) await syncOnce(sandbox, zone);
    await expectRouteTo(2);
  });
});

test("a move that needs several transactions replaces every route, although the former zone keeps a part of each prefix", async () => {
  const { sandbox, reconcile } = await startZones("cron");
  const networks = Array.from(
    { length: MAX_BULK_ADDITIONS * 0.6 },
    (_, i) => `172.${16 + (i >> 8)}.${i % 256}.0`,
  );
  const setRoutes = async (n: number, length: number) => {
    const commands = networks.map((network) => `lr-route-add lr1 ${network}/${length} 10.0.${n}.9`);
    await sandbox.run("ovn-nbctl", joinCtlCommands("lr-route-del lr1", ...commands), `az${n}`);
    await syncOnce(sandbox, `az${n}`);
  };
  await setRoutes(3, 24);
  await reconcile();
  await whileStopped(sandbox, "sb");
  await setRoutes(3, 25);
  await setRoutes(2, 24);
  const routes = (await reconcile()).filter((route) => route.startsWith("172."));
  expect(routes.sort()).toEqual(
    networks.flatMap((network) => [`${network}/24 169.254.100.2`, `${network}/25 169.254.100.3`]).sort(),
  );
});
