/** Tests the states and the callbacks of a controller. */
import { expect, onTestFinished, test, vi } from "vitest";
import { startCancelingProxy } from "#client/test/fixtures/index";
import { DATABASE_NAMES, ZONE_LOCK } from "#core/model/index";
import { AGGREGATE_KEY } from "#core/schema/keys/index";
import { countAggregates, countRoutes, measureConfigLags } from "#core/sync/controller/statistics";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import { waitForReplicas } from "#test/harness/controllers";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { ovsdbMap } from "#test/harness/databases/transact";
import { waitUntil } from "#test/harness/wait";
import { startController } from "./test-connections.ts";

test("a paused controller releases its locks and writes nothing, and catches up when it resumes", async () => {
  const { remotes, insert, select } = await startCombinedServer();
  const { controller, states, settle } = startController(remotes);
  await settle();
  controller.resume();
  controller.pause();
  controller.pause();
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  await waitForReplicas(controller);
  expect(controller).toMatchObject({
    paused: true,
    holdsIcLock: false,
    settled: false,
    status: { locked: false },
  });
  expect([controller.checkReadiness(), await select("nb", "Logical_Switch")]).toEqual(["paused", []]);
  controller.resume();
  await settle();
  expect(await select("nb", "Logical_Switch")).toMatchObject([{ name: "ts1" }]);
  expect(controller).toMatchObject({ paused: false, holdsIcLock: true, stuck: false, blockedReason: null });
  expect([controller.checkReadiness(), controller.describeAwaitedDatabases()]).toEqual([null, ""]);
  await controller.close();
  controller.pause();
  expect([...states, controller.state]).toEqual(["active", "paused", "standby", "active", "active"]);
});

test.each([true, false])("a controller applies a canceled write once (committed: %s)", async (commits) => {
  const { remote, remotes, insert, select } = await startCombinedServer();
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  const proxy = await startCancelingProxy({ target: remote, containing: '"Logical_Switch"', commits });
  onTestFinished(() => proxy.stop());
  const statuses: string[] = [];
  const { settle } = startController(
    { ...remotes, nb: proxy.remote },
    { onRejected: (_, { status }) => statuses.push(status) },
  );
  await waitUntil(() => statuses.length > 0, "the write is canceled");
  await settle();
  expect([statuses, await select("nb", "Logical_Switch")]).toMatchObject([["unknown"], [{ name: "ts1" }]]);
});

test("a read-only controller is a standby without locks, and writes nothing", async () => {
  const { remotes, select } = await startCombinedServer();
  const onLockChange = vi.fn();
  const { controller, until } = startController(remotes, { readOnly: true, onLockChange });
  await until(() => controller.state !== "connecting" && controller.caughtUp);
  expect([controller.state, await select("icSb", "Availability_Zone")]).toEqual(["standby", []]);
  expect(onLockChange).not.toHaveBeenCalled();
});

test("a controller reconciles a change that it missed while another client held the zone lock", async () => {
  const { remote, remotes, insert, select } = await startCombinedServer();
  const { controller, states, until, settle } = startController(remotes);
  await settle();
  const lock = (await connectTestClient("sb", remote)).lock(ZONE_LOCK);
  await lock.steal();
  await until(() => controller.state === "standby");
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  await waitForReplicas(controller);
  expect([controller.holdsIcLock, await select("nb", "Logical_Switch")]).toEqual([false, []]);
  await lock.release();
  await settle();
  expect(await select("nb", "Logical_Switch")).toHaveLength(1);
  expect(states).toEqual(["active", "standby", "active"]);
});

test.each([
  ["nb", 0],
  ["sb", 1],
] as const)("a reconnect to %s causes %i full passes, and recompute causes one", async (database, passes) => {
  const { controller, states, settle } = startController((await startCombinedServer()).remotes);
  await settle();
  const enqueueAll = vi.spyOn(controller.scheduler, "enqueueAll");
  controller.connections[database].client.session.forceReconnect("test");
  await settle();
  expect(states).toContain("connecting");
  expect(enqueueAll).toHaveBeenCalledTimes(passes);
  controller.recompute();
  expect(enqueueAll).toHaveBeenCalledTimes(passes + 1);
});

test("each transaction is passed to the callbacks, and an idle controller reports no planning", async () => {
  const [onOutcome, onCommitted, onRejected, onPlanned] = [vi.fn(), vi.fn(), vi.fn(), vi.fn()];
  const { remotes, update } = await startCombinedServer();
  const { settle } = startController(remotes, { onOutcome, onCommitted, onRejected, onPlanned });
  await settle();
  expect(onCommitted).toHaveBeenCalledWith(expect.objectContaining({ database: "icSb" }));
  expect(onOutcome).toHaveBeenCalledTimes(onCommitted.mock.calls.length);
  expect(onRejected).not.toHaveBeenCalled();
  expect(onPlanned).toHaveBeenCalled();
  onPlanned.mockClear();
  await settle();
  expect(onPlanned).not.toHaveBeenCalled();
  await update("nb", "NB_Global", { name: "az2" });
  await settle();
  expect(onPlanned).toHaveBeenCalled();
});

test("a changed ic_probe_interval is applied", async () => {
  const { remotes, update } = await startCombinedServer();
  const { controller, settle } = startController(remotes);
  await settle();
  for (const [name, table] of [
    ["nb", "NB_Global"],
    ["icNb", "IC_NB_Global"],
  ] as const) {
    const setInterval = vi.spyOn(controller.connections[name].client, "setProbeInterval");
    await update(name, table, { options: ovsdbMap({ ic_probe_interval: "90000" }) });
    await settle();
    expect(setInterval.mock.calls).toEqual([[90_000]]);
  }
});

test("the statistics count the zone's routes, and the lag of each zone", async () => {
  const { remotes, insert, update, run } = await startCombinedServer();
  await update("icNb", "IC_NB_Global", { nb_ic_cfg: 5 });
  const zones = {
    az1: await insert("icSb", "Availability_Zone", { name: "az1", nb_ic_cfg: 5 }),
    az2: await insert("icSb", "Availability_Zone", { name: "az2", nb_ic_cfg: 3 }),
  };
  const addRoute = (zone: keyof typeof zones, n: number) =>
    insert("icSb", "Route", {
      availability_zone: ["uuid", zones[zone]],
      transit_switch: "ts1",
      ip_prefix: `10.${n}.0.0/16`,
      origin: "static",
      external_ids: ovsdbMap(n === 4 ? { [AGGREGATE_KEY.name]: "true" } : {}),
    });
  const [learned] = await Promise.all([
    addRoute("az2", 1),
    addRoute("az2", 2),
    addRoute("az1", 3),
    addRoute("az1", 4),
  ]);
  await run(
    "nb",
    {
      op: "insert",
      table: "Logical_Router_Static_Route",
      "uuid-name": "r",
      row: { external_ids: ovsdbMap({ "ic-learned-route": learned }) },
    },
    { op: "insert", table: "Logical_Router", row: { static_routes: ["named-uuid", "r"] } },
  );
  const { controller, until } = startController(remotes, {
    readOnly: true,
    rules: { ...CONTROLLER_RULES, conditions: [] },
  });
  await until(() => controller.state === "standby");
  expect(
    countRoutes(controller)
      .map(({ zone, direction, count }) => `${zone} ${direction} ${count}`)
      .sort(),
  ).toEqual(["az1 advertised 2", "az2 learned 1"]);
  expect([...countAggregates(controller)]).toEqual([["ts1", 1]]);
  expect(Object.fromEntries(measureConfigLags(controller))).toEqual({ az1: 0, az2: 2 });
});

test("only the unreachable database is awaited, and a wait fails on a timeout, an abort or close", async () => {
  const { remotes } = await startCombinedServer();
  const { controller } = startController({ ...remotes, icSb: "unix:/nonexistent" });
  const { connections } = controller;
  await waitUntil(
    () => DATABASE_NAMES.every((name) => connections[name].replica.complete === (name !== "icSb")),
    "three databases are loaded",
  );
  const wait = (signal?: AbortSignal) => controller.waitUntil(() => false, signal);
  await expect(wait(AbortSignal.abort(new DOMException("", "TimeoutError")))).rejects.toThrow(
    /^the controller timed out waiting for OVN_IC_Southbound \(unix:\/nonexistent: No such file[^;]*$/,
  );
  await expect(wait(AbortSignal.abort("stop"))).rejects.toBe("stop");
  const pending = expect(wait()).rejects.toMatchObject({ code: "closed" });
  await controller.close();
  await pending;
  await expect(wait()).rejects.toMatchObject({ code: "closed" });
  await controller.waitUntil(() => true);
});
