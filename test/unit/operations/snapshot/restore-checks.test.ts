import { parseSchema } from "ovsdb-client-ts";
import { describe, expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import {
  checkSameDeployment,
  listOmittedData,
  listUnrestorablePorts,
  listUnsupportedData,
} from "#operations/snapshot/restore-checks";
import { prepareRestore } from "#operations/snapshot/restore-snapshot";
import { loadSavedDatabase } from "#operations/snapshot/saved-database";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { declarePort } from "#test/unit/deployment/gateway-mutations";
import { buildState, listTexts } from "../pipeline/fixture-states.ts";
import type { Tables } from "./ic-databases.ts";
import { addColumns, buildDump, buildSaved, PLAIN_IC_SB, RBAC_IC_SB } from "./ic-databases.ts";

type Contents = ConstructorParameters<typeof MemoryZone>[0];
const build = (contents: Contents) => toDeploymentState(new MemoryZone(contents));
const registerZone = (name: string) => ({ icSb: { Availability_Zone: [{ _uuid: "new", name }] } });
const createNb = (name: string, external_ids = {}) => ({
  nb: { NB_Global: [{ _uuid: "new", name, external_ids }] },
});
const IC_NB_UUID = buildState().ic.icNb.IC_NB_Global.first()?._uuid;

test.each<[string, Contents, string | null]>([
  ["a common IC row", { ...registerZone("rome"), icNb: { Transit_Switch: [{ name: "ts1" }] } }, null],
  ["other registered zones", registerZone("rome"), "it has zones az1, az2, but IC-SB has zone rome"],
  ["the same NB", { ...registerZone("az1"), nb: { NB_Global: [{ name: "az1" }] } }, null],
  ["an NB that has used the saved IC-NB", createNb("az1", { "interconn-nb": IC_NB_UUID }), null],
  [
    "another NB with the same name",
    createNb("az1"),
    "its zones have the same names, but different NB databases",
  ],
  ["other configured zones", createNb("rome"), "it has none of the configured zones"],
])("compares a snapshot with a deployment that has %s", (_, live, reason) => {
  expect(listTexts(checkSameDeployment(buildState(), build(live)))).toEqual(
    reason === null ? [] : [`the snapshot appears to belong to another deployment: ${reason}`],
  );
});

test("a snapshot that has the configured zone only as a peer matches empty IC databases", () => {
  expect(checkSameDeployment(buildState([], { az1: "peer" }), build(createNb("az1")))).toEqual([]);
});

test("the zones of IC-SB are not compared with a snapshot that lacks IC-SB", () => {
  const icSb = {
    database: "icSb",
    remote: "unix:none",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  const snapshot = new DeploymentState({ ...new DeploymentFixture().dumps, icSb });
  const live = build({ ...registerZone("az1"), nb: { NB_Global: [{ name: "az1" }] } });
  expect(checkSameDeployment(snapshot, live)).toEqual([]);
});

test.each<[Tables, number]>([
  [{}, 0],
  [{ Transit_Switch: [{ name: "other" }] }, 1],
  [{ Transit_Router: [{ name: "other" }] }, 1],
])("without zones, an IC-NB with %j causes %i errors", (icNb, count) => {
  const dumps = { icNb: buildDump("icNb", SCHEMAS.icNb, icNb), icSb: buildDump("icSb", PLAIN_IC_SB, {}) };
  const live = new DeploymentState({ ...dumps, zones: [] });
  expect(checkSameDeployment(buildState(), live)).toHaveLength(count);
});

describe("lost ports", () => {
  const deletePort: FixtureMutation = (fixture) =>
    fixture
      .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });
  const deleteRouterPort: FixtureMutation = (fixture) =>
    fixture
      .drop("az1.nb", "Logical_Router_Port", "lr1-ts1")
      .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] });
  const deleteSwitch: FixtureMutation = (fixture) => fixture.drop("ic.nb", "Transit_Switch");
  const deleteBindings: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Port_Binding");

  test("a deleted switch port is linked to its router port again", () => {
    const argv =
      "ovn-nbctl lsp-add ts1 ts1-az1 -- set Logical_Switch_Port ts1-az1 type=router addresses=router options:router-port=lr1-ts1";
    expect(listUnrestorablePorts(buildState(), buildState([deletePort]))).toEqual([
      {
        zone: "az1",
        text: "cannot restore port ts1-az1 on ts1, which is missing from the zone's NB",
        hints: [{ text: "after the restore, run in az1", argv: argv.split(" ") }],
      },
    ]);
  });

  test("a deleted router port is attached again with its saved addresses", () => {
    expect(listUnrestorablePorts(buildState(), buildState([deletePort, deleteRouterPort]))).toMatchObject([
      {
        hints: [
          expect.stringMatching(/attach az1\/lr1 ts1 .*--address=169.254.100.1\/24 --mac=aa:aa:aa:aa:aa:01$/),
        ],
      },
    ]);
  });

  test("a port of a zone that the snapshot has only as a peer gets a general hint", () => {
    expect(listUnrestorablePorts(buildState([], { az1: "peer" }), buildState([deletePort]))).toMatchObject([
      { hints: [expect.stringContaining("or restore a backup of the zone's NB")] },
    ]);
  });

  test("a port whose switch is not in the snapshot is not reported", () => {
    expect(listUnrestorablePorts(buildState([deleteSwitch]), buildState([deletePort]))).toEqual([]);
  });

  test("a port that IC-NB declares is left to the controllers", () => {
    expect(listUnrestorablePorts(buildState([declarePort("gw1")]), buildState([deletePort]))).toEqual([]);
  });

  test.each([
    ["its switch", [deleteSwitch], []],
    ["its binding", [deleteBindings], []],
    ["both", [deleteSwitch, deleteBindings], [expect.stringMatching(/ts1-az1 .* may have been deleted/)]],
  ])(
    "a port of an unreadable zone that has lost %s is reported only without a trace of it",
    (_, lost, texts) => {
      expect(
        listTexts(listUnrestorablePorts(buildState(), buildState(lost, { az1: "unreachable" }))),
      ).toEqual(texts);
    },
  );
});

test("data that the server lacks is reported, except for empty columns, sequence numbers and RBAC", () => {
  const text = { type: "string" } as const;
  const columns = { note: text, empty: text, next_ic_cfg: { type: "integer" } } as const;
  const schema = addColumns(addColumns(RBAC_IC_SB, "Route", columns), "Quota", { name: text });
  const saved = buildSaved("icSb", addColumns(schema, "Unused", { name: text }), {
    IC_SB_Global: [{ connections: ["c"] }],
    Connection: [{ _uuid: "c", role: "zone" }],
    Availability_Zone: [{ name: "az1" }],
    Route: [{ availability_zone: "az1", origin: "static", note: "x", next_ic_cfg: 1, rbac_owner: "az1" }],
    Quota: [{ name: "q" }],
    RBAC_Role: [{ name: "zone" }],
  });
  const server = parseSchema(PLAIN_IC_SB);
  expect(listTexts(listUnsupportedData(saved, server, () => true))).toEqual([
    `IC-SB: cannot restore data that schema ${server.version} does not support: column Route.note, table Quota`,
  ]);
  expect(listUnsupportedData(saved, server, (table) => table === "Gateway")).toEqual([]);
});

test("tables and columns that a file omits are reported and are not restored", () => {
  const dump = buildDump("icNb", SCHEMAS.icNb, {});
  const { Transit_Router: _router, SSL: _ssl, ...tables } = dump.tables;
  const Transit_Switch = [{ name: "ts1", ports: ["set", []], external_ids: ["map", []] }];
  const saved = loadSavedDatabase("icNb", { ...dump, tables: { ...tables, Transit_Switch } });
  expect(listTexts(listOmittedData(saved, () => true))).toEqual([
    "IC-NB: the file does not contain Transit_Router, Transit_Switch.other_config",
  ]);
  expect(listOmittedData(saved, (table) => table === "Route")).toEqual([]);
  expect(saved.schema.tables.has("Transit_Router")).toBe(false);
  expect(saved.schema.tables.get("Transit_Switch")?.columns.has("other_config")).toBe(false);
  expect(saved.schema.tables.get("Connection")?.columns.has("status")).toBe(false);
});

test.each([
  [{ only: ["Route"] }, /unknown table "Route"/],
  [{ only: ["SSL"] }, /unknown table "SSL"/],
  [{ except: ["az9"] }, /unknown zone "az9"/],
])("a restore with %j is rejected", (spec, message) => {
  expect(() => prepareRestore(new DeploymentFixture().dumps, spec)).toThrow(message);
});

test("a restore can select zones and listeners, and except a saved zone", () => {
  const spec = { only: ["Availability_Zone", "Connection", "Transit_Switch"], except: ["az2"] };
  expect(prepareRestore(new DeploymentFixture().dumps, spec).spec).toEqual(spec);
});

test("a snapshot without IC-SB is rejected", () => {
  const icSb = {
    database: "icSb",
    remote: "unix:none",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  expect(() => prepareRestore({ ...new DeploymentFixture().dumps, icSb })).toThrow(
    "does not contain OVN_IC_Southbound",
  );
});
