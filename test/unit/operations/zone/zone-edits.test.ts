import { describe, expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import { isZoneDown } from "#operations/zone/controller-check";
import { planRouteWithdrawal } from "#operations/zone/lost-zone";
import {
  adoptZoneRow,
  deleteZoneRows,
  isZoneNameInUse,
  moveZoneReservations,
  renameZoneRow,
  setZoneName,
} from "#operations/zone/zone-edits";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildState, listTexts, requireZone } from "../pipeline/fixture-states.ts";

async function applyEdits(mutations: readonly FixtureMutation[], ...edits: DatabaseEdit[]) {
  const simulation = new SimulatedDeployment(buildState(mutations));
  for (const edit of edits) await simulation.apply(edit);
  return simulation.getState();
}

const editIcSb = (fill: DatabaseEdit<"icSb">["fill"]): DatabaseEdit<"icSb"> => ({
  database: "icSb",
  zone: null,
  fill,
});
const editNb = (fill: DatabaseEdit<"nb">["fill"]): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill,
});
const enableRbac: FixtureMutation = (fixture) => fixture.enableRbac();
const renameRow: FixtureMutation = (fixture) =>
  fixture.set("ic.sb", "Availability_Zone", "az1", { _uuid: "az1", name: "rome" });
const reserve: FixtureMutation = (fixture) =>
  fixture.set("ic.nb", "Transit_Switch", "ts1", {
    external_ids: {
      [formatReservationKey("169.254.100.1")]: "az1/lr1",
      [formatReservationKey("169.254.100.9")]: "az10/lr1",
    },
  });

describe("IC-SB", () => {
  const addMonitor: FixtureMutation = (fixture) =>
    fixture.add("ic.sb", "Service_Monitor", {
      source_availability_zone: "az1",
      target_availability_zone: "az2",
      rbac_owner: "az1",
    });

  test.each<[string, FixtureMutation[], DatabaseEdit<"icSb">["fill"], string[]]>([
    ["deleting a zone removes only its rows", [], (txn) => deleteZoneRows(txn, "az1"), ["az2"]],
    ["deleting an unknown zone changes nothing", [], (txn) => deleteZoneRows(txn, "az9"), ["az1", "az2"]],
    [
      "a rename updates the zone and all owners",
      [],
      (txn) => renameZoneRow(txn, "az1", "rome"),
      ["az2", "rome"],
    ],
    [
      "adopting a renamed zone updates the owners",
      [renameRow],
      (txn) => adoptZoneRow(txn, "az1", "rome"),
      ["az2", "rome"],
    ],
    [
      "an adoption replaces the zone that has the new name",
      [],
      (txn) => adoptZoneRow(txn, "az1", "az2"),
      ["az2"],
    ],
  ])("%s", async (_, mutations, fill, names) => {
    const { icSb } = (await applyEdits([enableRbac, ...mutations], editIcSb(fill))).ic;
    expect([...icSb.Availability_Zone].map(({ name }) => name).sort()).toEqual(names);
    for (const table of [icSb.Gateway, icSb.Encap, icSb.Port_Binding, icSb.Route])
      expect([...table].map(({ rbac_owner }) => rbac_owner).sort()).toEqual(names);
  });

  test("a rename keeps the owner of a row that belongs to another zone", async () => {
    const misown: FixtureMutation = (fixture) => fixture.set("ic.sb", "Route", "az2", { rbac_owner: "az1" });
    const { rows } = await applyEdits(
      [enableRbac, misown],
      editIcSb((txn) => renameZoneRow(txn, "az1", "rome")),
    );
    expect([...rows.icSb.table("Route")].map(({ rbac_owner }) => rbac_owner).sort()).toEqual(["az1", "rome"]);
  });

  test("a rename updates the source of a service monitor", async () => {
    const { ic } = await applyEdits(
      [enableRbac, addMonitor],
      editIcSb((txn) => renameZoneRow(txn, "az1", "rome")),
    );
    expect([...ic.icSb.Service_Monitor]).toMatchObject([
      { source_availability_zone: "rome", rbac_owner: "rome" },
    ]);
  });

  test.each([
    ["az1", "az2", "zone name az2 is already in use"],
    ["az8", "az9", "neither zone az8 nor zone az9 is registered"],
  ])("renaming %s to %s is rejected", async (former, name, message) => {
    await expect(
      applyEdits(
        [],
        editIcSb((txn) => renameZoneRow(txn, former, name)),
      ),
    ).rejects.toThrow(message);
  });
});

test("NB accepts its own name and a free name, but not the name of another zone", async () => {
  const rename = (name: string) =>
    applyEdits(
      [],
      editNb((txn) => setZoneName(txn, name, buildState().ic.icSb.Availability_Zone)),
    );
  for (const name of ["az1", "rome"])
    expect([...((await rename(name)).rows.zones[0]?.nb.table("NB_Global") ?? [])]).toMatchObject([{ name }]);
  await expect(rename("az2")).rejects.toThrow("zone name az2 is already in use");
});

test.each([
  ["rome", ["az10/lr1", "rome/lr1"]],
  [null, ["az10/lr1"]],
])("moving the reservations of az1 to %s leaves %j", async (next, owners) => {
  const edit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => moveZoneReservations(txn, "az1", next),
  };
  const { ic } = await applyEdits([reserve], edit);
  expect([...ic.icNb.Transit_Switch].flatMap((row) => [...row.external_ids.values()]).sort()).toEqual(owners);
});

test("a name is in use by a zone, an owner or a reservation", () => {
  const misown: FixtureMutation = (fixture) => fixture.set("ic.sb", "Route", "az1", { rbac_owner: "old" });
  const state = buildState([enableRbac, misown, reserve]);
  expect(["az2", "old", "az10", "az"].filter((name) => isZoneNameInUse(state, name))).toEqual([
    "az2",
    "old",
    "az10",
  ]);
});

describe("drain", () => {
  const advertise =
    (value: string | undefined, drained?: string): FixtureMutation =>
    (fixture) =>
      fixture.set("az1.nb", "NB_Global", "az1", {
        options: { "ic-route-adv": value, "ovn-ic-drained": drained },
      });
  const [drain, undrain] = [editNb((txn) => setZoneDrained(txn)), editNb((txn) => setZoneDrained(txn, true))];
  const readOptions = async (mutation: FixtureMutation, ...edits: DatabaseEdit[]) => {
    const { options } = requireZone(await applyEdits([mutation], ...edits)).view;
    return [options.get("ic-route-adv"), options.get("ovn-ic-drained")];
  };

  test.each(["true", "false", undefined])(
    "an undrain after two drains restores ic-route-adv=%s",
    async (value) => {
      expect(await readOptions(advertise(value), drain, drain)).toEqual(["false", value ?? ""]);
      expect(await readOptions(advertise(value), drain, drain, undrain, undrain)).toEqual([value, undefined]);
    },
  );

  test("an undrain keeps the advertising that another client has enabled", async () => {
    expect(await readOptions(advertise("true", "false"), undrain)).toEqual(["true", undefined]);
  });
});

describe("lost zone", () => {
  const SILENT = expect.stringContaining("a silent controller does not prove");
  const LOST = "no other zone advertises 10.0.2.0/24 on ts1";
  const setRoute =
    (zone: string, columns: Record<string, unknown>): FixtureMutation =>
    (fixture) =>
      fixture.set("ic.sb", "Route", zone, columns);
  const duplicate = setRoute("az1", { ip_prefix: "10.0.2.0/24" });

  test.each<[string, FixtureMutation[], unknown[]]>([
    ["a unique prefix", [], [SILENT, LOST]],
    ["a prefix that az1 also advertises", [duplicate], [SILENT]],
    [
      "another route table",
      [duplicate, setRoute("az2", { route_table: "red" })],
      [SILENT, `${LOST} in route table red`],
    ],
    ["RBAC", [enableRbac], [SILENT, expect.stringContaining("administrator's credentials"), LOST]],
  ])("a withdrawal with %s deletes only the zone's routes, and warns", async (_, mutations, warnings) => {
    const request = planRouteWithdrawal(buildState(mutations), "az2", false);
    expect(request).toMatchObject({
      errors: [],
      retiredZones: ["az2"],
      warnings: warnings.map((text) => ({ text })),
    });
    const { ic } = await applyEdits(mutations, ...request.edits);
    expect([...ic.icSb.Route]).toMatchObject([{ nexthop: "169.254.100.1" }]);
  });

  test("a withdrawal is refused while the controller responds", () => {
    const { errors = [], warnings = [] } = planRouteWithdrawal(buildState(), "az2", true);
    expect(listTexts([...errors, ...warnings])).toEqual([
      expect.stringContaining("would advertise the routes again"),
      LOST,
    ]);
  });

  test.each([
    [{}, false],
    [{ az2: "peer" }, false],
    [{ az2: "unreachable" }, true],
  ] as const)("with the access %j, isZoneDown returns %s", (access, expected) => {
    expect(isZoneDown(buildState([], access), "az2")).toBe(expected);
  });
});
