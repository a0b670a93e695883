/**
 * The zone lock moves from an instance that has lost a database to a standby that can do more. The tests
 * trigger the periodic connection checks themselves, so the results do not depend on the machine's speed.
 */

import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { runProgram, startStandalone } from "#client/test/fixtures/index";
import { shareTls } from "#core/connection/remotes";
import { isIcDatabaseReplaced } from "#core/model/recovery/ic-database-reset";
import type { DatabaseName } from "#core/model/tables/databases";
import { DATABASE_NAMES, SCHEMAS, ZONE_LOCK } from "#core/model/tables/databases";
import type { ControllerConfig } from "#core/sync/controller/options";
import type { Sandbox } from "#sandbox/index";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { startZoneProxies } from "#test/harness/faults/zone-proxies";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import {
  addRouter,
  createTestController,
  listLearnedRoutes,
  selectRows,
  startTestSandbox,
  startTwoSyncedZones,
} from "#test/harness/zones/zones";

const deadline = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));
afterEach(() => void vi.useRealTimers());

/** Starts an instance of az1 behind proxies, and waits until it is active or on standby. */
async function startInstance(sandbox: Sandbox, options: Partial<ControllerConfig> = {}) {
  const zoneProxies = await startZoneProxies(
    "az1",
    (database) => getSandboxRemotes(sandbox).get(database) ?? "",
  );
  onTestFinished(() => zoneProxies.stop());
  const { proxies, remotes } = zoneProxies;
  const handovers: string[] = [];
  const stalled = new Set<DatabaseName>();
  const onHandover = (message: string) => handovers.push(message);
  const controller = createTestController(sandbox, "az1", { remotes, onHandover, ...options });
  controller.start();
  await controller.waitUntil(
    () =>
      controller.settled ||
      controller.state === "standby" ||
      controller.blockedReason !== null ||
      (controller.state === "active" && isIcDatabaseReplaced(controller.view, "icSb")),
    deadline(),
  );
  const stall = (name: DatabaseName) => {
    stalled.add(name);
    proxies[name].stall();
  };
  return {
    controller,
    handovers,
    stall,
    async disconnect(name: DatabaseName) {
      stall(name);
      proxies[name].cut();
      await waitUntil(() => !controller.connections[name].client.connected, `${name} is disconnected`);
    },
    async restore(name: DatabaseName) {
      stalled.delete(name);
      proxies[name].resume();
      await controller.connections[name].replica.synced({ signal: deadline() });
      await controller.connections[name].client.sync();
    },
    /** Completes a round trip on each working connection. */
    async sync() {
      const working = DATABASE_NAMES.filter((name) => !stalled.has(name));
      await Promise.all(working.map((name) => controller.connections[name].client.sync()));
    },
  };
}

type Instance = Awaited<ReturnType<typeof startInstance>>;

/** Runs the checks of the given number of seconds, and delivers the messages that each of them causes. */
async function runChecks(seconds: number, ...instances: Instance[]): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    vi.advanceTimersByTime(1000);
    for (let round = 0; round < 3; round++) for (const instance of instances) await instance.sync();
  }
}

async function startActiveAndStandby() {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const first = await startInstance(sandbox);
  const second = await startInstance(sandbox);
  await runChecks(4, first, second);
  return { sandbox, first, second };
}

function listLockHolders(...instances: Instance[]): boolean[] {
  return instances.map(({ controller }) => controller.status.locked);
}

it.each([
  ["icSb", "disconnect"],
  ["icSb", "stall"],
  ["icNb", "stall"],
  ["nb", "disconnect"],
] as const)(
  "the standby takes over if the active instance loses %s (%s), and stays active",
  async (name, fault) => {
    const { sandbox, first, second } = await startActiveAndStandby();
    await first[fault](name);
    await runChecks(8, first, second);
    expect(listLockHolders(first, second)).toEqual([false, true]);
    expect(first.handovers).toEqual([
      expect.stringContaining(
        `to a standby that can use all databases: ${SCHEMAS[name].name} is unreachable (`,
      ),
    ]);

    await addRouter(sandbox, "az1", 1);
    await expectEventually(() => selectRows(sandbox, "ic.sb", "Gateway", "name"), [["gw1"]]);
    await first.restore(name);
    await runChecks(10, first, second);
    expect([first.controller.state, second.controller.state]).toEqual(["standby", "active"]);
  },
);

it("the lock stays during short outages, and during a common outage that ends earlier for the standby", async () => {
  const { first, second } = await startActiveAndStandby();
  for (const name of ["icSb", "icNb"] as const) {
    await first.disconnect(name);
    await runChecks(3, first, second);
    await first.restore(name);
    await runChecks(1, first, second);
  }
  await Promise.all([first.disconnect("icSb"), second.disconnect("icSb")]);
  await runChecks(20, first, second);
  await second.restore("icSb");
  await runChecks(2, first, second);
  await first.restore("icSb");
  await runChecks(10, first, second);
  expect(first.handovers).toEqual([]);
  expect(listLockHolders(first, second)).toEqual([true, false]);
});

it("if the instances lose different databases, the lock moves once, to the instance with IC-SB", async () => {
  const { sandbox, first, second } = await startActiveAndStandby();
  await Promise.all([first.disconnect("icSb"), second.disconnect("icNb")]);
  await runChecks(30, first, second);
  expect(first.handovers).toEqual([expect.stringContaining("a standby that can handle gateway failover")]);
  expect(second.handovers).toEqual([]);
  expect(listLockHolders(first, second)).toEqual([false, true]);

  // Without IC-NB, only the holder of the zone lock publishes a gateway to which a port could move.
  await addRouter(sandbox, "az1", 1);
  await expectEventually(() => selectRows(sandbox, "ic.sb", "Gateway", "name"), [["gw1"]]);
});

it("a standby that has also lost the database passes the lock on to a third instance", async () => {
  const { sandbox, first, second } = await startActiveAndStandby();
  const third = await startInstance(sandbox);
  await Promise.all([first.disconnect("icNb"), second.disconnect("icNb")]);
  await runChecks(8, first, second, third);
  expect(listLockHolders(first, second, third)).toEqual([false, false, true]);
});

it("the lock stays if the standby is paused, hangs, or waits for the lock without announcing itself", async () => {
  const { sandbox, first, second } = await startActiveAndStandby();
  const [hung, silent] = [await startInstance(sandbox), await startInstance(sandbox, { readOnly: true })];
  second.controller.pause();
  hung.stall("sb");
  // Like OVN's ovn-ic, this client only queues for the lock.
  silent.controller.connections.sb.client.lock(ZONE_LOCK).request();
  await first.disconnect("icSb");
  await runChecks(20, first, second, hung);
  expect(first.handovers).toEqual([]);
  expect(first.controller.status.locked).toBe(true);
});

it("the lock is released only after a transaction in flight has completed", async () => {
  const { sandbox, first, second } = await startActiveAndStandby();
  first.stall("nb");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const { controller } = first;
  await controller.waitUntil(() => controller.view.icNb.Transit_Switch.size === 1, deadline());
  await first.disconnect("icSb");
  await runChecks(4, first, second);
  expect(first.handovers).toEqual([]);
  await first.restore("nb");
  await runChecks(2, first, second);
  expect(listLockHolders(first, second)).toEqual([false, true]);
});

it.each(["icNb", "icSb"] as const)(
  "the standby takes over if the active instance uses an empty server for %s, but not if both do",
  async (name) => {
    const sandbox = await startTwoSyncedZones();
    const schema = JSON.parse(await runProgram("ovsdb-client", ["get-schema", sandbox[name]]));
    const empty = await startStandalone({ schema });
    onTestFinished(() => empty.stop());
    const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
    const remotes = { nb, sb, icNb: sandbox.icNb, icSb: sandbox.icSb, [name]: empty.remote };
    const first = await startInstance(sandbox, { remotes });
    const second = await startInstance(sandbox, { remotes });
    await runChecks(8, first, second);
    expect(first.handovers).toEqual([]);

    const third = await startInstance(sandbox);
    await runChecks(12, first, second, third);
    expect(listLockHolders(first, second, third)).toEqual([false, false, true]);
    expect(first.handovers).toEqual([expect.stringContaining(`${SCHEMAS[name].name} has another identity`)]);
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  },
);

it("the standby takes over if the active instance has the certificate of another zone", async () => {
  const sandbox = await startTestSandbox({ rbac: true });
  const { icNb, icSb, tls } = sandbox.getIcAccess("az2");
  const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
  const first = await startInstance(sandbox, { remotes: { nb, sb, icNb, icSb }, tls: shareTls(tls) });
  const second = await startInstance(sandbox);
  await runChecks(8, first, second);
  expect(first.handovers).toEqual([expect.stringContaining("in its certificate is az2")]);
  expect(listLockHolders(first, second)).toEqual([false, true]);
});
