/** Generates the rules that separate the tenants of a group, and the rules that undermine the separation. */
import type { IpFamily } from "#test/harness/packets/topology";
import { hostAddress, networkPrefix, transitAddress } from "#test/harness/packets/topology";
import type { Vm } from "../public-setups/setup.ts";
import { getPortNames } from "../public-setups/setup.ts";
import type { Dice, Tenant, TenantLayout } from "./tenants.ts";
import { DEFAULT_PREFIXES, getBlockPrefix, getFamily, NETWORKS } from "./tenants.ts";

/** A NAT address or a VIP. */
export interface VirtualAddress {
  readonly address: string;
  readonly owner: Tenant;
  /** Set for the VIP of a switch, which exists only for the VMs of that switch. */
  readonly isLocal?: boolean;
  /** Set if the address accepts only one protocol and port. */
  readonly service?: { readonly protocol: string; readonly port: number };
}

export interface TenantRules {
  readonly commands: readonly string[];
  readonly virtualAddresses: readonly VirtualAddress[];
  /** The sources and destinations whose traffic a rule is about. */
  readonly affectedPairs: readonly (readonly [Tenant, Tenant])[];
}

/** The tenant that gets a rule, the tenant that the rule is about, and the rule's address family. */
interface RuleScope {
  readonly tenant: Tenant;
  readonly other: Tenant;
  readonly family: IpFamily;
}

/** Each of these matches some of the packets that `SERVICES` lists, but not all. */
const SERVICE_MATCHES = [
  ...["tcp", "udp", "icmp", "sctp", "ip.proto == 47", "(tcp || udp)", "(tcp || udp || icmp)"],
  ...["tcp.dst == 80", "tcp.dst == {80,443}", "tcp.dst != 443", "tcp.dst >= 100", "udp.dst == 4000"],
  ...["udp.dst == 53", "sctp.dst == 80", "udp.src == 53", "tcp.src == 179", "tcp.src < 1024"],
  ...["udp.src >= 1024", "tcp.src >= 1024", "(icmp4.type == 8 || icmp6.type == 128)"],
];
/** Appended to a match, each of these makes ovn-controller reject the rule. */
const INVALID_SUFFIXES = [
  "|| ip4.scr == 10.77.0.0/24",
  "|| ip4.src == 10.77.0.0/24 && tcp",
  "|| ip4.src == $missing",
  "|| ip4.src == 10.77.0.1/24",
  "|| inport == @missing",
  "|| tcp.dst == 70000",
  "|| ip.proto != 6",
  "|| (udp",
];
const LOAD_BALANCED_PORTS = { tcp: [80, 443], udp: [53, 4000], sctp: [80, 80] } as const;
const [LOW_PRIORITY, DROP_PRIORITY, HIGH_PRIORITY] = [100, 1000, 2000];

export function generateRules(dice: Dice, layout: TenantLayout): TenantRules {
  return new RuleGenerator(dice, layout).generate();
}

class RuleGenerator {
  readonly #dice: Dice;
  readonly #layout: TenantLayout;
  readonly #commands: string[] = [];
  readonly #virtualAddresses: VirtualAddress[] = [];
  readonly #affectedPairs: [Tenant, Tenant][] = [];
  /** Makes names, addresses and priorities unique. OVN does not define the order of equal priorities. */
  #nextNumber = 20;

  constructor(dice: Dice, layout: TenantLayout) {
    this.#dice = dice;
    this.#layout = layout;
  }

  generate(): TenantRules {
    const { kind, tenants, families } = this.#layout;
    const isHub = kind === "hub";
    const rules: [probability: number, add: (scope: RuleScope) => void][] = [
      [isHub ? 0.3 : 0.05, this.#addLearnFilter],
      [0.1, this.#addAdvertiseFilter],
      [isHub ? 0.4 : 0.15, this.#addDropPolicy],
      [isHub ? 0.35 : 0.15, this.#addDropAcl],
      [0.15, this.#addDefaultRoute],
      [0.2, this.#addStaticRoute],
      [0.06, this.#addCompetingRoute],
      [0.05, this.#addSourceRoute],
      [0.05, this.#addRouteTable],
      [0.08, this.#addReroutePolicy],
      [0.08, this.#addPeering],
      [0.12, this.#addSnat],
      [0.2, this.#addDnat],
      [0.25, this.#addLoadBalancer],
    ];
    // Few `reachable` assertions are satisfied in a group with many rules.
    const density = this.#dice.pick([0.3, 0.5, 1]);
    // In these groups, routes exist, so that isolation depends on the drop rules.
    const hasFirewalls = isHub && density === 0.5;
    for (const tenant of tenants) {
      if (this.#dice.chance(kind === "tags" ? 0.9 : 0.05)) this.#addTags(tenant);
      const selected = rules.flatMap(([probability, add]) =>
        this.#dice.chance(probability * density) ? [add] : [],
      );
      if (hasFirewalls) selected.push(this.#dice.pick([this.#addDropPolicy, this.#addDropAcl]));
      for (const add of selected) {
        const other = this.#dice.pick(tenants.filter((candidate) => candidate !== tenant));
        add.call(this, { tenant, other, family: this.#dice.pick(families) });
      }
    }
    return {
      commands: this.#commands,
      virtualAddresses: this.#virtualAddresses,
      affectedPairs: this.#affectedPairs,
    };
  }

  #addTags(tenant: Tenant): void {
    const tag = tenant.n <= 2 ? "red" : "blue";
    this.#setTransitOption(tenant, "ic-route-tag", tag);
    const rule = this.#dice.chance(0.8) ? `allow:${tag}` : this.#dice.pick(["allow:red,blue", "block:red"]);
    this.#setTransitOption(tenant, "ic-route-learn-tag-rules", rule);
  }

  #addLearnFilter({ tenant, other }: RuleScope): void {
    const prefixes = this.#layout.families.map((family) => this.#pickPrefix(family, other));
    this.#setTransitOption(tenant, "ic-route-filter-learn", prefixes.join());
  }

  #addAdvertiseFilter({ tenant, other, family }: RuleScope): void {
    this.#affectedPairs.push([other, tenant]);
    this.#setTransitOption(tenant, "ic-route-filter-adv", this.#pickPrefix(family, tenant));
  }

  #addDropPolicy(scope: RuleScope): void {
    const { tenant } = scope;
    const isInbound = this.#dice.chance(0.6);
    const traffic =
      isInbound && this.#dice.chance(0.25)
        ? `inport == "${getPortNames(this.#dice.pick(tenant.transitLinks)).routerPort}"`
        : this.#matchTraffic(scope, isInbound);
    const add = (priority: number, match: string, action: string, options = "") =>
      this.#run(
        tenant,
        `${options} lr-policy-add ${tenant.router} ${priority + this.#nextNumber++} '${match}' ${action}`,
      );
    add(DROP_PRIORITY, this.#weakenMatch(traffic), "drop");
    if (this.#dice.chance(0.5)) return;
    const exception = this.#matchException(scope, isInbound);
    const priority = this.#dice.chance(0.85) ? HIGH_PRIORITY : LOW_PRIORITY;
    if (this.#dice.chance(0.85)) add(priority, exception, "allow");
    else {
      add(priority, exception, "jump exceptions");
      add(priority, "ip", this.#dice.pick(["allow", "drop"]), "--chain=exceptions");
    }
  }

  #addDropAcl(scope: RuleScope): void {
    const { tenant } = scope;
    const isInbound = this.#dice.chance(0.65);
    const vm = this.#dice.pick(tenant.vms);
    const isOnTransitSwitch = this.#dice.chance(0.15);
    const logicalSwitch = isOnTransitSwitch ? this.#dice.pick(tenant.transitLinks).switch : vm.switch;
    const usual = isInbound ? "to-lport" : "from-lport";
    const direction =
      isOnTransitSwitch || this.#dice.chance(0.15) ? this.#dice.pick(["from-lport", "to-lport"]) : usual;
    const usesTiers = this.#dice.chance(0.3);
    const add = (priority: number, match: string, action: string, groupProbability: number) => {
      const group = !isOnTransitSwitch && this.#dice.chance(groupProbability) ? this.#addPortGroup(vm) : null;
      const port = direction === "to-lport" ? "outport" : "inport";
      // The ACL of a port group applies to all ports of the group's switches, unless it matches on the group.
      const fullMatch =
        group !== null && this.#dice.chance(0.8) ? `${port} == @${group} && (${match})` : match;
      const options = [
        usesTiers ? `--tier=${this.#dice.pick([0, 1, 2])}` : "",
        direction === "from-lport" && this.#dice.chance(0.2) ? "--apply-after-lb" : "",
      ];
      const rule = `${direction} ${priority + this.#nextNumber++} '${fullMatch}' ${action}`;
      this.#run(tenant, `${options.join(" ")} acl-add ${group ?? logicalSwitch} ${rule}`);
    };
    const match = this.#weakenMatch(this.#matchTraffic(scope, isInbound));
    add(DROP_PRIORITY, match, this.#dice.chance(0.9) ? "drop" : "reject", 0.25);
    if (this.#dice.chance(0.4)) return;
    const action = this.#dice.pick(["allow", "allow-related", "allow-related", "allow-stateless", "pass"]);
    const priority = this.#dice.chance(0.75) ? HIGH_PRIORITY : LOW_PRIORITY;
    add(priority, this.#matchException(scope, isInbound), action, 0.5);
  }

  #addPortGroup(vm: Vm): string {
    const name = this.#createName("group");
    this.#run(vm, `pg-add ${name} ${vm.name}`);
    return name;
  }

  /** Returns a match for the traffic from or to the other tenant. */
  #matchTraffic({ tenant, other, family }: RuleScope, isInbound: boolean): string {
    this.#affectedPairs.push(isInbound ? [other, tenant] : [tenant, other]);
    const field = `ip${family}.${isInbound ? "src" : "dst"}`;
    const prefix = this.#dice.chance(0.7) ? getBlockPrefix(family, other) : this.#pickPrefix(family, other);
    const form = this.#dice.pick(["prefix", "prefix", "prefix", "address set", "negation", "all"]);
    if (form === "all") return this.#dice.pick(["ip", `ip${family}`]);
    if (form === "negation") return `${field} != ${getBlockPrefix(family, tenant)}`;
    if (form === "prefix") return `${field} == ${prefix}`;
    const name = this.#createName("set");
    this.#run(tenant, `create Address_Set name=${name} 'addresses="${prefix}"'`);
    return `${field} == $${name}`;
  }

  /** Sometimes limits the match of a drop rule to a service, or makes it invalid. */
  #weakenMatch(match: string): string {
    if (this.#dice.chance(0.12)) return `${match} ${this.#dice.pick(INVALID_SUFFIXES)}`;
    if (this.#dice.chance(0.1)) return `${match} && (tcp || udp || icmp)`;
    return this.#dice.chance(0.2) ? `${match} && ${this.#dice.pick(SERVICE_MATCHES)}` : match;
  }

  #matchException(scope: RuleScope, isInbound: boolean): string {
    const service = this.#dice.pick(SERVICE_MATCHES);
    if (this.#dice.chance(0.08)) return `${service} ${this.#dice.pick(INVALID_SUFFIXES)}`;
    if (this.#dice.chance(0.15)) return this.#matchTraffic(scope, this.#dice.chance(0.5));
    return this.#dice.chance(0.6) ? service : `${this.#matchTraffic(scope, isInbound)} && ${service}`;
  }

  #addDefaultRoute(scope: RuleScope): void {
    this.#addRoute(scope.tenant, DEFAULT_PREFIXES[scope.family], this.#pickNexthop(scope));
  }

  #addStaticRoute(scope: RuleScope): void {
    const { tenant, other, family } = scope;
    this.#affectedPairs.push([tenant, other]);
    const nexthop = this.#dice.chance(0.15) ? "discard" : this.#pickNexthop(scope);
    this.#addRoute(tenant, this.#pickPrefix(family, other), nexthop);
  }

  /** Advertises a part of another tenant's network. */
  #addCompetingRoute({ tenant, other, family }: RuleScope): void {
    const network = hostAddress(family, other.block, this.#dice.pick([1, NETWORKS.behindVm]), 0);
    const nexthop = hostAddress(family, tenant.block, 1, 10);
    this.#addRoute(tenant, `${network}/${family === 4 ? 25 : 96}`, nexthop);
  }

  #addSourceRoute(scope: RuleScope): void {
    const prefix = this.#pickPrefix(scope.family, this.#dice.pick([scope.tenant, scope.other]));
    this.#addRoute(scope.tenant, prefix, this.#pickNexthop(scope), "policy=src-ip");
  }

  #addRouteTable(scope: RuleScope): void {
    const { tenant, other, family } = scope;
    this.#affectedPairs.push([tenant, other]);
    const { routerPort } = getPortNames(
      this.#dice.pick([...tenant.transitLinks, { ...tenant, switch: tenant.firstVm.switch }]),
    );
    this.#run(tenant, `set Logical_Router_Port ${routerPort} options:route_table=blue`);
    const prefix = this.#dice.pick([DEFAULT_PREFIXES[family], this.#pickPrefix(family, other)]);
    this.#addRoute(tenant, prefix, this.#pickNexthop(scope), "route_table=blue");
  }

  #addReroutePolicy(scope: RuleScope): void {
    const { tenant, family } = scope;
    const traffic = `ip${family} && ${this.#matchTraffic(scope, this.#dice.chance(0.3))}`;
    const match = this.#dice.chance(0.5) ? traffic : `${traffic} && ${this.#dice.pick(SERVICE_MATCHES)}`;
    const priority = this.#dice.pick([LOW_PRIORITY, HIGH_PRIORITY]) + this.#nextNumber++;
    this.#run(
      tenant,
      `lr-policy-add ${tenant.router} ${priority} '${match}' reroute ${this.#pickNexthop(scope)}`,
    );
  }

  /** Links two routers of one zone directly, so that their traffic bypasses the transit switch. */
  #addPeering({ tenant, other, family }: RuleScope): void {
    if (tenant.zone !== other.zone) return;
    this.#affectedPairs.push([tenant, other], [other, tenant]);
    const [k, name] = [this.#nextNumber, this.#createName("peer")];
    const connect = (own: Tenant, peer: Tenant) => {
      const network = `${transitAddress(family, own.n, k)}/${family === 4 ? 24 : 64}`;
      this.#run(
        own,
        `lrp-add ${own.router} ${name}_${own.n} 02:00:00:00:00:0${own.n} ${network} peer=${name}_${peer.n}`,
      );
      if (this.#dice.chance(0.7))
        this.#addRoute(own, this.#pickPrefix(family, peer), transitAddress(family, peer.n, k));
    };
    connect(tenant, other);
    connect(other, tenant);
  }

  #addSnat(scope: RuleScope): void {
    const { tenant, other, family } = scope;
    this.#affectedPairs.push([tenant, other]);
    const inside = this.#dice.pick([DEFAULT_PREFIXES[family], this.#pickPrefix(family, tenant)]);
    const outside = this.#dice.chance(0.5)
      ? getTransitAddress(family, this.#dice.pick(tenant.transitLinks).networks)
      : this.#allocateAddress(scope);
    this.#addNat(tenant, `type=snat external_ip="${outside}" logical_ip="${inside}"`);
  }

  #addDnat(scope: RuleScope): void {
    const type = this.#dice.pick(["dnat", "dnat_and_snat", "dnat_and_snat options:stateless=true"]);
    const address = this.#allocateAddress(scope);
    this.#virtualAddresses.push({ address, owner: scope.tenant });
    this.#addNat(
      scope.tenant,
      `type=${type} external_ip="${address}" logical_ip="${this.#pickBackend(scope)}"`,
    );
  }

  #addLoadBalancer(scope: RuleScope): void {
    const { tenant, family } = scope;
    const [name, address] = [this.#createName("lb"), this.#allocateAddress(scope)];
    const protocol = this.#dice.pick(["tcp", "tcp", "udp", "udp", "sctp", null]);
    const ports = LOAD_BALANCED_PORTS[protocol ?? "tcp"];
    const [port, backendPort] = [this.#dice.pick(ports), this.#dice.pick(ports)];
    const format = (host: string, number: number) =>
      protocol === null ? host : `${family === 4 ? host : `[${host}]`}:${number}`;
    const hosts = new Set([1, 2].slice(0, this.#dice.pick([1, 1, 2])).map(() => this.#pickBackend(scope)));
    const backends = [...hosts].map((host) => format(host, backendPort)).join();
    if (protocol !== null && this.#dice.chance(0.15)) {
      this.#run(
        tenant,
        `--template lb-add ${name} ^${name}_vip:${port} ^${name}_backends ${protocol} ipv${family}`,
      );
      for (const chassis of [1, 2]) {
        const row = `{${tenant.zone} Chassis_Template_Var chassis=${tenant.zone}-gw${chassis}}`;
        const variables = `'variables:${name}_vip="${address}"' 'variables:${name}_backends="${backends}"'`;
        this.#run(tenant, `set Chassis_Template_Var ${row} ${variables}`);
      }
    } else this.#run(tenant, `lb-add ${name} ${format(address, port)} ${backends} ${protocol ?? ""}`);
    const place = this.#dice.pick(["router", "router", "switch", "both"]);
    const service = protocol === null ? undefined : { protocol, port };
    this.#virtualAddresses.push({ address, owner: tenant, isLocal: place === "switch", service });
    if (this.#dice.chance(0.15))
      this.#run(tenant, `set Logical_Router ${tenant.router} options:lb_force_snat_ip=router_ip`);
    if (place !== "switch") this.#run(tenant, `lr-lb-add ${tenant.router} ${name}`);
    if (place !== "router") this.#run(tenant, `ls-lb-add ${this.#dice.pick(tenant.vms).switch} ${name}`);
  }

  /** Picks an address of a VM, which sometimes belongs to the other tenant. */
  #pickBackend({ tenant, other, family }: RuleScope): string {
    const isForeign = this.#dice.chance(0.25);
    this.#affectedPairs.push(isForeign ? [tenant, other] : [other, tenant]);
    const addresses = (isForeign ? other : tenant).vms.flatMap((vm) => vm.addresses);
    return this.#dice.pick(addresses.filter((address) => getFamily(address) === family));
  }

  /** Returns an address in a connected network, or in a network to which the other tenant may get a route. */
  #allocateAddress(scope: RuleScope): string {
    const { tenant, other, family } = scope;
    if (this.#dice.chance(0.35)) return hostAddress(family, tenant.block, 1, this.#nextNumber++);
    const address = hostAddress(family, tenant.block, NETWORKS.virtual, this.#nextNumber++);
    if (this.#dice.chance(0.3)) this.#addRoute(tenant, address, hostAddress(family, tenant.block, 1, 10));
    else this.#addRoute(other, address, this.#pickNexthop({ tenant: other, other: tenant, family }));
    return address;
  }

  /** Usually picks the other tenant's router, and otherwise a third router or the tenant's own VM. */
  #pickNexthop({ tenant, other, family }: RuleScope): string {
    const listAddresses = ({ transitLinks }: Tenant) =>
      transitLinks
        .filter((link) => tenant.transitLinks.some((own) => own.switch === link.switch))
        .map(({ networks }) => getTransitAddress(family, networks));
    if (listAddresses(other).length > 0 && this.#dice.chance(0.7))
      return this.#dice.pick(listAddresses(other));
    const routers = this.#layout.tenants.filter((candidate) => candidate !== tenant).flatMap(listAddresses);
    return this.#dice.pick([...routers, hostAddress(family, tenant.block, 1, 10)]);
  }

  #pickPrefix(family: IpFamily, tenant: Tenant): string {
    if (this.#dice.chance(0.4)) return getBlockPrefix(family, tenant);
    return networkPrefix(
      family,
      tenant.block,
      this.#dice.pick([1, 1, 1, 2, NETWORKS.behindRouter, NETWORKS.behindVm]),
    );
  }

  #setTransitOption(tenant: Tenant, key: string, value: string): void {
    for (const { routerPort } of tenant.transitLinks.map(getPortNames))
      this.#run(tenant, `set Logical_Router_Port ${routerPort} 'options:${key}="${value}"'`);
  }

  #addNat(tenant: Tenant, columns: string): void {
    const { routerPort } = getPortNames(this.#dice.pick(tenant.transitLinks));
    const hasSeveralGatewayPorts = !tenant.isGatewayRouter && tenant.transitLinks.length > 1;
    const port = hasSeveralGatewayPorts
      ? `gateway_port={${tenant.zone} Logical_Router_Port name=${routerPort}}`
      : "";
    this.#addRouterRow(tenant, "nat", `NAT ${columns} ${port}`);
  }

  #addRoute(tenant: Tenant, prefix: string, nexthop: string, columns = ""): void {
    const row = `Logical_Router_Static_Route ip_prefix="${prefix}" nexthop="${nexthop}" ${columns}`;
    this.#addRouterRow(tenant, "static_routes", row);
  }

  /** Creates a row directly, because ovn-nbctl rejects some rows that platforms write. */
  #addRouterRow(tenant: Tenant, column: string, row: string): void {
    const id = `@${this.#createName("row")}`;
    this.#run(tenant, `--id=${id} create ${row}`);
    this.#run(tenant, `add Logical_Router ${tenant.router} ${column} ${id}`);
  }

  #createName(kind: string): string {
    return `${this.#layout.name}_${kind}${this.#nextNumber++}`;
  }

  #run({ zone }: { readonly zone: string }, command: string): void {
    this.#commands.push(`${zone} ${command.trim()}`);
  }
}

/** Returns the address of one family among the networks of a transit port. */
export function getTransitAddress(family: IpFamily, networks: readonly string[]): string {
  return networks.find((network) => getFamily(network) === family)?.split("/")[0] ?? "";
}
