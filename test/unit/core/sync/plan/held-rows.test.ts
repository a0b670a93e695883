/** Tests which deletions wait for the end of the grace period of IC-SB. */
import { expect, test } from "vitest";
import { holdDeletions } from "#core/sync/plan/held-rows";
import type { ColumnValues, PlannedOperation } from "#core/sync/plan/operations";
import { createZoneView, fixtureUuid } from "#test/harness/memory/memory-zone";

const TABLE = "Logical_Router_Static_Route";
const NETWORK = "fd00:1::/64";
const OPERATION = { table: TABLE, why: "", leader: false };

const view = createZoneView({
  nb: {
    Logical_Router: [{ name: "lr1", static_routes: ["first", "second"] }, { name: "lr2" }],
    [TABLE]: [
      { _uuid: "first", ip_prefix: NETWORK, nexthop: "fd00::1" },
      { _uuid: "second", ip_prefix: NETWORK, nexthop: "fd00::2" },
    ],
  },
});

function deleteRoute(label: string, mayBeHeld: boolean): PlannedOperation {
  const old = view.nb[TABLE].get(fixtureUuid("nb", TABLE, label));
  if (old === undefined) throw new Error(`unknown route ${label}`);
  return { ...OPERATION, kind: "delete", old, parent: null, verify: [], mayBeHeld };
}

function insertRoute(router: string, columns: ColumnValues): PlannedOperation {
  const uuid = fixtureUuid("nb", "Logical_Router", router);
  return {
    ...OPERATION,
    kind: "insert",
    uuid: fixtureUuid("nb", TABLE, "new"),
    columns: { ip_prefix: NETWORK, nexthop: "fd00::3", route_table: "", ...columns },
    parent: { table: "Logical_Router", uuid, column: "static_routes" },
  };
}

test("only a deletion that is marked with mayBeHeld is held", () => {
  const unmarked = deleteRoute("second", false);
  expect(holdDeletions(view, [deleteRoute("first", true), unmarked])).toEqual({
    ready: [unmarked],
    heldRows: [expect.stringContaining(`${TABLE} ${NETWORK}`)],
  });
});

test.each([
  ["a new next hop", ["first", "second"], "lr1", {}],
  ["a new next hop and host bits in its prefix", ["first", "second"], "lr1", { ip_prefix: "fd00:1::1/64" }],
  ["the next hop of one ECMP member", ["second"], "lr1", { nexthop: "fd00::2" }],
  ["another spelling of that next hop", ["second"], "lr1", { nexthop: "fd00:0::2" }],
  ["another network", [], "lr1", { ip_prefix: "fd00:2::/64" }],
  ["another route table", [], "lr1", { route_table: "blue" }],
  ["another router", [], "lr2", {}],
  ["a router that does not exist yet", [], "lr3", {}],
])("an inserted route with %s releases the deletions %j", (_, released, router, columns) => {
  const insertion = insertRoute(router, columns);
  const operations = [insertion, deleteRoute("first", true), deleteRoute("second", true)];
  const { ready, heldRows } = holdDeletions(view, operations);
  expect(ready).toEqual([insertion, ...released.map((label) => deleteRoute(label, true))]);
  expect(heldRows).toHaveLength(2 - released.length);
});
