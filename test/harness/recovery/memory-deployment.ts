/** Zones with real schedulers, on databases in memory. Each tenant has a transit switch, and a router in every zone. */
import type { ChangeSet, OvsSchema, Transaction } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { DATABASE_NAMES, isLocalChassis, SCHEMAS } from "#core/model/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import { Scheduler } from "#core/sync/scheduler/scheduler";
import { BindingWriter } from "#core/sync/simulation/binding-writer";
import { bindChangedTransitPorts, bindRemotePorts } from "#core/sync/simulation/simulated-northd";
import type { MemoryDatabases } from "#core/sync/simulation/simulated-zone";
import { SimulatedZone } from "#core/sync/simulation/simulated-zone";
import { createZoneView } from "../memory/memory-zone.ts";
import { MemoryBackup } from "./memory-backup.ts";

export type ZoneMode = "daemon" | "cron";

/** A port of a transit switch in a zone's NB. */
interface TenantPort {
  readonly zone: string;
  readonly tenant: string;
  readonly name: string;
  readonly isRemote: boolean;
  /** The datapath key and the port key, as "DATAPATH PORT". */
  readonly keys: string;
}

/** A zone without rows, whose IC-SB has the schema without RBAC. */
const EMPTY_VIEW = createZoneView({});
const MAX_ROUNDS = 100;

/** Returns the name of the port that connects a tenant's router in a zone to the tenant's transit switch. */
export function formatTenantPortName(tenant: string, zone: string): string {
  return `${tenant}-${zone}`;
}

function findByName<R extends { readonly name: string }>(rows: Iterable<R>, name: string): R | undefined {
  return [...rows].find((row) => row.name === name);
}

/** Applies the changes that `change` makes to a transaction. */
async function commit<S extends OvsSchema>(
  database: MemoryDatabase<S>,
  change: (txn: Transaction<S>) => void,
) {
  const transaction = database.transaction();
  change(transaction);
  const result = await transaction.commit();
  if (result.status === "error") throw result.error;
}

/** All tenants use the same addresses, so a packet on the wrong transit switch would be delivered. */
export class MemoryDeployment {
  readonly zones: readonly DeploymentZone[];
  readonly tenants = new Set<string>();
  readonly #icNb = new MemoryDatabase(SCHEMAS.icNb);
  readonly #icSb = new MemoryDatabase(SCHEMAS.icSb, EMPTY_VIEW.sources.icSb.serverSchema ?? undefined);

  private constructor(modes: readonly ZoneMode[]) {
    const shared = { icNb: this.#icNb, icSb: this.#icSb };
    this.zones = modes.map((mode, index) => new DeploymentZone(index + 1, mode, shared));
  }

  /** Creates one zone for each mode, and lets them converge. */
  static async start(modes: readonly ZoneMode[], tenants: readonly string[]): Promise<MemoryDeployment> {
    const deployment = new MemoryDeployment(modes);
    await deployment.recreateIcNb();
    await deployment.recreateIcSb();
    for (const zone of deployment.zones) await zone.initialize();
    for (const tenant of tenants) await deployment.addTenant(tenant);
    await deployment.converge();
    return deployment;
  }

  recreateIcNb(): Promise<void> {
    return commit(this.#icNb, (txn) => {
      for (const table of ["IC_NB_Global", "Transit_Switch"] as const)
        for (const { _uuid } of this.#icNb.table(table)) txn.delete(table, _uuid);
      txn.insert("IC_NB_Global", {});
    });
  }

  recreateIcSb(): Promise<void> {
    const tables = [
      "IC_SB_Global",
      "Availability_Zone",
      "Gateway",
      "Datapath_Binding",
      "Port_Binding",
      "Route",
    ] as const;
    return commit(this.#icSb, (txn) => {
      for (const table of tables) for (const { _uuid } of this.#icSb.table(table)) txn.delete(table, _uuid);
      txn.insert("IC_SB_Global", {});
    });
  }

  /** Backs up all databases. The keys are "IC-NB", "IC-SB", "az1 NB", "az1 SB" and so on. */
  backUp(): ReadonlyMap<string, MemoryBackup> {
    return new Map([
      ["IC-NB", new MemoryBackup("icNb", this.#icNb)],
      ["IC-SB", new MemoryBackup("icSb", this.#icSb)],
      ...this.zones.flatMap((zone) => zone.backUp()),
    ]);
  }

  /** Adds a tenant, or the transit switch that it has lost. Each zone attaches its router when it has the switch. */
  addTenant(name: string): Promise<void> {
    this.tenants.add(name);
    return commit(this.#icNb, (txn) => {
      if (findByName(this.#icNb.table("Transit_Switch"), name) === undefined)
        txn.insert("Transit_Switch", { name });
    });
  }

  async deleteTenant(name: string): Promise<void> {
    this.tenants.delete(name);
    for (const zone of this.zones) await zone.leave(name);
    await commit(this.#icNb, (txn) => {
      const row = findByName(this.#icNb.table("Transit_Switch"), name);
      if (row !== undefined) txn.delete("Transit_Switch", row._uuid);
    });
  }

  /** Runs a zone until it has no work, and returns the number of its transactions. A stopped zone does nothing. */
  async run(zone: DeploymentZone): Promise<number> {
    if (zone.isStopped) return 0;
    // A daemon keeps the lock of IC-SB unless it is suspended. A job gets the lock only if it is free.
    const leader =
      this.zones.find(
        ({ mode, isStopped, isSuspended }) => mode === "daemon" && !isStopped && !isSuspended,
      ) ?? zone;
    const count = await zone.run(leader === zone, this.tenants);
    this.assertIsolation();
    return count;
  }

  /** @throws Error if a remote port has the tunnel keys of another tenant's local port in any zone. */
  assertIsolation(): void {
    const ports = this.zones.flatMap((zone) => zone.listPorts());
    for (const { zone, tenant, name, keys } of ports.filter(({ isRemote }) => isRemote)) {
      const other = ports.find((port) => !port.isRemote && port.keys === keys && port.tenant !== tenant);
      if (other !== undefined)
        throw new Error(
          `remote port ${name} in ${zone} has the keys of ${other.name} in ${other.zone}: ${keys}`,
        );
    }
  }

  /** Runs all zones until nothing changes. */
  async converge(): Promise<void> {
    for (let round = 0; round < MAX_ROUNDS; round++) {
      let count = 0;
      for (const zone of this.zones) count += await this.run(zone);
      if (count === 0) return;
    }
    throw new Error("the zones do not converge");
  }

  /** Lists the paths for which both zones have all rows, with equal tunnel keys, as "TENANT FROM>TO PREFIX". */
  listPaths(): string[] {
    const pairs = this.zones.flatMap((from) =>
      this.zones.filter((to) => to !== from).map((to) => ({ from, to })),
    );
    return [...this.tenants]
      .flatMap((tenant) =>
        pairs
          .filter(({ from, to }) => from.hasTunnelTo(to, tenant))
          .flatMap(({ from, to }) =>
            from
              .listLearnedPrefixes(tenant, to)
              .map((prefix) => `${tenant} ${from.name}>${to.name} ${prefix}`),
          ),
      )
      .sort();
  }
}

export class DeploymentZone {
  readonly name: string;
  readonly mode: ZoneMode;
  readonly #number: number;
  readonly #zone: SimulatedZone;
  readonly #formerTenants = new Set<string>();
  #scheduler: Scheduler | null = null;
  #isStopped = false;
  #gateway = "";
  #installations = 0;

  constructor(number: number, mode: ZoneMode, shared: Pick<MemoryDatabases, "icNb" | "icSb">) {
    this.name = `az${number}`;
    this.mode = mode;
    this.#number = number;
    const databases = { nb: new MemoryDatabase(SCHEMAS.nb), sb: new MemoryDatabase(SCHEMAS.sb), ...shared };
    this.#zone = new SimulatedZone(databases);
    for (const name of DATABASE_NAMES) this.#subscribe(name);
  }

  #subscribe(name: DatabaseName): void {
    // The cast is safe, because the listener does not depend on the schema.
    const database = this.#zone.databases[name] as unknown as MemoryDatabase<OvsSchema>;
    database.subscribe((changes: ChangeSet) => this.#scheduler?.handleChanges(name, changes, Date.now()));
  }

  async initialize(): Promise<void> {
    const options = { "ic-route-adv": "true", "ic-route-learn": "true" };
    const job = { "interconn-mode": "cron", "interconn-cron-interval": "300" };
    await this.#changeNb((txn) =>
      txn.insert("NB_Global", { name: this.name, options, external_ids: this.mode === "cron" ? job : {} }),
    );
    await this.installGateway();
  }

  get isSuspended(): boolean {
    return this.#scheduler?.isBlocked === true;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Stops the daemon, or disables the job. The zone keeps its rows. */
  stop(): void {
    this.#isStopped = true;
    this.#scheduler = null;
  }

  /** Lets the zone run again after `stop`. */
  start(): void {
    this.#isStopped = false;
  }

  backUp(): [name: string, backup: MemoryBackup][] {
    const { nb, sb } = this.#zone.databases;
    return [
      [`${this.name} NB`, new MemoryBackup("nb", nb)],
      [`${this.name} SB`, new MemoryBackup("sb", sb)],
    ];
  }

  /** Replaces the gateway by one with a new name and the same tunnel address. */
  async installGateway(): Promise<void> {
    const { view, databases } = this.#zone;
    // A restored SB can have an earlier gateway.
    const old = [...view.sb.Chassis].find((chassis) => isLocalChassis(view, chassis.name));
    const name = `gw${this.#number}-${this.#installations++}`;
    this.#gateway = name;
    if (old !== undefined) await commit(databases.sb, (txn) => txn.delete("Chassis", old._uuid));
    await commit(databases.sb, (txn) => {
      const encap = txn.insert("Encap", {
        type: "geneve",
        ip: `10.255.0.${this.#number}`,
        chassis_name: name,
      });
      txn.insert("Chassis", { name, encaps: [encap], other_config: { "is-interconn": "true" } });
    });
    await this.#changeNb((txn) => {
      for (const { _uuid } of view.nb.Gateway_Chassis)
        txn.update("Gateway_Chassis", _uuid, { chassis_name: name });
    });
  }

  /** Adds or removes a static route of a tenant's router. */
  setStaticRoute(tenant: string, ip_prefix: string, isPresent: boolean): Promise<void> {
    const { nb } = this.#zone.view;
    const router = findByName(nb.Logical_Router, tenant);
    const nexthop = `10.0.${this.#number}.9`;
    return this.#changeNb((txn) => {
      if (router === undefined) return;
      const old = nb.Logical_Router_Static_Route.follow(router.static_routes)
        .filter((route) => route.ip_prefix === ip_prefix && route.nexthop === nexthop)
        .map(({ _uuid }) => _uuid);
      if (!isPresent) txn.mutate("Logical_Router", router._uuid, "static_routes", "delete", old);
      else if (old.length === 0) {
        const route = txn.insert("Logical_Router_Static_Route", { ip_prefix, nexthop });
        txn.mutate("Logical_Router", router._uuid, "static_routes", "insert", [route]);
      }
    });
  }

  addLoadBalancer(tenant: string, vip: string): Promise<void> {
    const router = findByName(this.#zone.view.nb.Logical_Router, tenant);
    return this.#changeNb((txn) => {
      const loadBalancer = txn.insert("Load_Balancer", { vips: { [vip]: `10.0.${this.#number}.9` } });
      if (router !== undefined)
        txn.mutate("Logical_Router", router._uuid, "load_balancer", "insert", [loadBalancer]);
    });
  }

  setOption(key: string, value: string): Promise<void> {
    return this.#setGlobalKey("options", key, value);
  }

  /** Lets a suspended zone delete the switches that IC-NB lacks, as its warning suggests. */
  acceptIcNb(): Promise<void> {
    return this.#setGlobalKey("external_ids", "interconn-nb", "accept");
  }

  #setGlobalKey(column: "options" | "external_ids", key: string, value: string): Promise<void> {
    return this.#changeNb((txn) => {
      for (const { _uuid } of this.#zone.view.nb.NB_Global)
        txn.setKey("NB_Global", _uuid, column, key, value);
    });
  }

  listSwitches(): string[] {
    return Array.from(this.#zone.view.nb.Logical_Switch, ({ name }) => name).sort();
  }

  /** Lists the ports that have both tunnel keys. */
  listPorts(): TenantPort[] {
    const { nb } = this.#zone.view;
    return [...nb.Logical_Switch].flatMap(({ name: tenant, other_config, ports }) =>
      nb.Logical_Switch_Port.follow(ports).flatMap(({ name, type, options }) => {
        const keys = [other_config, options].map((map) => map.get("requested-tnl-key"));
        if (keys.includes(undefined)) return [];
        return [{ zone: this.name, tenant, name, isRemote: type === "remote", keys: keys.join(" ") }];
      }),
    );
  }

  /** Deletes a tenant's router and its port. The zone does not attach that tenant again. */
  leave(tenant: string): Promise<void> {
    this.#formerTenants.add(tenant);
    const { nb, nbIndexes } = this.#zone.view;
    return this.#changeNb((txn) => {
      const router = findByName(nb.Logical_Router, tenant);
      if (router !== undefined) txn.delete("Logical_Router", router._uuid);
      const ports = Array.from(
        nbIndexes.switchPortByName.find(this.#formatPortName(tenant)),
        ({ _uuid }) => _uuid,
      );
      for (const { _uuid } of nbIndexes.switchByTransitSwitch.find(tenant))
        txn.mutate("Logical_Switch", _uuid, "ports", "delete", ports);
    });
  }

  /** Runs the daemon until it is idle, or runs the job once. Returns the number of changes. */
  async run(isLeader: boolean, tenants: ReadonlySet<string>): Promise<number> {
    const scheduler =
      this.#scheduler === null || this.mode === "cron" ? this.#startScheduler() : this.#scheduler;
    scheduler.setLeader(isLeader);
    let count = 0;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const isChanged = await this.#runNorthd(tenants);
      const transactions = scheduler.planNext(Date.now());
      for (const transaction of transactions) {
        const result = await this.#zone.write(transaction.database, transaction.parts);
        if (result.status === "error") throw result.error;
        scheduler.handleOutcome(transaction, { status: "committed" }, Date.now());
        this.#assertUniqueKeys();
      }
      if (transactions.length === 0 && !isChanged) return count;
      count++;
    }
    throw new Error(`${this.name} does not converge`);
  }

  #startScheduler(): Scheduler {
    this.#scheduler = new Scheduler({
      sources: this.#zone.databases,
      reconcilers: CONTROLLER_RULES.reconcilers,
      mode: this.mode,
      getWallTime: () => Date.now(),
    });
    this.#scheduler.enqueueAll();
    this.#scheduler.setEnabled(true);
    return this.#scheduler;
  }

  /** With a duplicate key, ovn-northd can give one tenant's key to the switch of another tenant. */
  #assertUniqueKeys(): void {
    const keys = [...this.#zone.view.nb.Logical_Switch].flatMap(
      ({ other_config }) => other_config.get("requested-tnl-key") ?? [],
    );
    if (new Set(keys).size < keys.length)
      throw new Error(`two switches of ${this.name} request the same tunnel key: ${keys.join(", ")}`);
  }

  /** Attaches the tenants' routers and updates SB. Returns whether a port was added. */
  async #runNorthd(tenants: ReadonlySet<string>): Promise<boolean> {
    const { nbIndexes, sb } = this.#zone.view;
    const detached = [...tenants].filter(
      (name) =>
        !this.#formerTenants.has(name) &&
        nbIndexes.switchByTransitSwitch.has(name) &&
        !nbIndexes.switchPortByName.has(this.#formatPortName(name)),
    );
    for (const tenant of detached) await this.#attach(tenant);
    const writer = new BindingWriter(this.#zone);
    for (const { logical_port } of sb.Port_Binding) {
      const name = logical_port.replace(/^cr-/, "");
      if (!nbIndexes.switchPortByName.has(name) && !nbIndexes.routerPortByName.has(name))
        writer.remove(logical_port);
    }
    await writer.commit();
    await bindChangedTransitPorts(this.#zone, EMPTY_VIEW);
    return (await bindRemotePorts(this.#zone)) || detached.length > 0;
  }

  #attach(tenant: string): Promise<void> {
    const { nb, nbIndexes } = this.#zone.view;
    const [name, number] = [`${tenant}-lrp`, this.#number];
    return this.#changeNb((txn) => {
      if (findByName(nb.Logical_Router, tenant) === undefined) {
        const gateway = txn.insert("Gateway_Chassis", { name, chassis_name: this.#gateway, priority: 1 });
        const mac = `aa:aa:aa:aa:aa:0${number}`;
        const ports = [
          { name, mac, networks: [`${this.#transitAddress}/24`], gateway_chassis: [gateway] },
          { name: `${tenant}-vms`, mac, networks: [`10.0.${number}.1/24`] },
        ].map((port) => txn.insert("Logical_Router_Port", port));
        txn.insert("Logical_Router", { name: tenant, ports });
      }
      const port = txn.insert("Logical_Switch_Port", {
        name: this.#formatPortName(tenant),
        type: "router",
        addresses: ["router"],
        options: { "router-port": name },
      });
      for (const { _uuid } of nbIndexes.switchByTransitSwitch.find(tenant))
        txn.mutate("Logical_Switch", _uuid, "ports", "insert", [port]);
    });
  }

  /** Checks whether this zone sends a tenant's packets to the peer's gateway, with the keys that the peer expects. */
  hasTunnelTo(peer: DeploymentZone, tenant: string): boolean {
    const portName = peer.#formatPortName(tenant);
    const [own, expected] = [this, peer].map((zone) => {
      const { switchByTransitSwitch, switchPortByName } = zone.#zone.view.nbIndexes;
      const switchKey = switchByTransitSwitch.get(tenant)?.other_config.get("requested-tnl-key");
      const portKey = switchPortByName.get(portName)?.options.get("requested-tnl-key");
      return switchKey === undefined || portKey === undefined ? null : `${switchKey} ${portKey}`;
    });
    const { sb, sbIndexes } = this.#zone.view;
    const gateway = sb.Chassis.get(sbIndexes.portByName.get(portName)?.chassis);
    return own !== null && own === expected && gateway?.name === peer.#gateway;
  }

  /** Lists the prefixes that a tenant's router has learned through a peer. */
  listLearnedPrefixes(tenant: string, peer: DeploymentZone): string[] {
    const { nb } = this.#zone.view;
    return nb.Logical_Router_Static_Route.follow(findByName(nb.Logical_Router, tenant)?.static_routes ?? [])
      .filter(({ nexthop }) => nexthop === peer.#transitAddress)
      .map(({ ip_prefix }) => ip_prefix);
  }

  get #transitAddress(): string {
    return `169.254.100.${this.#number}`;
  }

  #formatPortName(tenant: string): string {
    return formatTenantPortName(tenant, this.name);
  }

  #changeNb(change: (txn: Transaction<Schemas["nb"]>) => void): Promise<void> {
    return commit(this.#zone.databases.nb, change);
  }
}
