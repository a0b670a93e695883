/**
 * Variants of the doctor fixture with the rows of kube-ovn, Incus and Neutron that affect forwarding. They
 * follow src/sandbox/layouts, but keep the fixture's names and subnets so that every test case applies.
 */
import type { PlatformName } from "#sandbox/layouts/index";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { Zone } from "#test/harness/analysis/fixture-mutations";
import type { DatabaseId } from "#test/harness/databases/names";
import { labelToUuid } from "#test/harness/memory/fixture-database";

type LabeledRow = Row & { readonly _uuid: string };

/** The table that each reference column points to. */
const CHILD_TABLES = {
  ports: "Logical_Router_Port",
  static_routes: "Logical_Router_Static_Route",
  policies: "Logical_Router_Policy",
  nat: "NAT",
  gateway_chassis: "Gateway_Chassis",
} as const;

/** A platform's row, and the column that refers to it. */
interface ChildReference {
  readonly database: DatabaseId;
  readonly parent: string;
  readonly column: keyof typeof CHILD_TABLES;
  readonly label: string;
}

/**
 * A healthy two-zone deployment on one platform. A test case that replaces a router's routes, policies, NAT rules
 * or ports, or a port's gateway chassis, keeps the platform's rows unless it also drops them.
 */
export class PlatformFixture extends DeploymentFixture {
  #children: ChildReference[] = [];

  constructor(platform: PlatformName) {
    super();
    for (const n of [1, 2] as const) ADD_PLATFORM_ROWS[platform](this, n);
    // These calls add the platform's rows to the reference columns.
    for (const n of [1, 2] as const)
      this.set(`az${n}.nb`, "Logical_Router", `lr${n}`, {
        ports: [`lr${n}-ts1`, `lr${n}-ls1`],
        static_routes: [`10.0.${3 - n}.1/24`],
        policies: [],
        nat: [],
      });
  }

  /** Adds rows that stay in a column of `parent` when a test case replaces that column. */
  addChildren(n: Zone, parent: string, column: ChildReference["column"], ...rows: LabeledRow[]): this {
    const database = `az${n}.nb` as const;
    this.#children.push(...rows.map(({ _uuid }) => ({ database, parent, column, label: _uuid })));
    return this.add(database, CHILD_TABLES[column], ...rows);
  }

  override set(database: DatabaseId, table: string, name: string, columns: Row): this {
    const merged = { ...columns };
    for (const child of this.#children) {
      const labels = merged[child.column];
      if (child.database === database && child.parent === name && Array.isArray(labels))
        merged[child.column] = [...new Set([...labels, child.label])];
    }
    return super.set(database, table, name, merged);
  }

  override drop(database: DatabaseId, table: string, ...names: readonly string[]): this {
    const isDropped = (child: ChildReference) =>
      child.database === database &&
      CHILD_TABLES[child.column] === table &&
      (names.length === 0 || names.includes(child.label));
    this.#children = this.#children.filter((child) => !isDropped(child));
    // A zone cannot be deleted while its uplink route refers to it.
    if (table === "Availability_Zone")
      for (const zone of names) super.drop(database, "Route", `${zone}-uplink`);
    return super.drop(database, table, ...names);
  }
}

const NEIGHBOR_OPTIONS = { always_learn_from_arp_request: "false", dynamic_neigh_routers: "true" };

/** Adds a switch with the given ports, and its peer for the router port `lrN-NAME`. */
function addSwitch(fixture: PlatformFixture, n: Zone, name: string, ...ports: Row[]): void {
  const options = { "router-port": `lr${n}-${name}` };
  const all = [{ name: `${name}-lr${n}`, type: "router", addresses: ["router"], options }, ...ports];
  fixture
    .add(`az${n}.nb`, "Logical_Switch_Port", ...all)
    .add(`az${n}.nb`, "Logical_Switch", { name, ports: all.map((port) => port.name) })
    .add(`az${n}.sb`, "Datapath_Binding", {
      _uuid: name,
      tunnel_key: name === "ls1" ? 21 : 22,
      nb_uuid: labelToUuid("nb", "Logical_Switch", name),
    });
}

function addRouterPort(fixture: PlatformFixture, n: Zone, suffix: string, network: string): void {
  const name = `lr${n}-${suffix}`;
  const port = { _uuid: name, name, mac: `aa:aa:aa:aa:0${n}:02`, networks: [network] };
  fixture.addChildren(n, `lr${n}`, "ports", port);
}

function addDefaultRoute(fixture: PlatformFixture, n: Zone, columns: Row): void {
  fixture.addChildren(n, `lr${n}`, "static_routes", { _uuid: "default", ip_prefix: "0.0.0.0/0", ...columns });
}

function addPolicy(fixture: PlatformFixture, n: Zone, priority: number, match: string, columns: Row) {
  fixture.addChildren(n, `lr${n}`, "policies", {
    _uuid: `${priority} ${match}`,
    priority,
    match,
    ...columns,
  });
}

/**
 * Adds a port group, and the SB address set with the VM's address. The group lists no ports, because
 * FixtureDatabase rejects a port that both a switch and a group refer to.
 */
function addPortGroup(fixture: PlatformFixture, n: Zone, name: string, ...acls: Row[]): void {
  const rows = acls.map((acl, i) => ({ _uuid: `${name} ${i}`, ...acl }));
  fixture
    .add(`az${n}.nb`, "ACL", ...rows)
    .add(`az${n}.nb`, "Port_Group", { name, acls: rows.map(({ _uuid }) => _uuid) })
    .add(`az${n}.sb`, "Address_Set", { name: `${name}_ip4`, addresses: [`10.0.${n}.13`] });
}

function addTenantSwitch(fixture: PlatformFixture, n: Zone): void {
  addSwitch(fixture, n, "ls1", { name: `guest${n}`, addresses: [`aa:aa:aa:aa:0${n}:11 10.0.${n}.13`] });
}

function addGatewayChassis(fixture: PlatformFixture, n: Zone, port: string): void {
  const name = `${port}_gw${n}`;
  fixture
    .addChildren(n, port, "gateway_chassis", { _uuid: name, name, chassis_name: `gw${n}`, priority: 100 })
    .set(`az${n}.nb`, "Logical_Router_Port", port, { gateway_chassis: [] });
}

function addChassisGroup(fixture: PlatformFixture, n: Zone, port: string): void {
  fixture
    .add(`az${n}.nb`, "HA_Chassis", { _uuid: port, chassis_name: `gw${n}`, priority: 100 })
    .add(`az${n}.nb`, "HA_Chassis_Group", { name: port, ha_chassis: [port] })
    .set(`az${n}.nb`, "Logical_Router_Port", port, {
      ha_chassis_group: port,
      options: { gateway_mtu: "1442" },
    });
}

/** Adds the uplink port `lrN-ext` with SNAT. The zone advertises the uplink's network to the other zone. */
function addUplink(fixture: PlatformFixture, n: Zone): void {
  const [router, port, network] = [`lr${n}`, `lr${n}-ext`, `198.19.${n}.${n}0/24`];
  const other = n === 1 ? 2 : 1;
  const route = { ip_prefix: network, nexthop: `169.254.100.${n}` };
  addRouterPort(fixture, n, "ext", network);
  addSwitch(fixture, n, "ext", { name: "provider", type: "localnet", addresses: ["unknown"] });
  fixture
    .addChildren(n, router, "nat", {
      _uuid: "uplink",
      type: "snat",
      external_ip: `198.19.${n}.${n}0`,
      logical_ip: `10.0.${n}.0/24`,
    })
    .add(
      `az${n}.sb`,
      "Port_Binding",
      { logical_port: port, type: "patch", datapath: router, tunnel_key: 21 },
      {
        logical_port: `cr-${port}`,
        type: "chassisredirect",
        datapath: router,
        tunnel_key: 22,
        chassis: `gw${n}`,
      },
    )
    .add("ic.sb", "Route", {
      _uuid: `az${n}-uplink`,
      ...route,
      transit_switch: "ts1",
      availability_zone: `az${n}`,
      origin: "connected",
      external_ids: {
        "lr-id": labelToUuid("nb", "Logical_Router", router),
        "nb-id": labelToUuid("nb", "Logical_Router_Port", port),
      },
    })
    .addChildren(other, `lr${other}`, "static_routes", {
      _uuid: network,
      ...route,
      external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", `az${n}-uplink`) },
      options: { origin: "connected" },
    });
}

function addKubeOvnRows(fixture: PlatformFixture, n: Zone): void {
  const [group, node, underlay] = [`ovn.default.node${n}`, "100.64.0.2", `10.255.0.${n}`];
  const reroute = { action: "reroute", nexthops: [node] };
  fixture
    .set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { vendor: "kube-ovn", subnet: "169.254.100.0/24" },
    })
    .set(`az${n}.nb`, "NB_Global", `az${n}`, {
      options: { "ic-route-blacklist": `100.64.0.0/16,${underlay}` },
    })
    .set(`az${n}.nb`, "Logical_Router", `lr${n}`, {
      options: { dynamic_neigh_routers: "true" },
      external_ids: { vendor: "kube-ovn" },
    });
  addTenantSwitch(fixture, n);
  addRouterPort(fixture, n, "join", "100.64.0.1/16");
  addSwitch(fixture, n, "join", { name: `node-node${n}`, addresses: [`aa:aa:aa:aa:0${n}:12 ${node}`] });
  addGatewayChassis(fixture, n, `lr${n}-ts1`);
  addDefaultRoute(fixture, n, { nexthop: "100.64.0.1" });
  addPortGroup(fixture, n, group, {
    direction: "to-lport",
    priority: 3000,
    match: `ip4.src == ${node} && ip4.dst == $${group}_ip4`,
    action: "allow-related",
  });
  addPolicy(fixture, n, 31000, `ip4.dst == 10.0.${n}.0/24`, { action: "allow" });
  addPolicy(fixture, n, 31000, "ip4.dst == 100.64.0.0/16", { action: "allow" });
  addPolicy(fixture, n, 30000, `ip4.dst == ${underlay}`, reroute);
  addPolicy(fixture, n, 29500, `ip4.dst == 10.0.${3 - n}.1/24`, { action: "allow" });
  addPolicy(fixture, n, 29000, `ip4.src == $${group}_ip4`, reroute);
}

function addIncusRows(fixture: PlatformFixture, n: Zone): void {
  const inport = `inport == "lr${n}-ls1"`;
  fixture
    .set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: {
        "incus-managed": "true",
        "incus-subnet-ipv4": "169.254.100.0/24",
        "incus-subnet-ipv6": "fd42:a:b:7::/64",
        [`incus-allocation-az${n}`]: `169.254.100.${n},fd42:a:b:7::${n}`,
      },
    })
    .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { options: NEIGHBOR_OPTIONS });
  addTenantSwitch(fixture, n);
  addUplink(fixture, n);
  addChassisGroup(fixture, n, `lr${n}-ext`);
  addChassisGroup(fixture, n, `lr${n}-ts1`);
  addDefaultRoute(fixture, n, { nexthop: `198.19.${n}.1`, output_port: `lr${n}-ext` });
  for (const [family, addresses] of Object.entries({ ip4: [`10.0.${n}.0/24`], ip6: [] })) {
    const name = `incus_net2_routes_${family}`;
    fixture.add(`az${n}.nb`, "Address_Set", { name, addresses });
    fixture.add(`az${n}.sb`, "Address_Set", { name, addresses });
    addPolicy(fixture, n, 600, `(${inport} && ${family} && ${family}.src == $${name})`, { action: "allow" });
  }
  addPolicy(fixture, n, 500, `(${inport})`, { action: "drop" });
}

function addNeutronRows(fixture: PlatformFixture, n: Zone): void {
  const drop = { priority: 1001, action: "drop" };
  const allow = { priority: 1002, action: "allow-related" };
  fixture
    .set("ic.nb", "Transit_Switch", "ts1", { other_config: { subnet: "169.254.100.0/24" } })
    .set(`az${n}.nb`, "Logical_Router", `lr${n}`, {
      options: NEIGHBOR_OPTIONS,
      external_ids: { "neutron:router_name": `router${n}` },
    });
  addTenantSwitch(fixture, n);
  addUplink(fixture, n);
  addGatewayChassis(fixture, n, `lr${n}-ext`);
  addGatewayChassis(fixture, n, `lr${n}-ts1`);
  addDefaultRoute(fixture, n, { nexthop: `198.19.${n}.1` });
  addPortGroup(
    fixture,
    n,
    "neutron_pg_drop",
    { ...drop, direction: "to-lport", match: "outport == @neutron_pg_drop && ip" },
    { ...drop, direction: "from-lport", match: "inport == @neutron_pg_drop && ip" },
  );
  addPortGroup(
    fixture,
    n,
    "pg_default",
    { ...allow, direction: "from-lport", match: "inport == @pg_default && ip4" },
    { ...allow, direction: "to-lport", match: "outport == @pg_default && ip4 && ip4.src == $pg_default_ip4" },
    {
      ...allow,
      direction: "to-lport",
      match: "outport == @pg_default && ip4 && ip4.src == 0.0.0.0/0 && icmp4",
    },
  );
}

const ADD_PLATFORM_ROWS: Record<PlatformName, (fixture: PlatformFixture, n: Zone) => void> = {
  "kube-ovn": addKubeOvnRows,
  incus: addIncusRows,
  neutron: addNeutronRows,
};
