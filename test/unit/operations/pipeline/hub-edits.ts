/** Edits that build a shared transit switch and its tenants in memory. */

import type { OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { RowSource } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { getOrCreate } from "#core/util/maps";
import type { AnyRowSource, DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

export type Options = Readonly<Record<string, string>>;
export type Edit = DatabaseEdit<"nb">;

/** The zone of each router, and the number N of its network 10.N.0.0/24. */
export const ROUTERS = {
  red: ["az1", 11],
  blue: ["az1", 22],
  green: ["az2", 33],
  gray: ["az1", 44],
  service: ["az2", 99],
} as const;
export type Name = keyof typeof ROUTERS;

export const FILTER = "ic-route-filter-learn";
const RULES = "ic-route-learn-tag-rules";
export const ONLY_SERVICE = { [FILTER]: "10.99.0.0/24" };
export const tagged = (tag: string, allowed = tag) => ({ "ic-route-tag": tag, [RULES]: `allow:${allowed}` });

export const edit = (name: Name, fill: Edit["fill"]): Edit => ({
  database: "nb",
  zone: ROUTERS[name][0],
  fill,
});

/** Adds a port to a router, and connects it to a switch. The switch is created if it does not exist. */
export function connect(
  name: Name,
  ls: string,
  network: string,
  options: Options = {},
  owner?: string,
): Edit {
  const [zone, n] = ROUTERS[name];
  return edit(name, (txn) => {
    const gateway = { name: `${name}-${ls}`, chassis_name: zone.replace("az", "gw") };
    const routerPort = txn.insert("Logical_Router_Port", {
      name: `${name}-${ls}`,
      mac: `0a:00:00:00:${n}:01`,
      networks: [network],
      options,
      gateway_chassis: ls.startsWith("ts") ? [txn.insert("Gateway_Chassis", gateway)] : [],
    });
    const switchPort = txn.insert("Logical_Switch_Port", {
      name: `${ls}-${name}`,
      type: "router",
      addresses: ["router"],
      options: { "router-port": `${name}-${ls}` },
      external_ids: owner === undefined ? {} : { "ovn-ic-apply": owner },
    });
    const [router] = txn.find("Logical_Router", "name", name);
    if (router === undefined) txn.insert("Logical_Router", { name, ports: [routerPort] });
    else txn.update("Logical_Router", router._uuid, { ports: [...router.ports, routerPort] });
    const [row] = txn.find("Logical_Switch", "name", ls);
    const ports = [...(row?.ports ?? []), switchPort];
    if (ls === "uplink" && row === undefined)
      ports.push(
        txn.insert("Logical_Switch_Port", { name: "provider", type: "localnet", addresses: ["unknown"] }),
      );
    if (row === undefined) txn.insert("Logical_Switch", { name: ls, ports });
    else txn.update("Logical_Switch", row._uuid, { ports });
  });
}

export function attach(name: Name, options: Options = {}, owner?: string): Edit[] {
  const [, n] = ROUTERS[name];
  return [
    connect(name, `${name}-net`, `10.${n}.0.1/24`),
    connect(name, "ts-hub", `169.254.0.${n}/24`, options, owner),
  ];
}

export const updatePort = (
  name: Name,
  columns: { options?: Options; enabled?: boolean; networks?: string[] },
  ls = "ts-hub",
) =>
  edit(name, (txn) => {
    for (const { _uuid } of txn.find("Logical_Router_Port", "name", `${name}-${ls}`))
      txn.update("Logical_Router_Port", _uuid, columns);
  });
export const setOptions = (name: Name, options: Options = {}) => updatePort(name, { options });
export const setEnabled = (name: Name, enabled: boolean) => updatePort(name, { enabled });

export const addRoute = (name: Name, ip_prefix: string, nexthop: string) =>
  edit(name, (txn) => {
    const route = txn.insert("Logical_Router_Static_Route", { ip_prefix, nexthop });
    for (const { _uuid, static_routes } of txn.find("Logical_Router", "name", name))
      txn.update("Logical_Router", _uuid, { static_routes: [...static_routes, route] });
  });

export const detach = (name: Name, ls: string) =>
  edit(name, (txn) => {
    for (const { _uuid: port } of txn.find("Logical_Router_Port", "name", `${name}-${ls}`))
      for (const { _uuid, ports } of txn.find("Logical_Router", "name", name))
        txn.update("Logical_Router", _uuid, { ports: ports.filter((own) => own !== port) });
    for (const { _uuid: port } of txn.find("Logical_Switch_Port", "name", `${ls}-${name}`))
      for (const { _uuid, ports } of txn.find("Logical_Switch", "name", ls))
        txn.update("Logical_Switch", _uuid, { ports: ports.filter((own) => own !== port) });
  });

export const dropFrom = (name: Name, match: string) =>
  edit(name, (txn) => {
    const policy = txn.insert("Logical_Router_Policy", { priority: 100, match, action: "drop" });
    for (const { _uuid } of txn.find("Logical_Router", "name", name))
      txn.update("Logical_Router", _uuid, { policies: [policy] });
  });

export const addSnat = (name: Name) =>
  edit(name, (txn) => {
    const [, n] = ROUTERS[name];
    const rule = txn.insert("NAT", {
      type: "snat",
      external_ip: `169.254.0.${n}`,
      logical_ip: `10.${n}.0.0/24`,
    });
    for (const { _uuid } of txn.find("Logical_Router", "name", name))
      txn.update("Logical_Router", _uuid, { nat: [rule] });
  });

export const addUplink = (name: Name) => [
  connect(name, "uplink", `192.0.2.${ROUTERS[name][1]}/24`),
  addRoute(name, "0.0.0.0/0", "192.0.2.1"),
];

export const unbindGateway = (name: Name): DatabaseEdit<"sb"> => ({
  database: "sb",
  zone: ROUTERS[name][0],
  fill: (txn) => {
    for (const { _uuid } of txn.find("Port_Binding", "logical_port", `cr-${name}-ts-hub`))
      txn.update("Port_Binding", _uuid, { chassis: null });
  },
});

export const drain = (name: Name, undo = false) => edit(name, (txn) => setZoneDrained(txn, undo));

export const setZoneOption = (name: Name, key: string, value: string) =>
  edit(name, (txn) => {
    for (const { _uuid } of txn.rows("NB_Global")) txn.setKey("NB_Global", _uuid, "options", key, value);
  });

export const attachEmpty = (name: Name, options: Options = {}, owner?: string) =>
  attach(name, options, owner).slice(1);

export const addSwitch = (name: string): DatabaseEdit<"icNb"> => ({
  database: "icNb",
  zone: null,
  fill: (txn) => void txn.insert("Transit_Switch", { name }),
});

export const markShared = (name: string): DatabaseEdit<"icNb"> => ({
  database: "icNb",
  zone: null,
  fill: (txn) => {
    for (const { _uuid } of txn.find("Transit_Switch", "name", name))
      txn.setKey("Transit_Switch", _uuid, "external_ids", "ovn-ic-shared", "true");
  },
});

export const attachPrivate = (name: Name, ls: string) =>
  connect(name, ls, `169.254.1.${ROUTERS[name][1]}/24`);

export const requirePath = (from: string, to: string, more = {}): DatabaseEdit<"icNb"> => ({
  database: "icNb",
  zone: null,
  fill: (txn) => {
    const value = JSON.stringify([{ from, to, expect: "reachable", ...more }]);
    for (const { _uuid } of txn.find("Transit_Switch", "name", "ts-hub"))
      txn.setKey("Transit_Switch", _uuid, "external_ids", "ovn-ic-assertions-hub", value);
  },
});

export type Step = DatabaseEdit | readonly DatabaseEdit[];

export async function applySteps(start: DeploymentState, steps: readonly Step[]): Promise<DeploymentState> {
  let state = start;
  for (const step of steps) {
    const simulation = new SimulatedDeployment(state);
    for (const part of [step].flat()) await simulation.apply(part);
    await simulation.converge();
    state = simulation.getState();
  }
  return state;
}

/** Copies a database, so that a lookup need not pass through the copy-on-write tables of each earlier step. */
function flattenDatabase<S extends OvsSchema>(schema: S, source: RowSource<S>): MemoryDatabase<S> {
  const copy = new MemoryDatabase(schema, source.serverSchema ?? undefined);
  for (const table of Object.keys(schema.tables))
    copy.loadDecoded(table, getTable(source as AnyRowSource, table));
  return copy;
}

function flattenState(state: DeploymentState): DeploymentState {
  const { icNb, icSb, zones } = state.rows;
  return state.withRows({
    icNb: flattenDatabase(SCHEMAS.icNb, icNb),
    icSb: flattenDatabase(SCHEMAS.icSb, icSb),
    zones: zones.map(({ nb, sb }) => ({
      nb: flattenDatabase(SCHEMAS.nb, nb),
      sb: flattenDatabase(SCHEMAS.sb, sb),
    })),
  });
}

/** Returns the dumps of two zones that have only their gateways, and of the switch ts-hub in IC-NB. */
function dumpEmptyHub(): DeploymentDumps {
  const fixture = new DeploymentFixture();
  for (const zone of ["az1", "az2"] as const) {
    for (const table of ["Switch", "Switch_Port", "Router", "Router_Port", "Router_Static_Route"])
      fixture.drop(`${zone}.nb`, `Logical_${table}`);
    fixture.drop(`${zone}.sb`, "Datapath_Binding").drop(`${zone}.sb`, "Port_Binding");
  }
  for (const table of ["Datapath_Binding", "Port_Binding", "Route"]) fixture.drop("ic.sb", table);
  const external_ids = { "ovn-ic-shared": "true", "ovn-ic-apply": "hub" };
  return fixture
    .drop("ic.nb", "Transit_Switch")
    .add("ic.nb", "Transit_Switch", { name: "ts-hub", external_ids }).dumps;
}

/** The state after a list of steps, and the results of the further steps that tests have applied to it. */
interface HubStage {
  readonly state: DeploymentState;
  readonly next: Map<Step, Promise<HubStage>>;
}

async function buildStage(start: DeploymentState, step: Step): Promise<HubStage> {
  return { state: flattenState(await applySteps(start, [step])), next: new Map() };
}

const buildEmptyHub = (dumps: DeploymentDumps) => buildStage(new DeploymentState(dumps), []);
const EMPTY_HUB = await buildEmptyHub(dumpEmptyHub());

/**
 * Applies steps to the empty hub. Calls that start with the same step objects share the rows of those steps, so the
 * caller must edit only a copy, such as a `SimulatedDeployment`.
 *
 * @param extend changes the dumps of the empty hub
 */
export async function buildHub(
  steps: readonly Step[],
  extend?: (dumps: DeploymentDumps) => DeploymentDumps,
): Promise<DeploymentState> {
  let stage = extend === undefined ? EMPTY_HUB : await buildEmptyHub(extend(dumpEmptyHub()));
  for (const step of steps) stage = await getOrCreate(stage.next, step, () => buildStage(stage.state, step));
  // The analyses cache their results by state, so each caller gets its own.
  return stage.state.withRows({});
}
