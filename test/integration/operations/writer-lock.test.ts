import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { WriterLockOptions } from "#operations/pipeline/commit/writer-lock";
import { acquireWriterLock } from "#operations/pipeline/commit/writer-lock";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

async function startServer() {
  const server = await startStandalone({ schema: SCHEMAS.icNb });
  onTestFinished(() => server.stop());
  const acquire = async (options: Partial<WriterLockOptions> = {}) => {
    const defaults = { timeout: WAIT_TIMEOUT_MS, onWaiting: () => expect.unreachable() };
    const lock = await acquireWriterLock({ remotes: server.remote, tls: {} }, { ...defaults, ...options });
    onTestFinished(() => lock.release());
    return lock;
  };
  return { server, acquire };
}

test("two changes on one pool hold the lock in turn, and leave the pool open", async () => {
  const { acquire } = await startServer();
  const limits = createExpiringLimits();
  const first = await acquire(limits);
  const onWaiting = vi.fn();
  const second = acquire({ ...limits, onWaiting });
  await waitUntil(() => onWaiting.mock.calls.length > 0, "the second change waits");
  await first.confirm();
  await first.release();
  await (await second).confirm();
  expect(limits.pool.closedSignal.aborted).toBe(false);
});

test("a change that times out or is cancelled leaves the queue", async () => {
  const { acquire } = await startServer();
  const holder = await acquire();
  await expect(acquire({ ...createExpiringLimits(/^writer lock/), onWaiting() {} })).rejects.toMatchObject({
    name: "LockUnavailableError",
    code: "conflict",
  });
  const controller = new AbortController();
  const onWaiting = () => controller.abort(new Error("cancelled"));
  await expect(acquire({ signal: controller.signal, onWaiting })).rejects.toThrow("cancelled");
  await holder.release();
  await (await acquire({ onWaiting() {} })).confirm();
});

test("the lock is lost with its server, and is then unavailable", async () => {
  const { server, acquire } = await startServer();
  const lock = await acquire();
  await server.stop();
  await expect(lock.confirm()).rejects.toMatchObject({ name: "LockLostError" });
  await expect(acquire({ timeout: 1 })).rejects.toMatchObject({
    name: "LockUnavailableError",
    code: "unreachable",
  });
  await expect(acquire({ signal: AbortSignal.abort(new Error("cancelled")) })).rejects.toThrow("cancelled");
});
