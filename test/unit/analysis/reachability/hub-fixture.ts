/** Builds deployments in which many routers share one transit switch. */
import { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";

type Zone = 1 | 2;

const RULE_TABLES = {
  policies: "Logical_Router_Policy",
  nat: "NAT",
  static_routes: "Logical_Router_Static_Route",
  load_balancer: "Load_Balancer",
} as const;

/** A router of a hub. Router I of zone N has the address 169.254.N.I on the transit switch. */
export interface HubRouter extends Partial<Record<keyof typeof RULE_TABLES | "acls", readonly Row[]>> {
  /** The addresses of the router's ports. Each port has a switch with a VM at host address 10. */
  readonly networks: readonly string[];
  /** Adds a port with the address 192.0.2.I on a physical network. */
  readonly hasUplink?: boolean;
  readonly options?: Row;
  readonly transitOptions?: Row;
  /** Default: `gwN`; null if no chassis has claimed the transit port. */
  readonly gateway?: string | null;
  readonly isDisabled?: boolean;
}

/** Builds the routers `rN-I` of both zones, without the routes that the controllers write. I starts at 1. */
export function buildHubFixture(routers: Record<Zone, readonly HubRouter[]>): DeploymentFixture {
  const fixture = new DeploymentFixture().drop("ic.sb", "Port_Binding").drop("ic.sb", "Route");
  const ports = ([1, 2] as const).flatMap((n) => routers[n].map((_, i) => `ts1-r${n}-${i + 1}`));
  for (const n of [1, 2] as const) {
    for (const table of ["Switch_Port", "Router", "Router_Port", "Router_Static_Route"])
      fixture.drop(`az${n}.nb`, `Logical_${table}`);
    fixture
      .drop(`az${n}.sb`, "Port_Binding")
      .drop(`az${n}.sb`, "Datapath_Binding", `lr${n}`)
      .set(`az${n}.nb`, "Logical_Switch", "ts1", { ports });
  }
  for (const n of [1, 2] as const)
    for (const [i, router] of routers[n].entries()) addRouter(fixture, n, i + 1, router);
  return fixture;
}

/** Runs the controllers until they have nothing left to write. */
export async function convergeFixture({ dumps }: DeploymentFixture): Promise<SimulatedDeployment> {
  const simulation = new SimulatedDeployment(new DeploymentState(dumps));
  await simulation.converge();
  return simulation;
}

const formatMac = (...bytes: number[]) =>
  `02:00:${bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`;

function addRouter(fixture: DeploymentFixture, n: Zone, i: number, router: HubRouter): void {
  const [nb, sb, name] = [`az${n}.nb`, `az${n}.sb`, `r${n}-${i}`] as const;
  const addRows = (table: string, owner: string, rows: readonly Row[] = []) =>
    rows.map((row, k) => {
      fixture.add(nb, table, { _uuid: `${owner}-${k}`, ...row });
      return `${owner}-${k}`;
    });
  const addDatapath = (table: string, owner: string, k: number) =>
    fixture.add(sb, "Datapath_Binding", {
      _uuid: owner,
      tunnel_key: 10 * i + k,
      nb_uuid: labelToUuid("nb", table, owner),
    });
  const addSwitch = (k: number, network: string, host: Row, columns: Row = {}) => {
    const [ls, port] = [`${name}-s${k}`, `${name}-p${k}`];
    const link = { name: ls, type: "router", addresses: ["router"], options: { "router-port": port } };
    addDatapath("Logical_Switch", ls, k + 1)
      .add(nb, "Logical_Router_Port", { name: port, mac: formatMac(n, i, k, 1), networks: [network] })
      .add(nb, "Logical_Switch_Port", link, { name: `${ls}-host`, ...host })
      .add(nb, "Logical_Switch", { name: ls, ports: [ls, `${ls}-host`], ...columns })
      .add(sb, "Port_Binding", {
        logical_port: `${ls}-host`,
        datapath: ls,
        tunnel_key: 1,
        chassis: `gw${n}`,
      });
    return port;
  };
  const ports = router.networks.map((network, k) =>
    addSwitch(
      k,
      network,
      { addresses: [`${formatMac(n, i, k, 10)} ${network.replace(/\d+\/\d+$/, "10")}`] },
      { acls: addRows("ACL", `${name}-s${k}`, router.acls) },
    ),
  );
  if (router.hasUplink) {
    const uplink = { type: "localnet", addresses: ["unknown"], options: { network_name: "physical" } };
    ports.push(addSwitch(8, `192.0.2.${i}/24`, uplink));
  }
  const rules = Object.entries(RULE_TABLES).map(([column, table]) => [
    column,
    addRows(table, name, router[column as keyof typeof RULE_TABLES]), // The cast is safe: the column is a key.
  ]);
  addDatapath("Logical_Router", name, 0).add(nb, "Logical_Router", {
    name,
    ports: [`${name}-ts1`, ...ports],
    options: router.options ?? {},
    ...Object.fromEntries(rules),
  });
  addTransitPort(fixture, n, i, router);
}

function addTransitPort(fixture: DeploymentFixture, n: Zone, i: number, router: HubRouter): void {
  const { gateway = `gw${n}`, transitOptions = {}, isDisabled = false } = router;
  const [own, other, name] = [`az${n}`, n === 1 ? "az2" : "az1", `r${n}-${i}`] as const;
  const [port, link, key] = [`${name}-ts1`, `ts1-${name}`, 2 * i + n];
  const [mac, network] = [formatMac(n, i, 9, 1), `169.254.${n}.${i}/16`];
  const address = `${mac} ${network}`;
  const options = { "requested-tnl-key": String(key) };
  const binding = { logical_port: link, datapath: "ts1", tunnel_key: key };
  fixture
    .add(`${own}.nb`, "Gateway_Chassis", { name: port, chassis_name: gateway ?? `gw${n}`, priority: 1 })
    .add(`${own}.nb`, "Logical_Router_Port", {
      name: port,
      mac,
      networks: [network],
      gateway_chassis: [port],
      options: transitOptions,
      enabled: !isDisabled,
    })
    .add(`${own}.nb`, "Logical_Switch_Port", {
      name: link,
      type: "router",
      addresses: ["router"],
      options: { ...options, "router-port": port },
    })
    .add(
      `${own}.sb`,
      "Port_Binding",
      { ...binding, type: "patch", options: { peer: port } },
      { logical_port: port, type: "patch", datapath: name, tunnel_key: 1, mac: [address] },
      {
        logical_port: `cr-${port}`,
        type: "chassisredirect",
        datapath: name,
        tunnel_key: 2,
        chassis: gateway,
      },
    )
    .add(`${other}.nb`, "Logical_Switch_Port", { name: link, type: "remote", addresses: [address], options })
    .add(`${other}.sb`, "Port_Binding", { ...binding, type: "remote", chassis: gateway })
    .add("ic.sb", "Port_Binding", {
      logical_port: link,
      transit_switch: "ts1",
      availability_zone: own,
      tunnel_key: key,
      address,
      gateway: gateway ?? "",
      type: "transit-switch-port",
      nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", "ts1"),
      external_ids: { "router-id": labelToUuid("nb", "Logical_Router", name) },
    });
}
