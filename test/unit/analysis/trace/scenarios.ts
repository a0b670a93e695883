/** Changes to the deployment of `createDeploymentWithVms`, and a compact notation for traces through it. */
import { expect, test } from "vitest";
import type { TracePacket } from "#analysis/routing/packet";
import type { Lookup, PacketPath, TraceEndpoint, TraceResult } from "#analysis/trace/index";
import { findTraceEndpoints, traceRequest, traceTraffic } from "#analysis/trace/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import type { DeploymentFixture } from "../doctor/deployment-fixture.ts";
import { createDeploymentWithVms } from "./fixtures.ts";

type Row = Readonly<Record<string, unknown>>;
type Zone = 1 | 2;
export type Change = (fixture: DeploymentFixture) => unknown;
/** Changes, and optionally the reason why az2 is not read. */
export type Setup = readonly (Change | "az2 is a peer" | "az2 is unreadable")[];

export function combine(...changes: readonly Change[]): Change {
  return (fixture) => changes.map((change) => change(fixture));
}

export function setNb(n: Zone, table: string, name: string, columns: Row): Change {
  return (fixture) => fixture.set(`az${n}.nb`, table, name, columns);
}

export function setSb(n: Zone, table: string, name: string, columns: Row): Change {
  return (fixture) => fixture.set(`az${n}.sb`, table, name, columns);
}

export function addNb(n: Zone, table: string, ...rows: readonly Row[]): Change {
  return (fixture) => fixture.add(`az${n}.nb`, table, ...rows);
}

export function addSb(n: Zone, table: string, ...rows: readonly Row[]): Change {
  return (fixture) => fixture.add(`az${n}.sb`, table, ...rows);
}

export function dropNb(n: Zone, table: string, ...names: readonly string[]): Change {
  return (fixture) => fixture.drop(`az${n}.nb`, table, ...names);
}

export function setIcSb(table: string, name: string, columns: Row): Change {
  return (fixture) => fixture.set("ic.sb", table, name, columns);
}

export function addIc(database: "ic.nb" | "ic.sb", table: string, ...rows: readonly Row[]): Change {
  return (fixture) => fixture.add(database, table, ...rows);
}

export const setRouter = (n: Zone, columns: Row) => setNb(n, "Logical_Router", `lr${n}`, columns);
export const setVm = (n: Zone, columns: Row) => setNb(n, "Logical_Switch_Port", `vm${n}`, columns);
export const setZoneOptions = (n: Zone, options: Row) => setNb(n, "NB_Global", `az${n}`, { options });
export const setRelease = (n: Zone, version: string) =>
  setZoneOptions(n, { northd_internal_version: version });

/** Adds rows, and makes them the value of a column of a router (`lr...`) or switch. */
function attach(
  n: Zone,
  owner: string,
  column: string,
  table: string,
  rows: readonly Row[],
  kept: string[] = [],
) {
  const named = rows.map((row, i) => ({ _uuid: `${owner}-${column}${i}`, ...row }));
  const ownerTable = owner.startsWith("lr") ? "Logical_Router" : "Logical_Switch";
  const columns = { [column]: [...kept, ...named.map(({ _uuid }) => _uuid)] };
  return combine(addNb(n, table, ...named), setNb(n, ownerTable, owner, columns));
}

/** Gives the rows descending priorities. */
const prioritize = (rows: readonly Row[]) => rows.map((row, i) => ({ priority: 100 - i, ...row }));

export const setNat = (n: Zone, ...rows: Row[]) => attach(n, `lr${n}`, "nat", "NAT", rows);
export const setPolicies = (n: Zone, ...rows: Row[]) =>
  attach(n, `lr${n}`, "policies", "Logical_Router_Policy", prioritize(rows));
export const setAcls = (n: Zone, ls: string, ...rows: Row[]) =>
  attach(n, ls, "acls", "ACL", prioritize(rows));
export const setQos = (n: Zone, ls: string, row: Row) => attach(n, ls, "qos_rules", "QoS", [row]);

/** Adds static routes to the learned route. */
export const addRoutes = (n: Zone, ...rows: Row[]) =>
  attach(n, `lr${n}`, "static_routes", "Logical_Router_Static_Route", rows, [`10.0.${3 - n}.1/24`]);

/** Replaces the learned route of lr1 with static routes. */
export const onlyRoutes = (...rows: Row[]) =>
  combine(
    dropNb(1, "Logical_Router_Static_Route"),
    attach(1, "lr1", "static_routes", "Logical_Router_Static_Route", rows),
  );

/** Adds the router lr3, which has the address 10.0.1.3 on ls1. */
export function addNeighborRouter(columns: Row = {}): Change {
  return combine(
    addNb(1, "Logical_Router_Port", { name: "lr3-ls1", mac: "aa:aa:aa:aa:03:01", networks: ["10.0.1.3/24"] }),
    addNb(1, "Logical_Router", { name: "lr3", ports: ["lr3-ls1"], ...columns }),
    addSwitchPorts(1, "ls1", {
      name: "ls1-lr3",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "lr3-ls1" },
    }),
  );
}

/** Adds the load balancers `lb0`, `lb1` and so on. */
export function setLoadBalancers(n: Zone, owner: string, ...rows: Row[]): Change {
  const named = rows.map((row, i) => ({ _uuid: `lb${i}`, name: `lb${i}`, ...row }));
  return attach(n, owner, "load_balancer", "Load_Balancer", named);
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

export function addAddressSet(n: Zone, name: string, ...addresses: string[]): Change {
  return combine(addNb(n, "Address_Set", { name, addresses }), addSb(n, "Address_Set", { name, addresses }));
}

/** Adds ports to the switch of the VM, or to `ts1`. */
export function addSwitchPorts(n: Zone, ls: string, ...rows: (Row & { name: string })[]): Change {
  const kept = ls === "ts1" ? ["ts1-az1", "ts1-az2"] : [`ls${n}-lr${n}`, `vm${n}`];
  const ports = [...kept, ...rows.map(({ name }) => name)];
  return combine(addNb(n, "Logical_Switch_Port", ...rows), setNb(n, "Logical_Switch", ls, { ports }));
}

export const LOCALNET_PORT = {
  name: "ln",
  type: "localnet",
  addresses: ["unknown"],
  options: { network_name: "phys" },
};

/** Turns the zone's router into a gateway router. */
export function pinRouter(n: Zone): Change {
  return combine(
    setRouter(n, { options: { chassis: `gw${n}` } }),
    setNb(n, "Logical_Router_Port", `lr${n}-ts1`, { gateway_chassis: [] }),
    setSb(n, "Port_Binding", `ts1-az${n}`, { type: "l3gateway", chassis: `gw${n}` }),
    dropNb(n, "Gateway_Chassis"),
    (fixture) => fixture.drop(`az${n}.sb`, "Port_Binding", `cr-lr${n}-ts1`),
  );
}

/** Adds the chassis `hv1` or `hv2`, which is not an interconnection gateway. */
export function addHypervisor(n: Zone): Change {
  const name = `hv${n}`;
  return combine(
    addSb(n, "Encap", { _uuid: name, type: "geneve", ip: `10.255.1.${n}`, chassis_name: name }),
    addSb(n, "Chassis", { name, encaps: [name] }),
  );
}

/** Moves the zone's VM from the gateway to a new hypervisor. */
export const moveVm = (n: Zone) =>
  combine(addHypervisor(n), setSb(n, "Port_Binding", `vm${n}`, { chassis: `hv${n}` }));

export const configureChassis = (n: Zone, name: string, other_config: Row) =>
  setSb(n, "Chassis", name, { other_config });

/** Makes the router port of the VM's switch a second distributed gateway port. */
export function addGatewayPort(n: Zone, chassis = `gw${n}`): Change {
  const port = `lr${n}-ls1`;
  const binding = { type: "chassisredirect", datapath: `lr${n}`, tunnel_key: 7, chassis };
  return combine(
    addNb(n, "Gateway_Chassis", { name: port, chassis_name: chassis }),
    setNb(n, "Logical_Router_Port", port, { gateway_chassis: [port] }),
    addSb(n, "Port_Binding", { logical_port: `cr-${port}`, ...binding }),
  );
}

export function deploy(setup: Setup): DeploymentState {
  const fixture = createDeploymentWithVms();
  for (const change of setup) if (typeof change === "function") change(fixture);
  const { icNb, icSb, zones } = fixture.dumps;
  const unread = { name: "az2", nb: buildUnreachable("nb"), sb: buildUnreachable("sb") };
  if (setup.includes("az2 is unreadable"))
    return new DeploymentState({ icNb, icSb, zones: [...zones.slice(0, 1), unread] });
  return new DeploymentState({
    icNb,
    icSb,
    zones: setup.includes("az2 is a peer") ? zones.slice(0, 1) : zones,
  });
}

/** Returns az1 of a deployment, with its router and the router's ports. */
export function deployZone(setup: Setup) {
  const deployment = deploy(setup);
  const zone = deployment.loadedZones.get("az1");
  const router = zone?.view.nb.Logical_Router.index("name").get("lr1");
  const transitPort = zone?.view.nbIndexes.routerPortByName.get("lr1-ts1");
  const localPort = zone?.view.nbIndexes.routerPortByName.get("lr1-ls1");
  if (!zone || !router || !transitPort || !localPort) throw new Error("az1 lacks lr1 or one of its ports");
  return { deployment, zone, view: zone.view, router, transitPort, localPort };
}

/** Parses `SOURCE TARGET [tcp|udp PORT]`. */
function parseQuery(query: string) {
  const [source = "", target = "", protocol, port] = query.split(" ");
  const service: TracePacket["service"] =
    protocol === "tcp" || protocol === "udp" ? { protocol, port: Number(port) } : null;
  return { source, target, service };
}

export function trace(setup: Setup, query = "vm1 vm2"): TraceResult {
  return traceTraffic(deploy(setup), parseQuery(query));
}

/** Traces only the request. With a `header`, the packet stands for a set of requests. */
export function traceBranches(setup: Setup, query: string, header?: TracePacket["header"]) {
  const deployment = deploy(setup);
  const { source, target, service } = parseQuery(query);
  const [from, to]: (TraceEndpoint | undefined)[] = [source, target].map(
    (text) => findTraceEndpoints(deployment, text)[0],
  );
  if (!from?.addresses[0] || !to?.addresses[0]) throw new Error(`cannot resolve ${query}`);
  const packet = { source: from.addresses[0], destination: to.addresses[0], service, isReply: false, header };
  const lookups: Lookup[] = [];
  return { branches: traceRequest(deployment, from, to, packet, lookups), lookups };
}

/**
 * Lists the translations of a path (`src=`, `dst=` and `lb=`, with the new address) and then its obstacles.
 * `?` marks an uncertain obstacle, and `ok` stands for none.
 */
function describePath({ steps, obstacles }: Pick<PacketPath, "steps" | "obstacles">): string {
  const translations = steps.flatMap((step) => {
    if (step.kind === "nat") return `${step.side === "source" ? "src" : "dst"}=${step.to}`;
    return step.kind === "load-balancer" ? `lb=${step.to}` : [];
  });
  const causes = obstacles.map(({ cause, certain }) => (certain ? cause : `${cause}?`));
  return [...translations, causes.join("+") || "ok"].join(" ");
}

export function describePaths(paths: readonly Pick<PacketPath, "steps" | "obstacles">[]): string {
  return paths.map(describePath).join(" | ");
}

/** Tests the paths of each request, and those of the reply if the case has them. */
export function testTraces(
  cases: readonly (readonly [title: string, setup: Setup, query: string, request: string, reply?: string])[],
): void {
  for (const [title, setup, query, request, reply] of cases)
    test(`${title}: ${request}${reply === undefined ? "" : `, reply ${reply}`}`, () => {
      const result = trace(setup, query);
      const found = [result.forward, result.return].map(({ paths }) => describePaths(paths));
      expect(found).toEqual([request, reply ?? expect.any(String)]);
    });
}

/** Tests the branches for the set of all requests with the addresses and the service of a query. */
export function testRequestSets(
  cases: readonly (readonly [title: string, setup: Setup, query: string, branches: string])[],
): void {
  for (const [title, setup, query, expected] of cases)
    test(`all requests, ${title}: ${expected}`, () => {
      expect(describePaths(traceBranches(setup, query, {}).branches)).toBe(expected);
    });
}

/** Tests the text of the first obstacle of a request, or else of its reply. */
export function testMessages(cases: readonly (readonly [setup: Setup, query: string, text: string])[]): void {
  for (const [setup, query, text] of cases)
    test(`${query} reports: ${text}`, () => {
      const result = trace(setup, query);
      const [first] = [...result.forward.paths, ...result.return.paths].flatMap(({ obstacles }) => obstacles);
      expect(first?.text).toBe(text);
    });
}
