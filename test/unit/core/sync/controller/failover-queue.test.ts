/** Tests the failover queue with a reconciler that copies each SB chassis's hostname to its IC-SB gateway. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { FailoverRole } from "#core/sync/controller/failover-queue";
import { FailoverQueue } from "#core/sync/controller/failover-queue";
import type { CommitOutcome, FailoverReconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const RECONCILER: FailoverReconciler = {
  name: "hostnames",
  writes: ["icSb", "sb"],
  dependsOnLeader: false,
  watches: {
    sb: { Chassis: ({ new: row }) => (row === null ? [] : [row.name]) },
    icSb: { Gateway: ({ new: row }) => (row === null ? [] : [row.name]), IC_SB_Global: () => ALL_KEYS },
  },
  keys: (view) => Array.from(view.icSb.Gateway, ({ name }) => name),
  target(name, view) {
    const value = view.sbIndexes.chassisByName.get(name)?.hostname;
    return value ? { source: "sb", value } : null;
  },
  plan(name, view, plan) {
    const hostname = view.sbIndexes.chassisByName.get(name)?.hostname;
    const gateway = view.icSbIndexes.gatewayByName.get(name);
    if (hostname && gateway)
      updateRow(view, plan, "icSb", "Gateway", gateway, { columns: { hostname }, why: "" });
  },
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Starts a queue whose gateways have the hostname `a` in SB, and `published` in IC-SB. */
async function startQueue(role: FailoverRole, published = "a", count = 1) {
  const names = Array.from({ length: count }, (_, i) => `gw${i}`);
  const encaps = names.map((name) => ({ _uuid: name, type: "geneve", ip: name }) as const);
  const zone = new MemoryZone({
    nb: { NB_Global: [{ name: "az1" }] },
    sb: { Encap: encaps, Chassis: names.map((name) => ({ name, hostname: "a", encaps: [name] })) },
    icSb: {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }],
      Encap: encaps,
      Gateway: names.map((name) => ({ name, hostname: published, availability_zone: "az2", encaps: [name] })),
    },
  });
  const events: string[] = [];
  const host = { role, status: "committed" as CommitOutcome["status"], onSync: async () => {}, skips: "" };
  const queue = new FailoverQueue(RECONCILER, {
    view: zone.view,
    role: () => host.role,
    sync(database) {
      events.push(`sync ${database}`);
      return host.onSync();
    },
    async commit({ database, parts }, writer) {
      events.push(`${writer} writes ${parts.length} to ${database}`);
      return { status: host.status, skipped: new Set(parts.filter(({ item }) => item.key === host.skips)) };
    },
    wake: () => queueMicrotask(() => queue.run()),
  });
  /** Runs the queue for some time, and returns its round trips and writes. */
  const run = async (milliseconds = 0) => {
    queue.run();
    await vi.advanceTimersByTimeAsync(milliseconds);
    return events.splice(0);
  };
  const move = (hostname: string) =>
    queue.handleChanges(
      "sb",
      zone.change("sb", { update: "Chassis", uuid: "gw0", row: { hostname } }).changes,
    );
  const publish = (hostname: string) =>
    queue.handleChanges(
      "icSb",
      zone.change("icSb", { update: "Gateway", uuid: "gw0", row: { hostname } }).changes,
    );
  return { zone, queue, host, run, move, publish, initial: await run() };
}

const ACTIVE_WRITE = "active writes 1 to icSb";
const STANDBY_WRITE = "standby writes 1 to icSb";

test.each<[FailoverRole, string, string[], string[]]>([
  ["active", "a", [], []],
  ["active", "old", ["sync sb", ACTIVE_WRITE], []],
  ["standby", "a", [], []],
  ["standby", "old", [], ["sync sb", STANDBY_WRITE]],
  ["off", "old", [], []],
])(
  "the role %s with the published value %s starts with %j, followed by %j",
  async (role, value, now, later) => {
    const { initial, run } = await startQueue(role, value);
    expect([initial, await run(499), await run(1), await run(5000)]).toEqual([now, [], later, []]);
  },
);

test("the active controller writes each move without a round trip", async () => {
  const { move, run } = await startQueue("active");
  for (const hostname of ["b", "c"]) {
    move(hostname);
    expect(await run()).toEqual([ACTIVE_WRITE]);
  }
});

test.each(["active", "standby"] as const)("the role %s writes once for each move", async (role) => {
  const { move, publish, run } = await startQueue(role, "old");
  await run(500);
  publish("other");
  expect(await run(5000)).toEqual(role === "active" ? ["sync sb"] : []);
  move("b");
  expect(await run(500)).toEqual(role === "active" ? [ACTIVE_WRITE] : ["sync sb", STANDBY_WRITE]);
});

test("a standby drops its timer when the value is published, and waits in full after the next move", async () => {
  const { move, publish, run } = await startQueue("standby", "old");
  await run(400);
  publish("a");
  await run();
  move("b");
  expect([await run(499), await run(1)]).toEqual([[], ["sync sb", STANDBY_WRITE]]);
});

test("a second move does not postpone the write of a standby", async () => {
  const { move, run } = await startQueue("standby", "old");
  await run(400);
  move("b");
  expect([await run(99), await run(1)]).toEqual([[], ["sync sb", STANDBY_WRITE]]);
});

test("a key that loses its desired state is forgotten, so its next value needs a round trip", async () => {
  const { move, run } = await startQueue("active");
  move("");
  expect(await run()).toEqual([]);
  move("b");
  expect(await run()).toEqual(["sync sb", ACTIVE_WRITE]);
});

test("a standby has no timer for a key without a desired state", async () => {
  const { move, run } = await startQueue("standby", "old");
  move("");
  await run();
  expect(vi.getTimerCount()).toBe(0);
});

test("a failed write is retried with a backoff of at most one second, and a new move is not delayed", async () => {
  const { host, move, publish, run } = await startQueue("active");
  host.status = "tryAgain";
  move("b");
  expect(await run()).toEqual([ACTIVE_WRITE]);
  publish("other");
  for (const delay of [100, 200, 400, 800, 1000, 1000])
    expect([await run(delay - 1), await run(1)]).toEqual([[], ["sync sb", ACTIVE_WRITE]]);
  move("c");
  expect([await run(99), await run(1)]).toEqual([[ACTIVE_WRITE], ["sync sb", ACTIVE_WRITE]]);
});

test.each(["active", "standby"] as const)(
  "the role %s retries only a skipped key, first at once and then with a backoff",
  async (role) => {
    const { host, run } = await startQueue("off", "old", 3);
    Object.assign(host, { role, skips: "gw1" });
    const retry = ["sync sb", `${role} writes 1 to icSb`];
    expect(await run(role === "active" ? 0 : 500)).toContain(retry[1]);
    host.skips = "";
    expect([await run(199), await run(1), await run(5000)]).toEqual([[], retry, []]);
  },
);

test("a skipped key is not written again if another controller has written the same value", async () => {
  const { host, queue, move, publish, run } = await startQueue("active");
  host.skips = "gw0";
  move("b");
  queue.run();
  publish("b");
  expect(await run(5000)).toEqual([ACTIVE_WRITE]);
});

test("a move is planned once", async () => {
  const { move, run } = await startQueue("active");
  const plan = vi.spyOn(RECONCILER, "plan");
  move("b");
  expect([await run(), plan.mock.calls.length]).toEqual([[ACTIVE_WRITE], 1]);
});

test("a write with the status unchanged is not retried", async () => {
  const { host, move, run } = await startQueue("active");
  host.status = "unchanged";
  move("b");
  expect(await run(5000)).toEqual([ACTIVE_WRITE]);
});

test("a failed round trip prevents the write, and is retried", async () => {
  const { host, run } = await startQueue("standby", "old");
  host.onSync = () => Promise.reject(new Error("connection lost"));
  expect(await run(500)).toEqual(["sync sb"]);
  host.onSync = async () => {};
  expect(await run(100)).toEqual(["sync sb", STANDBY_WRITE]);
});

test.each(["the role becomes off", "the value is published"])(
  "nothing is written if %s during the round trip",
  async (event) => {
    const { host, publish, run } = await startQueue("standby", "old");
    host.onSync = async () => {
      if (event === "the role becomes off") host.role = "off";
      else publish("a");
    };
    expect(await run(5000)).toEqual(["sync sb"]);
  },
);

test("a key that fails after the role has become off is not left as work", async () => {
  const { host, queue, move, run } = await startQueue("active");
  host.status = "unknown";
  move("b");
  queue.run();
  host.role = "off";
  expect([await run(5000), queue.hasWork]).toEqual([[ACTIVE_WRITE], false]);
});

test("a key is busy during its round trip, and is not started twice", async () => {
  const { host, queue, publish, run } = await startQueue("standby", "old");
  let reply = () => {};
  host.onSync = () => new Promise((resolve) => (reply = resolve));
  await run(500);
  publish("other");
  expect([await run(), [...queue.publishing]]).toEqual([[], ["gw0"]]);
  reply();
  expect([await run(), [...queue.publishing]]).toEqual([[STANDBY_WRITE], []]);
});

test("a standby that becomes active writes without waiting for its timer", async () => {
  const { host, run } = await startQueue("standby", "old");
  host.role = "active";
  expect(await run()).toEqual(["sync sb", ACTIVE_WRITE]);
});

test("a change of role or zone allows one more write of the same value", async () => {
  const { zone, host, run } = await startQueue("active", "old");
  host.role = "off";
  expect(await run()).toEqual([]);
  host.role = "active";
  expect(await run()).toEqual(["sync sb", ACTIVE_WRITE]);
  zone.change("icSb", { delete: "Availability_Zone", uuid: "az1" });
  expect(await run()).toEqual(["sync sb", ACTIVE_WRITE]);
});

test("a watch that returns all keys queues a change that no other watch has reported", async () => {
  const { zone, queue, run } = await startQueue("active");
  zone.change("sb", { update: "Chassis", uuid: "gw0", row: { hostname: "b" } });
  expect(await run()).toEqual([]);
  queue.handleChanges("icSb", zone.change("icSb", { insert: "IC_SB_Global", row: {} }).changes);
  expect(await run()).toEqual([ACTIVE_WRITE]);
});

test("1001 keys are written in two runs", async () => {
  const { initial } = await startQueue("active", "old", 1001);
  expect(initial.filter((event) => event !== "sync sb")).toEqual([
    "active writes 1000 to icSb",
    ACTIVE_WRITE,
  ]);
});
