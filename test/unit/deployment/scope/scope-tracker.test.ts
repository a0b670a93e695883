// Compares a result that was extended after a change with that of a full search, for the failing case of each check.

import { isDeepStrictEqual } from "node:util";
import { AnyChange } from "ovsdb-client-ts/internal";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { FetchPlanner } from "#deployment/reader/fetch-planner";
import { ScopeTracker } from "#deployment/scope/scope-tracker";
import type { DatabaseId } from "#deployment/state/database-id";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findRows, getTable } from "#deployment/state/deployment-state";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { selectInterconnection } from "#test/harness/analysis/interconnection";
import { sampleCases } from "#test/harness/combinations";
import { CASES } from "#test/unit/analysis/doctor/cases/all";

const DATABASES: readonly DatabaseId[] = [
  { database: "icNb", zone: null },
  { database: "icSb", zone: null },
  ...[0, 1].flatMap((zone) => (["nb", "sb"] as const).map((database) => ({ database, zone }))),
];

function listChanges(before: DeploymentState, after: DeploymentState) {
  return DATABASES.flatMap((id) =>
    Object.keys(SCHEMAS[id.database].tables).flatMap((name) => {
      const [old, now] = [before, after].map((state) => {
        const rows = findRows(state.rows, id);
        return rows && getTable(rows, name);
      });
      const uuids = new Set([...(old ?? []), ...(now ?? [])].map(({ _uuid }) => _uuid));
      return [...uuids]
        .filter((uuid) => !isDeepStrictEqual(old?.get(uuid), now?.get(uuid)))
        .map((uuid) => ({
          id,
          change: new AnyChange(name, uuid, old?.get(uuid) ?? null, now?.get(uuid) ?? null),
        }));
    }),
  );
}

/** Searches `before`, reports its differences from `after`, and searches again. */
function follow(before: DeploymentState, after: DeploymentState) {
  const tracker = new ScopeTracker(() => undefined, true);
  tracker.search(before, { isInterconnection: true });
  for (const { id, change } of listChanges(before, after)) tracker.addChange(id, change);
  const result = tracker.search(after, { isInterconnection: true });
  if ("missing" in result) throw new Error("a search of all rows lacks rows");
  return result;
}

test.each(sampleCases(CASES))(
  "the fault of $code and its repair leave no row missing or outdated (case %$)",
  ({ mutate }) => {
    const [healthy, faulty] = [buildDeployment(), buildDeployment(mutate)];
    for (const [before, after] of [
      [healthy, faulty],
      [faulty, healthy],
    ] as const) {
      const { state } = follow(before, after);
      const missing = listChanges(state, selectInterconnection(after)).filter(
        ({ change }) => change.new !== null,
      );
      const outdated = listChanges(state, after).filter(({ change }) => change.old !== null);
      expect([...missing, ...outdated].map(({ change }) => change)).toEqual([]);
    }
  },
);

test("a disabled transit port needs no full search", () => {
  const disabled = buildDeployment((fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
  );
  expect(follow(buildDeployment(), disabled).isFull).toBe(false);
});

test("a full search stops looking for an attached router after its deletion", () => {
  const requested = new Set<unknown>();
  const planner = new FetchPlanner("nb", () => null);
  planner.covers = (table, lookup) => {
    if (table === "Logical_Router") requested.add(lookup?.value);
    return true;
  };
  const tracker = new ScopeTracker((_, zone) => (zone === 0 ? planner : undefined), true);
  const attached = buildDeployment();
  const [router] = attached.rows.zones[0]?.nb.table("Logical_Router") ?? [];
  const looksForRouter = (state: DeploymentState) => {
    requested.clear();
    tracker.reset();
    tracker.search(state, { isInterconnection: true });
    return requested.has(router?._uuid);
  };
  const deleted = buildDeployment((fixture) => {
    for (const table of [
      "Logical_Router",
      "Logical_Router_Port",
      "Logical_Router_Static_Route",
      "Gateway_Chassis",
    ])
      fixture.drop("az1.nb", table);
    fixture.drop("ic.sb", "Port_Binding", "ts1-az1");
  });
  expect([attached, deleted, deleted].map(looksForRouter)).toEqual([true, true, false]);
});
