import type { Where } from "ovsdb-client-ts";
import { expect, test, vi } from "vitest";
import { ConditionManager } from "#core/sync/controller/condition-manager";
import { INITIAL_SYNC_LOCK } from "#core/sync/controller/initial-sync-lock";
import type { MonitorCondition, RowSelector } from "#core/sync/plan/index";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { waitUntil } from "#test/harness/wait";
import { openConnections, stopClock } from "./test-connections.ts";

const TABLE = {
  database: "nb",
  table: "Logical_Switch",
  watches: { nb: { Logical_Router: ({ new: row }) => row?.name === "watched" } },
} as const satisfies Partial<MonitorCondition>;

/** Starts a manager on an NB that has the switches s0 and s1. */
async function startManager(condition: MonitorCondition) {
  const { remote, remotes, insert } = await startCombinedServer();
  for (const name of ["s0", "s1"]) await insert("nb", "Logical_Switch", { name });
  const { connections, view, sync } = await openConnections({ remotes }, [condition]);
  const onAcknowledged = vi.fn();
  const manager = new ConditionManager(connections, [condition], view, onAcknowledged);
  connections.nb.replica.subscribe((changes) => manager.handleChanges("nb", changes));
  const sent = vi.spyOn(connections.nb.replica, "setConditions");
  const update = () => {
    manager.invalidateAll();
    manager.update();
  };
  /** Updates the condition, and returns the number of clauses in each request. */
  const apply = async () => {
    sent.mockClear();
    update();
    await waitUntil(() => manager.incompleteTables.size + manager.pendingPorts.size === 0, "the rows arrive");
    return sent.mock.calls.map(([{ Logical_Switch: where }]) =>
      Array.isArray(where) ? where.length : where,
    );
  };
  const listNames = () => Array.from(view.nb.Logical_Switch, ({ name }) => name).sort();
  return { remote, manager, insert, sync, update, apply, listNames, onAcknowledged };
}

const selectNames = (count: number): Where =>
  Array.from({ length: count }, (_, i) => ["name", "==", `s${i}`]);

test("new clauses are sent in at most five steps of at least 32, and an unchanged condition is not sent", async () => {
  let where: Where = false;
  const { apply, listNames } = await startManager({ ...TABLE, where: () => where });
  const steps: [Where, unknown[]][] = [
    [selectNames(32), [32]],
    [selectNames(32), []],
    [selectNames(65), [64, 65]],
    [selectNames(265), [105, 145, 185, 225, 265]],
    [true, [true]],
    [selectNames(100), [100]],
    [selectNames(1), [1]],
  ];
  for (const [next, requests] of steps) {
    where = next;
    expect(await apply()).toEqual(requests);
  }
  expect(listNames()).toEqual(["s0"]);
});

test("a table is incomplete after a watched change, until its latest condition is acknowledged", async () => {
  let where = selectNames(1);
  const zone = await startManager({ ...TABLE, where: () => where });
  const { manager, insert, sync, update, apply } = zone;
  await apply();
  for (const name of ["other", "watched"]) {
    await insert("nb", "Logical_Router", { name });
    await sync();
    expect([...manager.incompleteTables]).toEqual(name === "watched" ? ["nb.Logical_Switch"] : []);
  }
  where = selectNames(100);
  update();
  expect([...manager.incompleteTables]).toEqual(["nb.Logical_Switch"]);
  where = [["name", "==", "s1"]];
  await apply();
  await sync();
  expect([zone.listNames(), manager.incompleteTables.size]).toEqual([["s1"], 0]);
  expect(zone.onAcknowledged).toHaveBeenCalledTimes(3);
});

test("a rejected condition falls back to all rows", async () => {
  const { apply, listNames } = await startManager({ ...TABLE, where: () => [["no_such_column", "==", ""]] });
  expect([await apply(), listNames()]).toEqual([
    [1, true],
    ["s0", "s1"],
  ]);
});

test("a selector delays its port, or the whole table if it has no port", async () => {
  const rows: RowSelector[] = [{ column: "name", value: "s0", port: "p0" }];
  const { manager, update, apply, listNames } = await startManager({ ...TABLE, rows: () => rows });
  await apply();
  rows.push({ column: "name", value: "s1", port: "p1" });
  update();
  expect([[...manager.pendingPorts], manager.incompleteTables.size]).toEqual([["p1"], 0]);
  expect([await apply(), listNames()]).toEqual([[], ["s0", "s1"]]);
  rows.push({ column: "name", value: "s2", port: null });
  update();
  expect([manager.pendingPorts.size, manager.incompleteTables.size]).toEqual([0, 1]);
});

test("only the first dump of a table waits for the initial sync lock", async () => {
  let where: Where = false;
  const zone = await startManager({ ...TABLE, needsSyncLock: true, where: () => where });
  const lock = (await connectTestClient("nb", zone.remote)).lock(INITIAL_SYNC_LOCK);
  await lock.acquire();
  stopClock("setTimeout", "clearTimeout");
  await zone.apply();
  where = selectNames(1);
  zone.update();
  await zone.sync();
  expect(zone.listNames()).toEqual([]);
  await lock.release();
  await zone.apply();
  await lock.acquire();
  where = selectNames(2);
  await zone.apply();
  expect(zone.listNames()).toEqual(["s0", "s1"]);
});
