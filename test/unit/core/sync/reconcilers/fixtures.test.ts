// Fixture rows must behave like rows from a real server.
import { describe, expect, it } from "vitest";
import { FixtureError } from "#test/harness/memory/fixture-database";
import { createZoneView, fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";

describe("fixture rows", () => {
  it("have default values in omitted columns", () => {
    const { nb } = createZoneView({ nb: { Logical_Router: [{ name: "lr1", options: { b: "2", a: "1" } }] } });
    expect(nb.Logical_Router.first()).toMatchObject({
      _uuid: fixtureUuid("nb", "Logical_Router", "lr1"),
      name: "lr1",
      policies: [],
      ports: [],
      static_routes: [],
      enabled: null,
      load_balancer: [],
      load_balancer_group: [],
      nat: [],
      options: new Map([
        ["a", "1"],
        ["b", "2"],
      ]),
    });
  });

  it("refer to each other by name and are indexed", () => {
    const { nbIndexes } = createZoneView({
      nb: {
        Logical_Router: [{ name: "lr1", ports: ["lrp1"] }],
        Logical_Router_Port: [{ name: "lrp1", networks: ["10.0.0.1/24"] }],
      },
    });
    const port = nbIndexes.routerPortByName.get("lrp1");
    expect(nbIndexes.routerByPort.get(port?._uuid ?? "")?.name).toBe("lr1");
  });

  it("reject unknown tables and columns", () => {
    // @ts-expect-error
    expect(() => createZoneView({ nb: { Logical_Ruter: [], Logical_Router: [{}] } })).not.toThrow();
    // @ts-expect-error
    expect(() => createZoneView({ nb: { Logical_Router: [{ nam: "lr1" }] } })).toThrow(FixtureError);
    // @ts-expect-error
    expect(() => createZoneView({ nb: { Logical_Router: [{ enabled: "yes" }] } })).toThrow();
    // @ts-expect-error
    expect(createZoneView({}, { without: ["nb.Logical_Router.nam"] }).zone).toBeNull();
  });

  it("reject data that a server would reject", () => {
    const dangling = { nb: { Logical_Router: [{ name: "lr1", ports: ["lrp1"] }] } };
    expect(() => createZoneView(dangling)).toThrow(
      "row lr1: column ports references nonexistent Logical_Router_Port row lrp1",
    );
    expect(() => createZoneView({ nb: { Logical_Router_Port: [{ name: "lrp1" }] } })).toThrow(
      "lrp1 is not referenced by any row",
    );
    expect(() =>
      createZoneView({
        icSb: {
          Availability_Zone: [
            { _uuid: "a", name: "az1" },
            { _uuid: "b", name: "az1" },
          ],
        },
      }),
    ).toThrow("table Availability_Zone already has a row with name=az1");
  });

  it("omit the tables and columns that an older schema lacks", () => {
    const {
      schemas,
      icNb,
      icSb,
      supports: can,
    } = createZoneView(
      { icSb: { Availability_Zone: [{ name: "az1" }] } },
      { without: ["icNb.Transit_Router", "icSb.Route.options"] },
    );
    expect([icNb.Transit_Router.exists, icSb.Route.has("options"), icSb.Route.has("origin")]).toEqual([
      false,
      false,
      true,
    ]);
    expect(schemas.has("icSb", "Route", "options")).toBe(false);
    expect(can).toBeTypeOf("function");
  });

  it("apply the side effects that a server would apply", () => {
    const memoryZone = new MemoryZone({
      nb: {
        Logical_Router: [{ name: "lr1", ports: ["lrp1"], load_balancer: ["lb1"] }],
        Logical_Router_Port: [{ name: "lrp1" }],
        Load_Balancer: [{ name: "lb1" }],
      },
    });
    const weak = memoryZone.change("nb", { delete: "Load_Balancer", uuid: "lb1" });
    expect(weak.changes.map(({ table, old, new: now }) => [table, old !== null, now !== null])).toEqual([
      ["Load_Balancer", true, false],
      ["Logical_Router", true, true],
    ]);
    const strong = memoryZone.change("nb", { update: "Logical_Router", uuid: "lr1", row: { ports: [] } });
    expect(strong.changes.map(({ table }) => table)).toEqual(["Logical_Router", "Logical_Router_Port"]);
    expect(memoryZone.view.nb.Logical_Router_Port.size).toBe(0);
    expect(
      memoryZone.change("nb", { update: "Logical_Router", uuid: "lr1", row: { name: "lr1" } }).changes,
    ).toHaveLength(0);
  });
});
