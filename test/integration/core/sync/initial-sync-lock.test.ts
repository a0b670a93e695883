/** Only one controller at a time loads all routes, and no controller can block another indefinitely. */
import { OvsdbClient } from "ovsdb-client-ts";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startProxy, startRelay, startStandalone } from "#client/test/fixtures/index";
import { icSb } from "#core/schema/ic-sb";
import { INITIAL_SYNC_LOCK, InitialSyncLock } from "#core/sync/controller/initial-sync-lock";
import type { Sandbox } from "#sandbox/index";
import { getSandboxRemotes, getZoneRemotes } from "#test/harness/databases/names";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createTestController, startTwoSyncedZones, writeDatabase } from "#test/harness/zones/zones";

async function connect(remotes: string) {
  const client = await OvsdbClient.connect({ schema: icSb, remotes, probeInterval: 0, allowRelays: true });
  onTestFinished(() => client.close());
  return client;
}

/** Sets up one client that holds the lock and another that waits for the lock. The clock is stopped. */
async function createLockQueue() {
  const server = await startStandalone({ schema: icSb });
  onTestFinished(() => server.stop());
  const [first, second] = [await connect(server.remote), await connect(server.remote)];
  await first.lock(INITIAL_SYNC_LOCK).acquire();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const work = vi.fn();
  const done = new InitialSyncLock(second.session).runExclusive(work);
  await second.sync();
  return { server, first, second, work, done };
}

it.each(["the first is done", "its wait times out", "its connection closes"])(
  "the second controller starts loading when %s",
  async (when) => {
    const { first, second, work, done } = await createLockQueue();
    expect(work).not.toHaveBeenCalled();
    if (when === "the first is done") await first.lock(INITIAL_SYNC_LOCK).release();
    else if (when === "its connection closes") second.session.forceReconnect("test");
    else
      for (let waited = 0; waited < 5000; waited += 100) {
        await vi.advanceTimersByTimeAsync(100);
        await second.sync();
      }
    await done;
    expect(work).toHaveBeenCalledOnce();
  },
);

it("keeps waiting for the lock while the server is unresponsive", async () => {
  const { server, work } = await createLockQueue();
  await server.kill("SIGSTOP");
  onTestFinished(() => server.kill("SIGCONT"));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(work).not.toHaveBeenCalled();
});

it("holds the lock until all tasks that share it finish", async () => {
  await using server = await startStandalone({ schema: icSb });
  const [client, next] = [await connect(server.remote), await connect(server.remote)];
  const turns = new InitialSyncLock(client.session);
  await turns.runExclusive(async () => {
    next.lock(INITIAL_SYNC_LOCK).request();
    await turns.runExclusive(() => client.sync());
    await client.sync();
    await next.sync();
    expect(next.lock(INITIAL_SYNC_LOCK).held).toBe(false);
  });
  await next.lock(INITIAL_SYNC_LOCK).acquire({ timeout: WAIT_TIMEOUT_MS });
});

it("releases the lock if a task never finishes", async () => {
  const { first, second, done } = await createLockQueue();
  await first.lock(INITIAL_SYNC_LOCK).release();
  await done;
  const turns = new InitialSyncLock(second.session);
  await new Promise<void>((begun) => void turns.runExclusive(() => new Promise(() => begun())));
  await vi.advanceTimersByTimeAsync(5000);
  await first.lock(INITIAL_SYNC_LOCK).acquire();
  expect(turns.busy).toBe(true);
});

it("reads a backup server without a lock, on the same connection", async () => {
  await using server = await startStandalone({ schema: icSb, extraArgs: ["--sync-from=unix:nobody"] });
  const client = await connect(server.remote);
  const { connection } = client.session;
  await new InitialSyncLock(client.session).runExclusive(async () => {
    await client.replica({ Route: {} }).synced({ timeout: WAIT_TIMEOUT_MS });
  });
  await client.sync();
  expect(client.session.connection).toBe(connection);
});

describe.each(["the server", "a relay"])("a controller that reads from %s", (source) => {
  /**
   * Sets up a controller that never gets the lock. The `asked` property records the controller's requests for
   * the lock and for routes.
   */
  async function behindOthers(sandbox: Sandbox) {
    const relay = await startRelay({ of: { database: icSb.name, remote: sandbox.icSb } });
    onTestFinished(() => relay.stop());
    const target = source === "a relay" ? relay.remote : sandbox.icSb;
    await (await connect(target)).lock(INITIAL_SYNC_LOCK).acquire();
    const proxy = await startProxy({ target });
    onTestFinished(() => proxy.stop());
    const asked: string[] = [];
    proxy.onMessage(({ from, text }) => {
      const [, method = ""] = /"method":"(\w+)"/.exec(text) ?? [];
      if (from === "client" && /ovn_ic_dump|"transit_switch","=="/.test(text)) asked.push(method);
    });
    const remotes = getZoneRemotes("az1", (name) => getSandboxRemotes(sandbox).get(name) ?? "");
    const az1 = createTestController(
      sandbox,
      "az1",
      source === "a relay"
        ? { readFrom: { icSb: proxy.remote } }
        : { remotes: { ...remotes, icSb: proxy.remote } },
    );
    const settled = async () => {
      await az1.waitUntil(() => az1.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
      await az1.connections.icSb.client.sync();
      return asked.splice(0);
    };
    az1.start();
    return { az1, settled };
  }

  it("requests the lock at startup, deletes nothing while waiting and eventually proceeds without it", async () => {
    const { az1, settled } = await behindOthers(await startTwoSyncedZones());
    expect(await settled()).toEqual(["lock", "monitor_cond_change", "unlock"]);
    expect(az1.view.icSb.Route.size).toBeGreaterThan(0);
    expect(az1.written).toEqual([]);
  });

  it("requests the lock on reconnect if it has many routes to load", async () => {
    const sandbox = await startTwoSyncedZones();
    const { az1, settled } = await behindOthers(sandbox);
    await settled();
    const again = () => {
      az1.connections.icSb.client.session.forceReconnect("test");
      return settled();
    };
    expect(await again()).toEqual(["monitor_cond_change"]);
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      const [route] = [...replica.table("Route")].filter((row) => row.availability_zone !== az1.view.zone);
      if (route === undefined) throw new Error("az2 advertises nothing");
      const { availability_zone, transit_switch, nexthop, origin } = route;
      const columns = { availability_zone, transit_switch, nexthop, origin };
      for (let n = 0; n < 2000; n++)
        transaction.insert("Route", { ...columns, ip_prefix: `172.16.${n >> 8}.${n & 255}/32` });
    });
    await az1.waitUntil(() => az1.view.icSb.Route.size > 2000, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await settled();
    az1.written.length = 0;
    expect(await again()).toEqual(["lock", "monitor_cond_change", "unlock"]);
    expect(az1.written).toEqual([]);
  });
});
