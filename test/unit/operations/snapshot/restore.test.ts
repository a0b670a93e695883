import type { OvsSchema } from "ovsdb-client-ts";
import { parseSchema } from "ovsdb-client-ts";
import { describe, expect, test } from "vitest";
import type { IcDatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { loadDump } from "#deployment/state/database-dump";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import type { RestoreSource, RestoreSummary } from "#operations/snapshot/restore";
import { restoreDatabase } from "#operations/snapshot/restore";
import { mergeSchemas } from "#operations/snapshot/saved-database";
import { planAccess } from "#operations/snapshot/server-access";
import { labelToUuid, uuidToLabel } from "#test/harness/memory/fixture-database";
import type { Tables } from "./ic-databases.ts";
import { addColumns, buildDump, buildSaved, PLAIN_IC_SB, RBAC_IC_SB } from "./ic-databases.ts";

interface Options extends Partial<RestoreSource> {
  readonly schema?: OvsSchema;
}

async function restore(database: IcDatabaseName, before: Tables, now: Tables, options: Options = {}) {
  const { schema = database === "icNb" ? SCHEMAS.icNb : PLAIN_IC_SB } = options;
  const dump = buildDump(database, schema, now);
  const description = mergeSchemas(database, dump);
  const live = loadDump(description, dump);
  const [saved, server] = [buildSaved(database, schema, before), parseSchema(schema)];
  const accessRows = planAccess(saved, live, server).rows;
  const source = { saved, server, accessRows, isWanted: () => true, except: [], keepUuids: true, ...options };
  let summary: RestoreSummary | undefined;
  const { changes } = await applyEdit<OvsSchema>(
    {
      fill(txn) {
        summary = restoreDatabase(txn, description, source);
      },
    },
    live,
  );
  return {
    ...summary,
    changes: changes
      .map(
        ({ table, uuid, old, new: row }) => `${old ? (row ? "~" : "-") : "+"} ${table} ${uuidToLabel(uuid)}`,
      )
      .sort(),
    read: (table: string, column: string) => [...live.table(table)].map((row) => row[column]),
  };
}

describe("IC-NB", () => {
  const SAVED = {
    Transit_Switch: [{ name: "ts1", ports: ["p1"], other_config: { subnet: "169.254.1.0/24" } }],
    Transit_Switch_Port: [{ name: "p1" }],
  };
  const INSERTED = ["+ Transit_Switch ts1", "+ Transit_Switch_Port p1"];
  const NEWER = { Transit_Switch: [{ name: "ts2" }] };

  test.each<[string, Tables, Options, string[]]>([
    ["changes nothing in an identical database", SAVED, {}, []],
    [
      "recreates missing rows with their UUIDs, and deletes newer rows",
      NEWER,
      {},
      [...INSERTED, "- Transit_Switch ts2"],
    ],
    [
      "keeps the tables that are not selected",
      NEWER,
      { isWanted: (table) => table === "Transit_Router" },
      [],
    ],
    [
      "reverts a renamed row",
      { ...SAVED, Transit_Switch: [{ _uuid: "ts1", name: "other", ports: ["p1"] }] },
      {},
      ["~ Transit_Switch ts1"],
    ],
    [
      "keeps the UUID of a row that was recreated with the same name",
      { Transit_Switch: [{ _uuid: "new", name: "ts1" }] },
      {},
      ["+ Transit_Switch_Port p1", "~ Transit_Switch new"],
    ],
  ])("%s", async (_, now, options, changes) => {
    expect((await restore("icNb", SAVED, now, options)).changes).toEqual(changes);
  });

  test("updates the references if the server chooses the UUIDs", async () => {
    const { read } = await restore("icNb", SAVED, {}, { keepUuids: false });
    expect(read("Transit_Switch_Port", "_uuid")).not.toContain(
      labelToUuid("icNb", "Transit_Switch_Port", "p1"),
    );
    expect(read("Transit_Switch", "ports")).toEqual([read("Transit_Switch_Port", "_uuid")]);
  });

  test.each([
    [4, [6, 5]],
    [5, [5, 5]],
    [9, [9, 9]],
  ])("turns the sequence numbers %i into %j if the snapshot has 5", async (now, expected) => {
    const at = (n: number) => ({ IC_NB_Global: [{ nb_ic_cfg: n, sb_ic_cfg: n }] });
    const { read } = await restore("icNb", at(5), at(now));
    expect([...read("IC_NB_Global", "nb_ic_cfg"), ...read("IC_NB_Global", "sb_ic_cfg")]).toEqual(expected);
  });

  test("keeps a global row that the snapshot lacks", async () => {
    expect((await restore("icNb", {}, { IC_NB_Global: [{ nb_ic_cfg: 3 }] })).changes).toEqual([]);
  });

  test("keeps the live listeners and the live RBAC marker while it reverts the options", async () => {
    const { read } = await restore(
      "icNb",
      { IC_NB_Global: [{ options: { ipsec: "true", "ovn-ic-rbac": "old" } }] },
      {
        IC_NB_Global: [{ connections: ["c"], options: { newer: "1", "ovn-ic-rbac": "true" } }],
        Connection: [{ _uuid: "c", target: "ptcp:6645" }],
      },
    );
    expect(read("Connection", "target")).toEqual(["ptcp:6645"]);
    expect(read("IC_NB_Global", "options")).toEqual([
      new Map([
        ["ipsec", "true"],
        ["ovn-ic-rbac", "true"],
      ]),
    ]);
  });
});

describe("IC-SB", () => {
  const ZONE = { Availability_Zone: [{ name: "az1" }] };
  const buildGateway = (name: string, zone: string) => ({
    Gateway: [{ name, availability_zone: zone, encaps: [name] }],
    Encap: [{ _uuid: name, type: "geneve", ip: "10.255.0.1" }],
  });
  const PORT = { logical_port: "p1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 1 };
  const ROUTE = { _uuid: "r1", availability_zone: "az1", ip_prefix: "10.0.1.0/24", origin: "static" };
  const SAVED = { ...ZONE, ...buildGateway("gw1", "az1"), Port_Binding: [PORT], Route: [ROUTE] };
  const ALL = ["+ Availability_Zone az1", "+ Encap gw1", "+ Gateway gw1", "+ Port_Binding p1", "+ Route r1"];
  const buildOtherPort = (columns: object) => ({
    Availability_Zone: [{ name: "az2" }],
    Port_Binding: [{ ...PORT, logical_port: "p2", availability_zone: "az2", ...columns }],
  });

  test.each<[string, Tables, Options, string[]]>([
    ["recreates a missing zone with all its rows", {}, {}, ALL],
    ["skips an excepted zone", {}, { except: ["az1"] }, []],
    ["skips the zones if they are not selected", {}, { isWanted: () => false }, []],
    ["leaves the rows of a registered zone to its controller", ZONE, {}, []],
    [
      "skips a zone that has registered again",
      { Availability_Zone: [{ _uuid: "new", name: "az1" }] },
      {},
      [],
    ],
    ["skips a renamed zone", { Availability_Zone: [{ _uuid: "az1", name: "rome" }] }, {}, []],
    [
      "skips a zone whose gateway is registered under another zone",
      { Availability_Zone: [{ name: "rome" }], ...buildGateway("gw1", "rome") },
      {},
      [],
    ],
    ["keeps a changed route", { ...SAVED, Route: [{ ...ROUTE, ip_prefix: "10.9.0.0/16" }] }, {}, []],
    ["skips a port whose tunnel key is taken", buildOtherPort({}), {}, ALL.toSpliced(3, 1)],
    ["restores a port next to a port with another key", buildOtherPort({ tunnel_key: 2 }), {}, ALL],
    [
      "restores a port whose key is used on another switch",
      buildOtherPort({ transit_switch: "ts2" }),
      {},
      ALL,
    ],
  ])("%s", async (_, now, options, changes) => {
    const result = await restore("icSb", SAVED, now, options);
    expect(result.changes).toEqual(changes);
    expect(result.zones?.map((zone) => zone["name"])).toEqual(changes.length > 0 ? ["az1"] : []);
  });

  test.each([
    ["ts1", 8, []],
    ["ts2", 7, []],
    ["ts2", 8, ["+ Datapath_Binding old"]],
  ])("with a live datapath %s with key %i, restoring ts1 with key 7 gives %j", async (name, key, changes) => {
    const saved = { Datapath_Binding: [{ _uuid: "old", transit_switch: "ts1", tunnel_key: 7 }] };
    const now = { Datapath_Binding: [{ _uuid: "new", transit_switch: name, tunnel_key: key }] };
    expect((await restore("icSb", saved, now)).changes).toEqual(changes);
  });

  test("reverts the global options, but not the sequence number", async () => {
    const saved = { IC_SB_Global: [{ nb_ic_cfg: 9, options: { ipsec: "true" } }] };
    const { read } = await restore("icSb", saved, { IC_SB_Global: [{ nb_ic_cfg: 2 }] });
    expect(read("IC_SB_Global", "nb_ic_cfg")).toEqual([2]);
    expect(read("IC_SB_Global", "options")).toEqual([new Map([["ipsec", "true"]])]);
  });

  test.each([
    ["", "saved"],
    ["live", "live"],
  ])("turns the undeclared column %j into %j, and keeps an empty declared column", async (note, expected) => {
    const schema = addColumns(PLAIN_IC_SB, "Port_Binding", { note: { type: "string" } });
    const saved = { ...ZONE, Port_Binding: [{ ...PORT, note: "saved", gateway: "gw1" }] };
    const { read } = await restore("icSb", saved, { ...ZONE, Port_Binding: [{ ...PORT, note }] }, { schema });
    expect([read("Port_Binding", "note"), read("Port_Binding", "gateway")]).toEqual([[expected], [""]]);
  });

  test("counts the rows that require a zone that is not restored", async () => {
    const zone = { type: { key: { type: "uuid", refTable: "Availability_Zone" } } } as const;
    const schema = addColumns(PLAIN_IC_SB, "Quota", { name: { type: "string" }, zone });
    const saved = {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }],
      Quota: ["az1", "az2", "az2"].map((name, i) => ({ name: `q${i}`, zone: name })),
    };
    expect(await restore("icSb", saved, {}, { schema, except: ["az2"] })).toMatchObject({
      changes: ["+ Availability_Zone az1", "+ Quota q0"],
      skipped: new Map([["Quota", 2]]),
    });
  });

  test("omits the references of a map to a zone that is not restored", async () => {
    const zone = { type: "uuid", refTable: "Availability_Zone" } as const;
    const schema = addColumns(PLAIN_IC_SB, "Quota", {
      byName: { type: { key: "string", value: zone, min: 0, max: "unlimited" } },
    });
    const [az1 = "", az2 = ""] = ["az1", "az2"].map((name) => labelToUuid("icSb", "Availability_Zone", name));
    const saved = {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }],
      Quota: [{ byName: { a: az1, b: az2 } }],
    };
    const { read } = await restore("icSb", saved, {}, { schema, except: ["az2"] });
    expect(read("Quota", "byName")).toEqual([new Map([["a", az1]])]);
  });

  test("does not increment the sequence number of a recreated zone", async () => {
    const { read } = await restore("icSb", { Availability_Zone: [{ name: "az1", nb_ic_cfg: 5 }] }, {});
    expect(read("Availability_Zone", "nb_ic_cfg")).toEqual([5]);
  });

  describe("with RBAC", () => {
    const options = { schema: RBAC_IC_SB };

    test("restores a role without a marker, and links no listener that is skipped", async () => {
      const saved = {
        IC_SB_Global: [{ connections: ["c"] }],
        Connection: [{ _uuid: "c", target: "ptcp:6646" }],
        RBAC_Role: [{ name: "zone" }],
      };
      expect((await restore("icSb", saved, { IC_SB_Global: [{}] }, options)).changes).toEqual([
        "+ RBAC_Role zone",
      ]);
    });

    test("restores a role if the snapshot has no global row", async () => {
      const { changes } = await restore(
        "icSb",
        { RBAC_Role: [{ name: "zone" }] },
        { IC_SB_Global: [{}] },
        options,
      );
      expect(changes).toEqual(["+ RBAC_Role zone"]);
    });

    test("gives the rows of a recreated zone an owner", async () => {
      const { read } = await restore("icSb", SAVED, {}, options);
      for (const table of ["Gateway", "Encap", "Port_Binding", "Route"])
        expect(read(table, "rbac_owner"), table).toEqual(["az1"]);
    });

    test.each([
      ["the same row", "az1", "p1", "az1"],
      ["a row of a renamed zone", "rome", "p1", ""],
      ["a recreated row", "az1", "new", ""],
    ])("restores the owner of %s only if it is still valid", async (_, name, _uuid, owner) => {
      const saved = { ...ZONE, Port_Binding: [{ ...PORT, rbac_owner: "az1" }] };
      const now = { Availability_Zone: [{ _uuid: "az1", name }], Port_Binding: [{ ...PORT, _uuid }] };
      expect((await restore("icSb", saved, now, options)).read("Port_Binding", "rbac_owner")).toEqual([
        owner,
      ]);
    });

    test.each([
      ["together with the role", [], "true"],
      ["only together with the role", [{ name: "zone" }], undefined],
    ])("links a restored listener, and sets the marker %s", async (_, roles, marker) => {
      const saved = {
        IC_SB_Global: [{ connections: ["c"], options: { "ovn-ic-rbac": "true" } }],
        Connection: [{ _uuid: "c", target: "pssl:6648", role: "zone" }],
        RBAC_Role: [{ name: "zone" }],
      };
      const { read } = await restore("icSb", saved, { IC_SB_Global: [{}], RBAC_Role: roles }, options);
      expect(read("Connection", "target")).toEqual(["pssl:6648"]);
      expect(read("IC_SB_Global", "options")).toEqual([new Map(marker ? [["ovn-ic-rbac", marker]] : [])]);
    });
  });
});
