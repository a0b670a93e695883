/**
 * Generates a random topology and a sequence of topology changes from a seed. The output is a list of
 * commands for `Lab.run`. The generator tracks which objects exist, so that every command is valid.
 */

import {
  attachCommands,
  dynamicRouteCommands,
  gatewayCommands,
  routerCommands,
} from "#test/harness/lab/topology";
import { createRandom, pickRandom } from "#test/harness/random";

export interface RandomWalk {
  readonly seed: number;
  /** Groups of commands. After each group, the test waits until the controllers are idle. */
  readonly rounds: readonly (readonly string[])[];
}

/** The generator's model of a router. */
interface Router {
  readonly zone: string;
  readonly n: number;
  /** The numbers of the attached transit switches. */
  readonly switches: Set<number>;
  /**
   * The switches on which the router's port has a gateway chassis. For each of these switches, northd creates
   * a port that can be bound to a chassis.
   */
  readonly bindable: Set<number>;
  readonly networks: Set<number>;
  readonly routes: Set<string>;
}

interface LoadBalancer {
  readonly zone: string;
  readonly name: string;
}

const PREFIXES = [
  "172.16.0.0/16",
  "172.16.1.0/24",
  "192.168.5.5/32",
  "10.128.0.0/9",
  "0.0.0.0/0",
  "::/0",
  "fd02::/32",
  "fd02:1::/48",
];
const PREFIX_LISTS = ["", "172.16.0.0/12", "10.0.0.0/8,fd01::/16", "172.16.1.0/24", "bad,fd02::/16"];
const ROUTE_TABLES = ["", "blue", "red"];
const TAGS = ["", "t1", "t2"];
const SWITCH_COUNT = 3;

/** Returns the random walk for a seed. */
export function generateRandomWalk(seed: number, zones: readonly string[], rounds: number): RandomWalk {
  const walker = new RandomWalkGenerator(createRandom(seed), zones);
  return { seed, rounds: [walker.generateSetup(), ...Array.from({ length: rounds }, () => walker.round())] };
}

class RandomWalkGenerator {
  readonly #random: () => number;
  readonly #zones: readonly string[];
  readonly #switches = new Set<number>();
  /**
   * Transit switches that existed before the current batch of commands, and therefore exist in every zone's
   * NB.
   */
  #joinable = new Set<number>();
  readonly #routers: Router[] = [];
  readonly #loadBalancers: LoadBalancer[] = [];
  readonly #gateways = new Map<string, string>();
  /** The chassis that have been requested by transit router ports. */
  readonly #needed = new Set<string>();
  readonly #transitRouters = new Map<string, Set<string>>();
  /** Routers with dynamic routing. */
  readonly #dynamic = new Set<Router>();
  /** Zones whose VM is not bound yet. */
  readonly #stopped = new Set<string>();
  /** The zones that have a VM available as a backend for load balancers in other zones. */
  readonly #backends = new Set<string>();
  /** The zones in which a load balancer has used a monitored VM as a backend at least once. */
  readonly #watching = new Set<string>();
  /** Load balancer groups, at most one per zone. */
  readonly #groups = new Set<string>();
  #commands: string[] = [];
  #made = 0;

  constructor(random: () => number, zones: readonly string[]) {
    this.#random = random;
    this.#zones = zones;
  }

  generateSetup(): string[] {
    this.#commands = [];
    this.#addSwitch();
    for (const zone of this.#zones) {
      this.#addGateway(zone);
      this.#addRouter(zone);
    }
    if (this.#random() < 0.3) for (const zone of this.#zones) this.#addVm(zone);
    return this.#commands;
  }

  round(): string[] {
    this.#commands = [];
    this.#joinable = new Set(this.#switches);
    if (this.#random() < 0.2) {
      this.#pick([this.#rename, this.#removeSwitch, this.#removeRouter, this.#removeTransitRouter]).call(
        this,
      );
      return this.#commands;
    }
    const count = 1 + Math.floor(this.#random() * 6);
    this.#startVms();
    // Attach routers to transit switches at the start, because a walk without attached routers would test
    // nothing.
    for (const router of this.#routers)
      if (router.switches.size === 0 && this.#random() < 0.6) this.#join(router);
    for (let i = 0; i < count; i++) this.#pick(this.#actions)();
    if (this.#random() < 0.15) this.#deleteExternally();
    return sortByDatabase(this.#commands);
  }

  readonly #actions: readonly (() => void)[] = [
    () => this.#addSwitch(),
    () => this.#addRouter(this.#pick(this.#zones)),
    () => this.#withRouter((router) => this.#join(router)),
    () => this.#withRouter((router) => this.#join(router)),
    () => this.#withRouter((router) => this.#leave(router)),
    () => this.#withRouter((router) => this.#toggleRoute(router)),
    () => this.#withRouter((router) => this.#toggleRoute(router)),
    () => this.#withRouter((router) => this.#toggleRoute(router)),
    () => this.#withRouter((router) => this.#toggleNetwork(router)),
    () => this.#withRouter((router) => this.#setPortOption(router)),
    () => this.#withRouter((router) => this.#setPortOption(router)),
    () => this.#withRouter((router) => this.#setRouterOption(router)),
    () => this.#setZoneOption(),
    () => this.#setZoneOption(),
    () => this.#toggleLoadBalancer(),
    () => this.#toggleLoadBalancer(),
    () => this.#toggleGroup(),
    () => this.#monitor(),
    () => this.#monitor(),
    () => this.#withRouter((router) => this.#setPortEnabled(router)),
    () => this.#withRouter((router) => this.#setNetworks(router)),
    () => this.#withRouter((router) => this.#toggleDynamic(router)),
    () => this.#withRouter((router) => this.#changeRemotePort(router)),
    () => this.#changeEncapsulation(),
    () => this.#do(`ic set IC_NB_Global . options:vxlan_mode=${this.#random() < 0.5}`),
    () => this.#toggleGateway(),
    () => this.#moveGateway(),
    () => this.#changeTransitRouter(),
  ];

  #pick<T>(list: readonly T[]): T {
    return pickRandom(this.#random, list);
  }

  #do(...commands: string[]): void {
    this.#commands.push(...commands);
  }

  #withRouter(act: (router: Router) => void): void {
    if (this.#routers.length > 0) act(this.#pick(this.#routers));
  }

  #addSwitch(): void {
    const free = Array.from({ length: SWITCH_COUNT }, (_, i) => i + 1).find((k) => !this.#switches.has(k));
    if (free === undefined) return;
    this.#switches.add(free);
    this.#do(`ic ts-add ts${free}`);
  }

  #removeSwitch(): void {
    const [victim] = this.#switches;
    if (victim === undefined) return;
    this.#switches.delete(victim);
    this.#do(`ic ts-del ts${victim}`);
    for (const router of this.#routers) {
      if (router.switches.delete(victim)) this.#do(`${router.zone} lrp-del lr${router.n}-ts${victim}`);
    }
  }

  #addRouter(zone: string): void {
    if (this.#routers.filter((router) => router.zone === zone).length >= 2) return;
    const n = ++this.#made;
    this.#routers.push({
      zone,
      n,
      switches: new Set(),
      bindable: new Set(),
      networks: new Set(),
      routes: new Set(),
    });
    this.#do(...routerCommands(zone, n));
  }

  #removeRouter(): void {
    if (this.#routers.length < 3) return;
    const router = this.#pick(this.#routers);
    this.#routers.splice(this.#routers.indexOf(router), 1);
    // Some CMSs delete the switch ports, and others leave them behind.
    if (this.#random() < 0.5)
      for (const k of router.switches) this.#do(`${router.zone} lsp-del ts${k}-lr${router.n}`);
    this.#do(`${router.zone} lr-del lr${router.n}`);
  }

  #join(router: Router): void {
    const free = [...this.#joinable].filter((k) => !router.switches.has(k));
    if (free.length === 0) return;
    const k = this.#pick(free);
    router.switches.add(k);
    this.#do(
      `${router.zone} --if-exists lsp-del ts${k}-lr${router.n}`,
      ...attachCommands(router.zone, router.n, k),
    );
    const chassis = this.#gateways.get(router.zone);
    router.bindable.delete(k);
    if (chassis === undefined) return;
    router.bindable.add(k);
    this.#do(`${router.zone} lrp-set-gateway-chassis lr${router.n}-ts${k} ${chassis} 10`);
  }

  #leave(router: Router): void {
    if (router.switches.size === 0) return;
    const k = this.#pick([...router.switches]);
    router.switches.delete(k);
    if (this.#random() < 0.7 && this.#joinable.has(k))
      this.#do(`${router.zone} --if-exists lsp-del ts${k}-lr${router.n}`);
    this.#do(`${router.zone} lrp-del lr${router.n}-ts${k}`);
  }

  #toggleRoute(router: Router): void {
    const prefix = this.#pick(PREFIXES);
    const table = this.#pick(ROUTE_TABLES);
    const key = `${table} ${prefix}`;
    // ovn-nbctl does not take into account routes that were added or deleted in the same transaction.
    const route = ` lr${router.n} ${prefix} `;
    if (this.#commands.some((line) => line.includes("lr-route-") && line.includes(route))) return;
    const option = table === "" ? "" : ` --route-table=${table}`;
    const nexthop = prefix.includes(":") ? `fd01:${router.n}::9` : `10.0.${router.n}.9`;
    // --ecmp avoids a conflict with a learned route for the same prefix.
    if (router.routes.delete(key)) {
      this.#do(`${router.zone} --if-exists${option} lr-route-del lr${router.n} ${prefix} ${nexthop}`);
    } else {
      router.routes.add(key);
      this.#do(`${router.zone} --ecmp${option} lr-route-add lr${router.n} ${prefix} ${nexthop}`);
    }
  }

  #toggleNetwork(router: Router): void {
    const i = 1 + Math.floor(this.#random() * 2);
    const port = `lr${router.n}-net${i}`;
    if (router.networks.delete(i)) {
      this.#do(`${router.zone} lrp-del ${port}`);
      return;
    }
    router.networks.add(i);
    const mac = `aa:aa:aa:ab:0${i}:${hex(router.n)}`;
    this.#do(`${router.zone} lrp-add lr${router.n} ${port} ${mac} 10.${100 + i}.${router.n}.1/24`);
  }

  #setPortOption(router: Router): void {
    if (router.switches.size === 0) return;
    const port = `lr${router.n}-ts${this.#pick([...router.switches])}`;
    const [option = "", values = [""]] = this.#pick([
      ["route_table", ROUTE_TABLES],
      ["ic-route-tag", TAGS],
      ["ic-route-filter-tag", TAGS],
      ["ic-route-deny-adv", PREFIX_LISTS],
      ["ic-route-deny-learn", PREFIX_LISTS],
      ["ic-route-filter-adv", PREFIX_LISTS],
      ["ic-route-filter-learn", PREFIX_LISTS],
    ] as const);
    this.#setOption(router.zone, "Logical_Router_Port", port, option, this.#pick(values));
  }

  #setRouterOption(router: Router): void {
    const option = this.#pick(["deny-adv", "deny-learn", "filter-adv", "filter-learn"]);
    this.#setOption(
      router.zone,
      "Logical_Router",
      `lr${router.n}`,
      `ic-route-${option}`,
      this.#pick(PREFIX_LISTS),
    );
  }

  #setZoneOption(): void {
    const zone = this.#pick(this.#zones);
    if (this.#random() < 0.2) {
      this.#setOption(
        zone,
        "NB_Global",
        ".",
        this.#pick(["ic-route-denylist", "ic-route-blacklist"]),
        this.#pick(PREFIX_LISTS),
      );
      return;
    }
    const option = this.#pick(["adv", "learn", "adv-default", "learn-default", "adv-lb", "learn-lb"]);
    this.#setOption(zone, "NB_Global", ".", `ic-route-${option}`, this.#random() < 0.8 ? "true" : "false");
  }

  #setOption(zone: string, table: string, record: string, option: string, value: string): void {
    if (value === "") this.#do(`${zone} remove ${table} ${record} options ${option}`);
    else this.#do(`${zone} set ${table} ${record} options:${option}="${value}"`);
  }

  #toggleLoadBalancer(): void {
    if (this.#loadBalancers.length > 0 && this.#random() < 0.4) {
      const loadBalancer = this.#pick(this.#loadBalancers);
      this.#loadBalancers.splice(this.#loadBalancers.indexOf(loadBalancer), 1);
      this.#do(`${loadBalancer.zone} lb-del ${loadBalancer.name}`);
      return;
    }
    this.#withRouter(({ zone, n }) => {
      const name = `lb${++this.#made}`;
      this.#loadBalancers.push({ zone, name });
      const [vip, backend] = this.#pick([
        ["172.16.1.7:80", `10.0.${n}.5:80`],
        [`172.30.0.${this.#made % 250}:80`, `10.0.${n}.5:80`],
        [`172.30.0.${this.#made % 250}`, `10.0.${n}.5`],
        [`[fd30::${this.#made}]:80`, `[fd01:${n}::5]:80`],
      ] as const);
      this.#do(`${zone} lb-add ${name} ${vip} ${backend}`);
      // Leave some load balancers unattached. They can be added to a group later.
      if (this.#random() < 0.8) this.#do(`${zone} lr-lb-add lr${n} ${name}`);
    });
  }

  /**
   * Makes one of three changes: adds a load balancer to a zone's group, attaches the group to a router, or
   * detaches the group.
   */
  #toggleGroup(): void {
    this.#withRouter(({ zone, n }) => {
      const isNew = (text: string) => this.#commands.some((line) => line.includes(text));
      const group = `{${zone} Load_Balancer_Group name=group}`;
      const known = this.#loadBalancers.filter(
        (loadBalancer) => loadBalancer.zone === zone && !isNew(loadBalancer.name),
      );
      const choice = this.#random();
      if (!this.#groups.has(zone)) {
        this.#groups.add(zone);
        this.#do(`${zone} create Load_Balancer_Group name=group`);
      } else if (isNew(`${zone} create Load_Balancer_Group`)) return;
      else if (known.length > 0 && choice < 0.5) {
        const loadBalancer = `{${zone} Load_Balancer name=${this.#pick(known).name}}`;
        const verb = choice < 0.4 ? "add" : "remove";
        this.#do(`${zone} ${verb} Load_Balancer_Group group load_balancer ${loadBalancer}`);
      } else if (choice < 0.6) this.#do(`${zone} clear Logical_Router lr${n} load_balancer_group`);
      else this.#do(`${zone} add Logical_Router lr${n} load_balancer_group ${group}`);
    });
  }

  #addVm(zone: string): void {
    this.#do(
      `${zone} ls-add machines`,
      `${zone} lsp-add machines vm-${zone}`,
      `${zone}.sb chassis-add hv-${zone} geneve 10.254.0.${1 + this.#zones.indexOf(zone)}`,
    );
    this.#stopped.add(zone);
  }

  #startVms(): void {
    for (const zone of this.#stopped) {
      const machine = `vm-${zone}`;
      this.#do(`${zone}.sb lsp-bind ${machine} hv-${zone}`, `${zone}.sb set Port_Binding ${machine} up=true`);
      this.#backends.add(zone);
    }
    this.#stopped.clear();
  }

  /**
   * Adds a load balancer that monitors a VM in the same zone or in the next zone. If two zones monitor the
   * same VM, OVN's ovn-ic reports the status only to the first zone.
   */
  #monitor(): void {
    if (this.#backends.size === 0) return;
    const zone = this.#pick(this.#zones);
    const next = this.#zones[(this.#zones.indexOf(zone) + 1) % this.#zones.length] ?? "";
    const other = this.#random() < 0.2 ? zone : next;
    const n = ++this.#made;
    const name = `lb${n}`;
    const vip = `172.31.0.${n % 250}:80`;
    const backend = `10.9.${this.#zones.indexOf(other)}.5`;
    this.#loadBalancers.push({ zone, name });
    this.#watching.add(zone);
    this.#do(
      `${zone} lb-add ${name} ${vip} ${backend}:80 ${this.#pick(["tcp", "udp"])}`,
      `${zone} ls-lb-add machines ${name}`,
      `${zone} set Load_Balancer ${name} 'ip_port_mappings:${backend}="vm-${other}:10.9.9.1${other === zone ? "" : `:${other}`}"'`,
      `${zone} --id=@h${n} create Load_Balancer_Health_Check 'vip="${vip}"' options:interval=5`,
      `${zone} add Load_Balancer ${name} health_check @h${n}`,
    );
  }

  #setPortEnabled({ zone, n, switches, bindable }: Router): void {
    const [k] = switches;
    // Skip this change if a command in the same batch binds a chassisredirect port. When a router port is
    // disabled, northd deletes its chassisredirect port.
    if (k === undefined || this.#commands.some((line) => line.includes(`cr-lr${n}-`))) return;
    bindable.delete(k);
    this.#do(`${zone} set Logical_Router_Port lr${n}-ts${k} enabled=${this.#random() < 0.5}`);
  }

  /** Changes the addresses of a transit port. */
  #setNetworks({ zone, n, switches }: Router): void {
    if (switches.size === 0) return;
    const k = this.#pick([...switches]);
    const [four, six] = [`169.254.${99 + k}`, `fd00:${k}::`];
    const networks = this.#pick([
      `"${six}${n}/64"`,
      `"${four}.${100 + n}/24","${six}${n}/64"`,
      `"${four}.${n}/24","${six}${n}/64"`,
      `"${four}.${n}/24","10.200.${k}.${n}/24","${six}${n}/64"`,
    ]);
    this.#do(`${zone} set Logical_Router_Port lr${n}-ts${k} networks=${networks}`);
  }

  /**
   * Adds or removes dynamic routes on a router. The router must have existed before the current batch of
   * commands.
   */
  #toggleDynamic(router: Router): void {
    const { zone, n } = router;
    if (this.#commands.some((line) => line.includes("dynamic") || line.includes("Learned_Route"))) return;
    // Enable dynamic routing first, because northd keeps deleting dynamic routes until it has processed the
    // dynamic routing option.
    if (!this.#dynamic.has(router)) {
      this.#dynamic.add(router);
      this.#do(`${zone} set Logical_Router lr${n} options:dynamic-routing=true`);
    } else if (this.#random() < 0.3) this.#do(`${zone}.sb --all destroy Learned_Route`);
    else {
      const columns = `ip_prefix=10.77.${++this.#made % 250}.0/24 nexthop=10.0.${n}.77`;
      this.#do(...dynamicRouteCommands(zone, n, columns));
    }
  }

  /** Modifies or deletes the remote port that represents a port in another zone. */
  #changeRemotePort(router: Router): void {
    const others = this.#zones.filter((zone) => zone !== router.zone);
    // If the current batch of commands creates a port, that port may not exist in the other zones yet.
    if (router.switches.size === 0 || this.#commands.some((line) => line.includes(`-lr${router.n}`))) return;
    const port = `ts${this.#pick([...router.switches])}-lr${router.n}`;
    const set = `--if-exists set Logical_Switch_Port ${port}`;
    const command = this.#pick([
      `--if-exists lsp-del ${port}`,
      `${set} options:requested-chassis=gw1`,
      `${set} options:requested-tnl-key=77`,
      `${set} external_ids:mine=${++this.#made}`,
      `${set} addresses=unknown`,
    ]);
    this.#do(`${this.#pick(others)} ${command}`);
  }

  #changeEncapsulation(): void {
    const zone = this.#pick(this.#zones);
    const name = this.#gateways.get(zone);
    if (name === undefined || this.#commands.some((line) => line.includes(name))) return;
    const columns = this.#pick([
      "options:csum=false",
      "options:dst_port=6082",
      `ip=10.255.9.${++this.#made % 250}`,
    ]);
    this.#do(`${zone}.sb set Encap {${zone}.sb Encap chassis_name=${name}} ${columns}`);
  }

  #addGateway(zone: string): void {
    const name = `gw${++this.#made}`;
    this.#gateways.set(zone, name);
    const type = this.#random() < 0.1 ? "vxlan" : "geneve";
    this.#do(...gatewayCommands(zone, name, `10.255.${this.#zones.indexOf(zone)}.${this.#made % 250}`, type));
  }

  #toggleGateway(): void {
    const zone = this.#pick(this.#zones);
    const name = this.#gateways.get(zone);
    const choice = this.#random();
    if (name === undefined) this.#addGateway(zone);
    else if (choice < 0.3 && !this.#needed.has(name)) {
      this.#gateways.delete(zone);
      this.#do(`${zone}.sb chassis-del ${name}`);
    } else if (choice < 0.6) this.#do(`${zone}.sb set Chassis ${name} hostname=host${++this.#made}`);
    else this.#do(`${zone}.sb set Chassis ${name} other_config:is-interconn=${this.#random() < 0.7}`);
  }

  /**
   * Binds a port to a gateway or unbinds it. Only ports from earlier batches of commands are used, because
   * northd must create the port first.
   */
  #moveGateway(): void {
    const settled = this.#routers.filter((candidate) =>
      this.#commands.every((line) => !line.includes(`lr${candidate.n}-ts`)),
    );
    if (settled.length === 0) return;
    const router = this.#pick(settled);
    const chassis = this.#gateways.get(router.zone);
    if (chassis === undefined || this.#commands.some((line) => line.includes("chassis"))) return;
    for (const k of router.switches) {
      if (!this.#joinable.has(k) || !router.bindable.has(k)) continue;
      const port = `cr-lr${router.n}-ts${k}`;
      const command = this.#random() < 0.7 ? `--may-exist lsp-bind ${port} ${chassis}` : `lsp-unbind ${port}`;
      this.#do(`${router.zone}.sb ${command}`);
    }
  }

  /**
   * Renames a zone. Zones with service monitors are not renamed, because OVN's ovn-ic keeps the old name in
   * the Service_Monitor rows.
   */
  #rename(): void {
    const free = this.#zones.filter((zone) => !this.#watching.has(zone));
    if (free.length > 0) this.#do(`${this.#pick(free)} set NB_Global . name=zone${++this.#made}`);
  }

  #removeTransitRouter(): void {
    for (const name of this.#transitRouters.keys()) this.#do(`ic tr-del ${name}`);
    this.#transitRouters.clear();
  }

  #changeTransitRouter(): void {
    const [name] = this.#transitRouters.keys();
    const ports = name === undefined ? undefined : this.#transitRouters.get(name);
    // Do not use a chassis that is deleted in the current batch of commands, because creating the port would
    // race with the deletion.
    const chassis = [...this.#gateways.values()].filter(
      (gateway) => !this.#commands.some((line) => line.includes(gateway)),
    );
    const choice = this.#random();
    if (name === undefined || ports === undefined) {
      const made = `tr${++this.#made}`;
      this.#transitRouters.set(made, new Set());
      this.#do(`ic tr-add ${made}`);
    } else if (ports.size > 0 && choice < 0.3) {
      const port = this.#pick([...ports]);
      ports.delete(port);
      this.#do(`ic trp-del ${port}`);
    } else if (chassis.length > 0) {
      const port = `trp${++this.#made}`;
      ports.add(port);
      const n = this.#made % 250;
      const home = this.#pick(chassis);
      this.#needed.add(home);
      this.#do(`ic trp-add ${name} ${port} 00:00:00:00:00:${hex(n)} 192.168.${n}.1/24 chassis=${home}`);
    }
  }

  /** Deletes rows that the controllers created. */
  #deleteExternally(): void {
    // Skip the deletion if the current batch of commands modifies rows that could be deleted, because the
    // update would race with the deletion.
    if (this.#commands.some((line) => line.includes("--if-exists set"))) return;
    const table = this.#pick(["Route", "Port_Binding", "Gateway", "Datapath_Binding"]);
    this.#do(`ic.sb --all destroy ${table}`);
  }
}

/**
 * Groups commands by database, so that fewer processes are spawned. SB commands come first, because NB
 * commands may delete ports that the SB commands refer to.
 */
function sortByDatabase(commands: readonly string[]): string[] {
  const target = (command: string) => command.slice(0, command.indexOf(" "));
  const targets = [...new Set(commands.map(target))];
  const ordered = [
    ...targets.filter((database) => database.endsWith(".sb") && database !== "ic.sb"),
    ...targets.filter((database) => !database.endsWith(".sb")),
    ...targets.filter((database) => database === "ic.sb"),
  ];
  return ordered.flatMap((database) => commands.filter((command) => target(command) === database));
}

function hex(n: number): string {
  return (n % 256).toString(16).padStart(2, "0");
}
