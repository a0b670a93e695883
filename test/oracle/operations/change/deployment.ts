/** A lab that contains a platform's layout. It also simulates ovn-controller and the platform. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { connectRouter } from "#sandbox/layouts/commands";
import type { PlatformLayout, PlatformName, ZoneLayout, ZoneVariation } from "#sandbox/layouts/index";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import type { DatabaseId } from "#test/harness/databases/names";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { getSelectedRows, selectAll } from "#test/harness/databases/transact";
import type { ControllerImplementation, Lab } from "#test/harness/lab/lab";
import { startLab } from "#test/harness/lab/releases";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { FakeOvnController } from "./fake-ovn-controller.ts";
import { readKey, readSet } from "./wire-values.ts";

/** A second transit switch, which the platform does not manage. */
export const SPARE_SWITCH = "ts-spare";

export interface ZoneSetup extends ZoneVariation {
  readonly attached: boolean;
  /** Whether an attached router also has a port on `SPARE_SWITCH`. Two such zones have ECMP routes. */
  readonly spareLink: boolean;
  /** How the router reaches the other zones. */
  readonly routing: "learned" | "static" | "policy";
}

export interface DeployedZone extends ZoneLayout {
  /** The zone's name in the lab. It stays the same when the zone is renamed. */
  readonly id: string;
  /** The current `NB_Global.name`. */
  name: string;
  readonly setup: ZoneSetup;
  /** The learned prefixes that the platform has already handled. */
  followedPrefixes: ReadonlySet<string>;
}

/** The columns that change whenever the test waits for northd, even if no command has run. */
const VOLATILE_COLUMN = /^_version$|_cfg(_timestamp)?$/;

export class Deployment {
  readonly lab: Lab;
  readonly databases: DatabaseClients;
  readonly #ovnControllers: ReadonlyMap<string, FakeOvnController>;
  /** The controller that `build` and `restartControllers` start in each zone. */
  controller: ControllerImplementation = "ovn-ic-tools";
  layout: PlatformLayout = PLATFORM_LAYOUTS.incus;
  zones: readonly DeployedZone[] = [];

  private constructor(lab: Lab) {
    this.lab = lab;
    this.databases = new DatabaseClients(getSandboxRemotes(lab.sandbox));
    this.#ovnControllers = new Map(
      [...lab.sandbox.azs.keys()].map((id) => [id, new FakeOvnController(this.databases, id)]),
    );
  }

  /**
   * Starts the servers for three zones, and sets this process's environment variables to point to those
   * servers.
   */
  static async start(release: OvnRelease): Promise<Deployment> {
    const deployment = new Deployment(await startLab(release, ["az1", "az2", "az3"]));
    await Promise.all([...deployment.#ovnControllers.values()].map((controller) => controller.start()));
    vi.stubEnv("OVN_IC_CONFIG", deployment.getPath("zones.toml"));
    return deployment;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#ovnControllers.values()].map((controller) => controller.stop()));
    await this.databases.close();
    await this.lab.stop();
  }

  /** Returns the path of a temporary file. */
  getPath(name: string): string {
    return join(this.lab.sandbox.layout.icDir, name);
  }

  /** Replaces the contents of all databases with a layout that has one zone per setup. */
  async build(platform: PlatformName, setups: readonly ZoneSetup[]): Promise<void> {
    const { lab } = this;
    const layout = PLATFORM_LAYOUTS[platform];
    const zones = setups.map((setup, i): DeployedZone => {
      const id = `az${i + 1}`;
      return { ...layout.describeZone(id, i + 1, setup), id, name: id, setup, followedPrefixes: new Set() };
    });
    this.layout = layout;
    this.zones = zones;
    this.writeConfig();
    await lab.reset(zones.map(({ id }) => id));
    const attached = zones.filter(({ setup }) => setup.attached);
    await this.run("ic", [
      ...layout.icNbCommands,
      ...attached.flatMap(({ attachment }) => attachment.icNbCommands),
      `ts-add ${SPARE_SWITCH}`,
      `set Transit_Switch ${SPARE_SWITCH} other_config:subnet=169.254.200.0/24`,
    ]);
    for (const { id, sbCommands } of zones) await this.run(`${id}.sb`, sbCommands);
    await lab.startControllers(() => this.controller);
    await lab.settle();
    for (const zone of zones) {
      const attachment = zone.setup.attached
        ? [
            ...zone.attachment.nbCommands,
            ...this.#linkToSpareSwitch(zone),
            ...this.#routeManually(zone, attached),
          ]
        : [];
      await this.run(zone.id, [...zone.nbCommands, ...attachment]);
      if (zone.setup.attached) await this.#setNatGatewayPort(zone);
    }
    await lab.waitForNorthd();
    for (const zone of zones) await this.#bindVmAndNeighbor(zone);
    await this.settle();
  }

  /**
   * Runs ctl commands in one transaction. `database` is the command prefix that selects a database in
   * `Lab.run`.
   */
  run(database: string, commands: readonly string[]): Promise<void> {
    return this.lab.run(commands.map((command) => `${database} ${command}`));
  }

  /** Writes the config file, with the current zone names as labels. */
  writeConfig(): void {
    const describe = (section: string, id: string) =>
      `[${section}]\nnb = "${this.databases.remote(`${id}.nb`)}"\nsb = "${this.databases.remote(`${id}.sb`)}"\n`;
    const zones = this.zones.map(({ id, name }) => describe(`zones.${name}`, id));
    writeFileSync(this.getPath("zones.toml"), [describe("ic", "ic"), ...zones].join(""));
  }

  /** Restarts the controllers of all zones except `stopped`. */
  async restartControllers(stopped?: DeployedZone): Promise<void> {
    await this.lab.stopControllers();
    await this.lab.startControllers((id) => (id === stopped?.id ? null : this.controller));
  }

  /** Waits until northd, the controllers, ovn-controller and the platform have nothing left to write. */
  async settle(): Promise<void> {
    await this.lab.waitForNorthd();
    await Promise.all([...this.#ovnControllers.values()].map((controller) => controller.claimPorts()));
    await this.lab.settle();
    const changed = await Promise.all(this.zones.map((zone) => this.#followLearnedRoutes(zone)));
    if (changed.includes(true)) await this.lab.settle();
  }

  /**
   * Returns one line for each chassis, and one line for each row in the IC databases and in each zone's NB.
   */
  async listRows(): Promise<string[]> {
    const ids = ["ic", ...this.zones.map(({ id }) => id)];
    const databases = ids.flatMap((id): DatabaseId[] => [`${id}.nb`, `${id}.sb`]);
    const lines = databases.map(async (database) => {
      const isZoneSb = database.endsWith(".sb") && database !== "ic.sb";
      const tables = isZoneSb ? ["Chassis", "Encap"] : await this.databases.listTables(database);
      const results = await this.databases.transact(database, tables.map(selectAll));
      return tables.flatMap((table, i) =>
        getSelectedRows(results[i]).map((row) => {
          const columns = Object.entries(row).filter(([column]) => !VOLATILE_COLUMN.test(column));
          return `${database} ${table} ${JSON.stringify(columns.sort(([left], [right]) => (left < right ? -1 : 1)))}`;
        }),
      );
    });
    return (await Promise.all(lines)).flat();
  }

  #linkToSpareSwitch(zone: DeployedZone): string[] {
    if (!zone.setup.spareLink) return [];
    const n = this.zones.indexOf(zone) + 1;
    const link = {
      routerPort: `lrp-spare-${zone.id}`,
      switchPort: `lsp-spare-${zone.id}`,
      mac: `02:00:00:bb:00:0${n}`,
      networks: [`169.254.200.${n}/24`],
    };
    return [
      ...connectRouter(zone.router, SPARE_SWITCH, link),
      `lrp-set-gateway-chassis ${link.routerPort} ${zone.gateways[0]} 1`,
    ];
  }

  /** Returns the commands that replace learned routes with static routes or reroute policies. */
  #routeManually({ id, router, setup }: DeployedZone, attached: readonly DeployedZone[]): string[] {
    if (setup.routing === "learned") return [];
    const commands = attached.flatMap((other) =>
      other.subnets.flatMap((prefix, family) => {
        if (other.id === id) return [];
        const [nexthop] = other.attachment.networks[family]?.split("/") ?? [];
        // A router evaluates policies only for packets that have a route, and there is no IPv6 default route.
        return setup.routing === "policy" && family === 0
          ? [`lr-policy-add ${router} 29400 'ip4.dst == ${prefix}' reroute ${nexthop}`]
          : [
              `lr-route-add ${router} ${prefix} ${nexthop}`,
              ...(this.layout.followLearnedRoute?.(prefix, "added") ?? []),
            ];
      }),
    );
    return ["remove NB_Global . options ic-route-learn", ...commands];
  }

  /**
   * Sets `gateway_port` on off-link NAT rules, so that they keep working on a router with two gateway ports.
   * In a real deployment, the operator would have had to do the same.
   */
  async #setNatGatewayPort({ id, setup, uplink }: DeployedZone): Promise<void> {
    if (!setup.offLinkSnat || setup.pinnedRouter || uplink.neighbor === null) return;
    const port = `{${id} Logical_Router_Port name=${uplink.neighbor.routerPort}}`;
    const types = uplink.floatingIp === null ? ["snat"] : ["snat", "dnat_and_snat"];
    await this.run(
      id,
      types.map((type) => `set NAT {${id} NAT type=${type}} gateway_port=${port}`),
    );
  }

  async #bindVmAndNeighbor({ id, vm, uplink: { name, neighbor, mac } }: DeployedZone): Promise<void> {
    const commands = [`lsp-bind ${vm.name} ${vm.chassis}`];
    // An uplink without a physical neighbor is a port of the VM's own node.
    if (neighbor === null) commands.push(`lsp-bind ${name} ${vm.chassis}`);
    else {
      const { routerPort, address } = neighbor;
      const ports = await this.databases.select(`${id}.sb`, "Port_Binding");
      const [datapath] = readSet(ports.find((port) => port.logical_port === routerPort)?.datapath);
      commands.push(
        `create MAC_Binding logical_port=${routerPort} ip=${address} mac="${mac}" datapath=${datapath}`,
      );
    }
    await this.run(`${id}.sb`, commands);
  }

  /** Simulates the platform's reaction to learned routes. Returns whether anything changed. */
  async #followLearnedRoutes(zone: DeployedZone): Promise<boolean> {
    const follow = this.layout.followLearnedRoute;
    if (follow === undefined) return false;
    const routes = await this.databases.select(`${zone.id}.nb`, "Logical_Router_Static_Route");
    const learned = routes.filter((route) => readKey(route.external_ids, "ic-learned-route") !== undefined);
    const [before, now] = [zone.followedPrefixes, new Set(learned.map((route) => String(route.ip_prefix)))];
    const commands = [
      ...[...before].flatMap((prefix) => (now.has(prefix) ? [] : follow(prefix, "removed"))),
      ...[...now].flatMap((prefix) => (before.has(prefix) ? [] : follow(prefix, "added"))),
    ];
    zone.followedPrefixes = now;
    await this.run(zone.id, commands);
    return commands.length > 0;
  }
}
