/**
 * A chassis: a network namespace with its own Open_vSwitch database, ovs-vswitchd and ovn-controller.
 *
 *     eth0 -- br-phys (tunnel address) -- br-int -- VMs
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_OVN_ROOT } from "#client/test/fixtures/ovn-files";
import type { SandboxZone } from "#sandbox/index";
import type { OvnInstallation } from "#sandbox/installation";
import { joinCtlCommands } from "../harness/command-line.ts";
import { locateProgram } from "../harness/programs/ovn-releases.ts";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { Namespace } from "./namespaces.ts";

export interface ChassisOptions {
  readonly name: string;
  readonly directory: string;
  readonly zone: Pick<SandboxZone, "sb">;
  /** The namespace whose bridge connects all hosts. */
  readonly underlay: Namespace;
  readonly bridge: string;
  /** The tunnel endpoint address. */
  readonly address: string;
  /** Whether the chassis is an interconnection gateway. */
  readonly gateway: boolean;
  /** The installation that provides ovs-vswitchd and ovn-controller. */
  readonly installation: OvnInstallation;
  /** `netdev` is the userspace datapath. `system` is the kernel's, and needs `scripts/test/run-in-guest.sh`. */
  readonly datapath: "netdev" | "system";
}

const VSWITCHD = "ovs-vswitchd";

export class Chassis {
  readonly name: string;
  readonly namespace: Namespace;
  readonly #options: ChassisOptions;
  readonly #daemons: ChildDaemon[] = [];
  #vmCount = 0;

  private constructor(options: ChassisOptions, namespace: Namespace) {
    this.name = options.name;
    this.namespace = namespace;
    this.#options = options;
  }

  /**
   * Starts a chassis. The chassis is passed to the `made` callback before any step that can fail, so that the
   * caller can always clean up.
   */
  static async start(options: ChassisOptions, made: (chassis: Chassis) => void): Promise<Chassis> {
    const chassis = await Chassis.create(options, made);
    chassis.startController();
    return chassis;
  }

  /** Like `start`, but starts only Open vSwitch. */
  static async create(options: ChassisOptions, made: (chassis: Chassis) => void): Promise<Chassis> {
    const chassis = new Chassis(options, await Namespace.make());
    made(chassis);
    mkdirSync(chassis.#directory);
    await chassis.#startDatabase();
    await chassis.#startSwitch();
    await chassis.#connect();
    return chassis;
  }

  /** Starts ovn-controller. The zone must be running. */
  startController(variables: NodeJS.ProcessEnv = {}): void {
    const controller = locateProgram(this.#options.installation, "usr/bin", "ovn-controller");
    this.#daemon("ovn-controller", [...controller, `unix:${this.#socket}`, "--pidfile"], variables);
  }

  /**
   * Removes the chassis from its zone gracefully, as an operator would for maintenance. If the zone has
   * another gateway, traffic moves to that gateway.
   */
  async leave(): Promise<void> {
    await runOrThrow(["ovn-appctl", "-t", "ovn-controller", "exit"], this.env);
  }

  /** The environment in which the Open vSwitch and OVN programs find the daemons of this chassis. */
  get env(): NodeJS.ProcessEnv {
    return { ...process.env, OVS_RUNDIR: this.#directory, OVN_RUNDIR: this.#directory };
  }

  /** Adds a VM: a namespace attached to br-int. */
  async addVm(port: string, mac: string, address: string, gateway: string): Promise<Namespace> {
    const machine = await Namespace.make();
    const tap = `vm${this.#vmCount++}`;
    await this.namespace.connect(tap, machine, "eth0");
    await machine.ip(
      `link set eth0 address ${mac} mtu 1400`,
      `addr add ${address}/24 dev eth0`,
      `route add default via ${gateway}`,
    );
    await this.vsctl(
      "add-port",
      "br-int",
      tap,
      "--",
      "set",
      "Interface",
      tap,
      `external_ids:iface-id=${port}`,
    );
    return machine;
  }

  /**
   * Makes ovn-controller recompute all flows. Without a recompute, OVN 23.03 keeps using a port's old tunnel
   * key.
   */
  async recompute(): Promise<void> {
    await runOrThrow(["ovn-appctl", "-t", "ovn-controller", "inc-engine/recompute"], this.env);
  }

  vsctl(...args: string[]): Promise<string> {
    return runOrThrow(["ovs-vsctl", `--db=unix:${this.#socket}`, "--timeout=30", ...args]);
  }

  /** Returns the state and the negotiated intervals of each BFD session, as `bfd/show` prints them. */
  showBfd(): Promise<string> {
    return runOrThrow(["ovs-appctl", "bfd/show"], this.env);
  }

  /** Runs `ovs-ofctl` against a bridge of the chassis. */
  ofctl(...args: string[]): Promise<string> {
    return runOrThrow(["ovs-ofctl", ...args], { ...process.env, OVS_RUNDIR: this.#directory });
  }

  /** Sends a signal to all daemons of the chassis. Sending SIGSTOP simulates a power failure. */
  signal(signal: NodeJS.Signals): void {
    for (const daemon of this.#daemons) daemon.signal(signal);
  }

  /** Kills ovn-controller, which is the last daemon to start. Open vSwitch keeps running. */
  async killController(): Promise<void> {
    await this.#daemons.at(-1)?.kill();
  }

  /** Kills all daemons, as in a power failure. */
  async kill(): Promise<void> {
    await Promise.all(this.#daemons.map((daemon) => daemon.kill()));
    await this.namespace.remove();
  }

  get #directory(): string {
    return join(this.#options.directory, this.name);
  }

  get #socket(): string {
    return join(this.#directory, "db.sock");
  }

  #daemon(name: string, command: readonly string[], variables: NodeJS.ProcessEnv = {}): void {
    const log = join(this.#directory, `${name}.log`);
    const env = { ...this.env, ...variables };
    this.#daemons.push(
      new ChildDaemon(this.namespace.inside([...command, "-vconsole:warn", "-vsyslog:off"]), log, { env }),
    );
  }

  async #startDatabase(): Promise<void> {
    const file = join(this.#directory, "conf.db");
    const schema = `${this.#options.installation.root ?? DEFAULT_OVN_ROOT}/usr/share/openvswitch/vswitch.ovsschema`;
    await runOrThrow(["ovsdb-tool", "create", file, schema]);
    const control = `--unixctl=${join(this.#directory, "ovsdb-server.ctl")}`;
    this.#daemon("ovsdb-server", ["ovsdb-server", `--remote=punix:${this.#socket}`, control, file]);
    const { name, zone, address, gateway, datapath } = this.#options;
    const ids = {
      "system-id": name,
      "ovn-remote": zone.sb,
      "ovn-encap-type": "geneve",
      "ovn-encap-ip": address,
      "ovn-bridge-datapath-type": datapath,
      "ovn-is-interconn": String(gateway),
    };
    const settings = Object.entries(ids).map(([key, value]) => `external_ids:${key}="${value}"`);
    await this.vsctl("--retry", "--no-wait", "init", "--", "set", "Open_vSwitch", ".", ...settings);
  }

  async #startSwitch(): Promise<void> {
    const program = locateProgram(this.#options.installation, "usr/lib/openvswitch-switch", VSWITCHD);
    this.#daemon(VSWITCHD, [...program, `unix:${this.#socket}`, "--pidfile"]);
  }

  async #connect(): Promise<void> {
    const { underlay, bridge, name, address, datapath } = this.#options;
    await underlay.connect(name, this.namespace, "eth0");
    await underlay.ip(`link set ${name} master ${bridge}`);
    await this.vsctl(
      ...joinCtlCommands(
        "add-br br-phys",
        `set Bridge br-phys datapath_type=${datapath} fail_mode=standalone`,
        "add-port br-phys eth0",
        "add-br br-int",
        `set Bridge br-int datapath_type=${datapath} fail_mode=secure`,
      ),
    );
    // Assign the tunnel address to br-phys. If the address were on eth0, OVS would have no route for the
    // tunnels.
    await this.namespace.ip(`addr add ${address}/24 dev br-phys`, "link set br-phys up");
  }
}
