/** Tests the lock that serializes large dumps. `../sync/initial-sync-lock.test.ts` tests it with whole zones. */
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, it, onTestFinished, vi } from "vitest";
import { icSb } from "#core/schema/ic-sb";
import { INITIAL_SYNC_LOCK, InitialSyncLock } from "#core/sync/controller/initial-sync-lock";
import { connectTestClient } from "#test/harness/databases/combined-server";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

const connect = (remote: string) => connectTestClient("icSb", remote);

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

it("runs a task at once if the session is not connected", async () => {
  const { second } = await createLockQueue();
  await second.close();
  const lock = new InitialSyncLock(second.session);
  const work = vi.fn();
  await lock.runExclusive(work);
  expect([work.mock.calls.length, lock.busy]).toEqual([1, false]);
});
