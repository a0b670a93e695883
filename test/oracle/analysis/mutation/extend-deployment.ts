/**
 * Extends the deployments of `generateCase` with working features that mutations can break. The extension has
 * its own random numbers, so a seed selects the same base deployment as in the trace tests.
 */
import type { ChassisSettings } from "#test/harness/packets/dummy-chassis";
import type { PacketDeployment, PacketFlow, PacketHost } from "#test/harness/packets/packet-oracle";
import type { IpFamily } from "#test/harness/packets/topology";
import {
  bfdToleranceCommand,
  createHost,
  hostAddress,
  networkCommands,
  networkPrefix,
  transitAddress,
} from "#test/harness/packets/topology";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { createRandom, pickRandom } from "#test/harness/random";
import type { ZonePlan } from "../trace/generate-deployment.ts";
import { generateCase, VIRTUAL_NETWORK } from "../trace/generate-deployment.ts";

/** A deployment, and the NAT addresses and VIPs that it has in addition to its hosts. */
export interface ExtendedDeployment extends PacketDeployment {
  readonly services: readonly Pick<PacketFlow, "to" | "protocol" | "port">[];
  /** The zones that have standby gateways, and therefore BFD sessions on their tunnels. */
  readonly standbyZones: readonly string[];
}

/** The numbers of the added networks, named after what they are behind. */
const NETWORKS = { staticRoute: 4, dynamicRoute: 5, peerRouter: 6, transitRouter: 7 } as const;
const FAMILIES = [4, 6] as const;
/** The number of base flows that are searched for NAT addresses and VIPs. */
const SEARCHED_FLOW_COUNT = 40;

/** Returns the deployment for a seed. Transit routers, layer 2 and dynamic routes need OVN 26.03. */
export function generateExtendedDeployment(seed: number, release: OvnRelease): ExtendedDeployment {
  return new DeploymentExtender(seed).extend(release !== "23.03.1");
}

class DeploymentExtender {
  readonly #random: () => number;
  readonly #base: PacketDeployment;
  readonly #zones: readonly ZonePlan[];
  readonly #hosts: PacketHost[];
  readonly #services: ExtendedDeployment["services"][number][];
  readonly #standbyZones: string[] = [];
  readonly #chassisSettings: Record<string, ChassisSettings> = {};
  /** The commands of three steps. A step can use the rows that northd and the controllers derive from earlier steps. */
  readonly #ic: string[] = [];
  readonly #nb: string[] = [];
  readonly #sb: string[] = [];

  constructor(seed: number) {
    const { deployment, flows, zones } = generateCase(seed, SEARCHED_FLOW_COUNT);
    this.#random = createRandom(~seed);
    this.#base = deployment;
    this.#zones = zones;
    this.#hosts = [...deployment.hosts];
    const others = flows.filter(({ to }) => !this.#hosts.some(({ addresses }) => addresses.includes(to)));
    this.#services = [
      ...new Map(others.map(({ from: _from, ...service }) => [service.to, service])).values(),
    ];
  }

  extend(isNewer: boolean): ExtendedDeployment {
    const usesGeneve = Object.values(this.#base.encapsulations ?? {}).every((types) => types === "geneve");
    for (const zone of this.#zones) {
      const hasGatewayPorts = !zone.isGatewayRouter;
      if (hasGatewayPorts && this.#chance(0.4)) this.#addStandbyGateways(zone, usesGeneve);
      if (this.#chance(0.3)) this.#addTunnelSettings(zone);
      if (this.#chance(0.6)) this.#addStaticRoutes(zone, hasGatewayPorts && this.#chance(0.6));
      if (isNewer && hasGatewayPorts && this.#chance(0.4)) this.#addDynamicRoutes(zone);
      if (this.#chance(0.25)) this.#addPeerRouter(zone);
      if (this.#chance(0.3)) this.#addAggregate(zone);
      if (this.#chance(0.4)) this.#addTransitAcls(zone);
      if (this.#chance(0.4)) this.#addReroutePolicy(zone);
      if (this.#chance(0.4)) this.#addService(zone);
    }
    // The key of a transit router does not fit into VXLAN.
    if (isNewer && usesGeneve && this.#chance(0.35)) this.#addTransitRouter();
    if (isNewer && this.#chance(0.3)) this.#addLayer2();
    const [first = [], ...others] = this.#base.steps;
    return {
      ...this.#base,
      chassisSettings: this.#chassisSettings,
      steps: [[...first, ...this.#ic], ...others, this.#nb, this.#sb],
      hosts: this.#hosts,
      services: this.#services,
      standbyZones: this.#standbyZones,
    };
  }

  /** Puts each transit port on both chassis, with Gateway_Chassis rows or with an HA chassis group. */
  #addStandbyGateways({ n, switches }: ZonePlan, usesGeneve: boolean): void {
    const [active, standby] = this.#pick([
      [1, 2],
      [2, 1],
    ]).map((i) => `az${n}-gw${i}`);
    const usesGroup = this.#chance(0.4);
    const ports = switches.map((k) => `lr${n}-ts${k}`);
    this.#standbyZones.push(`az${n}`);
    this.#nb.push(bfdToleranceCommand(n));
    if (usesGroup)
      this.#run(
        n,
        `--id=@active create HA_Chassis chassis_name=${active} priority=20`,
        `--id=@standby create HA_Chassis chassis_name=${standby} priority=10`,
        "--id=@gateways create HA_Chassis_Group name=gateways ha_chassis=@active,@standby",
        ...ports.map(
          (port) => `set Logical_Router_Port ${port} ha_chassis_group=@gateways gateway_chassis=[]`,
        ),
      );
    else
      for (const port of ports)
        this.#run(
          n,
          `lrp-set-gateway-chassis ${port} ${active} 20`,
          `lrp-set-gateway-chassis ${port} ${standby} 10`,
        );
    // This standby works within its zone, but has no tunnel to other zones.
    if (usesGeneve && this.#chance(0.3)) {
      this.#chassisSettings[`${active}`] = { "ovn-encap-type": "geneve,vxlan" };
      this.#chassisSettings[`${standby}`] = { "ovn-encap-type": "vxlan" };
    }
  }

  #addTunnelSettings({ n }: ZonePlan): void {
    const name = `az${n}-gw${this.#pick([1, 2])}`;
    const [key, value] = this.#pick([
      ["ovn-encap-csum", "false"],
      ["ovn-encap-tos", "inherit"],
      ["ovn-encap-df_default", "false"],
    ]);
    this.#chassisSettings[name] = { ...this.#chassisSettings[name], [key]: value };
  }

  #addStaticRoutes({ n }: ZonePlan, usesBfd: boolean): void {
    const k = NETWORKS.staticRoute;
    const nexthops = this.#addNexthopHost(n, k);
    const session = `logical_port=lr${n}-ls${n}-2 dst_ip=${nexthops[4]}`;
    if (usesBfd) {
      this.#run(n, `--id=@session create BFD ${session}`);
      // No chassis runs a session on a distributed port, so the status stays as it is written.
      this.#sb.push(`az${n}.sb set BFD {az${n}.sb BFD dst_ip=${nexthops[4]}} status=up`);
    }
    for (const family of FAMILIES) {
      const bfd = usesBfd && family === 4 ? "bfd=@session" : "";
      this.#addRoute(n, `lr${n}`, networkPrefix(family, n, k), nexthops[family], bfd);
    }
  }

  /** Adds the rows that BGP would add. ovn-controller leaves them alone, because their port is distributed. */
  #addDynamicRoutes({ n }: ZonePlan): void {
    const k = NETWORKS.dynamicRoute;
    const nexthops = this.#addNexthopHost(n, k);
    const datapath = `{az${n}.sb Datapath_Binding external_ids:name=lr${n}}`;
    const port = `{az${n}.sb Port_Binding logical_port=lr${n}-ls${n}-2}`;
    this.#run(n, `set Logical_Router lr${n} options:dynamic-routing=true`);
    for (const family of FAMILIES) {
      const route = `ip_prefix="${networkPrefix(family, n, k)}" nexthop="${nexthops[family]}"`;
      this.#sb.push(`az${n}.sb create Learned_Route datapath=${datapath} logical_port=${port} ${route}`);
    }
  }

  /** Adds a port on network 2 that has network `k` behind it. Returns the addresses of the port. */
  #addNexthopHost(n: number, k: number): Record<IpFamily, string> {
    const nexthops = { 4: hostAddress(4, n, 2, 100 + k), 6: hostAddress(6, n, 2, 100 + k) };
    const host = {
      ...this.#createHost(n, k),
      name: `hop${n}-${k}`,
      gatewayMac: createHost(n, 2, 1).gatewayMac,
      nexthops: Object.values(nexthops),
    };
    this.#hosts.push(host);
    this.#run(
      n,
      `lsp-add ls${n}-2 ${host.name}`,
      `lsp-set-addresses ${host.name} '${host.mac} ${nexthops[4]} ${nexthops[6]}'`,
    );
    return nexthops;
  }

  /** Adds a network behind a second router, which is connected to `lrN` without a switch. */
  #addPeerRouter({ n }: ZonePlan): void {
    const k = NETWORKS.peerRouter;
    const linkAddress = (family: IpFamily, end: number) =>
      family === 4 ? `100.64.${n}.${end}` : `fd64:${n}::${end}`;
    const addPort = (router: string, peer: string, end: number) =>
      `lrp-add ${router} ${router}-link 02:00:02:0${n}:00:0${end} ${linkAddress(4, end)}/30 ${linkAddress(6, end)}/64 peer=${peer}-link`;
    this.#hosts.push(this.#createHost(n, k));
    this.#run(n, `lr-add inner${n}`, addPort(`lr${n}`, `inner${n}`, 1), addPort(`inner${n}`, `lr${n}`, 2));
    this.#nb.push(
      ...networkCommands(n, k).map((command) => command.replace(`lrp-add lr${n}`, `lrp-add inner${n}`)),
    );
    for (const family of FAMILIES) {
      this.#addRoute(n, `lr${n}`, networkPrefix(family, n, k), linkAddress(family, 2));
      this.#addRoute(n, `inner${n}`, family === 4 ? "0.0.0.0/0" : "::/0", linkAddress(family, 1));
    }
  }

  #addAggregate({ n }: ZonePlan): void {
    this.#run(n, `set Logical_Router lr${n} options:ic-route-aggregate="10.${n}.0.0/16,fd00:${n}::/32"`);
  }

  /** Admits IPv4 from other zones through a port group and an address set, below the base deployment's ACLs. */
  #addTransitAcls({ n, switches }: ZonePlan): void {
    const match = "outport == @transit && ip4";
    this.#run(
      n,
      `create Address_Set name=trusted addresses="10.0.0.0/8","169.254.0.0/16"`,
      `pg-add transit ${switches.map((k) => `ts${k}-lr${n}`).join(" ")}`,
      `acl-add transit to-lport 10 '${match} && ip4.src == $trusted' allow`,
      `acl-add transit to-lport 5 '${match}' drop`,
    );
  }

  /** Reroutes the traffic for another zone's network to the router that the routes select too. */
  #addReroutePolicy(zone: ZonePlan): void {
    const neighbors = this.#listNeighbors(zone);
    const { n, k } = this.#pick(neighbors);
    const match = `ip4.dst == ${networkPrefix(4, n, 1)}`;
    this.#run(zone.n, `lr-policy-add lr${zone.n} 10 '${match}' reroute ${transitAddress(4, n, k)}`);
  }

  /** Publishes `vmN-1` to the other zones, with a load balancer in a group or with DNAT. */
  #addService(zone: ZonePlan): void {
    const { n, switches, isGatewayRouter } = zone;
    const [k = 1] = switches;
    const [address, backend] = [hostAddress(4, n, VIRTUAL_NETWORK, 5), hostAddress(4, n, 1, 10)];
    const gatewayPort = isGatewayRouter ? "" : `gateway_port={az${n} Logical_Router_Port name=lr${n}-ts${k}}`;
    this.#services.push({ to: address, protocol: "tcp", port: 80 });
    if (this.#chance(0.5))
      this.#run(
        n,
        `--id=@service create Load_Balancer name=service protocol=tcp vips:"${address}:80"="${backend}:443"`,
        "--id=@services create Load_Balancer_Group name=services load_balancer=@service",
        `add Logical_Router lr${n} load_balancer_group @services`,
      );
    else
      this.#run(
        n,
        `--id=@service create NAT type=dnat external_ip=${address} logical_ip=${backend} ${gatewayPort}`,
        `add Logical_Router lr${n} nat @service`,
      );
    // The routes have their own step, so that the commands of each zone remain one transaction.
    for (const other of this.#listNeighbors(zone).filter((neighbor) => neighbor.k === k))
      this.#sb.push(`az${other.n} lr-route-add lr${other.n} ${address}/32 ${transitAddress(4, n, k)}`);
  }

  /** Connects one network of az1 and one of az2 to transit router `tr1`. */
  #addTransitRouter(): void {
    const k = NETWORKS.transitRouter;
    this.#ic.push("ic tr-add tr1");
    for (const n of [1, 2]) {
      const host = { ...this.#createHost(n, k), chassis: this.#pickGeneveChassis(n) };
      const networks = `${hostAddress(4, n, k, 1)}/24 ${hostAddress(6, n, k, 1)}/64`;
      this.#hosts.push(host);
      this.#ic.push(
        `ic trp-add tr1 lr${n}-ls${n}-${k} ${host.gatewayMac} ${networks} chassis=${this.#pickGeneveChassis(n)}`,
      );
      this.#nb.push(...networkCommands(n, k).filter((command) => !command.includes("lrp-add")));
      // The sending zone resolves the destination's MAC, and the oracle's hosts do not answer ARP requests.
      for (const address of host.addresses)
        this.#run(3 - n, `static-mac-binding-add lr${n}-ls${n}-${k} ${address} ${host.mac}`);
    }
  }

  /** Stretches one network over az1 and az2: a leaf switch in each zone is connected to transit switch `spine`. */
  #addLayer2(): void {
    const getMac = (n: number) => `02:00:03:00:00:0${n}`;
    this.#ic.push("ic ts-add spine");
    for (const n of [1, 2]) {
      const [name, chassis] = [`vm${n}-leaf`, this.#pickGeneveChassis(n)];
      const addresses = [`172.16.0.${n}`, `fd16::${n}`];
      // Each host sends all frames to the other host.
      this.#hosts.push({
        name,
        zone: `az${n}`,
        chassis,
        mac: getMac(n),
        addresses,
        gatewayMac: getMac(3 - n),
      });
      this.#run(
        n,
        `ls-add leaf${n}`,
        `lsp-add leaf${n} ${name}`,
        `lsp-set-addresses ${name} '${getMac(n)} ${addresses.join(" ")}'`,
        `lsp-add spine spine-leaf${n}`,
        `lsp-add leaf${n} leaf${n}-spine`,
        `lsp-set-type spine-leaf${n} switch peer=leaf${n}-spine`,
        `lsp-set-type leaf${n}-spine switch peer=spine-leaf${n}`,
        `lsp-set-options spine-leaf${n} requested-chassis=${chassis}`,
      );
    }
  }

  /** Lists the other zones `n`, once for each transit switch `k` that they share with a zone. */
  #listNeighbors(zone: ZonePlan): { n: number; k: number }[] {
    return this.#zones
      .filter((other) => other !== zone)
      .flatMap(({ n, switches }) => switches.filter((k) => zone.switches.includes(k)).map((k) => ({ n, k })));
  }

  #pickGeneveChassis(n: number): string {
    const names = [1, 2].map((i) => `az${n}-gw${i}`);
    return this.#pick(names.filter((name) => this.#chassisSettings[name]?.["ovn-encap-type"] !== "vxlan"));
  }

  #createHost(n: number, k: number): PacketHost {
    return createHost(n, k, this.#pick([1, 2]));
  }

  #addRoute(n: number, router: string, prefix: string, nexthop: string, columns = ""): void {
    const id = `@route${this.#nb.length}`;
    this.#run(
      n,
      `--id=${id} create Logical_Router_Static_Route ip_prefix="${prefix}" nexthop="${nexthop}" ${columns}`,
      `add Logical_Router ${router} static_routes ${id}`,
    );
  }

  #run(n: number, ...commands: string[]): void {
    this.#nb.push(...commands.map((command) => `az${n} ${command}`));
  }

  #pick<const T>(values: readonly T[]): T {
    return pickRandom(this.#random, values);
  }

  #chance(probability: number): boolean {
    return this.#random() < probability;
  }
}
