import { expect, test, vi } from "vitest";
import { ZONE_LOCK } from "#core/model/index";
import { ControllerLocks } from "#core/sync/controller/locks";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { openConnections, stopClock } from "./test-connections.ts";

async function requestLocks() {
  const { remote, remotes } = await startCombinedServer();
  const { connections, sync } = await openConnections({ remotes });
  const events: string[] = [];
  const locks = new ControllerLocks(connections, {
    onLockChange: (lock, held) => events.push(`${lock} ${held}`),
    onZoneOwnerChange: () => events.push(`owner ${locks.ownsZone}`),
    onLeaderChange: (isLeader) => events.push(`leader ${isLeader}`),
  });
  locks.request();
  await sync();
  const rival = (await connectTestClient("sb", remote)).lock(ZONE_LOCK);
  return { locks, events, sync, rival, session: connections.sb.client.session };
}

const WORKING = { canWrite: true, isActive: true, isRestricted: false };

test("both locks are reported when they are acquired and released", async () => {
  const { locks, events, sync } = await requestLocks();
  expect(events.splice(0).sort()).toEqual(["leader true", "ovn_ic true", "ovn_ic_sb true", "owner true"]);
  locks.release();
  await sync();
  expect(events.sort()).toEqual(["leader false", "ovn_ic false", "ovn_ic_sb false", "owner false"]);
});

test("a controller that cannot write keeps the IC-SB lock for three seconds in a row", async () => {
  const { locks, sync } = await requestLocks();
  stopClock("setTimeout", "clearTimeout");
  const holdsAfter = async (canWrite: boolean, milliseconds: number) => {
    locks.updateIcLock({ ...WORKING, canWrite });
    vi.advanceTimersByTime(milliseconds);
    await sync();
    return locks.holdsIcLock;
  };
  expect([await holdsAfter(false, 2999), await holdsAfter(true, 3000)]).toEqual([true, true]);
  expect([await holdsAfter(false, 2999), await holdsAfter(false, 1)]).toEqual([true, false]);
  expect(await holdsAfter(true, 0)).toBe(true);
});

test.each(["is restricted", "has lost the zone lock"])(
  "a controller that %s releases the IC-SB lock at once",
  async (fault) => {
    const { locks, sync, rival } = await requestLocks();
    if (fault === "has lost the zone lock") await rival.steal();
    await sync();
    locks.updateIcLock({ canWrite: true, isActive: false, isRestricted: fault === "is restricted" });
    expect(locks.holdsIcLock).toBe(false);
  },
);

test("the lease is renewed in the background after 250 ms, and ends with the lock", async () => {
  const { locks, sync, rival, session } = await requestLocks();
  stopClock("performance");
  const request = vi.spyOn(session, "request");
  const countEchoesAfter = async (milliseconds: number) => {
    vi.advanceTimersByTime(milliseconds);
    request.mockClear();
    expect(await locks.lease.isHeld()).toBe(true);
    const count = request.mock.calls.length;
    await sync();
    return count;
  };
  expect([await countEchoesAfter(0), await countEchoesAfter(250), await countEchoesAfter(1)]).toEqual([
    1, 0, 1,
  ]);
  await rival.steal();
  await sync();
  expect(await locks.lease.isHeld()).toBe(false);
  await rival.release();
  await sync();
  expect(await countEchoesAfter(0)).toBe(1);
});

test.each([
  [999, true],
  [1000, false],
])("after %i ms, a lease whose renewal fails is held: %s", async (age, expected) => {
  const { locks, session } = await requestLocks();
  stopClock("performance");
  await locks.lease.isHeld();
  vi.advanceTimersByTime(age);
  const isHeld = locks.lease.isHeld();
  session.forceReconnect("test");
  expect(await isHeld).toBe(expected);
});

test("two late echo replies allow one write", async () => {
  const { locks, session } = await requestLocks();
  stopClock("performance");
  const send = session.request.bind(session);
  const request = vi.spyOn(session, "request").mockImplementation((...args) => {
    vi.advanceTimersByTime(1000);
    return send(...args);
  });
  expect(await locks.lease.isHeld()).toBe(true);
  // The third request is the renewal in the background.
  expect(request).toHaveBeenCalledTimes(3);
});
