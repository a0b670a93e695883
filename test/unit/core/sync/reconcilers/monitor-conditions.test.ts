// The monitor conditions: the rows that they select, and the changes after which they are computed again.
import { expect, test } from "vitest";
import type { DatabaseName, RowChange } from "#core/model/index";
import type { ControllerView } from "#core/sync/plan/controller-view";
import { getTableKey, listClauses } from "#core/sync/plan/index";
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
])("%s with the zone options %j selects %j", (table, options, clauses) => {
  expect(listSelected(createZone(options), table)).toEqual(clauses);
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

type AnyWatches = Record<string, (change: RowChange<unknown>, view: ControllerView) => boolean>;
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
  ["nb", "Logical_Switch", "ts1", { ports: ["local"] }, PORTS_AND_ROUTES],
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
  ["nb", "Logical_Router", "lr1", { ports: [] }, ROUTER_ROWS],
  ["nb", "Logical_Router_Port", "lrp1", { name: "renamed" }, ROUTER_ROWS],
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
  ["icSb", "Port_Binding", "local", { logical_port: "renamed" }, ["nb.Logical_Switch_Port", ...ROUTER_ROWS]],
  ["icSb", "Port_Binding", "local", { transit_switch: "ts2" }, ["icSb.Route"]],
  ["icSb", "Port_Binding", "local", { external_ids: {} }, ROUTER_ROWS],
  ["icSb", "Port_Binding", "local", { availability_zone: "az2" }, [...PORTS_AND_ROUTES, ...ROUTER_ROWS]],
  ["icSb", "Port_Binding", "imported", { transit_switch: "ts2", external_ids: { a: "b" } }, []],
  ["icSb", "Port_Binding", "pending", { gateway: "gw2" }, ["sb.Port_Binding"]],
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
    const zone = createZone();
    const edit: AnyEdit = { update: table, uuid, row };
    const { changes } = zone.edit(database, [edit]);
    const outdated = CONTROLLER_RULES.conditions.filter(({ watches }) =>
      // The cast is safe, because each watch receives only the changes of its own table.
      changes.some((change) =>
        (watches[database] as AnyWatches | undefined)?.[change.table]?.(change, zone.view),
      ),
    );
    expect(outdated.map(getTableKey).sort()).toEqual(expected.toSorted());
  },
);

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
