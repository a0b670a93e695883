/** Changes to a `DeploymentFixture`. Zone 1 is az1 with the router lr1, and zone 2 is az2 with lr2. */
import { DeploymentState } from "#deployment/state/deployment-state";
import type { Row } from "./deployment-fixture.ts";
import { DeploymentFixture } from "./deployment-fixture.ts";

export type Zone = 1 | 2;
export type FixtureMutation = (fixture: DeploymentFixture) => unknown;
/** A mutation that returns its fixture, so that the caller can continue to change it. */
export type ChainedMutation = (fixture: DeploymentFixture) => DeploymentFixture;

/** Applies mutations from left to right. */
export function combine(...mutations: readonly FixtureMutation[]): ChainedMutation {
  return (fixture) => {
    for (const mutate of mutations) mutate(fixture);
    return fixture;
  };
}

export function buildFixture(...mutations: readonly FixtureMutation[]): DeploymentFixture {
  return combine(...mutations)(new DeploymentFixture());
}

export function buildDeployment(...mutations: readonly FixtureMutation[]): DeploymentState {
  return new DeploymentState(buildFixture(...mutations).dumps);
}

export function setNb(n: Zone, table: string, name: string, columns: Row): ChainedMutation {
  return (fixture) => fixture.set(`az${n}.nb`, table, name, columns);
}

export function setSb(n: Zone, table: string, name: string, columns: Row): ChainedMutation {
  return (fixture) => fixture.set(`az${n}.sb`, table, name, columns);
}

export function addNb(n: Zone, table: string, ...rows: readonly Row[]): ChainedMutation {
  return (fixture) => fixture.add(`az${n}.nb`, table, ...rows);
}

export function addSb(n: Zone, table: string, ...rows: readonly Row[]): ChainedMutation {
  return (fixture) => fixture.add(`az${n}.sb`, table, ...rows);
}

export function dropNb(n: Zone, table: string, ...names: readonly string[]): ChainedMutation {
  return (fixture) => fixture.drop(`az${n}.nb`, table, ...names);
}

export function setIcSb(table: string, name: string, columns: Row): ChainedMutation {
  return (fixture) => fixture.set("ic.sb", table, name, columns);
}

export function addIc(database: "ic.nb" | "ic.sb", table: string, ...rows: readonly Row[]): ChainedMutation {
  return (fixture) => fixture.add(database, table, ...rows);
}

export const setRouter = (n: Zone, columns: Row) => setNb(n, "Logical_Router", `lr${n}`, columns);
export const setRouterPort = (n: Zone, name: string, columns: Row) =>
  setNb(n, "Logical_Router_Port", name, columns);
export const setSwitchPort = (n: Zone, name: string, columns: Row) =>
  setNb(n, "Logical_Switch_Port", name, columns);
export const setZoneOptions = (n: Zone, options: object) => setNb(n, "NB_Global", `az${n}`, { options });

/** Sets the version that the zone's northd reports. */
export const setRelease = (n: Zone, version: string) =>
  setZoneOptions(n, { northd_internal_version: version });

/** Makes az1 run OVN's controller. */
export function runOvn(release: string): ChainedMutation {
  return (fixture) => fixture.runOvnController("az1", release);
}

export function route(ip_prefix: string, nexthop: string, more: Row = {}): Row {
  return { ip_prefix, nexthop, ...more };
}

export function acl(direction: "from" | "to", match: string, action: string, more: Row = {}): Row {
  return { direction: `${direction}-lport`, match, action, ...more };
}

export function nat(type: string, external_ip: string, logical_ip: string, more: Row = {}): Row {
  return { type, external_ip, logical_ip, ...more };
}

/** Appends rows to a column of a router, whose name must start with `lr`, or of a switch. */
export function addChildren(
  n: Zone,
  owner: string,
  column: string,
  table: string,
  rows: readonly Row[],
): ChainedMutation {
  const ownerTable = owner.startsWith("lr") ? "Logical_Router" : "Logical_Switch";
  return (fixture) => fixture.append(`az${n}.nb`, [ownerTable, owner, column], table, ...rows);
}

/** Gives the rows descending priorities, unless they have their own. */
const prioritize = (rows: readonly Row[]) => rows.map((row, i) => ({ priority: 100 - i, ...row }));

export const addRoutes = (n: Zone, ...rows: readonly Row[]) =>
  addChildren(n, `lr${n}`, "static_routes", "Logical_Router_Static_Route", rows);
export const addNat = (n: Zone, ...rows: readonly Row[]) => addChildren(n, `lr${n}`, "nat", "NAT", rows);
export const addPolicies = (n: Zone, ...rows: readonly Row[]) =>
  addChildren(n, `lr${n}`, "policies", "Logical_Router_Policy", prioritize(rows));
export const addAcls = (n: Zone, ls: string, ...rows: readonly Row[]) =>
  addChildren(n, ls, "acls", "ACL", prioritize(rows));
export const addQos = (n: Zone, ls: string, row: Row) => addChildren(n, ls, "qos_rules", "QoS", [row]);
export const addSwitchPorts = (n: Zone, ls: string, ...rows: readonly Row[]) =>
  addChildren(n, ls, "ports", "Logical_Switch_Port", rows);

/** Adds load balancers to a router or switch. Their default names are `lb0`, `lb1` and so on. */
export function addLoadBalancers(n: Zone, owner: string, ...rows: readonly Row[]): ChainedMutation {
  const named = rows.map((row, i) => ({ name: `lb${i}`, ...row }));
  return addChildren(n, owner, "load_balancer", "Load_Balancer", named);
}

/** Gives lr1 the route `own`, in addition to the route that it has learned. */
export const addOwnRoute = (prefix: string, nexthop: string, more: Row = {}) =>
  addRoutes(1, route(prefix, nexthop, { _uuid: "own", ...more }));

/** Deletes all routes of lr1, including the one that it has learned. */
export const forgetRoutes = combine(
  dropNb(1, "Logical_Router_Static_Route"),
  setRouter(1, { static_routes: [] }),
);

/** Adds a static route of the zone to IC-SB. The row has a name such as `az2 10.9.0.0/16`. */
export function advertise(n: Zone, prefix: string, more: Row = {}): ChainedMutation {
  return addIc("ic.sb", "Route", {
    _uuid: `az${n} ${prefix}`,
    transit_switch: "ts1",
    availability_zone: `az${n}`,
    origin: "static",
    ...route(prefix, `169.254.100.${n}`, more),
  });
}
