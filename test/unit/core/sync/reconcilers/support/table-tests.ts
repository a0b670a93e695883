/**
 * Helpers for table-driven reconciler tests. Each test case specifies the input rows and the expected
 * operations and diagnostics.
 */
import { expect, it } from "vitest";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, ChangeBatch, collectAffectedKeys, formatWorkItemName } from "#core/sync/plan/index";
import type { AppliedChanges, FixtureRows, MemoryZoneOptions } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "./plan-summary.ts";

export interface PlanCase extends MemoryZoneOptions {
  /** The test title. */
  readonly name: string;
  readonly given: FixtureRows;
  /** A change to apply before planning, for behavior that depends on history. */
  readonly after?: (memoryZone: MemoryZone) => void;
  readonly operations?: readonly string[];
  /** The expected diagnostics, including those reported through `explain`. */
  readonly messages?: readonly string[];
  readonly waits?: readonly string[];
}

/** @param check additional assertions on the state and diagnostics of each case */
export function itPlans(
  reconciler: Reconciler,
  cases: readonly PlanCase[],
  check: (memoryZone: MemoryZone, messages: readonly string[]) => void = () => {},
): void {
  it.each(cases.map((testCase) => [testCase.name, testCase] as const))(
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
  /** The test title. */
  readonly name: string;
  readonly given: FixtureRows;
  readonly change: (memoryZone: MemoryZone) => AppliedChanges;
  /** Sorted names of the work items that must be enqueued. */
  readonly enqueues: readonly string[];
}

export function itEnqueues(reconciler: Reconciler, cases: readonly WatchCase[]): void {
  it.each(cases.map((testCase) => [testCase.name, testCase] as const))(
    "%s",
    (_name, { given, change, enqueues }) => {
      const memoryZone = new MemoryZone(given);
      const { database, changes } = change(memoryZone);
      const affected = collectAffectedKeys(reconciler, memoryZone.view, new ChangeBatch(database, changes));
      const names =
        affected === ALL_KEYS
          ? ["(all)"]
          : [...new Set(affected)].map((key) => formatWorkItemName({ reconciler, key }, memoryZone.view));
      expect(names.sort()).toEqual(enqueues);
    },
  );
}

type AnyTables = Record<string, Record<string, unknown[]>>;

/** Merges the rows of several fixtures. */
export function mergeRows(...fixtures: readonly FixtureRows[]): FixtureRows {
  const all: AnyTables = {};
  for (const fixture of fixtures) {
    for (const [database, tables] of Object.entries(fixture)) {
      all[database] ??= {};
      const known = all[database];
      for (const [table, list] of Object.entries(tables)) known[table] = [...(known[table] ?? []), ...list];
    }
  }
  // The cast is safe because the lists are keyed by table name, and each list contains only rows from that
  // table.
  return all as unknown as FixtureRows;
}

/** The NB_Global options of a zone in strict mode. */
export const STRICT = { "ic-strict": "true" };

/** The local zone az1 with the given options, and the remote zone az2. */
export function twoZones(options: Readonly<Record<string, string>> = {}): FixtureRows {
  return {
    nb: { NB_Global: [{ name: "az1", options }] },
    icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] },
  };
}

/** Router lr1 of zone az1, attached to ts1 through port lrp1 with the address 169.254.1.1/24. */
export function attachedRouter(
  staticRoutes: readonly string[] = [],
  portOptions: Readonly<Record<string, string>> = {},
): FixtureRows {
  return {
    nb: {
      Logical_Router: [{ name: "lr1", ports: ["lrp1"], static_routes: staticRoutes }],
      Logical_Router_Port: [{ name: "lrp1", networks: ["169.254.1.1/24"], options: portOptions }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] }],
      Logical_Switch_Port: [{ name: "lsp1", type: "router", options: { "router-port": "lrp1" } }],
    },
    icSb: {
      Port_Binding: [
        {
          logical_port: "lsp1",
          transit_switch: "ts1",
          availability_zone: "az1",
          tunnel_key: 1,
          address: "02:00:00:00:00:01 169.254.1.1/24",
          external_ids: { "router-id": fixtureUuid("nb", "Logical_Router", "lr1") },
        },
      ],
    },
  };
}
