import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Lock } from "../../src/session/locks.ts";
import { ConnectionError, OvsdbError } from "../../src/support/errors.ts";
import { startProxy, startStandalone } from "../fixtures/index.ts";
import { attachRecorder, schema, startSession, TIMEOUT_MS } from "./helpers.ts";

async function twoSessions() {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const [a, b] = [startSession({ remotes: server.remote }), startSession({ remotes: server.remote })];
  await a.whenUp();
  await b.whenUp();
  return { server, a, b };
}

function recordChanges(lock: Lock): boolean[] {
  const seen: boolean[] = [];
  lock.onChange((held) => seen.push(held));
  return seen;
}

const waitForHeld = (lock: Lock, value = true) => vi.waitFor(() => expect(lock.held).toBe(value), TIMEOUT_MS);

describe("a lock", () => {
  test("passes to the waiting session when released", async () => {
    const { a, b } = await twoSessions();
    const [first, second] = [a.lock("main"), b.lock("main")];
    expect([first.requested, first.held]).toEqual([false, false]);
    first.request();
    await waitForHeld(first);
    second.request();
    await b.request("echo", []);
    expect([second.requested, second.held]).toEqual([true, false]);
    await first.release();
    expect([first.requested, first.held]).toEqual([false, false]);
    await waitForHeld(second);
  });

  test("stays held when a waiter unlocks and the server repeats `locked`", async () => {
    const { a, b } = await twoSessions();
    const [first, second] = [a.lock("main"), b.lock("main")];
    first.request();
    await waitForHeld(first);
    const seen = recordChanges(first);
    second.request();
    await b.request("echo", []);
    await second.release();
    await a.request("echo", []); // The echo reply arrives after any earlier notifications.
    expect([first.held, seen]).toEqual([true, []]);
    await first.release();
    await b.request("echo", []);
    expect(second.held).toBe(false);
  });

  test("passes to the waiting session when the owner's session closes", async () => {
    const { a, b } = await twoSessions();
    const [first, second] = [a.lock("main"), b.lock("main")];
    first.request();
    await waitForHeld(first);
    second.request();
    const seen = recordChanges(first);
    await a.close();
    expect(seen).toEqual([false]);
    expect(first.held).toBe(false);
    await waitForHeld(second);
  });

  test("can be stolen, and returns to the previous owner afterwards", async () => {
    const { a, b } = await twoSessions();
    const [victim, thief] = [a.lock("main"), b.lock("main")];
    victim.request();
    await waitForHeld(victim);
    const seen = recordChanges(victim);
    await thief.steal();
    expect([thief.requested, thief.held]).toEqual([true, true]);
    await waitForHeld(victim, false);
    expect(victim.requested).toBe(true);
    await thief.release();
    await waitForHeld(victim);
    expect(seen).toEqual([false, true]);
  });

  test("can be stolen by a waiting session, but not by a disconnected one", async () => {
    const { a, b } = await twoSessions();
    const [victim, thief] = [a.lock("main"), b.lock("main")];
    victim.request();
    await waitForHeld(victim);
    thief.request();
    await thief.steal();
    expect(thief.held).toBe(true);
    await thief.steal();
    expect(thief.held).toBe(true);
    await waitForHeld(victim, false);
    await b.close();
    await expect(thief.steal()).rejects.toThrow(ConnectionError);
  });

  test("is independent of the session's other locks, including for `assert`", async () => {
    const { a, b } = await twoSessions();
    const [x, y] = [a.lock("x"), a.lock("y")];
    const z = b.lock("y");
    x.request();
    y.request();
    await waitForHeld(x);
    await waitForHeld(y);
    await z.steal();
    await waitForHeld(y, false);
    expect(x.held).toBe(true);
    const assert = (lock: string) => a.request("transact", ["Test", { op: "assert", lock }]);
    expect(await assert("x")).toEqual([{}]);
    expect(await assert("y")).toMatchObject([{ error: "not owner" }]);
    expect(a.lock("x")).toBe(x);
  });

  test("ends in the last requested state after back-to-back release and request calls", async () => {
    const { a, b } = await twoSessions();
    const [lock, other] = [a.lock("main"), b.lock("main")];
    for (let i = 0; i < 20; i++) {
      lock.request();
      const released = lock.release();
      lock.request();
      const again = lock.release();
      lock.request();
      await Promise.all([released, again]);
      await waitForHeld(lock);
      await lock.release();
      other.request();
      await waitForHeld(other);
      lock.request();
      await other.release();
      await waitForHeld(lock);
      await lock.release();
    }
  });

  test("can be awaited until it is acquired or the wait fails", async () => {
    const { a, b } = await twoSessions();
    const [first, second] = [a.lock("main"), b.lock("main")];
    await first.acquire();
    await first.acquire();
    expect(first.held).toBe(true);
    await expect(second.acquire({ timeout: 1 })).rejects.toThrow("lock main not acquired within 1 ms");
    const acquired = second.acquire();
    await first.release();
    await acquired;
    expect(second.held).toBe(true);

    const released = expect(first.acquire()).rejects.toThrow("lock main was released before it was acquired");
    await first.release();
    await released;
    const closed = expect(first.acquire()).rejects.toThrow(ConnectionError);
    await a.close();
    await closed;
    for (const lock of [first, a.lock("new")])
      await expect(lock.acquire()).rejects.toThrow("session is closed");
  });

  test("returns to a session that stole it and then lost it to another steal", async () => {
    const { a, b } = await twoSessions();
    const [first, second] = [a.lock("main"), b.lock("main")];
    await first.steal();
    await second.steal();
    await waitForHeld(first, false);
    const acquired = first.acquire({ timeout: TIMEOUT_MS });
    await second.release();
    await acquired;
    expect([first.held, second.held]).toEqual([true, false]);
  });

  test("with an invalid name is rejected locally", async () => {
    const { a } = await twoSessions();
    for (const name of ["", "a b", "1a", "a-b"]) expect(() => a.lock(name)).toThrow(OvsdbError);
  });
});

describe("when the connection ends", () => {
  test("the lock is lost before participants are notified, and is requested again", async () => {
    const server = await startStandalone({ schema });
    onTestFinished(() => server.stop());
    const proxy = await startProxy({ target: server.remote });
    onTestFinished(() => proxy.stop());
    const session = startSession({ remotes: proxy.remote });
    const recorder = attachRecorder(session);
    const lock = session.lock("main");
    lock.request();
    lock.onChange((value) => recorder.events.push(`held ${value}`));
    await waitForHeld(lock);
    proxy.cut();
    await vi.waitFor(() => expect(recorder.events).toContain("down"), TIMEOUT_MS);
    await session.whenUp({ timeout: TIMEOUT_MS });
    await waitForHeld(lock);
    expect(recorder.events).toEqual(["up", "held true", "held false", "down", "up", "held true"]);
  });

  test("release works without a server, and the lock is not requested again", async () => {
    const server = await startStandalone({ schema });
    onTestFinished(() => server.stop());
    const session = startSession({ remotes: server.remote });
    const lock = session.lock("main");
    lock.request();
    await session.whenUp();
    await waitForHeld(lock);
    await server.kill("SIGKILL");
    await waitForHeld(lock, false);
    await lock.release();
    await server.restart();
    await session.whenUp({ timeout: TIMEOUT_MS });
    await session.request("echo", []);
    expect([lock.requested, lock.held]).toEqual([false, false]);
  });

  test("a release in flight resolves", async () => {
    const { server, a } = await twoSessions();
    const lock = a.lock("main");
    lock.request();
    await waitForHeld(lock);
    await server.kill("SIGSTOP");
    const released = lock.release();
    await server.kill("SIGKILL");
    await released;
  });
});
