import { describe, expect, it } from "vitest";
import type { Reconciler } from "#core/sync/plan/index";
import { describeRows, updateRow } from "#core/sync/plan/index";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { comparePlans, PlanAllowlist, parsePlan, serializePlan, simulate } from "#core/sync/simulation/index";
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

describe("a saved plan", () => {
  const plan = async (rows: FixtureRows) =>
    (await simulate(new MemoryZone(rows).databases, RECONCILERS)).rows;
  const kept = async () =>
    parsePlan(serializePlan({ zone: "az1", createdAt: "", rows: await plan(newZone) })).rows;

  it("matches the current plan if only tunnel keys differ", async () => {
    const icSb = { ...newZone.icSb, Datapath_Binding: [{ transit_switch: "x", tunnel_key: 16711682 }] };
    const icNb = { ...newZone.icNb, Transit_Switch: [{ name: "ts1" }, { name: "x" }] };
    expect(comparePlans(await kept(), await plan(newZone))).toBeNull();
    const moved = comparePlans(await kept(), await plan({ ...newZone, icNb, icSb }));
    expect(moved?.gone).toEqual([]);
    expect(new Set(moved?.added.map(({ name }) => name))).toEqual(new Set(["x"]));
  });

  it("allows only its own rows and values", async () => {
    const { transactions } = await simulate(new MemoryZone(newZone).databases, RECONCILERS);
    const permit = new PlanAllowlist(await kept());
    expect(transactions.flatMap((one) => permit.findUnplannedRows(one))).toEqual([]);
    const icNb = { Transit_Switch: [{ name: "ts2" }], IC_NB_Global: [{}] };
    const others = await simulate(new MemoryZone({ ...newZone, icNb }).databases, RECONCILERS);
    const strangers = others.transactions.flatMap((one) => permit.findUnplannedRows(one));
    expect(strangers).toEqual(describeRows(others.transactions).filter(({ name }) => name === "ts2"));
  });

  it("fails to parse with a reason if the file is invalid", () => {
    expect(() => parsePlan("{")).toThrow("invalid JSON");
    expect(() => parsePlan("{}")).toThrow("not a sync plan file");
    expect(() => parsePlan('{"format":"ovn-ic sync plan","version":9}')).toThrow(
      "unsupported plan version 9",
    );
    const rows = [{ database: "OVN_Northbound", table: "T", action: "drop" }];
    const damaged = JSON.stringify({ format: "ovn-ic sync plan", version: 1, zone: "", createdAt: "", rows });
    expect(() => parsePlan(damaged)).toThrow("corrupt plan");
  });
});
