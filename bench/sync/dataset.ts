/**
 * The initial contents of a zone's four databases: transit switches, local routers, remote zones with routes,
 * and the rows that northd would write. UUIDs are deterministic, so every run starts with the same rows.
 */
import type { DatabaseName } from "#core/util/default-remotes";

export interface Dataset {
  readonly switches: number;
  /**
   * The number of transit switches that have a local router. The routers are attached in order, starting with
   * the first switch.
   */
  readonly attached: number;
  /** The number of remote routes, spread evenly over the switches. */
  readonly routes: number;
  /** Whether all switches use the same prefixes, as tenant networks do. */
  readonly samePrefixes: boolean;
  /** Whether the prefixes are IPv6. */
  readonly ipv6: boolean;
  /** The number of static routes that each local router advertises. */
  readonly ownRoutes: number;
  readonly otherZones: number;
  /** The number of ports that each remote zone has on each switch. */
  readonly portsPerZone: number;
  /** The number of switch ports and port bindings unrelated to interconnection. */
  readonly unrelated: number;
  /** Whether SB already has bindings for the remote ports. */
  readonly remoteBindings: boolean;
  /** Whether a real ovn-northd runs. If so, SB starts without datapaths and port bindings. */
  readonly northd?: boolean;
  /** The number of load balancers, each with one VIP. All local routers use them through one group. */
  readonly loadBalancers?: number;
  /** Whether each remote route is an aggregate. */
  readonly aggregates?: boolean;
}

export interface RowInsert {
  readonly database: DatabaseName;
  readonly table: string;
  readonly uuid: string;
  readonly row: Readonly<Record<string, unknown>>;
}

export const PORTS_PER_SWITCH = 1000;
/** A deny list with this prefix filters every tenth route. */
export const FILTERED_PREFIX = "172.16.0.0/12";

const ROW_KINDS = [
  "ts",
  "dp",
  "ls",
  "lsp",
  "lr",
  "lrp",
  "localLrp",
  "binding",
  "peer",
  "crp",
  "lrDatapath",
  "lsDatapath",
  "route",
  "icPort",
  "zone",
  "gateway",
  "encap",
  "chassis",
  "chassisEncap",
  "remoteBinding",
  "unrelatedLs",
  "unrelatedLsp",
  "unrelatedPb",
  "unrelatedDp",
  "global",
  "addedPort",
  "ownRoute",
  "loadBalancer",
  "loadBalancerGroup",
  "addedRoute",
  "addedRouter",
] as const;

/** Returns the UUID of the n-th object of the given kind. */
export function makeUuid(kind: (typeof ROW_KINDS)[number], n: number): string {
  const hex = (value: number) => (value >>> 0).toString(16).padStart(8, "0");
  const code = ROW_KINDS.indexOf(kind);
  // OVS uses the first 32 bits of a UUID as its hash, so those bits must be evenly distributed.
  const spread = Math.imul(n * ROW_KINDS.length + code + 1, 0x9e3779b1);
  return `${hex(spread)}-0000-4000-8000-${hex(code).slice(-4)}${hex(n)}`;
}

/** The name of the zone whose controller is measured. */
export const LOCAL_ZONE_NAME = "here";

export function remoteZoneName(n: number): string {
  return `other${n}`;
}

export function switchName(n: number): string {
  return `ts${n}`;
}

/** Returns a remote route. Every tenth route is within `FILTERED_PREFIX`. */
export function routeRow(dataset: Dataset, n: number): Record<string, unknown> {
  const zone = Math.floor(n / dataset.switches) % dataset.otherZones;
  const part = (m: number) => `${(m >> 8) & 255}.${m & 255}/32`;
  const net = dataset.samePrefixes ? Math.floor(n / dataset.switches) : n;
  const tenth = Math.floor(net / 10);
  const ipv4 = net % 10 === 0 ? `172.${16 + (tenth >> 16)}.${part(tenth)}` : `10.${net >> 16}.${part(net)}`;
  const ipv6 = `2001:db8:${(1 + (net >> 12)).toString(16)}:${(1 + (net & 0xfff)).toString(16)}::/64`;
  return {
    transit_switch: switchName(n % dataset.switches),
    availability_zone: makeUuid("zone", zone),
    ip_prefix: dataset.ipv6 ? ipv6 : ipv4,
    nexthop: dataset.ipv6 ? `fd00::1:${zone + 1}` : remoteAddress(zone * dataset.portsPerZone),
    origin: "static",
    ...(dataset.aggregates && { ip_prefix: `10.${n}.0.0/16`, external_ids: { "ic-aggregate": "true" } }),
  };
}

/** The address of the local routers on every transit switch. */
export const OWN_ADDRESS = "169.254.0.1";
/** The next hop of the local static routes. */
export const OWN_NEXTHOP = "192.168.0.0";

function transitNetworks({ ipv6 }: Dataset): string[] {
  return [`${OWN_ADDRESS}/16`, ...(ipv6 ? ["fd00::1/64"] : [])];
}

function remoteAddress(n: number): string {
  return `169.254.${1 + (n >> 8)}.${n & 255}`;
}

function mac(n: number): string {
  const hex = (byte: number) => (byte & 255).toString(16).padStart(2, "0");
  return `0a:00:${hex(n >> 24)}:${hex(n >> 16)}:${hex(n >> 8)}:${hex(n)}`;
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, n) => n);
}

/** Yields all rows, grouped by database. */
export function* generateRows(dataset: Dataset): Generator<RowInsert> {
  yield* icRows(dataset);
  yield* nbRows(dataset);
  yield* sbRows(dataset);
  if (dataset.unrelated > 0) yield* unrelatedRows(dataset);
}

function* icRows(dataset: Dataset): Generator<RowInsert> {
  const icSb = "icSb";
  for (const n of range(dataset.switches)) {
    const name = switchName(n);
    yield { database: "icNb", table: "Transit_Switch", uuid: makeUuid("ts", n), row: { name } };
    const row = { transit_switch: name, tunnel_key: 16711682 + n };
    yield { database: icSb, table: "Datapath_Binding", uuid: makeUuid("dp", n), row };
  }
  for (const zone of range(dataset.otherZones)) {
    const name = remoteZoneName(zone);
    const gateway = `gateway-${name}`;
    yield { database: icSb, table: "Availability_Zone", uuid: makeUuid("zone", zone), row: { name } };
    const encap = { gateway_name: gateway, type: "geneve", ip: `10.255.${zone >> 8}.${zone & 255}` };
    yield { database: icSb, table: "Encap", uuid: makeUuid("encap", zone), row: encap };
    const row = { name: gateway, availability_zone: makeUuid("zone", zone), hostname: gateway };
    yield {
      database: icSb,
      table: "Gateway",
      uuid: makeUuid("gateway", zone),
      row: { ...row, encaps: [makeUuid("encap", zone)] },
    };
  }
  for (const port of remotePorts(dataset)) {
    yield { database: icSb, table: "Port_Binding", uuid: makeUuid("icPort", port.n), row: port.row };
  }
  for (const n of range(dataset.routes))
    yield { database: icSb, table: "Route", uuid: makeUuid("route", n), row: routeRow(dataset, n) };
}

/** Yields the remote zones' IC-SB ports. */
function* remotePorts(dataset: Dataset): Generator<{ n: number; row: Record<string, unknown> }> {
  const perSwitch = dataset.otherZones * dataset.portsPerZone;
  for (const ts of range(dataset.switches)) {
    for (const port of range(perSwitch)) {
      const zone = Math.floor(port / dataset.portsPerZone);
      const row = {
        logical_port: `ts${ts}-port${port}`,
        transit_switch: switchName(ts),
        availability_zone: makeUuid("zone", zone),
        tunnel_key: port + 2,
        gateway: `gateway-other${zone}`,
        address: `${mac(port + 1)} ${remoteAddress(port)}/16`,
      };
      yield { n: ts * perSwitch + port, row };
    }
  }
}

function* nbRows(dataset: Dataset): Generator<RowInsert> {
  const database = "nb";
  const options = { "ic-route-learn": "true", "ic-route-adv": "true" };
  yield {
    database,
    table: "NB_Global",
    uuid: makeUuid("global", 0),
    row: { name: LOCAL_ZONE_NAME, options },
  };
  if (dataset.loadBalancers !== undefined) yield* loadBalancerRows(dataset.loadBalancers);
  for (const n of range(dataset.switches)) {
    const name = switchName(n);
    const attached = n < dataset.attached;
    const ports = attached ? [makeUuid("lsp", n)] : [];
    const row = { name, ports, other_config: { "interconn-ts": name } };
    yield { database, table: "Logical_Switch", uuid: makeUuid("ls", n), row };
    if (attached) yield* routerRows(dataset, n);
  }
}

function* loadBalancerRows(count: number): Generator<RowInsert> {
  const database = "nb";
  for (const n of range(count)) {
    const row = { name: `lb${n}`, vips: { [`198.18.${n >> 8}.${n & 255}:80`]: "192.168.0.10:8080" } };
    yield { database, table: "Load_Balancer", uuid: makeUuid("loadBalancer", n), row };
  }
  const row = { name: "services", load_balancer: range(count).map((n) => makeUuid("loadBalancer", n)) };
  yield { database, table: "Load_Balancer_Group", uuid: makeUuid("loadBalancerGroup", 0), row };
}

/** Yields a router with a transit port and a local port. */
function* routerRows(dataset: Dataset, n: number): Generator<RowInsert> {
  const database = "nb";
  const port = { name: `ts${n}-lr`, type: "router", addresses: ["router"] };
  // Without ovn-northd, the binding keeps its key, and `sync` would wait for the one that it has chosen.
  const key = dataset.northd ? {} : { "requested-tnl-key": "1" };
  const options = { "router-port": `lr${n}-ts`, ...key };
  yield { database, table: "Logical_Switch_Port", uuid: makeUuid("lsp", n), row: { ...port, options } };
  const transit = { name: `lr${n}-ts`, mac: mac(0x1000000 + n), networks: transitNetworks(dataset) };
  yield { database, table: "Logical_Router_Port", uuid: makeUuid("lrp", n), row: transit };
  const networks = [`192.168.${n >> 8}.${n & 255}/32`];
  const local = { name: `lr${n}-local`, mac: mac(0x2000000 + n), networks };
  yield { database, table: "Logical_Router_Port", uuid: makeUuid("localLrp", n), row: local };
  const ports = [makeUuid("lrp", n), makeUuid("localLrp", n)];
  const own = range(dataset.ownRoutes).map((offset) => n * dataset.ownRoutes + offset);
  for (const routeNumber of own) {
    const row = {
      ip_prefix: `100.${64 + (routeNumber >> 16)}.${(routeNumber >> 8) & 255}.${routeNumber & 255}/32`,
      nexthop: OWN_NEXTHOP,
    };
    yield { database, table: "Logical_Router_Static_Route", uuid: makeUuid("ownRoute", routeNumber), row };
  }
  const router = {
    name: `lr${n}`,
    ports,
    static_routes: own.map((routeNumber) => makeUuid("ownRoute", routeNumber)),
    load_balancer_group: dataset.loadBalancers === undefined ? [] : [makeUuid("loadBalancerGroup", 0)],
  };
  yield { database, table: "Logical_Router", uuid: makeUuid("lr", n), row: router };
}

function* sbRows(dataset: Dataset): Generator<RowInsert> {
  const database = "sb";
  yield { database, table: "SB_Global", uuid: makeUuid("global", 1), row: {} };
  const encap = { chassis_name: "gateway", type: "geneve", ip: "10.254.0.1" };
  yield { database, table: "Encap", uuid: makeUuid("chassisEncap", 0), row: encap };
  const chassis = { name: "gateway", hostname: "gateway", encaps: [makeUuid("chassisEncap", 0)] };
  const row = { ...chassis, other_config: { "is-interconn": "true" } };
  yield { database, table: "Chassis", uuid: makeUuid("chassis", 0), row };
  if (dataset.northd) return;
  for (const n of range(dataset.switches)) {
    const external_ids = { "logical-switch": makeUuid("ls", n), name: switchName(n) };
    const datapath = { tunnel_key: 2 * n + 2, external_ids };
    yield { database, table: "Datapath_Binding", uuid: makeUuid("lsDatapath", n), row: datapath };
    if (n < dataset.attached) yield* bindingRows(dataset, n);
  }
  if (!dataset.remoteBindings) return;
  for (const { n, row } of remotePorts(dataset)) {
    const ts = Math.floor(n / (dataset.otherZones * dataset.portsPerZone));
    const { logical_port, tunnel_key } = row;
    const binding = { logical_port, tunnel_key, type: "remote", datapath: makeUuid("lsDatapath", ts) };
    yield { database, table: "Port_Binding", uuid: makeUuid("remoteBinding", n), row: binding };
  }
}

function* bindingRows(dataset: Dataset, n: number): Generator<RowInsert> {
  const database = "sb";
  const table = "Port_Binding";
  const external_ids = { "logical-router": makeUuid("lr", n), name: `lr${n}` };
  const router = makeUuid("lrDatapath", n);
  yield {
    database,
    table: "Datapath_Binding",
    uuid: router,
    row: { tunnel_key: 2 * n + 1, external_ids },
  };
  const address = [mac(0x1000000 + n), ...transitNetworks(dataset)].join(" ");
  const port = { type: "patch", logical_port: `ts${n}-lr`, tunnel_key: 1, mac: ["router"] };
  const row = { ...port, datapath: makeUuid("lsDatapath", n), options: { peer: `lr${n}-ts` } };
  yield { database, table, uuid: makeUuid("binding", n), row };
  const peer = { type: "patch", logical_port: `lr${n}-ts`, tunnel_key: 1, datapath: router };
  const peerRow = { ...peer, mac: [address], options: { peer: `ts${n}-lr` } };
  yield { database, table, uuid: makeUuid("peer", n), row: peerRow };
  const crp = { type: "chassisredirect", logical_port: `cr-lr${n}-ts`, tunnel_key: 2, datapath: router };
  yield {
    database,
    table,
    uuid: makeUuid("crp", n),
    row: { ...crp, mac: [address], chassis: [makeUuid("chassis", 0)] },
  };
}

function* unrelatedRows(dataset: Dataset): Generator<RowInsert> {
  for (let first = 0; first < dataset.unrelated; first += PORTS_PER_SWITCH) {
    const n = first / PORTS_PER_SWITCH;
    const own = range(Math.min(PORTS_PER_SWITCH, dataset.unrelated - first)).map((offset) => first + offset);
    const ports = own.map((portNumber) => makeUuid("unrelatedLsp", portNumber));
    const ls = { name: `net${n}`, ports };
    yield { database: "nb", table: "Logical_Switch", uuid: makeUuid("unrelatedLs", n), row: ls };
    const external_ids = { "logical-switch": makeUuid("unrelatedLs", n), name: `net${n}` };
    const dp = { tunnel_key: 1_000_000 + n, external_ids };
    yield { database: "sb", table: "Datapath_Binding", uuid: makeUuid("unrelatedDp", n), row: dp };
    for (const portNumber of own) {
      const name = `vm${portNumber}`;
      const addresses = [
        `${mac(0x3000000 + portNumber)} 10.0.${(portNumber >> 8) & 255}.${portNumber & 255}`,
      ];
      yield {
        database: "nb",
        table: "Logical_Switch_Port",
        uuid: makeUuid("unrelatedLsp", portNumber),
        row: { name, addresses, port_security: addresses },
      };
      const binding = { logical_port: name, mac: addresses, port_security: addresses };
      const row = { ...binding, tunnel_key: portNumber - first + 1, datapath: makeUuid("unrelatedDp", n) };
      yield { database: "sb", table: "Port_Binding", uuid: makeUuid("unrelatedPb", portNumber), row };
    }
  }
}

/** Returns the number of remote routes that the zone learns. */
export function countLearnableRoutes({ routes, switches, attached }: Dataset): number {
  return Math.floor(routes / switches) * attached + Math.min(routes % switches, attached);
}

/** Returns the number of routes that the zone advertises: each router's network and static routes. */
export function countAdvertisableRoutes({ attached, ownRoutes }: Dataset): number {
  return attached * (1 + ownRoutes);
}

/** Returns the number of ports that the other zones have on all transit switches. */
export function countRemotePorts({ switches, otherZones, portsPerZone }: Dataset): number {
  return switches * otherZones * portsPerZone;
}
