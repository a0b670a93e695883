/**
 * A chassis that needs no privileges: ovn-controller, and ovs-vswitchd on dummy devices. The caller injects
 * frames into the ports and collects the frames that the ports transmit.
 *
 *     underlay -- br-phys (tunnel address) -- br-int -- VM ports
 *                           uplink -- br-ex --+
 */
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync, readSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { JsonValue } from "ovsdb-client-ts";
import { Connection } from "#client/src/jsonrpc/connection";
import { DEFAULT_OVN_ROOT } from "#client/test/fixtures/ovn-files";
import { groupByKeys } from "#core/util/group-by";
import type { SandboxZone } from "#sandbox/index";
import type { OvnInstallation } from "#sandbox/installation";
import { joinCtlCommands } from "../command-line.ts";
import { locateProgram } from "../programs/ovn-releases.ts";
import { ChildDaemon, runOrThrow } from "../programs/process.ts";
import { WAIT_TIMEOUT_MS, waitUntil } from "../wait.ts";

/** The port that carries tunnel traffic. */
export const UNDERLAY_PORT = "underlay";
/**
 * The port that connects to the physical network named `uplink`. A localnet port can refer to this network in
 * `options:network_name`.
 */
export const UPLINK_PORT = "uplink";

/** The maximum number of requests that an OVS daemon reads from one control connection per main loop iteration. */
const REQUESTS_PER_ITERATION = 10;
/** The number of frames that are queued on a port at once. A dummy port drops frames beyond 100. */
const MAX_QUEUED_FRAMES = 64;
const PCAP_FILE_HEADER_BYTES = 24;
const PCAP_RECORD_HEADER_BYTES = 16;

/** Keys in the `external_ids` of Open_vSwitch, such as `ovn-encap-type`. See ovn-controller(8). */
export type ChassisSettings = Readonly<Record<string, string>>;

export interface TransmittedFrame {
  readonly port: string;
  readonly frame: Buffer;
}

export class DummyChassis {
  readonly name: string;
  readonly zone: SandboxZone;
  /** The tunnel endpoint address. */
  readonly address: string;
  /** The MAC of the tunnel endpoint. */
  readonly mac: string;
  readonly #directory: string;
  readonly #daemons = new Map<string, ChildDaemon>();
  #switchCommand: readonly string[] = [];
  #isControllerKilled = false;
  #controllerCommand: readonly string[] = [];
  readonly #connections = new Map<string, Connection>();
  /** The capture file of each port, and the position of the first unread frame. */
  readonly #captures = new Map<string, { readonly file: number; position: number }>();
  #vmPorts: readonly string[] = [];
  #settings: ChassisSettings = {};
  /** Receives each tunnel frame first. If it returns true, the frame is hidden from the oracle. */
  interceptUnderlayFrame: (frame: Buffer) => boolean = () => false;
  /** The tunnel frames that `pollUnderlay` has read for the oracle. */
  #underlayBacklog: Buffer[] = [];

  /** @param index a number from 1 to 99 that is unique among all chassis */
  constructor(name: string, zone: SandboxZone, index: number) {
    this.name = name;
    this.zone = zone;
    this.address = `10.255.0.${index}`;
    this.mac = `02:ff:00:00:00:${String(index).padStart(2, "0")}`;
    this.#directory = join(zone.dir, name);
  }

  /** Starts the daemons. ovs-vswitchd and ovn-controller come from `installation`. */
  async start(installation: OvnInstallation): Promise<void> {
    mkdirSync(this.#directory);
    await this.#startDatabase(installation, "create");
    await this.#vsctl(
      "--no-wait init",
      "set Open_vSwitch . other_config:n-handler-threads=1 other_config:n-revalidator-threads=1",
      ...this.#replaceSettingsCommands({}),
      ...["br-phys", "br-ex", "br-int"].flatMap((name) => [
        `add-br ${name}`,
        `set Bridge ${name} datapath_type=dummy`,
      ]),
      "set Bridge br-int fail_mode=secure",
      // MAC learning is disabled on the uplink, so that the outcome of a flow does not depend on earlier flows.
      "set Bridge br-ex flood_vlans=0",
      `set Bridge br-phys other_config:hwaddr=${this.mac}`,
      ...this.#addPortCommands("br-phys", UNDERLAY_PORT),
      ...this.#addPortCommands("br-ex", UPLINK_PORT),
    );
    await this.#startSwitchAndController(installation);
  }

  /** Restarts the chassis with the programs and the schema of `installation`. The chassis loses its flows. */
  async upgrade(installation: OvnInstallation): Promise<void> {
    await this.stop();
    await this.#startDatabase(installation, "convert");
    await this.#startSwitchAndController(installation);
  }

  async #startDatabase({ root }: OvnInstallation, action: "create" | "convert"): Promise<void> {
    const [file, socket] = [this.#path("conf.db"), this.#path("db.sock")];
    await runOrThrow([
      "ovsdb-tool",
      action,
      file,
      `${root ?? DEFAULT_OVN_ROOT}/usr/share/openvswitch/vswitch.ovsschema`,
    ]);
    await this.#startDaemon("ovsdb-server", ["ovsdb-server", `--remote=punix:${socket}`, file], socket);
  }

  async #startSwitchAndController(installation: OvnInstallation): Promise<void> {
    const socket = this.#path("db.sock");
    const dummyOptions = ["--enable-dummy=system", "--disable-system", "--disable-system-route"];
    const vswitchd = locateProgram(installation, "usr/lib/openvswitch-switch", "ovs-vswitchd");
    this.#switchCommand = [...vswitchd, ...dummyOptions, "--pidfile", `unix:${socket}`];
    await this.startSwitch();
    this.#controllerCommand = [...locateProgram(installation, "usr/bin", "ovn-controller"), `unix:${socket}`];
    await this.startController();
  }

  /** The environment in which programs find the daemons of this chassis. */
  get env(): NodeJS.ProcessEnv {
    return { ...process.env, OVS_RUNDIR: this.#directory, OVN_RUNDIR: this.#directory };
  }

  /** Starts ovs-vswitchd, which must not be running. */
  async startSwitch(): Promise<void> {
    await this.#startDaemon("ovs-vswitchd", this.#switchCommand);
    await this.waitForSwitch();
    await this.#appctl("netdev-dummy/ip4addr", "br-phys", `${this.address}/24`);
    await this.#appctl("ovs/route/add", `${this.address}/24`, "br-phys");
  }

  /** Kills ovs-vswitchd, which loses its flows and its neighbors. */
  async killSwitch(): Promise<void> {
    await this.#daemons.get("ovs-vswitchd")?.kill();
  }

  /** Sends a signal, such as SIGSTOP, to ovs-vswitchd. */
  signalSwitch(signal: NodeJS.Signals): void {
    this.#daemons.get("ovs-vswitchd")?.signal(signal);
  }

  /** Starts ovn-controller, which must not be running. */
  startController(): Promise<void> {
    this.#isControllerKilled = false;
    return this.#startDaemon("ovn-controller", this.#controllerCommand);
  }

  /** Kills ovn-controller. The chassis stays registered, and keeps its flows and BFD sessions. */
  async killController(): Promise<void> {
    this.#isControllerKilled = true;
    await this.#daemons.get("ovn-controller")?.kill();
  }

  /** Whether the test has killed ovn-controller and has not restarted it. */
  get isControllerKilled(): boolean {
    return this.#isControllerKilled;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#daemons.values()].map((daemon) => daemon.kill()));
    for (const { file } of this.#captures.values()) closeSync(file);
    this.#captures.clear();
  }

  /** Replaces the VM ports, and the settings that differ from the defaults. */
  async configure(settings: ChassisSettings, vmPorts: readonly string[]): Promise<void> {
    const removed = this.#vmPorts.filter((port) => !vmPorts.includes(port));
    const added = vmPorts.filter((port) => !this.#vmPorts.includes(port));
    await this.#vsctl(
      ...this.#replaceSettingsCommands(settings),
      ...removed.map((port) => `del-port ${port}`),
      ...added.flatMap((port) => [
        ...this.#addPortCommands("br-int", port),
        `set Interface ${port} external_ids:iface-id=${port}`,
      ]),
    );
    this.#vmPorts = vmPorts;
  }

  /** Sets a key of `external_ids` that configures ovn-controller, such as `ovn-is-interconn`. */
  async setExternalId(key: string, value: string): Promise<void> {
    await this.#vsctl(`set Open_vSwitch . external_ids:${key}='"${value}"'`);
  }

  /** Waits until ovs-vswitchd has applied the contents of its database. */
  async waitForSwitch(): Promise<void> {
    const table = { table: "Open_vSwitch", where: [] };
    const transact = (operation: JsonValue) =>
      this.#request("ovsdb-server", "transact", ["Open_vSwitch", operation]);
    await transact({ op: "mutate", ...table, mutations: [["next_cfg", "+=", 1]] });
    await waitUntil(async () => {
      const reply = await transact({ op: "select", ...table, columns: ["cur_cfg", "next_cfg"] });
      return new Set(JSON.stringify(reply).match(/\d+/g)).size === 1;
    }, `ovs-vswitchd on ${this.name} is configured`);
  }

  /** Makes ovn-controller recompute all flows, so that they do not depend on the order of earlier changes. */
  async recompute(): Promise<void> {
    await this.#request("ovn-controller", "inc-engine/recompute", []);
  }

  /** Returns the OpenFlow flows of br-int, without statistics. */
  async dumpFlows(): Promise<ReadonlySet<string>> {
    const flows = await this.#appctl("bridge/dump-flows", "br-int");
    return new Set(flows.replace(/duration=\w+, n_packets=\d+, n_bytes=\d+, /g, "").split("\n"));
  }

  /** Removes the cached datapath flows, so that the next packet follows the current OpenFlow flows. */
  async purgeDatapathFlows(): Promise<void> {
    await this.#appctl("revalidator/purge");
  }

  /** Sets the MACs of the other tunnel endpoints. */
  async setNeighbors(peers: readonly Pick<DummyChassis, "address" | "mac">[]): Promise<void> {
    await Promise.all(
      peers.map(({ address, mac }) => this.#appctl("tnl/neigh/set", "br-phys", address, mac)),
    );
  }

  /** Checks whether all BFD sessions are up at both ends. The result is true if there are none. */
  async areBfdSessionsUp(): Promise<boolean> {
    return !/Session State: (?!up)/.test(await this.#appctl("bfd/show"));
  }

  /** Returns the tunnel frames that the chassis has transmitted of its own accord, such as BFD packets. */
  takeUnderlayFrames(): Buffer[] {
    return this.#readCapture(UNDERLAY_PORT);
  }

  /** Passes the new tunnel frames to `interceptUnderlayFrame`. */
  pollUnderlay(): void {
    this.#underlayBacklog = this.#readCapture(UNDERLAY_PORT);
  }

  /** Discards cached flows, tracked connections and learned MACs. */
  async resetDatapath(): Promise<void> {
    await Promise.all([this.#appctl("dpctl/flush-conntrack"), this.#appctl("fdb/flush")]);
    await this.#runMainLoop();
    await this.#appctl("revalidator/purge");
    this.#readCaptures();
  }

  /** Injects frames into a port. The frames that the chassis transmits remain unread. */
  async inject(port: string, ...frames: Buffer[]): Promise<void> {
    await this.#appctl("netdev-dummy/receive", port, ...frames.map((frame) => frame.toString("hex")));
  }

  /**
   * Injects frames into their ports, and returns the frames that the chassis transmits. ovs-vswitchd forwards one
   * frame of each port in each iteration of its main loop, so the result is complete even on a slow machine.
   */
  async receive(frames: readonly TransmittedFrame[]): Promise<TransmittedFrame[]> {
    const queues = [...groupByKeys(frames, ({ port }) => [port])];
    const longest = Math.max(...queues.map(([, queue]) => queue.length));
    for (let start = 0; start < longest; start += MAX_QUEUED_FRAMES) {
      const injectNext = () =>
        queues
          .filter(([, queue]) => queue.length > start)
          .map(([port, queue]) =>
            this.inject(port, ...queue.slice(start, start + MAX_QUEUED_FRAMES).map(({ frame }) => frame)),
          );
      await this.#runMainLoop(Math.min(longest - start, MAX_QUEUED_FRAMES), injectNext);
    }
    return this.#readCaptures();
  }

  /**
   * Waits for the next iterations of the daemon's main loop. To do so, the method sends more requests than the
   * daemon can answer before them.
   *
   * @param sendFirst sends the requests that must precede these iterations
   */
  async #runMainLoop(iterations = 1, sendFirst: () => Promise<unknown>[] = () => []): Promise<void> {
    const requests = this.#getConnection("ovs-vswitchd").sendBatch(() => [
      ...sendFirst(),
      ...Array.from({ length: iterations * REQUESTS_PER_ITERATION }, () => this.#appctl("version")),
    ]);
    await Promise.all(requests);
  }

  #readCaptures(): TransmittedFrame[] {
    return [UNDERLAY_PORT, UPLINK_PORT, ...this.#vmPorts].flatMap((port) =>
      this.#readCapture(port).map((frame) => ({ port, frame })),
    );
  }

  #readCapture(port: string): Buffer[] {
    const capture = this.#captures.get(port) ?? {
      file: openSync(this.#path(`${port}.pcap`), "r"),
      position: PCAP_FILE_HEADER_BYTES,
    };
    this.#captures.set(port, capture);
    let unread = Buffer.alloc(Math.max(0, fstatSync(capture.file).size - capture.position));
    readSync(capture.file, unread, 0, unread.length, capture.position);
    const frames: Buffer[] = [];
    while (unread.length >= PCAP_RECORD_HEADER_BYTES) {
      const end = PCAP_RECORD_HEADER_BYTES + unread.readUInt32LE(8);
      if (end > unread.length) break;
      frames.push(unread.subarray(PCAP_RECORD_HEADER_BYTES, end));
      unread = unread.subarray(end);
      capture.position += end;
    }
    if (port !== UNDERLAY_PORT) return frames;
    return [
      ...this.#underlayBacklog.splice(0),
      ...frames.filter((frame) => !this.interceptUnderlayFrame(frame)),
    ];
  }

  #replaceSettingsCommands(overrides: ChassisSettings): string[] {
    const previous = Object.keys(this.#settings);
    this.#settings = {
      "system-id": this.name,
      "ovn-remote": this.zone.sb,
      "ovn-encap-type": "geneve",
      "ovn-encap-ip": this.address,
      "ovn-bridge-datapath-type": "dummy",
      "ovn-bridge-mappings": `${UPLINK_PORT}:br-ex`,
      "ovn-is-interconn": "true",
      "ovn-monitor-all": "true",
      ...overrides,
    };
    return [
      ...previous.map((key) => `remove Open_vSwitch . external_ids ${key}`),
      ...Object.entries(this.#settings).map(
        ([key, value]) => `set Open_vSwitch . external_ids:${key}='"${value}"'`,
      ),
    ];
  }

  #addPortCommands(bridge: string, port: string): string[] {
    return [
      `add-port ${bridge} ${port}`,
      `set Interface ${port} type=dummy options:tx_pcap=${this.#path(`${port}.pcap`)}`,
    ];
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }

  async #vsctl(...commands: string[]): Promise<void> {
    await runOrThrow(["ovs-vsctl", `--db=unix:${this.#path("db.sock")}`, ...joinCtlCommands(...commands)]);
  }

  async #appctl(command: string, ...args: string[]): Promise<string> {
    return String(await this.#request("ovs-vswitchd", command, args));
  }

  #request(daemon: string, method: string, params: JsonValue[]): Promise<unknown> {
    return this.#getConnection(daemon).request(method, params, { timeout: WAIT_TIMEOUT_MS });
  }

  #getConnection(daemon: string): Connection {
    const connection = this.#connections.get(daemon);
    if (connection === undefined) throw new Error(`${daemon} on ${this.name} is not running`);
    return connection;
  }

  /** Starts a daemon and connects to `socket`, which defaults to the daemon's control socket. */
  async #startDaemon(name: string, command: readonly string[], socket?: string): Promise<void> {
    const { env } = this;
    const log = this.#path(`${name}.log`);
    const daemon = new ChildDaemon([...command, "-vconsole:warn", "-vsyslog:off"], log, { env });
    this.#daemons.set(name, daemon);
    const path = socket ?? this.#path(`${name}.${daemon.pid}.ctl`);
    const tryConnect = () =>
      new Promise<boolean>((resolve, reject) => {
        if (!daemon.running) return reject(new Error(`${name} exited: ${readFileSync(log, "utf8")}`));
        const stream = connect({ path }, () => {
          const closed = () => this.#connections.delete(name);
          this.#connections.set(name, new Connection(stream, { closed }, { remote: path }));
          resolve(true);
        }).once("error", () => resolve(false));
      });
    await waitUntil(tryConnect, `${name} on ${this.name} accepts connections`);
  }
}
