// The monitor conditions: the rows that they select, and the changes after which they are computed again.
import { expect, test } from "vitest";
import type { DatabaseName } from "#core/model/index";
import { affectsCondition, ChangeBatch, getTableKey, listClauses } from "#core/sync/plan/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import { uuidToLabel } from "#test/harness/memory/fixture-database";
import type { FixtureRows, MemoryZoneOptions } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "./support/table-tests.ts";

const LR1 = fixtureUuid("nb", "Logical_Router", "lr1");
const ROWS: FixtureRows = {
  nb: {
    Logical_Router: [
      { name: "lr1", ports: ["lrp1"], load_balancer: ["lb1"] },
      { name: "lr2", load_balancer: ["lb2"] },
    ],
    Logical_Router_Port: [{ name: "lrp1", networks: ["169.254.1.1/24"] }],
    Load_Balancer: [{ name: "lb1" }, { name: "lb2" }],
    Load_Balancer_Group: [{ name: "group" }],
    Logical_Switch: [
      { name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["local", "imported"] },
      { name: "ts2", other_config: { "interconn-ts": "ts2" }, ports: ["vm"] },
      { name: "ts3", other_config: { "interconn-ts": "ts3" }, ports: ["unregistered"] },
      { name: "ls1", ports: ["tenant"] },
    ],
    Logical_Switch_Port: [
      { name: "local", type: "router", options: { "router-port": "lrp1" } },
      { name: "imported", type: "remote" },
      { name: "vm" },
      { name: "unregistered", type: "router" },
      { name: "tenant", type: "router" },
    ],
  },
  sb: {
    Datapath_Binding: [{ _uuid: "dp1", tunnel_key: 1, external_ids: { "logical-router": LR1 } }],
    Port_Binding: [{ logical_port: "local", datapath: "dp1", tunnel_key: 1, options: { peer: "old" } }],
  },
  icNb: {
    Transit_Switch: [{ name: "ts1", ports: ["tsp1", "imported"] }],
    Transit_Switch_Port: [{ name: "tsp1" }, { name: "imported" }],
    Transit_Router: [{ name: "tr1", ports: ["trp1"] }],
    Transit_Router_Port: [{ name: "trp1" }],
  },
  icSb: {
    Port_Binding: [
      {
        logical_port: "local",
        transit_switch: "ts1",
        availability_zone: "az1",
        tunnel_key: 1,
        external_ids: { "router-id": LR1 },
      },
      { logical_port: "imported", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 2 },
      { logical_port: "pending", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 3 },
    ],
    Address_Set: [{ name: "web_ip4", availability_zone: "az2" }],
    Service_Monitor: [
      {
        _uuid: "monitor",
        logical_port: "backend",
        source_availability_zone: "az2",
        target_availability_zone: "az1",
      },
      { logical_port: "elsewhere", source_availability_zone: "az1", target_availability_zone: "az2" },
    ],
  },
};

function createZone(zoneOptions: Record<string, string> = {}, options: MemoryZoneOptions = {}) {
  return new MemoryZone(mergeRows(twoZones(zoneOptions), ROWS), options);
}

/** Returns the distinct clauses of a table's condition, sorted, without JSON syntax and with labels for UUIDs. */
function listSelected({ view }: MemoryZone, table: string): string[] {
  const clauses = CONTROLLER_RULES.conditions
    .filter((condition) => getTableKey(condition) === table)
    .flatMap((condition) => listClauses(condition, view));
  const simplify = (clause: string) =>
    clause
      .replace(/[0-9a-f-]{36}/, uuidToLabel)
      .replace(/[[\]"{}]/g, "")
      .replace(/,(==,)?/g, " ")
      .trim();
  return [...new Set(clauses.map(simplify))].sort();
}

/** Applies edits, and returns the tables whose conditions must be computed again. */
function listOutdated(zone: MemoryZone, database: DatabaseName, edits: AnyEdit[]): string[] {
  const batch = new ChangeBatch(database, zone.edit(database, edits).changes);
  const outdated = CONTROLLER_RULES.conditions.filter((condition) =>
    affectsCondition(condition, zone.view, batch),
  );
  return outdated.map(getTableKey).sort();
}

const LEARNS_SETS = { "ic-as-learn": "true" };
const ADVERTISED_SETS = ["TRUE", "True", "true"].map((value) => `options includes ic-adv:${value}`);

test.each<[string, Record<string, string>, string[]]>([
  [
    "nb.Logical_Switch_Port",
    {},
    ["_uuid vm", "name pending", "name trp1", "name tsp1", "type remote", "type router"],
  ],
  [
    "sb.Port_Binding",
    {},
    [
      ...[
        "backend",
        "cr-lrp1",
        "cr-old",
        "local",
        "lrp1",
        "old",
        "pending",
        "trp1",
        "tsp1",
        "unregistered",
        "vm",
      ].map((name) => `logical_port ${name}`),
      "type remote",
    ],
  ],
  ["icSb.Route", {}, ["availability_zone az1", "transit_switch ts1", "transit_switch ts3"]],
  ["nb.Load_Balancer", {}, ["_uuid lb1"]],
  ["sb.Learned_Route", {}, ["datapath dp1"]],
  ["nb.BFD", {}, []],
  ["nb.BFD", { "ic-route-usable-only": "true" }, ["true"]],
  ["icSb.Service_Monitor", {}, ["source_availability_zone az1", "target_availability_zone az1"]],
  ["sb.Service_Monitor", {}, ["ic_learned true", "logical_port backend", "remote true"]],
  ["icSb.Address_Set", {}, ["availability_zone az1"]],
  ["icSb.Address_Set", LEARNS_SETS, ["true"]],
  ["nb.Address_Set", {}, ["external_ids includes ic-learnt:true", "name web_ip4"]],
  ["nb.Port_Group", {}, []],
  ["nb.Port_Group", LEARNS_SETS, ["name web"]],
  ["sb.Address_Set", {}, ADVERTISED_SETS],
  ["sb.Address_Set", LEARNS_SETS, ["name web_ip4", ...ADVERTISED_SETS]],
])("in a single pass, %s with the zone options %j selects %j", (table, options, clauses) => {
  const zone = createZone(options);
  expect(zone.view.withContext({ mode: "once" }, () => listSelected(zone, table))).toEqual(clauses);
});

const addRemoteBinding = (name: string, key: number): AnyEdit => ({
  insert: "Port_Binding",
  row: { logical_port: name, transit_switch: "ts1", availability_zone: "az2", tunnel_key: key },
});

test.each([
  ["nb.Logical_Switch_Port", "name"],
  ["sb.Port_Binding", "logical_port"],
])("in %s, a daemon looks up only suspect and generated names", (table, column) => {
  const zone = createZone();
  const names = ["cr-port", "imported", "mp-ls1-vm", "pending", "suspect"];
  zone.edit(
    "icSb",
    ["cr-port", "mp-ls1-vm", "suspect"].map((name, i) => addRemoteBinding(name, 10 + i)),
  );
  zone.view.suspectPortNames = new Set(["suspect", "imported"]);
  const selected = listSelected(zone, table);
  expect(names.filter((name) => selected.includes(`${column} ${name}`))).toEqual([
    "cr-port",
    "mp-ls1-vm",
    "suspect",
  ]);
});

test("a daemon that has not read NB selects the bindings of all IC ports by name", () => {
  const zone = new MemoryZone({ icSb: mergeRows(twoZones(), ROWS).icSb ?? {} });
  const names = ["imported", "local", "pending"].map((name) => `logical_port ${name}`);
  expect(listSelected(zone, "sb.Port_Binding")).toEqual([...names, "type remote"]);
});

test("a daemon selects the bindings of routers by type, up to 1000 unrelated router ports", () => {
  const zone = createZone();
  const addRouterPorts = (from: number, count: number) => {
    const ports = Array.from({ length: count }, (_, i) => `extra${from + i}`);
    zone.edit("nb", [
      ...ports.map((name) => ({ insert: "Logical_Router_Port", row: { name } })),
      { insert: "Logical_Router", row: { name: `lr-extra${from}`, ports } },
    ]);
  };
  const addBinding = (key: number): AnyEdit => ({
    insert: "Port_Binding",
    row: { logical_port: `extra${key}`, datapath: "dp1", tunnel_key: key, options: { peer: "tenant" } },
  });
  const byName = (...names: string[]) =>
    ["backend", "cr-old", "old", "trp1", "tsp1", "vm", ...names].map((name) => `logical_port ${name}`).sort();
  addRouterPorts(0, 1000);
  const types = ["chassisredirect", "l3gateway", "patch", "remote"].map((type) => `type ${type}`);
  expect(listSelected(zone, "sb.Port_Binding")).toEqual([...byName(), ...types]);
  expect(listOutdated(zone, "sb", [addBinding(10)])).toEqual([]);
  addRouterPorts(1000, 1);
  expect(listOutdated(zone, "sb", [addBinding(11)])).toEqual(["sb.Port_Binding"]);
  expect(listSelected(zone, "sb.Port_Binding")).toEqual([
    ...byName("cr-lrp1", "local", "lrp1", "unregistered"),
    "type remote",
  ]);
});

test.each(["nb.Address_Set", "sb.Address_Set", "nb.Port_Group", "sb.Service_Monitor"])(
  "%s selects nothing if the SB schema lacks the feature",
  (table) => {
    const zone = createZone(LEARNS_SETS, {
      without: ["sb.Address_Set.options", "sb.Service_Monitor.ic_learned"],
    });
    expect(listSelected(zone, table)).toEqual([]);
  },
);

test.each([
  [true, true, true],
  [true, false, false],
  [false, true, false],
])(
  "with RBAC %s and monitorsOwnedRows %s, the rows of all owners are selected: %s",
  (rbac, monitorsOwnedRows, expected) => {
    const zone = createZone({}, { rbac });
    zone.view.monitorsOwnedRows = monitorsOwnedRows;
    expect(listSelected(zone, "icSb.Route").includes("rbac_owner !=")).toBe(expected);
  },
);

test("a zone that is not registered selects no routes", () => {
  const zone = new MemoryZone({ nb: { NB_Global: [{ name: "az1" }] } }, { rbac: true });
  zone.view.monitorsOwnedRows = true;
  expect(listSelected(zone, "icSb.Route")).toEqual([]);
});

test("a zone that has lost its name selects only the rows that it must delete", () => {
  const zone = createZone();
  zone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { name: "" } });
  expect(listSelected(zone, "icSb.Route")).toEqual(["availability_zone az1"]);
  expect(listSelected(zone, "icSb.Service_Monitor")).toEqual([
    "source_availability_zone az1",
    "target_availability_zone az1",
  ]);
  expect(listSelected(zone, "nb.Load_Balancer")).toEqual([]);
});

const PORTS = ["nb.Logical_Switch_Port", "sb.Port_Binding"];
const PORTS_AND_ROUTES = ["icSb.Route", ...PORTS];
const LOCAL_SETS = ["nb.Address_Set", "nb.Port_Group", "sb.Address_Set"];
const ROUTER_ROWS = ["nb.Load_Balancer", "sb.Learned_Route"];
const USABLE_ONLY = { options: { "ic-route-usable-only": "true" } };

test.each<[DatabaseName, string, string, Record<string, unknown>, string[]]>([
  ["nb", "NB_Global", "NB_Global", { external_ids: { a: "b" } }, []],
  ["nb", "NB_Global", "NB_Global", { options: LEARNS_SETS }, ["icSb.Address_Set", ...LOCAL_SETS]],
  ["nb", "NB_Global", "NB_Global", USABLE_ONLY, ["icSb.Address_Set", "nb.BFD", ...LOCAL_SETS]],
  [
    "nb",
    "NB_Global",
    "NB_Global",
    { name: "az3" },
    ["icSb.Address_Set", "icSb.Service_Monitor", "sb.Service_Monitor", ...PORTS_AND_ROUTES, ...ROUTER_ROWS],
  ],
  ["nb", "Logical_Switch", "ts1", { ports: ["imported"] }, [...PORTS_AND_ROUTES, ...ROUTER_ROWS]],
  ["nb", "Logical_Switch", "ts3", { ports: [] }, PORTS_AND_ROUTES],
  ["nb", "Logical_Switch", "ts1", { other_config: { "interconn-ts": "ts1", "requested-tnl-key": "5" } }, []],
  ["nb", "Logical_Switch", "ts1", { other_config: {} }, PORTS_AND_ROUTES],
  ["nb", "Logical_Switch", "ts1", { name: "renamed" }, []],
  ["nb", "Logical_Switch", "ls1", { ports: [] }, []],
  [
    "nb",
    "Logical_Switch_Port",
    "local",
    { options: { "router-port": "lrp2" } },
    [...PORTS_AND_ROUTES, ...ROUTER_ROWS],
  ],
  ["nb", "Logical_Switch_Port", "local", { up: true }, []],
  ["nb", "Logical_Switch_Port", "tenant", { name: "renamed" }, []],
  ["nb", "Logical_Switch_Port", "tenant", { type: "" }, PORTS_AND_ROUTES],
  ["nb", "Logical_Router", "lr1", { load_balancer: [] }, ["nb.Load_Balancer"]],
  ["nb", "Logical_Router", "lr1", { load_balancer_group: ["group"] }, ["nb.Load_Balancer"]],
  ["nb", "Logical_Router", "lr1", USABLE_ONLY, ["nb.BFD"]],
  ["nb", "Logical_Router", "lr1", { ports: [] }, [...ROUTER_ROWS, "sb.Port_Binding"]],
  ["nb", "Logical_Router_Port", "lrp1", { name: "renamed" }, [...ROUTER_ROWS, "sb.Port_Binding"]],
  ["nb", "Logical_Router_Port", "lrp1", USABLE_ONLY, ["nb.BFD"]],
  ["nb", "Load_Balancer_Group", "group", { load_balancer: ["lb2"] }, ["nb.Load_Balancer"]],
  ["sb", "Port_Binding", "local", { options: { peer: "lrp1" } }, ["sb.Port_Binding"]],
  ["sb", "Port_Binding", "local", { up: true }, []],
  ["sb", "Datapath_Binding", "dp1", { nb_uuid: LR1 }, ["sb.Learned_Route"]],
  ["sb", "Datapath_Binding", "dp1", { external_ids: {} }, ["sb.Learned_Route"]],
  ["sb", "Datapath_Binding", "dp1", { tunnel_key: 2 }, []],
  ["icNb", "Transit_Switch_Port", "tsp1", { name: "renamed" }, PORTS],
  ["icNb", "Transit_Router_Port", "trp1", { name: "renamed" }, PORTS],
  ["icSb", "Port_Binding", "local", { gateway: "gw1" }, []],
  ["icSb", "Port_Binding", "local", { logical_port: "renamed" }, ROUTER_ROWS],
  ["icSb", "Port_Binding", "local", { transit_switch: "ts2" }, ["icSb.Route"]],
  ["icSb", "Port_Binding", "local", { external_ids: {} }, ROUTER_ROWS],
  ["icSb", "Port_Binding", "local", { availability_zone: "az2" }, ["icSb.Route", ...ROUTER_ROWS]],
  ["icSb", "Port_Binding", "imported", { transit_switch: "ts2", external_ids: { a: "b" } }, []],
  ["icSb", "Port_Binding", "pending", { gateway: "gw2" }, []],
  ["icSb", "Port_Binding", "pending", { logical_port: "renamed" }, []],
  ["icSb", "Port_Binding", "pending", { logical_port: "cr-lrp1" }, PORTS],
  ["icSb", "Address_Set", "web_ip4", { name: "db" }, LOCAL_SETS],
  ["icSb", "Address_Set", "web_ip4", { addresses: ["10.0.0.1"] }, []],
  [
    "icSb",
    "Service_Monitor",
    "monitor",
    { logical_port: "other" },
    ["sb.Port_Binding", "sb.Service_Monitor"],
  ],
])(
  "after %s %s %s gets %j, the conditions of %j are computed again",
  (database, table, uuid, row, expected) => {
    expect(listOutdated(createZone(), database, [{ update: table, uuid, row }])).toEqual(expected.toSorted());
  },
);

test.each([
  ["pending", []],
  ["suspect", PORTS],
  ["tsp1", PORTS],
])("the import of the port %s recomputes no condition, and its deletion recomputes %j", (name, expected) => {
  const zone = createZone();
  zone.view.suspectPortNames = new Set(["suspect"]);
  zone.edit("icSb", [addRemoteBinding("suspect", 10)]);
  const setPorts = (...ports: string[]): AnyEdit => ({
    update: "Logical_Switch",
    uuid: "ts1",
    row: { ports: ["local", "imported", ...ports] },
  });
  const insertion = { insert: "Logical_Switch_Port", row: { name, type: "remote" } };
  expect(listOutdated(zone, "nb", [insertion, setPorts(name)])).toEqual([]);
  expect(listOutdated(zone, "nb", [setPorts()])).toEqual(expected);
});

test("a remote port that leaves the replica but stays on its switch is selected again", () => {
  const zone = createZone();
  const old = zone.view.nbIndexes.switchPortByName.get("imported");
  // The server reports a row that stops matching the condition as deleted, which no edit can do.
  const changes = [{ table: "Logical_Switch_Port", uuid: old?._uuid, old, new: null }];
  const batch = new ChangeBatch("nb", changes as never);
  const outdated = CONTROLLER_RULES.conditions.filter((condition) =>
    affectsCondition(condition, zone.view, batch),
  );
  expect(outdated.map(getTableKey).sort()).toEqual(PORTS_AND_ROUTES);
});

test("a new transit switch recomputes no condition", () => {
  const row = { name: "ts4", other_config: { "interconn-ts": "ts4" } };
  expect(listOutdated(createZone(), "nb", [{ insert: "Logical_Switch", row }])).toEqual([]);
});

test("all load balancers are selected if the zone has more than 500", () => {
  const zone = createZone();
  const insert = (i: number) => ({ insert: "Load_Balancer", row: { name: `extra${i}` } });
  zone.edit(
    "nb",
    Array.from({ length: 498 }, (_, i) => insert(i)),
  );
  expect(listSelected(zone, "nb.Load_Balancer")).toEqual(["_uuid lb1"]);
  zone.edit("nb", [insert(498)]);
  expect(listSelected(zone, "nb.Load_Balancer")).toEqual(["true"]);
});
