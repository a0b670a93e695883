// The detection and the reports of another deployment with this zone's name.
import { expect, test } from "vitest";
import type { PlannedOperation } from "#core/sync/plan/index";
import { DuplicateZoneDetector } from "#core/sync/scheduler/duplicate-zone-detector";
import { ProblemReporter, WRITE_CONFLICT_MESSAGE } from "#core/sync/scheduler/problem-reporter";
import { createItemState } from "#core/sync/scheduler/work-item-state";
import { WriteConflictDamper } from "#core/sync/scheduler/write-conflict-damper";
import type { FixtureEdit } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { ScriptedReconciler } from "./scripted-scheduler.ts";

/** Creates zone az1, with gateway gw1 at 192.0.2.1 and one hypervisor. */
function setUp() {
  const zone = new MemoryZone({
    nb: { NB_Global: [{ name: "az1" }] },
    sb: {
      Chassis: [
        { name: "gw1", encaps: ["1"], other_config: { "is-interconn": "true" } },
        { name: "hv1", encaps: ["99"] },
      ],
      Encap: ["1", "99"].map((host) => ({ _uuid: host, type: "geneve", ip: `192.0.2.${host}` })),
    },
    icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] },
  });
  const detector = new DuplicateZoneDetector(zone.view);
  const change = (now: number, ...edits: FixtureEdit<"icSb">[]) =>
    detector.handleChanges("icSb", zone.change("icSb", ...edits).changes, now);
  const register = (name: string, host: number, now = 0) =>
    change(
      now,
      { insert: "Encap", row: { _uuid: name, type: "geneve", ip: `192.0.2.${host}` } },
      { insert: "Gateway", row: { name, availability_zone: "az1", encaps: [name] } },
    );
  const damper = new WriteConflictDamper();
  const reported: string[] = [];
  const reporter = new ProblemReporter(zone.view, detector, damper, ({ text }) => reported.push(text));
  const item = createItemState({ reconciler: new ScriptedReconciler().reconciler, key: "a" });
  return { detector, change, register, damper, reporter, reported, item };
}

const DUPLICATE = expect.stringContaining("two deployments use the zone name az1");

test("the zone's own gateway is not a sign of a duplicate", () => {
  const { detector, register } = setUp();
  register("gw1", 1);
  expect(detector.describe(0)).toBeNull();
});

test("an unknown gateway is remembered for three minutes, even if it is deleted", () => {
  const { detector, register, change } = setUp();
  register("gw2", 2);
  change(0, { delete: "Gateway", uuid: "gw2" });
  expect(detector.describe(180_000)).toContain(
    "this deployment has gateway gw1 (192.0.2.1), the other has gateway gw2 (192.0.2.2).",
  );
  expect(detector.describe(180_001)).toBeNull();
});

test("a gateway that moves to another zone is forgotten", () => {
  const { detector, register, change } = setUp();
  register("gw2", 2);
  change(0, { update: "Gateway", uuid: "gw2", row: { availability_zone: "az2" } });
  expect(detector.describe(0)).toBeNull();
});

test("the eight gateways that changed last are listed", () => {
  const { detector, register, change } = setUp();
  for (let i = 2; i <= 9; i++) register(`x${i}`, i);
  change(0, { update: "Gateway", uuid: "x2", row: { hostname: "h" } });
  register("x10", 10);
  expect(detector.describe(0)?.match(/x\d+/g)).toEqual(["x4", "x5", "x6", "x7", "x8", "x9", "x2", "x10"]);
});

test("a duplicate is reported every ten minutes, and at once after a reset", () => {
  const { register, reporter, reported, item } = setUp();
  register("gw2", 2, 600_000);
  const countAfter = (now: number) => {
    reporter.reportWriteConflict([item], "icSb", now);
    return reported.length;
  };
  expect([0, 599_999, 600_000, 600_001].map(countAfter)).toEqual([1, 1, 2, 2]);
  reporter.resetDuplicateZoneRateLimit();
  expect(countAfter(600_002)).toBe(3);
  expect(reported).toEqual([DUPLICATE, DUPLICATE, DUPLICATE]);
});

test.each([
  ["icSb", 4, true],
  ["icSb", 3, false],
  ["nb", 4, false],
] as const)(
  "a conflict in %s after %i equal writes is blamed on the duplicate: %s",
  (database, writes, expected) => {
    const { register, reporter, damper, item } = setUp();
    const write: PlannedOperation = {
      kind: "insert",
      table: "Gateway",
      uuid: "",
      columns: {},
      parent: null,
      why: "",
      leader: false,
    };
    register("gw2", 2);
    for (let i = 0; i < writes; i++) damper.recordCommit(item, database, [write], 0, 1);
    reporter.reportWriteConflict([item], database, 0);
    expect(item.problem?.text).toEqual(database === "icSb" ? DUPLICATE : WRITE_CONFLICT_MESSAGE);
    expect(item.problem?.isWriteConflict ?? false).toBe(database !== "icSb");
    expect(reporter.hasDuplicateZoneConflict(0)).toBe(expected);
  },
);

test("a delay marks an item as conflicting, but does not replace another problem", () => {
  const { reporter, item } = setUp();
  reporter.markWriteConflict(item, 0);
  expect(item.problem?.text).toBe(WRITE_CONFLICT_MESSAGE);
  reporter.report([item], "rejected");
  reporter.markWriteConflict(item, 0);
  expect(item.problem?.text).toBe("rejected");
});
