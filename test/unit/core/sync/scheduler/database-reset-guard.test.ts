import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Diagnostic } from "#core/model/index";
import { CONTROLLER_RULES, RECONCILERS } from "#core/sync/reconcilers/registry";
import type { SchedulerOptions } from "#core/sync/scheduler/scheduler";
import { Scheduler } from "#core/sync/scheduler/scheduler";
import { simulate } from "#core/sync/simulation/index";
import { copyDatabases, SimulatedZone } from "#core/sync/simulation/simulated-zone";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const replacementUuid = labelToUuid("icSb", "IC_SB_Global", "another");
const START = Date.parse("2026-05-04T10:00:00Z");

const setClock = (seconds: number) => vi.setSystemTime(START + seconds * 1000);
beforeEach(() => void vi.useFakeTimers({ toFake: ["Date"], now: START }));
afterEach(() => void vi.useRealTimers());

/** az1 has a remote chassis whose gateway is missing from the new IC-SB. */
function createZone(more: FixtureRows["nb"] = {}, externalIds: object = {}): MemoryZone {
  return new MemoryZone({
    nb: {
      NB_Global: [{ name: "az1", external_ids: { "interconn-sb": replacementUuid, ...externalIds } }],
      ...more,
    },
    sb: {
      Encap: [{ _uuid: "tunnel", type: "geneve", ip: "10.255.0.2", chassis_name: "gw2" }],
      Chassis: [{ name: "gw2", encaps: ["tunnel"], other_config: { "is-remote": "true" } }],
    },
    icNb: { IC_NB_Global: [{}] },
    icSb: { IC_SB_Global: [{}], Availability_Zone: [{ name: "az1" }] },
  });
}

function setUp(more: FixtureRows["nb"] = {}, recordedUuids: object = {}) {
  const memoryZone = createZone(more, recordedUuids);
  const messages: string[] = [];
  const warn = ({ reason }: { reason: string }) => messages.push(reason);
  const scheduler = new Scheduler({
    sources: memoryZone.databases,
    reconcilers: RECONCILERS,
    warn,
    getWallTime: () => Date.now(),
  });
  scheduler.enqueueAll();
  scheduler.setEnabled(true);
  const deleted = (now: number) =>
    scheduler
      .planNext(now)
      .flatMap(({ parts }) => parts.flatMap(({ operations }) => operations))
      .filter(({ kind }) => kind === "delete")
      .map(({ table }) => table);
  return { memoryZone, scheduler, messages, deleted };
}

it("a daemon deletes rows that are missing from a recreated IC-SB after 30 seconds", () => {
  const { scheduler, messages, deleted } = setUp();
  expect(deleted(1000)).toEqual([]);
  expect(scheduler.deadline).toBe(31_000);
  expect(deleted(30_999)).toEqual([]);
  expect(deleted(31_000)).toEqual(["Chassis"]);
  expect(messages).toEqual(["ic-sb-recreated"]);
});

it.each([3600, -3600])("a clock step of %i seconds does not move the deadline of a daemon", (seconds) => {
  const { deleted } = setUp();
  expect(deleted(0)).toEqual([]);
  setClock(seconds);
  expect(deleted(29_999)).toEqual([]);
  expect(deleted(30_000)).toEqual(["Chassis"]);
});

it("starts the grace period when a write suspension ends", () => {
  const ts1 = { name: "ts1", ports: ["own"], other_config: { "interconn-ts": "ts1" } };
  const { memoryZone, scheduler, deleted } = setUp(
    { Logical_Switch: [ts1], Logical_Switch_Port: [{ name: "own" }] },
    { "interconn-nb": replacementUuid },
  );
  expect(deleted(0)).toEqual([]);
  expect(scheduler.isBlocked).toBe(true);
  const { database, changes } = memoryZone.edit("icNb", [{ insert: "Transit_Switch", row: { name: "ts1" } }]);
  scheduler.handleChanges(database, changes, 100_000);
  expect(deleted(100_000)).toEqual([]);
  expect(deleted(130_000)).toEqual(["Chassis"]);
});

it.each([
  ["that has been bound is held", "hv1", []],
  ["that has never been bound is deleted", "", ["Service_Monitor"]],
])("the monitor of a deleted backend %s", (_, chassis_name, tables) => {
  const { memoryZone, scheduler, deleted } = setUp();
  const row = { ip: "10.1.0.5", port: 80, logical_port: "vm1", ic_learned: true, chassis_name };
  memoryZone.change(
    "sb",
    { insert: "SB_Global", row: { options: { svc_monitor_mac: "02:00:00:00:00:99" } } },
    { insert: "Service_Monitor", row },
  );
  scheduler.enqueueAll();
  expect(deleted(0)).toEqual(tables);
});

it("backs off when a deleted chassis keeps reappearing", () => {
  const { scheduler } = setUp();
  scheduler.planNext(0);
  let written = 0;
  for (let now = 30_000; now < 40_000; now += 10)
    for (const transaction of scheduler.planNext(now)) {
      written++;
      scheduler.handleOutcome(transaction, { status: "committed" }, now);
    }
  expect(written).toBeLessThan(30);
});

/** A zone whose databases outlive its controllers. */
class RestartedZone {
  readonly #zone: SimulatedZone;
  readonly warnings: string[] = [];

  constructor(externalIds: object = {}) {
    this.#zone = new SimulatedZone(copyDatabases(createZone({}, externalIds).databases));
  }

  get hasChassis(): boolean {
    return this.#zone.view.sb.Chassis.size > 0;
  }

  get record(): string | undefined {
    return this.#zone.view.nb.NB_Global.first()?.external_ids.get("interconn-sb-grace");
  }

  async setExternalId(key: string, value: string | null): Promise<void> {
    const transaction = this.#zone.databases.nb.transaction();
    for (const { _uuid } of this.#zone.view.nb.NB_Global)
      if (value === null) transaction.removeKey("NB_Global", _uuid, "external_ids", key);
      else transaction.setKey("NB_Global", _uuid, "external_ids", key, value);
    await transaction.commit();
  }

  /** Deletes the global row of IC-SB, for which the controller then inserts a new one. */
  async resetIcSb(): Promise<void> {
    const transaction = this.#zone.databases.icSb.transaction();
    for (const { _uuid } of this.#zone.view.icSb.IC_SB_Global) transaction.delete("IC_SB_Global", _uuid);
    await transaction.commit();
  }

  /** Runs a new scheduler at the given second until it settles, and returns the number of its transactions. */
  async run(seconds: number, mode: SchedulerOptions["mode"]): Promise<number> {
    setClock(seconds);
    const scheduler = new Scheduler({
      sources: this.#zone.databases,
      getWallTime: () => Date.now(),
      reconcilers: CONTROLLER_RULES.reconcilers,
      mode,
      warn: ({ text }) => this.warnings.push(text),
    });
    scheduler.setEnabled(true);
    for (let count = 0; ; ) {
      scheduler.enqueueAll();
      const transactions = scheduler.planNext(0);
      if (scheduler.settled) return count;
      for (const transaction of transactions) {
        await this.#zone.write(transaction.database, transaction.parts);
        scheduler.handleOutcome(transaction, { status: "committed" }, 0);
        count++;
      }
    }
  }

  /** Returns the tables that a dry run at the given second changes. */
  async dryRun(seconds: number): Promise<string[]> {
    setClock(seconds);
    const warn = ({ text }: Diagnostic) => this.warnings.push(text);
    const { rows } = await simulate(this.#zone.databases, CONTROLLER_RULES.reconcilers, { warn });
    return rows.map(({ table }) => table);
  }

  /** Asserts that a run keeps the chassis just before the given second, and deletes it then. */
  async expectDeletionAt(seconds: number, mode: SchedulerOptions["mode"] = "once"): Promise<void> {
    await this.run(seconds - 1, mode);
    expect(this.hasChassis).toBe(true);
    await this.run(seconds, mode);
    expect([this.hasChassis, this.record]).toEqual([false, undefined]);
  }
}

describe("the grace period of a recreated IC-SB", () => {
  it.each([
    ["once", undefined, 600],
    ["cron", "60", 600],
    ["cron", "3600", 7200],
    ["once", "3600", 7200],
    ["cron", "soon", 600],
    ["cron", "999999999", 14 * 86_400],
    ["daemon", undefined, 30],
  ] as const)(
    "spans runs in mode %s with interval %s, and lasts %i seconds",
    async (mode, interval, seconds) => {
      const zone = new RestartedZone(
        interval === undefined ? {} : { "interconn-mode": "cron", "interconn-cron-interval": interval },
      );
      await zone.run(0, mode);
      await zone.expectDeletionAt(seconds, mode);
    },
  );

  it("is written once, and each run reports the rows and the end", async () => {
    const zone = new RestartedZone();
    await zone.run(0, "once");
    expect(await zone.run(60, "once")).toBe(0);
    const warning = expect.stringMatching(/keeping 1 row until 2026-05-04T10:10:00Z, .*: Chassis gw2\./);
    expect(zone.warnings).toEqual([warning, warning]);
  });

  it.each([
    ["cron", "daemon"],
    ["daemon", "cron"],
  ] as const)("has the longer duration if mode %s is followed by mode %s", async (first, second) => {
    const zone = new RestartedZone();
    await zone.run(0, first);
    await zone.expectDeletionAt(600, second);
  });

  it("starts again after a second reset", async () => {
    const zone = new RestartedZone();
    await zone.run(0, "once");
    await zone.resetIcSb();
    await zone.run(500, "once");
    await zone.expectDeletionAt(1100);
  });

  it.each<[string, (record: string) => string | null]>([
    ["is missing", () => null],
    ["is a number", () => "0"],
    ["has an invalid date", (record) => record.replace("-05-", "-55-")],
    ["starts in the future", (record) => record.replace("2026-", "2036-")],
    ["lasts for years", (record) => record.replace(" 600 ", " 99999999 ")],
  ])("starts again if its record %s", async (_, change) => {
    const zone = new RestartedZone();
    await zone.run(0, "once");
    await zone.setExternalId("interconn-sb-grace", change(zone.record ?? ""));
    await zone.run(1000, "once");
    await zone.expectDeletionAt(1600);
  });

  it("ends when the operator removes the recorded identity", async () => {
    const zone = new RestartedZone();
    await zone.run(0, "once");
    await zone.setExternalId("interconn-sb", null);
    await zone.run(1, "once");
    expect([zone.hasChassis, zone.record]).toEqual([false, undefined]);
  });

  it("keeps the held rows out of a dry run until it ends", async () => {
    const zone = new RestartedZone();
    expect(await zone.dryRun(0)).not.toContain("Chassis");
    expect(zone.warnings).toEqual([expect.stringContaining("keeping 1 row")]);
    await zone.run(0, "once");
    expect(await zone.dryRun(599)).toEqual([]);
    expect(await zone.dryRun(600)).toContain("Chassis");
  });
});
