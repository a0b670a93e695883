/** Generates random deployments, and flows that exercise their features. */
import type { PacketDeployment, PacketFlow, PacketHost } from "#test/harness/packets/packet-oracle";
import type { IpFamily } from "#test/harness/packets/topology";
import {
  createHost,
  hostAddress,
  localnetCommands,
  networkCommands,
  networkPrefix,
  transitAddress,
  transitCommands,
  UPLINK_NETWORK,
} from "#test/harness/packets/topology";
import { createRandom, pickRandom } from "#test/harness/random";

export interface GeneratedCase {
  readonly deployment: PacketDeployment;
  readonly flows: readonly PacketFlow[];
  readonly zones: readonly ZonePlan[];
}

/**
 * A destination address for flows. The protocol and port are set if the address accepts only that protocol
 * and port.
 */
type Target = Pick<PacketFlow, "to"> & Partial<Pick<PacketFlow, "protocol" | "port">>;

/** The topology of zone `azN`. */
export interface ZonePlan {
  readonly n: number;
  /** The numbers of the transit switches that the router is attached to. */
  readonly switches: readonly number[];
  readonly hasUplink: boolean;
  /** Whether the whole router is pinned to one chassis with `options:chassis`. */
  readonly isGatewayRouter: boolean;
}

const VM_NETWORKS = [1, 2];
/**
 * The number of a network that contains only NAT addresses and VIPs. Other zones need a static route to this
 * network.
 */
export const VIRTUAL_NETWORK = 8;
const PORTS = [80, 443];
const PROTOCOLS = ["tcp", "tcp", "udp", "icmp"] as const;
const DEFAULT_PREFIXES = { 4: "0.0.0.0/0", 6: "::/0" } as const;

/** Returns the deployment for a seed. Increasing `flowCount` appends flows and changes nothing else. */
export function generateCase(seed: number, flowCount: number): GeneratedCase {
  const generator = new DeploymentGenerator(seed);
  const deployment = generator.createDeployment();
  const flows = Array.from({ length: flowCount }, () => generator.createFlow());
  return { deployment, flows, zones: generator.zones };
}

class DeploymentGenerator {
  readonly #random: () => number;
  readonly #switches: readonly number[];
  readonly zones: readonly ZonePlan[];
  /**
   * The address family that most rules and flows use. Rules are more likely to interact if they use the same
   * family.
   */
  readonly #mainFamily: IpFamily;
  readonly #hosts: PacketHost[] = [];
  /** The NAT addresses and VIPs. */
  readonly #virtualTargets: Target[] = [];
  /** Makes row names and virtual addresses unique. */
  #nextNumber = 20;

  constructor(seed: number) {
    this.#random = createRandom(seed);
    this.#mainFamily = this.#pick([4, 4, 6]);
    this.#switches = this.#chance(0.4) ? [1, 2] : [1];
    this.zones = (this.#chance(0.35) ? [1, 2, 3] : [1, 2]).map((n) => ({
      n,
      switches: n === 1 || this.#chance(0.5) ? this.#switches : [this.#pick(this.#switches)],
      hasUplink: this.#chance(0.6),
      isGatewayRouter: this.#chance(0.15),
    }));
  }

  createDeployment(): PacketDeployment {
    const zones = this.zones.map(({ n }) => `az${n}`);
    const choices = this.#chance(0.2) ? ["geneve", "geneve,vxlan", "geneve,vxlan", "vxlan"] : ["geneve"];
    const encapsulations = Object.fromEntries(zones.map((zone) => [zone, this.#pick(choices)]));
    const usesSmallKeys = choices.length > 1 && this.#chance(0.5);
    const steps = [
      [
        ...(usesSmallKeys ? ["ic set IC_NB_Global . options:vxlan_mode=true"] : []),
        ...this.#switches.map((k) => `ic ts-add ts${k}`),
      ],
      this.zones.flatMap((zone) => this.#createTopology(zone)),
      this.zones.flatMap((zone) => this.#createRules(zone)),
    ];
    return { zones, encapsulations, steps, hosts: this.#hosts };
  }

  createFlow(): PacketFlow {
    const client = this.#pick(this.#hosts);
    const service = { protocol: this.#pick(PROTOCOLS), port: this.#pick(PORTS) };
    if (this.#virtualTargets.length > 0 && this.#chance(0.35))
      return { from: client.name, ...service, ...this.#pick(this.#virtualTargets) };
    const family = this.#pickFamily();
    if (this.#chance(0.05)) {
      const to = hostAddress(family, this.#pick(this.zones).n, this.#pick(VM_NETWORKS), 1);
      return { from: client.name, to, protocol: "icmp" };
    }
    const isRemote = this.#chance(0.8);
    const server = this.#pick(
      this.#hosts.filter((host) => host !== client && (host.zone !== client.zone) === isRemote),
    );
    return { from: client.name, to: server.addresses[family === 4 ? 0 : 1] ?? "", ...service };
  }

  #createTopology({ n, switches, hasUplink, isGatewayRouter }: ZonePlan): string[] {
    const networks = hasUplink ? [...VM_NETWORKS, UPLINK_NETWORK] : VM_NETWORKS;
    // The uplink host has a switch port, because `trace` cannot follow a packet that leaves OVN.
    this.#hosts.push(...networks.map((k) => createHost(n, k, this.#pick([1, 2]))));
    const pickChassis = () => `az${n}-gw${this.#pick([1, 1, 2])}`;
    return [
      `az${n} lr-add lr${n}`,
      ...networks.flatMap((k) => networkCommands(n, k)),
      ...(hasUplink ? localnetCommands(n) : []),
      ...switches.flatMap((k) => transitCommands(n, k)),
      ...(isGatewayRouter
        ? [`az${n} set Logical_Router lr${n} options:chassis=${pickChassis()}`]
        : listGatewayPorts({ n, switches, hasUplink }).map(
            (port) => `az${n} lrp-set-gateway-chassis ${port} ${pickChassis()}`,
          )),
    ];
  }

  #createRules(zone: ZonePlan): string[] {
    const rules: [probability: number, create: (zone: ZonePlan, family: IpFamily) => string[]][] = [
      [0.6, this.#createDefaultRoute],
      [0.4, this.#createSnat],
      [0.4, this.#createDnat],
      [0.2, this.#createDnat],
      [0.4, this.#createLoadBalancer],
      [0.3, this.#createPolicy],
      [0.15, this.#createPolicy],
      [0.2, this.#createSourceRoute],
      [0.15, this.#createStaticRoute],
      [0.15, this.#createRouteTable],
      [0.1, this.#createRouteFilter],
      [0.35, this.#createAcls],
      [0.15, this.#createAcls],
    ];
    return [
      ...this.#createVirtualNetworkRoutes(zone),
      ...rules.flatMap(([probability, create]) =>
        this.#chance(probability) ? create.call(this, zone, this.#pickFamily()) : [],
      ),
    ];
  }

  #createVirtualNetworkRoutes(zone: ZonePlan): string[] {
    const family = this.#mainFamily;
    return this.zones.flatMap((other) => {
      const shared = zone.switches.filter((k) => other.switches.includes(k));
      if (other === zone || shared.length === 0 || this.#chance(0.15)) return [];
      const nexthop = transitAddress(family, other.n, this.#pick(shared));
      return this.#addRoute(zone, networkPrefix(family, other.n, VIRTUAL_NETWORK), nexthop);
    });
  }

  #createDefaultRoute(zone: ZonePlan, family: IpFamily): string[] {
    const nexthop = zone.hasUplink
      ? hostAddress(family, zone.n, UPLINK_NETWORK, 10)
      : this.#pickNexthop(zone, family);
    return this.#addRoute(zone, DEFAULT_PREFIXES[family], nexthop);
  }

  #createSourceRoute(zone: ZonePlan, family: IpFamily): string[] {
    const k = this.#pick(VM_NETWORKS);
    const prefix = this.#pick([networkPrefix(family, zone.n, k), hostAddress(family, zone.n, k, 10)]);
    return this.#addRoute(zone, prefix, this.#pickNexthop(zone, family), "policy=src-ip");
  }

  #createStaticRoute(zone: ZonePlan, family: IpFamily): string[] {
    const nexthop = this.#chance(0.3) ? "discard" : this.#pickNexthop(zone, family);
    return this.#addRoute(zone, this.#pickPrefix(family), nexthop);
  }

  #createRouteTable(zone: ZonePlan, family: IpFamily): string[] {
    const { n, switches } = zone;
    const port = this.#pick([
      ...VM_NETWORKS.map((k) => `lr${n}-ls${n}-${k}`),
      `lr${n}-ts${this.#pick(switches)}`,
    ]);
    const prefix = this.#chance(0.5) ? DEFAULT_PREFIXES[family] : this.#pickPrefix(family);
    return [
      `az${n} set Logical_Router_Port ${port} options:route_table=blue`,
      ...this.#addRoute(zone, prefix, this.#pickNexthop(zone, family), "route_table=blue"),
    ];
  }

  #createRouteFilter({ n }: ZonePlan, family: IpFamily): string[] {
    const prefix = networkPrefix(family, this.#pick(this.zones).n, this.#pick(VM_NETWORKS));
    return [`az${n} set NB_Global . options:ic-route-blacklist="${prefix}"`];
  }

  #createSnat(zone: ZonePlan, family: IpFamily): string[] {
    const inside = this.#chance(0.25)
      ? DEFAULT_PREFIXES[family]
      : networkPrefix(family, zone.n, this.#pick(VM_NETWORKS));
    const outside =
      zone.hasUplink && this.#chance(0.4)
        ? hostAddress(family, zone.n, UPLINK_NETWORK, 1)
        : this.#allocateAddress(zone, family);
    return this.#addNat(zone, `type=snat external_ip="${outside}" logical_ip="${inside}"`);
  }

  #createDnat(zone: ZonePlan, family: IpFamily): string[] {
    const type = this.#pick(["type=dnat", "type=dnat_and_snat", "type=dnat_and_snat options:stateless=true"]);
    const inside = hostAddress(family, zone.n, this.#pick(VM_NETWORKS), 10);
    const outside = this.#allocateAddress(zone, family);
    this.#virtualTargets.push({ to: outside });
    return this.#addNat(zone, `${type} external_ip="${outside}" logical_ip="${inside}"`);
  }

  #createLoadBalancer(zone: ZonePlan, family: IpFamily): string[] {
    const { n } = zone;
    const name = `lb${this.#nextNumber++}`;
    const to = this.#allocateAddress(zone, family);
    const backendZone = this.#chance(0.2) ? this.#pick(this.zones).n : n;
    const networks = this.#chance(0.2) ? VM_NETWORKS : [this.#pick(VM_NETWORKS)];
    const protocol = this.#pick(["tcp", "tcp", "udp", null] as const);
    const withPort = (address: string, port: number) =>
      protocol === null ? address : `${family === 4 ? address : `[${address}]`}:${port}`;
    const backendPort = this.#pick(PORTS);
    const backends = networks.map((k) => withPort(hostAddress(family, backendZone, k, 10), backendPort));
    this.#virtualTargets.push(protocol === null ? { to } : { to, protocol, port: 80 });
    return [
      `az${n} lb-add ${name} ${withPort(to, 80)} ${backends.join(",")} ${protocol ?? ""}`.trim(),
      ...(this.#chance(0.8) ? [`az${n} lr-lb-add lr${n} ${name}`] : []),
      ...(this.#chance(0.4) ? [`az${n} ls-lb-add ls${n}-${this.#pick(VM_NETWORKS)} ${name}`] : []),
    ];
  }

  #createPolicy(zone: ZonePlan, family: IpFamily): string[] {
    const action = this.#pick(["drop", "allow", "reroute", "reroute"]);
    const nexthop = action === "reroute" ? ` ${this.#pickNexthop(zone, family)}` : "";
    const match = this.#createMatch(family);
    return [`az${zone.n} lr-policy-add lr${zone.n} ${this.#nextNumber++} '${match}' ${action}${nexthop}`];
  }

  /** Adds an ACL that drops some traffic, and sometimes an exception with a higher priority. */
  #createAcls({ n, switches }: ZonePlan, family: IpFamily): string[] {
    const name = this.#chance(0.3) ? `ts${this.#pick(switches)}` : `ls${n}-${this.#pick(VM_NETWORKS)}`;
    const add = (match: string, action: string) =>
      `az${n} acl-add ${name} ${this.#pick(["from-lport", "to-lport"])} ${this.#nextNumber++} '${match}' ${action}`;
    const drop = add(this.#chance(0.3) ? "tcp || udp || icmp4" : this.#createMatch(family), "drop");
    if (this.#chance(0.3)) return [drop];
    const action = this.#pick(["allow", "allow-related", "allow-related", "allow-stateless"]);
    return [drop, add(this.#chance(0.4) ? `ip${family}` : this.#createMatch(family), action)];
  }

  #createMatch(family: IpFamily): string {
    const address = `ip${family}.${this.#pick(["src", "dst"])} == ${this.#pickPrefix(family)}`;
    const service = this.#pick(["tcp", "udp", `icmp${family}`, "tcp.dst == 80", "udp.dst == 443"]);
    return this.#pick([address, address, `${address} && ${service}`, `ip${family} && ${service}`]);
  }

  /** Adds a NAT rule. Rows are created directly, because ovn-nbctl rejects some rules that platforms write. */
  #addNat(zone: ZonePlan, columns: string): string[] {
    const port = this.#pick(listGatewayPorts(zone));
    const gatewayPort =
      !zone.isGatewayRouter && this.#chance(0.6)
        ? ` gateway_port={az${zone.n} Logical_Router_Port name=${port}}`
        : "";
    return this.#addRouterRow(zone, "nat", `NAT ${columns}${gatewayPort}`);
  }

  #addRoute(zone: ZonePlan, prefix: string, nexthop: string, columns = ""): string[] {
    return this.#addRouterRow(
      zone,
      "static_routes",
      `Logical_Router_Static_Route ip_prefix="${prefix}" nexthop="${nexthop}" ${columns}`.trim(),
    );
  }

  #addRouterRow({ n }: ZonePlan, column: string, row: string): string[] {
    const id = `@row${this.#nextNumber++}`;
    return [`az${n} --id=${id} create ${row}`, `az${n} add Logical_Router lr${n} ${column} ${id}`];
  }

  #allocateAddress({ n, hasUplink }: ZonePlan, family: IpFamily): string {
    const k = hasUplink && this.#chance(0.6) ? UPLINK_NETWORK : VIRTUAL_NETWORK;
    return hostAddress(family, n, k, this.#nextNumber++);
  }

  /** Picks the uplink host or another router on a shared transit switch. */
  #pickNexthop(zone: ZonePlan, family: IpFamily): string {
    const routers = this.zones
      .filter((other) => other !== zone)
      .flatMap(({ n, switches }) =>
        switches.filter((k) => zone.switches.includes(k)).map((k) => transitAddress(family, n, k)),
      );
    return this.#pick([
      ...routers,
      ...(zone.hasUplink ? [hostAddress(family, zone.n, UPLINK_NETWORK, 10)] : []),
    ]);
  }

  /** Picks the prefix of a VM network, or the address of a VM. */
  #pickPrefix(family: IpFamily): string {
    const [n, k] = [this.#pick(this.zones).n, this.#pick(VM_NETWORKS)];
    return this.#chance(0.7) ? networkPrefix(family, n, k) : hostAddress(family, n, k, 10);
  }

  #pickFamily(): IpFamily {
    return this.#chance(0.8) ? this.#mainFamily : this.#pick([4, 6]);
  }

  #pick<const T>(values: readonly T[]): T {
    return pickRandom(this.#random, values);
  }

  #chance(probability: number): boolean {
    return this.#random() < probability;
  }
}

function listGatewayPorts({ n, switches, hasUplink }: Omit<ZonePlan, "isGatewayRouter">): string[] {
  return [...switches.map((k) => `lr${n}-ts${k}`), ...(hasUplink ? [`lr${n}-ls${n}-${UPLINK_NETWORK}`] : [])];
}
