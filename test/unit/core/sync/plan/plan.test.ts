// The validation of planned operations, and their conversion to a transaction.
import type { OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { describe, expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { Reconciler } from "#core/sync/plan/index";
import {
  applyOperations,
  describeProblem,
  findSkippableUpdate,
  hasTunnelKeyConflict,
  isUpdateApplied,
  TunnelKeyAllocator,
} from "#core/sync/plan/index";
import { createPlaceholder } from "#core/sync/plan/operations";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { required } from "../../model/rows.ts";
import { formatPlan, planItem } from "../reconcilers/support/plan-summary.ts";

const WHY = { why: "test" };
const INVALID = "\0";
const view = createZoneView({
  nb: {
    Logical_Router: [{ name: "lr1", static_routes: ["route"], options: { a: "1" } }],
    Logical_Router_Static_Route: [{ _uuid: "route" }],
  },
  icSb: {
    Availability_Zone: [{ name: "az2" }],
    Port_Binding: [{ logical_port: "p1", availability_zone: "az2", transit_switch: "ts1", tunnel_key: 1 }],
  },
});
const router = required(view.nb.Logical_Router.first());
const route = required(view.nb.Logical_Router_Static_Route.first());
const parent = { table: "Logical_Router", uuid: router._uuid, column: "static_routes" };

type Planner = (plan: Parameters<Reconciler["plan"]>[2]) => void;

function run(planner: Planner) {
  const reconciler: Reconciler = {
    name: "test",
    writes: [],
    dependsOnLeader: false,
    watches: {},
    keys: () => [],
    plan: (_key, _view, plan) => planner(plan),
  };
  return { item: { reconciler, key: "" }, ...planItem(reconciler, "", view, false) };
}

test.each<[string, Planner, number]>([
  [
    "an update of a column",
    (plan) => plan.update("nb", "Logical_Router", router, { name: INVALID }, {}, WHY),
    1,
  ],
  [
    "an update of a map key",
    (plan) => plan.update("nb", "Logical_Router", router, {}, { options: { a: INVALID } }, WHY),
    1,
  ],
  ["an assertion", (plan) => plan.requireAbsent("nb", "Logical_Router", { name: INVALID }, WHY), 0],
  [
    "an insertion and the rows that refer to it",
    (plan) => {
      const encap = plan.insert("icSb", "Encap", { ip: INVALID }, WHY);
      plan.insert("icSb", "Gateway", { encaps: [encap] }, WHY);
      plan.insert("icSb", "Port_Binding", { encap }, WHY);
    },
    1,
  ],
])("with an invalid value, %s is skipped", (_name, planner, warnings) => {
  const { plan, diagnostics } = run(planner);
  expect(formatPlan(plan)).toEqual([]);
  expect(diagnostics.map(({ diagnostic }) => diagnostic.reason)).toEqual(
    Array(warnings).fill("schema-violation"),
  );
});

test("an invalid row does not affect the references to a valid one", () => {
  const { plan } = run((planned) => {
    planned.insert("icSb", "Encap", { ip: INVALID }, WHY);
    const encap = planned.insert("icSb", "Encap", { ip: "192.0.2.1" }, WHY);
    planned.insert("icSb", "Gateway", { encaps: [encap] }, WHY);
    planned.insert("icSb", "Port_Binding", { encap }, WHY);
  });
  expect(plan.operations.icSb.map(({ table }) => table)).toEqual(["Encap", "Gateway", "Port_Binding"]);
});

const renameRouter: Planner = (plan) => plan.update("nb", "Logical_Router", router, { name: "lr2" }, {}, WHY);

test.each<[string, boolean, Planner]>([
  ["overwrites a column", true, renameRouter],
  [
    "also inserts a row",
    false,
    (plan) => {
      renameRouter(plan);
      plan.insert("nb", "Logical_Router", { name: "lr3" }, WHY);
    },
  ],
  [
    "also sets a map key",
    false,
    (plan) => plan.update("nb", "Logical_Router", router, { name: "lr2" }, { options: { a: "2" } }, WHY),
  ],
])("the server may skip a work item that %s: %s", (_name, expected, planner) => {
  const { item, plan } = run(planner);
  expect(findSkippableUpdate({ item, operations: plan.operations.nb }) !== undefined).toBe(expected);
});

describe("a transaction", () => {
  /** Commits a plan to an NB that has router lr1, and returns the database. */
  async function commit(planner: (plan: Parameters<Planner>[0], lr1: typeof router) => void) {
    const database = new MemoryDatabase<OvsSchema>(
      SCHEMAS.nb,
      required(view.sources.nb.serverSchema ?? undefined),
    );
    const setup = database.transaction();
    const uuid = setup.insert("Logical_Router", { name: "lr1" });
    await setup.commit();
    const lr1 = { ...router, _uuid: uuid as typeof router._uuid };
    const { item, plan } = run((planned) => planner(planned, lr1));
    const transaction = database.transaction();
    applyOperations(transaction, [{ item, operations: plan.operations.nb }]);
    expect((await transaction.commit()).status).toBe("committed");
    return database;
  }

  test("skips the other operations on a row that it deletes", async () => {
    const database = await commit((plan, lr1) => {
      const child = { ...WHY, parent: { ...parent, uuid: lr1._uuid } };
      plan.delete("nb", "Logical_Router", lr1, WHY);
      plan.delete("nb", "Logical_Router", lr1, WHY);
      plan.update("nb", "Logical_Router", lr1, { name: "lr2" }, {}, WHY);
      plan.insert("nb", "Logical_Router_Static_Route", {}, child);
      plan.delete("nb", "Logical_Router_Static_Route", route, child);
    });
    expect(database.table("Logical_Router").size).toBe(0);
  });

  test("resolves a placeholder in a single reference", async () => {
    const database = await commit((plan, lr1) => {
      const bfd = plan.insert("nb", "BFD", { dst_ip: "10.0.0.1" }, WHY);
      plan.insert(
        "nb",
        "Logical_Router_Static_Route",
        { bfd },
        { ...WHY, parent: { ...parent, uuid: lr1._uuid } },
      );
    });
    expect([...database.table("Logical_Router_Static_Route")].map(({ bfd }) => bfd)).toEqual(
      [...database.table("BFD")].map(({ _uuid }) => _uuid),
    );
  });
});

test.each<[Parameters<typeof isUpdateApplied>[1]["columns"], string, boolean]>([
  [{ name: "lr1" }, "1", true],
  [{ name: "lr2" }, "1", false],
  [{ name: "lr1" }, "2", false],
  [{ name: createPlaceholder(0), ports: [createPlaceholder(0)] }, "1", true],
  [{ static_routes: [] }, "1", false],
  [{ static_routes: new Set([route._uuid]), options: { a: "1" } }, "1", true],
])("an update of lr1 to %j and options:a=%s is applied: %s", (columns, a, expected) => {
  expect(isUpdateApplied(router, { columns, keys: { options: { a } } })).toBe(expected);
});

test.each([
  ["ts1", 1, true],
  ["ts1", 2, false],
  ["ts2", 1, false],
])("a new port on %s with key %i conflicts: %s", (name, key, expected) => {
  const { plan } = run((planned) => {
    planned.insert("icSb", "Port_Binding", { transit_switch: name, tunnel_key: key }, WHY);
    planned.insert("icSb", "Datapath_Binding", { transit_switch: name, tunnel_key: key }, WHY);
  });
  expect(plan.operations.icSb.map((operation) => hasTunnelKeyConflict(view, operation))).toEqual([
    expected,
    false,
  ]);
});

test("the search for a datapath key wraps around once, and then fails", () => {
  const allocator = new TunnelKeyAllocator(view);
  const keys = Array.from({ length: 3073 }, () => allocator.allocateDatapathKey(true, undefined));
  expect([keys[0], ...keys.slice(-3)]).toEqual([1025, 4095, 1024, null]);
  expect(allocator.failedAllocations).toBe(1);
});

test("the problem of an unnamed work item names only the reconciler", () => {
  expect(describeProblem({ item: run(() => {}).item, name: "", text: "failed" })).toBe("test: failed");
});
