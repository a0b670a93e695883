import { expect, it } from "vitest";
import { RECONCILERS } from "#core/sync/reconcilers/registry";
import { Scheduler } from "#core/sync/scheduler/scheduler";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const replacementUuid = labelToUuid("icSb", "IC_SB_Global", "another");

/** az1 has a remote chassis whose gateway is missing from the new IC-SB. */
function setUp(more: FixtureRows["nb"] = {}, recordedUuids: object = {}) {
  const memoryZone = new MemoryZone({
    nb: {
      NB_Global: [{ name: "az1", external_ids: { "interconn-sb": replacementUuid, ...recordedUuids } }],
      ...more,
    },
    sb: {
      Encap: [{ _uuid: "tunnel", type: "geneve", ip: "10.255.0.2", chassis_name: "gw2" }],
      Chassis: [{ name: "gw2", encaps: ["tunnel"], other_config: { "is-remote": "true" } }],
    },
    icSb: { IC_SB_Global: [{}], Availability_Zone: [{ name: "az1" }] },
  });
  const messages: string[] = [];
  const warn = ({ reason }: { reason: string }) => messages.push(reason);
  const scheduler = new Scheduler({ sources: memoryZone.databases, reconcilers: RECONCILERS, warn });
  scheduler.enqueueAll();
  scheduler.setEnabled(true);
  const deleted = (now: number) =>
    scheduler
      .planNext(now)
      .flatMap(({ parts }) => parts.flatMap(({ operations }) => operations))
      .filter(({ kind }) => kind === "delete")
      .map(({ table }) => table);
  return { world: memoryZone, engine: scheduler, said: messages, deleted };
}

it("deletes rows that are missing from a recreated IC-SB after 30 seconds", () => {
  const { engine: scheduler, said: messages, deleted } = setUp();
  expect(deleted(1000)).toEqual([]);
  expect(scheduler.settled).toBe(false);
  expect(deleted(30_999)).toEqual([]);
  expect(deleted(31_000)).toEqual(["Chassis"]);
  expect(messages).toEqual(["ic-sb-recreated"]);
});

it("starts the grace period when a write suspension ends", () => {
  const ts1 = { name: "ts1", other_config: { "interconn-ts": "ts1" } };
  const {
    world: memoryZone,
    engine: scheduler,
    deleted,
  } = setUp({ Logical_Switch: [ts1] }, { "interconn-nb": replacementUuid });
  expect(deleted(0)).toEqual([]);
  expect(scheduler.isBlocked).toBe(true);
  const { database, changes } = memoryZone.edit("icNb", [{ insert: "Transit_Switch", row: { name: "ts1" } }]);
  scheduler.handleChanges(database, changes, 100_000);
  expect(deleted(100_000)).toEqual([]);
  expect(deleted(130_000)).toEqual(["Chassis"]);
});

it("backs off when a deleted chassis keeps reappearing", () => {
  const { engine: scheduler } = setUp();
  scheduler.planNext(0);
  let written = 0;
  for (let now = 30_000; now < 40_000; now += 10)
    for (const transaction of scheduler.planNext(now)) {
      written++;
      scheduler.handleOutcome(transaction, { status: "committed" }, now);
    }
  expect(written).toBeLessThan(30);
});
