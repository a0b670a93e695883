// Applies the edits of `doctor --fix` to rows that may have changed since the checks ran.
import { isJsonObject } from "ovsdb-client-ts/internal";
import { describe, expect, test } from "vitest";
import {
  assignFirstGatewayFix,
  deleteChassisFix,
  deleteDatapathFix,
  deleteRouteFix,
  deleteSwitchOrRouterFix,
  listFixEdits,
  removeSwitchKeyFix,
  requireReviewOfPlaceholders,
  useRouterAddressesFix,
} from "#analysis/fixes/automatic-fixes";
import { addCondition, sbctlFix } from "#analysis/fixes/fixes";
import { ConflictError } from "#core/model/tables/database-edit";
import { copyDatabase } from "#core/sync/simulation/index";
import type { Fix } from "#core/util/problem";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addNb, forgetRoutes, setRouter } from "#test/harness/analysis/fixture-mutations";
import { assign } from "#test/unit/deployment/gateway-mutations";
import { nbUuid } from "../doctor/cases/mutations.ts";
import { addLoadBalancer, addSnat, loadAz1, requireValue } from "./fix-fixtures.ts";

/** Lists the operations of a fix as `OPERATION TABLE`, sorted. A `wait` guards the fix against concurrent writes. */
function listOperations(fix: Fix, ...mutations: FixtureMutation[]): string[] {
  const edit = requireValue(listFixEdits([fix])[0]);
  const { icNb, icSb, zones } = loadAz1(...mutations).deployment.rows;
  const rows = { icNb, icSb, ...requireValue(zones[0]) };
  const transaction = copyDatabase(edit.database, rows[edit.database]).transaction();
  edit.fill(transaction);
  return transaction
    .operations()
    .filter(isJsonObject)
    .map(({ op, table }) => `${op} ${table}`)
    .sort();
}

const { view, router, port } = loadAz1();
const switchPort = requireValue(view.nbIndexes.switchPortByName.get("ts1-az1"));
const transitSwitch = requireValue(view.nb.Logical_Switch.get(nbUuid("Logical_Switch", "ts1")));
const keyFix = removeSwitchKeyFix("az1", transitSwitch._uuid, "interconn-ts", "ts1");
const missingRouter = nbUuid("Logical_Router", "lr9") as typeof router._uuid;

test("a fix is automatic only if each command has an edit, and no condition except that of an attachment", () => {
  expect(listFixEdits([keyFix, useRouterAddressesFix("az1", switchPort)])).toHaveLength(2);
  expect(listFixEdits([keyFix, sbctlFix("az1", "show")])).toEqual([]);
  expect(listFixEdits([addCondition(keyFix, "the switch is unused")])).toEqual([]);
});

test("a command with a placeholder loses its edit and --yes, and other commands keep both", () => {
  const complete = { ...keyFix, argv: ["ovn-icctl", "attach", "--yes", "ROUTER"] };
  expect(requireReviewOfPlaceholders(complete)).toBe(complete);
  const reviewed = requireReviewOfPlaceholders({ ...complete, placeholders: ["ROUTER"] });
  expect([reviewed.argv, listFixEdits([reviewed])]).toEqual([["ovn-icctl", "attach", "ROUTER"], []]);
  expect(requireReviewOfPlaceholders({ ...keyFix, placeholders: ["ROUTER"] }).argv).toBe(keyFix.argv);
});

test("a key is removed only from the given switch", () => {
  const other = addNb(1, "Logical_Switch", { name: "ts2", other_config: { "interconn-ts": "ts2" } });
  expect(listOperations(keyFix, other)).toEqual(["mutate Logical_Switch"]);
});

test("a switch port gets the addresses of its router only while it has none", () => {
  const fix = useRouterAddressesFix("az1", switchPort);
  expect(
    listOperations(fix, (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { addresses: [] }),
    ),
  ).toEqual(["update Logical_Switch_Port", "wait Logical_Switch_Port"]);
  expect(() => listOperations(fix)).toThrow(ConflictError);
});

describe("the first gateway of a port", () => {
  const fix = assignFirstGatewayFix("az1", router, port, "gw1");

  test("is added with guards for the router and the port", () => {
    expect(listOperations(fix)).toEqual([
      "insert Gateway_Chassis",
      "mutate Logical_Router_Port",
      "wait Logical_Router",
      "wait Logical_Router_Port",
    ]);
  });

  test.each([
    ["a NAT rule", addSnat],
    ["a load balancer", addLoadBalancer],
    ["another gateway", assign("gw1")],
  ])("is refused after %s was added", (_, mutate) => {
    expect(() => listOperations(fix, mutate)).toThrow(ConflictError);
  });
});

test("a learned route is deleted unless it is gone or has another next hop", () => {
  const route = requireValue([...view.nb.Logical_Router_Static_Route][0]);
  const fix = deleteRouteFix("az1", router, "lr1", route);
  expect(listOperations(fix)).toEqual(["mutate Logical_Router", "wait Logical_Router_Static_Route"]);
  expect(listOperations(fix, forgetRoutes)).toEqual([]);
  expect(listOperations(deleteRouteFix("az1", { ...router, _uuid: missingRouter }, "lr9", route))).toEqual(
    [],
  );
  const reroute: FixtureMutation = (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: "169.254.100.9" });
  expect(() => listOperations(fix, reroute)).toThrow(ConflictError);
});

test.each([
  ["Logical_Switch", transitSwitch, "ls-del"],
  ["Logical_Router", router, "lr-del"],
] as const)("an unchanged %s is deleted, with a guard for its ports", (table, row, verb) => {
  const fix = deleteSwitchOrRouterFix("az1", table, row);
  expect(fix.argv).toEqual(["ovn-nbctl", "--if-exists", verb, row._uuid]);
  expect(listOperations(fix)).toEqual([`delete ${table}`, `wait ${table}`]);
});

test("a router is not deleted if it is gone or has another port", () => {
  const fix = deleteSwitchOrRouterFix("az1", "Logical_Router", router);
  const addPort = [
    addNb(1, "Logical_Router_Port", { name: "new" }),
    setRouter(1, { ports: ["lr1-ts1", "lr1-ls1", "new"] }),
  ];
  expect(() => listOperations(fix, ...addPort)).toThrow(ConflictError);
  const gone = deleteSwitchOrRouterFix("az1", "Logical_Router", { ...router, _uuid: missingRouter });
  expect(listOperations(gone)).toEqual([]);
});

test("a chassis is deleted unless it is gone or has a port", () => {
  const fix = deleteChassisFix("az1", requireValue(view.sbIndexes.chassisByName.get("gw2")));
  const unbind: FixtureMutation = (fixture) =>
    fixture.set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null });
  const drop: FixtureMutation = (fixture) =>
    fixture.drop("az1.sb", "Chassis", "gw2").drop("az1.sb", "Encap", "gw2");
  expect(listOperations(fix, unbind)).toEqual(["delete Chassis", "wait Port_Binding"]);
  expect(listOperations(fix, unbind, drop)).toEqual([]);
  expect(() => listOperations(fix)).toThrow(ConflictError);
});

test("a datapath is deleted unless it is gone or has a port", () => {
  const fix = deleteDatapathFix(requireValue([...view.icSb.Datapath_Binding][0]));
  const drop =
    (table: string): FixtureMutation =>
    (fixture) =>
      fixture.drop("ic.sb", table);
  expect(listOperations(fix, drop("Port_Binding"))).toEqual(["delete Datapath_Binding", "wait Port_Binding"]);
  expect(listOperations(fix, drop("Datapath_Binding"))).toEqual([]);
  expect(() => listOperations(fix)).toThrow(ConflictError);
});
