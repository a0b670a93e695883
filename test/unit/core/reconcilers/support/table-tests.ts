/** Tables of tests: rows in, operations and notes out. */
import { expect, it } from "vitest";
import type { Reconciler } from "#core/reconcile/index";
import { ALL_KEYS, ChangeBatch, collectAffectedKeys, formatWorkItemName } from "#core/reconcile/index";
import type { AppliedChanges, FixtureRows, MemoryZoneOptions } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "./plan-summary.ts";

export interface PlanCase extends MemoryZoneOptions {
  /** What is planned, for people: it completes "plans …". */
  readonly name: string;
  readonly given: FixtureRows;
  /** What happens then, before anything is planned: for what planners know of the past. */
  readonly after?: (memoryZone: MemoryZone) => void;
  readonly operations?: readonly string[];
  /** What is said, with what is said only to who asks why. */
  readonly messages?: readonly string[];
  readonly waits?: readonly string[];
}

/** @param check what else is to hold in the world of each case, given what was said there */
export function itPlans(
  reconciler: Reconciler,
  cases: readonly PlanCase[],
  check: (memoryZone: MemoryZone, messages: readonly string[]) => void = () => {},
): void {
  it.each(cases.map((one) => [one.name, one] as const))(
    "%s",
    (_name, { given, after, operations = [], messages = [], waits = [], ...context }) => {
      const memoryZone = new MemoryZone(given, context);
      after?.(memoryZone);
      expect(summarizePlans(reconciler, memoryZone.view)).toEqual({
        operations,
        messages,
        waits,
      });
      check(memoryZone, messages);
    },
  );
}

export interface WatchCase {
  /** What has changed, for people: it completes "is planned again when …". */
  readonly name: string;
  readonly given: FixtureRows;
  readonly change: (memoryZone: MemoryZone) => AppliedChanges;
  /** Names of the units that are to be planned again, in order. */
  readonly enqueues: readonly string[];
}

export function itEnqueues(reconciler: Reconciler, cases: readonly WatchCase[]): void {
  it.each(cases.map((one) => [one.name, one] as const))("%s", (_name, { given, change, enqueues }) => {
    const memoryZone = new MemoryZone(given);
    const { database, changes } = change(memoryZone);
    const affected = collectAffectedKeys(reconciler, memoryZone.view, new ChangeBatch(database, changes));
    const names =
      affected === ALL_KEYS
        ? ["(all)"]
        : [...new Set(affected)].map((key) => formatWorkItemName({ reconciler, key }, memoryZone.view));
    expect(names.sort()).toEqual(enqueues);
  });
}

type AnyTables = Record<string, Record<string, unknown[]>>;

/** The rows of several fixtures together. */
export function mergeRows(...fixtures: readonly FixtureRows[]): FixtureRows {
  const all: AnyTables = {};
  for (const fixture of fixtures) {
    for (const [database, tables] of Object.entries(fixture)) {
      all[database] ??= {};
      const known = all[database];
      for (const [table, list] of Object.entries(tables)) known[table] = [...(known[table] ?? []), ...list];
    }
  }
  // Each list has rows of the table under whose name it was found.
  return all as unknown as FixtureRows;
}

/** The NB_Global options of a zone in strict mode. */
export const STRICT = { "ic-strict": "true" };

/** This zone, az1, another one, az2, and the options of this one. */
export function twoZones(options: Readonly<Record<string, string>> = {}): FixtureRows {
  return {
    nb: { NB_Global: [{ name: "az1", options }] },
    icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] },
  };
}
