import { describe, expect, it } from "vitest";
import type { Reconciler } from "#core/sync/plan/index";
import { updateRow } from "#core/sync/plan/index";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { SimulatedZone, simulate, simulateInPlace } from "#core/sync/simulation/index";
import { copyDatabases } from "#core/sync/simulation/simulated-zone";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const newZone: FixtureRows = {
  nb: { NB_Global: [{ name: "az1" }] },
  icNb: { Transit_Switch: [{ name: "ts1" }], IC_NB_Global: [{}] },
  icSb: { IC_SB_Global: [{}] },
};

describe("simulate", () => {
  it("runs until no changes remain and does not modify its input", async () => {
    const { databases, view } = new MemoryZone(newZone);
    const { rows, view: then, unfinished } = await simulate(databases, RECONCILERS);
    expect(unfinished).toBeNull();
    expect(rows.map(({ table, action }) => `${action} ${table}`)).toEqual([
      "insert Availability_Zone",
      "insert Logical_Switch",
      "insert Datapath_Binding",
      "update Logical_Switch",
    ]);
    expect([then.nb.Logical_Switch.size, view.nb.Logical_Switch.size]).toEqual([1, 0]);
  });

  it("shows no UUID for a row that only the simulation has inserted", async () => {
    const { rows } = await simulate(new MemoryZone(newZone).databases, RECONCILERS);
    expect(rows.at(-1)).toMatchObject({ action: "update", name: "ts1", uuid: null });
  });

  it("reports rejected items and applies the others", async () => {
    const { databases } = new MemoryZone({
      ...newZone,
      sb: {
        Encap: [{ _uuid: "e", type: "geneve", ip: "10.0.0.1", chassis_name: "gw1" }],
        Chassis: [{ name: "gw1", encaps: ["e"], other_config: { "is-interconn": "true" } }],
      },
      icSb: {
        IC_SB_Global: [{}],
        Availability_Zone: [{ name: "az2" }],
        Encap: [{ _uuid: "f", type: "geneve", ip: "10.0.0.1", gateway_name: "other" }],
        Gateway: [{ name: "other", availability_zone: "az2", encaps: ["f"] }],
      },
    });
    const { rows, problems } = await simulate(databases, RECONCILERS);
    expect(problems).toMatchObject([{ name: "gw1", text: expect.stringContaining("constraint violation") }]);
    expect(rows).toContainEqual(expect.objectContaining({ table: "Logical_Switch", action: "insert" }));
  });

  it("reports non-convergence if reconcilers undo each other", async () => {
    const restless: Reconciler = {
      name: "restless",
      writes: ["nb"],
      dependsOnLeader: false,
      watches: {},
      keys: () => ["it"],
      plan(_key, view, plan) {
        const row = view.nb.NB_Global.first();
        const name = row?.name === "a" ? "b" : "a";
        if (row !== undefined) updateRow(view, plan, "nb", "NB_Global", row, { columns: { name }, why: "" });
      },
    };
    const { unfinished } = await simulate(new MemoryZone(newZone).databases, [restless]);
    expect(unfinished).toContain("restless: it");
  });
});

describe("simulateInPlace", () => {
  it("plans the same rows for a new zone as full passes do", async () => {
    const { databases } = new MemoryZone(newZone);
    const { rows } = await simulateInPlace(new SimulatedZone(copyDatabases(databases)), RECONCILERS);
    expect(rows).toEqual((await simulate(databases, RECONCILERS)).rows);
  });

  it("plans an item without changes again only if a watch returns its key or the zone is renamed", async () => {
    const planned: string[] = [];
    const recorder: Reconciler = {
      name: "recorder",
      writes: [],
      dependsOnLeader: false,
      watches: { icNb: { Transit_Switch: ({ new: row }) => (row === null ? [] : [row.name]) } },
      keys: () => ["ts1", "ts2"],
      plan: (key) => void planned.push(key),
    };
    const zone = new SimulatedZone(copyDatabases(new MemoryZone(newZone).databases));
    const listPlanned = async () => {
      await simulateInPlace(zone, [recorder]);
      return planned.splice(0);
    };
    expect(await listPlanned()).toEqual(["ts1", "ts2"]);

    const insertion = zone.databases.icNb.transaction();
    insertion.insert("Transit_Switch", { name: "ts2" });
    await insertion.commit();
    expect(await listPlanned()).toEqual(["ts2"]);

    const rename = zone.databases.nb.transaction();
    for (const { _uuid } of zone.view.nb.NB_Global) rename.update("NB_Global", _uuid, { name: "az2" });
    await rename.commit();
    expect(await listPlanned()).toEqual(["ts1", "ts2"]);
  });
});
