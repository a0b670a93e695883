/** Builds deployments in which tenants use private transit switches, a hub with a service, or both. */
import { OWNERSHIP_RECORD_PREFIX } from "#core/model/tables/ownership-keys";
import { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { labelToUuid } from "../memory/fixture-database.ts";
import { pickRandom } from "../random.ts";
import type { Row } from "./deployment-fixture.ts";
import { DeploymentFixture } from "./deployment-fixture.ts";

type Zone = 1 | 2;

/** The router of the service. Its network is 10.99.0.0/24, and its manifest is `hub`. */
export const SERVICE = "svc";
export const HUB = "hub";

/** The faults of a tenant's first router. `service-policy` is a policy on the service that drops the tenant's packets. */
export const TENANT_FAULTS = [
  "disabled-port",
  "deleted-port",
  "policy",
  "service-policy",
  "open-filter",
] as const;

/**
 * A tenant. Its router in zone N is `NAMEN`, such as `red1`, with the VM `NAMEN-net-vm`. On the hub, the router in `zone`
 * advertises 10.ID.0.0/24, and learns only the service's network.
 */
export interface TenantPlan {
  readonly name: string;
  /** From 1 to 98. It determines the tenant's addresses and tunnel keys. */
  readonly id: number;
  readonly zone: Zone;
  /** The private switch `ts-NAME` leads to a second router in the other zone. */
  readonly uses: "hub" | "private" | "both";
  /** Each router in zone N also has the network 192.168.(OCTET + N).0/24, which the hub does not carry. */
  readonly octet: number;
  /** Replaces `id` in the network that the tenant advertises on the hub. */
  readonly hubOctet?: number;
  readonly fault?: (typeof TENANT_FAULTS)[number];
}

export interface DeploymentPlan {
  /** Whether the ports on the hub have route tags and tag rules, in addition to their filters. */
  readonly hasTags: boolean;
  /** Whether each tenant and the hub have a manifest. */
  readonly hasOwners: boolean;
  /** Whether the hub is marked as shared. */
  readonly isShared: boolean;
  readonly serviceZone: Zone;
  readonly tenants: readonly TenantPlan[];
}

const NAMES = ["red", "blue", "gold", "teal"];

/** Returns a healthy deployment with three or four tenants. The hub is marked, or has tags, or both. */
export function createRandomPlan(random: () => number): DeploymentPlan {
  const hasTags = random() < 0.5;
  return {
    hasTags,
    hasOwners: random() < 0.7,
    isShared: !hasTags || random() < 0.5,
    serviceZone: pickRandom(random, [1, 2] as const),
    tenants: NAMES.slice(0, pickRandom(random, [3, 4])).map((name, i) => ({
      name,
      id: i + 1,
      zone: pickRandom(random, [1, 2] as const),
      uses: pickRandom(random, ["hub", "hub", "both", "both", "private"] as const),
      octet: pickRandom(random, [0, 10]),
    })),
  };
}

/** Lists the routers of a tenant as `ZONE/ROUTER`, starting with the one that can be on the hub. */
export function listPlannedRouters({ name, zone, uses }: TenantPlan): string[] {
  return (uses === "hub" ? [zone] : [zone, 3 - zone]).map((n) => `az${n}/${name}${n}`);
}

/** Builds a deployment, and runs the controllers until they have nothing left to write. */
export async function buildPlannedDeployment(
  plan: DeploymentPlan,
  mutate?: (fixture: DeploymentFixture) => unknown,
): Promise<DeploymentState> {
  const fixture = buildPlannedFixture(plan);
  mutate?.(fixture);
  const simulation = new SimulatedDeployment(new DeploymentState(fixture.dumps));
  await simulation.converge();
  return simulation.getState();
}

function buildPlannedFixture(plan: DeploymentPlan): DeploymentFixture {
  const { hasTags, hasOwners, isShared, serviceZone, tenants } = plan;
  const fixture = createEmptyFixture();
  const own = (name: string) => (hasOwners ? { "ovn-ic-apply": name } : {});
  const tag = (name: string, allowed: string) =>
    hasTags && { "ic-route-tag": name, "ic-route-learn-tag-rules": `allow:${allowed}` };
  addTransitSwitch(fixture, HUB, 99, { ...own(HUB), ...(isShared && { "ovn-ic-shared": "true" }) });
  const service = { zone: serviceZone, name: SERVICE, id: 99 };
  const clients = tenants.filter(({ uses }) => uses !== "private").map(({ name }) => name);
  addRouter(fixture, service, { net: "10.99.0" });
  attach(fixture, service, HUB, "169.254.200.99", own(HUB), {
    ...tag(SERVICE, [SERVICE, ...clients].join()),
  });
  for (const { name, id, zone, uses, octet, hubOctet = id, fault } of tenants) {
    const getRouter = (n: Zone) => ({ zone: n, name: `${name}${n}`, id });
    const [first, second] = [getRouter(zone), getRouter(zone === 1 ? 2 : 1)];
    addRouter(fixture, first, { net: `10.${hubOctet}.0`, lan: `192.168.${octet + zone}` });
    if (uses !== "hub") {
      addRouter(fixture, second, { lan: `192.168.${octet + second.zone}` });
      addTransitSwitch(fixture, `ts-${name}`, id, own(name));
      for (const router of [first, second])
        attach(fixture, router, `ts-${name}`, `169.254.${id}.${router.zone}`, own(name), {});
    }
    const filters = { "ic-route-filter-learn": "10.99.0.0/24", ...tag(name, SERVICE) };
    if (uses !== "private")
      attach(fixture, first, HUB, `169.254.200.${id}`, own(name), {
        "ic-route-filter-adv": `10.${hubOctet}.0.0/24`,
        ...(fault === "open-filter" ? hasTags && { "ic-route-tag": name } : filters),
      });
    const transit = uses === "private" ? `ts-${name}` : HUB;
    if (fault === "disabled-port")
      fixture.set(`az${zone}.nb`, "Logical_Router_Port", `lrp-${first.name}-${transit}`, { enabled: false });
    if (fault === "deleted-port") deleteSwitchPort(fixture, first, transit);
    if (fault === "policy") addDropPolicy(fixture, first, "ip4");
    if (fault === "service-policy") addDropPolicy(fixture, service, `ip4.src == 10.${hubOctet}.0.0/24`);
  }
  return fixture;
}

interface Router {
  readonly zone: Zone;
  readonly name: string;
  readonly id: number;
}

/** Keeps only the zones and their gateways. */
function createEmptyFixture(): DeploymentFixture {
  const fixture = new DeploymentFixture().drop("ic.nb", "Transit_Switch");
  for (const table of ["Port_Binding", "Route", "Datapath_Binding"]) fixture.drop("ic.sb", table);
  for (const n of [1, 2] as const) {
    for (const table of ["Switch", "Switch_Port", "Router", "Router_Port", "Router_Static_Route"])
      fixture.drop(`az${n}.nb`, `Logical_${table}`);
    fixture.drop(`az${n}.sb`, "Port_Binding").drop(`az${n}.sb`, "Datapath_Binding");
  }
  return fixture;
}

const formatMac = (...bytes: number[]) =>
  `02:00:${bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`;

function addDatapath(fixture: DeploymentFixture, zone: Zone, table: string, row: Row, key: number): void {
  const name = String(row["name"]);
  fixture.add(`az${zone}.nb`, table, row).add(`az${zone}.sb`, "Datapath_Binding", {
    _uuid: name,
    tunnel_key: key,
    nb_uuid: labelToUuid("nb", table, name),
  });
}

function addTransitSwitch(fixture: DeploymentFixture, name: string, id: number, ids: Row): void {
  const key = 16_711_700 + id;
  fixture.add("ic.nb", "Transit_Switch", { name, external_ids: ids }).add("ic.sb", "Datapath_Binding", {
    _uuid: name,
    transit_switch: name,
    type: "transit-switch",
    nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", name),
    tunnel_key: key,
  });
  const row = { name, other_config: { "interconn-ts": name, "requested-tnl-key": String(key) } };
  for (const zone of [1, 2] as const) addDatapath(fixture, zone, "Logical_Switch", row, key);
}

/** @param networks the first three octets of each network, by the suffix of its switch */
function addRouter(
  fixture: DeploymentFixture,
  { zone, name, id }: Router,
  networks: Record<string, string>,
): void {
  const [nb, sb] = [`az${zone}.nb`, `az${zone}.sb`] as const;
  addDatapath(fixture, zone, "Logical_Router", { name }, 10 * id);
  for (const [k, [suffix, octets]] of Object.entries(networks).entries()) {
    const ls = `${name}-${suffix}`;
    const [port, link, vm] = [`${ls}-gw`, `${ls}-rp`, `${ls}-vm`];
    addDatapath(fixture, zone, "Logical_Switch", { name: ls, ports: [link, vm] }, 10 * id + k + 1);
    fixture
      .append(nb, ["Logical_Router", name, "ports"], "Logical_Router_Port", {
        name: port,
        mac: formatMac(zone, id, k, 1),
        networks: [`${octets}.1/24`],
      })
      .add(
        nb,
        "Logical_Switch_Port",
        { name: link, type: "router", addresses: ["router"], options: { "router-port": port } },
        { name: vm, addresses: [`${formatMac(zone, id, k, 10)} ${octets}.10`] },
      )
      .add(sb, "Port_Binding", { logical_port: vm, datapath: ls, tunnel_key: 1, chassis: `gw${zone}` });
  }
}

function attach(
  fixture: DeploymentFixture,
  { zone, name, id }: Router,
  transit: string,
  host: string,
  ids: Row,
  portOptions: Row,
): void {
  const [own, other, gateway] = [`az${zone}`, zone === 1 ? "az2" : "az1", `gw${zone}`] as const;
  const [port, link] = [`lrp-${name}-${transit}`, `${transit}-${name}`];
  const [key, index] = [2 * id + zone, transit === HUB ? 1 : 3];
  const mac = formatMac(zone, id, 9, index);
  const address = `${mac} ${host}/24`;
  const options = { "requested-tnl-key": String(key) };
  const binding = { logical_port: link, datapath: transit, tunnel_key: key };
  const onSwitch = ["Logical_Switch", transit, "ports"] as const;
  fixture
    .add(`${own}.nb`, "Gateway_Chassis", { name: port, chassis_name: gateway, priority: 1 })
    .append(`${own}.nb`, ["Logical_Router", name, "ports"], "Logical_Router_Port", {
      name: port,
      mac,
      networks: [`${host}/24`],
      gateway_chassis: [port],
      options: portOptions,
      external_ids: Object.fromEntries(
        Object.keys(portOptions).flatMap((option) =>
          Object.values(ids).map((owner) => [`${OWNERSHIP_RECORD_PREFIX}options:${option}`, owner]),
        ),
      ),
    })
    .append(`${own}.nb`, onSwitch, "Logical_Switch_Port", {
      name: link,
      type: "router",
      addresses: ["router"],
      options: { ...options, "router-port": port },
      external_ids: ids,
    })
    .add(
      `${own}.sb`,
      "Port_Binding",
      { ...binding, type: "patch", options: { peer: port } },
      { logical_port: port, type: "patch", datapath: name, tunnel_key: index, mac: [address] },
      {
        logical_port: `cr-${port}`,
        type: "chassisredirect",
        datapath: name,
        tunnel_key: index + 1,
        chassis: gateway,
      },
    )
    .append(`${other}.nb`, onSwitch, "Logical_Switch_Port", {
      name: link,
      type: "remote",
      addresses: [address],
      options,
    })
    .add(`${other}.sb`, "Port_Binding", { ...binding, type: "remote", chassis: gateway })
    .add("ic.sb", "Port_Binding", {
      logical_port: link,
      transit_switch: transit,
      availability_zone: own,
      tunnel_key: key,
      address,
      gateway,
      type: "transit-switch-port",
      nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", transit),
      external_ids: { "router-id": labelToUuid("nb", "Logical_Router", name) },
    });
}

function deleteSwitchPort(fixture: DeploymentFixture, { zone, name }: Router, transit: string): void {
  const link = `${transit}-${name}`;
  fixture
    .unlink(`az${zone}.nb`, ["Logical_Switch", transit, "ports"], link)
    .drop(`az${zone}.nb`, "Logical_Switch_Port", link)
    .drop(`az${zone}.sb`, "Port_Binding", link);
}

function addDropPolicy(fixture: DeploymentFixture, { zone, name }: Router, match: string): void {
  const policy = { priority: 900, match, action: "drop" };
  fixture.append(`az${zone}.nb`, ["Logical_Router", name, "policies"], "Logical_Router_Policy", policy);
}
