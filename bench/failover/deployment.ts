/**
 * A deployment of two zones that forward real packets. The deployment is reused for all benchmark runs with
 * the same controller. Gateway gw1a fails over to gw1b.
 *
 *     vm1 -- hv1 == gw1a, gw1b ==(ts1)== gw2 -- vm2
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Sandbox, SandboxProcess } from "#sandbox/index";
import type { Chassis } from "#test/e2e/chassis";
import type { Vm } from "#test/e2e/icctl/redundant-gateways";
import type { CleanUp, DataplaneZones } from "#test/e2e/zones";
import { addTopology, startDataplaneZones, waitForFlows, waitForTunnelKeys } from "#test/e2e/zones";
import { joinCtlCommands } from "#test/harness/command-line";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { getSelectedRows } from "#test/harness/databases/transact";
import { ChildDaemon } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import { Traffic } from "./traffic.ts";

export const ZONES = ["az1", "az2"] as const;
type ZoneName = (typeof ZONES)[number];

/** How long to wait for each precondition of a run to be met. */
const PRECONDITION_TIMEOUT_MS = 20_000;
/**
 * With a 100 ms interval and a multiplier of 3, BFD needs at least 200 ms to detect a failure. A shorter
 * outage means that the traffic was not flowing through gw1a.
 */
const MIN_DETECTION_MS = 180;
/** The port binding in each zone's SB that shows which gateway of az1 is active. */
const GATEWAY_PORT = { az1: "cr-lr1-ts1", az2: "ts1-az1" };
/** Controllers connect to these servers over TCP, because ovsdb-server does not probe unix sockets. */
const TCP_SERVERS = ["az1/sb", "az2/sb", "ic-sb"];

export class Deployment {
  readonly sandbox: Sandbox;
  readonly databases: DatabaseClients;
  readonly #chassis: ReadonlyMap<string, Chassis>;
  readonly #command: readonly string[];
  readonly #tcpPorts = new Map<string, string>();
  readonly #vms: Vm[] = [];
  #controllers: ChildDaemon[] = [];
  #traffic: Traffic | undefined;
  #flapCountBeforeFault = "";

  private constructor({ sandbox, chassis }: DataplaneZones, command: readonly string[]) {
    this.sandbox = sandbox;
    this.databases = new DatabaseClients(getSandboxRemotes(sandbox));
    this.#chassis = chassis;
    this.#command = command;
  }

  /**
   * Starts both zones, and runs the controllers once so that the zones are interconnected.
   *
   * @param command starts the controller under test
   * @param schemas the directory of the database schemas
   */
  static async start(command: readonly string[], schemas: string, cleanUp: CleanUp): Promise<Deployment> {
    const places = [
      ["hv1", "az1", false],
      ["gw1a", "az1", true],
      ["gw1b", "az1", true],
      ["gw2", "az2", true],
    ] as const;
    const zones = await startDataplaneZones(places, cleanUp, { schemas });
    const deployment = new Deployment(zones, command);
    cleanUp(() => deployment.databases.close());
    cleanUp(() => deployment.endRun());
    await deployment.#configure(cleanUp);
    for (const zone of ZONES) await deployment.startController(zone, "active");
    await waitForTunnelKeys(zones.sandbox);
    await waitForFlows(zones.sandbox, zones.chassis.values());
    await deployment.endRun();
    return deployment;
  }

  async #configure(cleanUp: CleanUp): Promise<void> {
    for (const name of TCP_SERVERS) await this.#listenOnTcp(name);
    await this.sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await this.nbctl(
      "az1",
      "set NB_Global . options:bfd-min-rx=100 options:bfd-min-tx=100 options:bfd-mult=3",
    );
    await Promise.all([
      addTopology(this.sandbox, 1, ["gw1a", "gw1b"]),
      addTopology(this.sandbox, 2, ["gw2"]),
    ]);
    for (const [index, host] of ["hv1", "gw2"].entries()) {
      const n = index + 1;
      const address = `10.0.${n}.10`;
      const mac = `aa:aa:aa:aa:0${n}:10`;
      const namespace = await this.#host(host).addVm(`vm${n}`, mac, address, `10.0.${n}.1`);
      cleanUp(() => namespace.remove());
      this.#vms.push({ namespace, address });
    }
  }

  /**
   * Starts new controllers, so that no backoff or dampening carries over from the previous run. Then resumes
   * gateway gw1a and starts the traffic. When the traffic returns to gw1a, this confirms that the controllers
   * propagate gateway changes.
   * @returns the active controller of az1
   */
  async beginRun(): Promise<ChildDaemon> {
    for (const { name, up } of this.sandbox.processes.values()) if (!up) await this.restart(name);
    const controller = await this.startController("az1", "active");
    await this.startController("az2", "active");
    await this.waitForGateway("az2", "gw1b");
    this.#host("gw1a").signal("SIGCONT");
    await waitUntil(() => this.#isBfdUp(), "BFD is up at 100 ms", PRECONDITION_TIMEOUT_MS);
    const [vm1, vm2] = this.#vms;
    if (vm1 !== undefined && vm2 !== undefined) this.#traffic = new Traffic(vm1, vm2);
    await this.waitForSteadyTraffic();
    return controller;
  }

  /** Stops the traffic and the controllers. Gateway gw1a stays down until the next run. */
  async endRun(): Promise<void> {
    this.#traffic?.stop();
    this.#traffic = undefined;
    this.#host("gw1a").signal("SIGSTOP");
    await Promise.all(this.#controllers.map((controller) => controller.kill()));
    this.#controllers = [];
  }

  /** Starts a controller, and waits until it reports `status`. */
  async startController(zone: ZoneName, status: "active" | "standby"): Promise<ChildDaemon> {
    const base = join(this.sandbox.dir, `controller-${this.#controllers.length}`);
    const tcp = (server: string) => `tcp:127.0.0.1:${this.#tcpPorts.get(server)}`;
    const options = [
      `--ovnnb-db=${this.databases.remote(`${zone}.nb`)}`,
      `--ovnsb-db=${tcp(`${zone}/sb`)}`,
      `--ic-nb-db=${this.sandbox.icNb}`,
      `--ic-sb-db=${tcp("ic-sb")}`,
      `--unixctl=${base}.ctl`,
      "-vsyslog:off",
    ];
    const controller = new ChildDaemon([...this.#command, ...options], `${base}.log`);
    this.#controllers.push(controller);
    const hasStatus = async () => {
      if (!controller.running)
        throw new Error(`the controller exited:\n${readFileSync(`${base}.log`, "utf8")}`);
      const output = await this.sandbox.run("ovn-appctl", ["-t", `${base}.ctl`, "status"]).catch(() => "");
      return output.includes(`Status: ${status}`);
    };
    await waitUntil(hasStatus, `the controller of ${zone} is ${status}`, PRECONDITION_TIMEOUT_MS);
    return controller;
  }

  /** Waits until both zones use gw1a and packets flow without a gap. */
  async waitForSteadyTraffic(): Promise<void> {
    for (const zone of ZONES) await this.waitForGateway(zone, "gw1a");
    await this.#traffic?.waitUntilSteady(PRECONDITION_TIMEOUT_MS);
    this.#flapCountBeforeFault = await this.#readFlapCount();
  }

  /**
   * Simulates a power failure by suspending gw1a without closing its connections. Returns the time of the
   * failure.
   */
  cutPower(): number {
    this.#host("gw1a").signal("SIGSTOP");
    return performance.now();
  }

  /**
   * Returns the duration in milliseconds of the longest outage after the time `since`. Returns Infinity if
   * traffic has not recovered within `timeoutMs`.
   *
   * @throws Error if the run is invalid: az1 did not fail over, the traffic did not move, or BFD flapped.
   */
  async measureOutage(since: number, timeoutMs: number): Promise<number> {
    const outage = (await this.#traffic?.measureOutage(since, timeoutMs)) ?? Infinity;
    await this.waitForGateway("az1", "gw1b", 0);
    if (Number.isFinite(outage)) await this.waitForGateway("az2", "gw1b", 0);
    if ((await this.#readFlapCount()) !== this.#flapCountBeforeFault) throw new Error("BFD to gw1b flapped");
    return outage;
  }

  /** Simulates a power failure on gw1a, and measures the outage in the same way as {@link measureOutage}. */
  async measureFailover(timeoutMs: number): Promise<number> {
    const outage = await this.measureOutage(this.cutPower(), timeoutMs);
    if (outage < MIN_DETECTION_MS) throw new Error("the outage was shorter than BFD's detection time");
    return outage;
  }

  /** Waits until az1's transit port is bound to `gateway` in the SB database of `zone`. */
  async waitForGateway(zone: ZoneName, gateway: string, timeout = PRECONDITION_TIMEOUT_MS): Promise<void> {
    const select = { op: "select", table: "Chassis", where: [["name", "==", gateway]], columns: ["_uuid"] };
    const [result] = await this.databases.transact(`${zone}.sb`, [select]);
    const rows = getSelectedRows(result).map((row) => ({ chassis: row._uuid ?? null }));
    const where = [["logical_port", "==", GATEWAY_PORT[zone]]];
    const wait = {
      op: "wait",
      table: "Port_Binding",
      where,
      columns: ["chassis"],
      until: "==",
      rows,
      timeout,
    };
    await this.databases.transact(`${zone}.sb`, [wait]).catch((cause: unknown) => {
      throw new Error(`${GATEWAY_PORT[zone]} is not bound to ${gateway} in ${zone}`, { cause });
    });
  }

  /** Runs ovn-nbctl commands in one transaction. */
  nbctl(zone: ZoneName, ...lines: string[]): Promise<string> {
    return this.sandbox.run("ovn-nbctl", joinCtlCommands(...lines), zone);
  }

  /** Kills a sandbox process, such as `ic-nb` or `az1/northd`. The process is restarted in the next run. */
  async kill(name: string): Promise<void> {
    this.#process(name).kill("SIGKILL");
    await this.#process(name).ended;
  }

  /** Restarts a sandbox process, and waits until the process accepts connections. */
  async restart(name: string): Promise<void> {
    await this.#process(name).start();
    if (TCP_SERVERS.includes(name)) await this.#listenOnTcp(name);
  }

  /**
   * Makes a database server listen on TCP, with the default inactivity probe. A restarted server listens on
   * the same port as before.
   */
  async #listenOnTcp(name: string): Promise<void> {
    const { log } = this.#process(name);
    const remote = `ptcp:${this.#tcpPorts.get(name) ?? 0}:127.0.0.1`;
    await this.sandbox.run("ovs-appctl", [
      "-t",
      log.replace(/log$/, "ctl"),
      "ovsdb-server/add-remote",
      remote,
    ]);
    const findPort = () => /listening on port (\d+)/.exec(readFileSync(log, "utf8"))?.[1] ?? "";
    await waitUntil(() => findPort() !== "", `${name} listens on TCP`);
    this.#tcpPorts.set(name, findPort());
  }

  /**
   * Returns whether every chassis in az1 has both of its BFD sessions up, with a 100 ms interval. The
   * interval is checked because a new session initially uses a longer interval.
   */
  async #isBfdUp(): Promise<boolean> {
    const expected = [/Local Session State: up/g, /TX Interval: Approx 100ms/g, /RX Interval: Approx 100ms/g];
    const outputs = await Promise.all(["hv1", "gw1a", "gw1b"].map((name) => this.#host(name).showBfd()));
    return outputs.every((output) => expected.every((pattern) => output.match(pattern)?.length === 2));
  }

  #readFlapCount(): Promise<string> {
    return this.#host("hv1").vsctl("get", "Interface", "ovn-gw1b-0", "bfd_status:flap_count");
  }

  #host(name: string): Chassis {
    const chassis = this.#chassis.get(name);
    if (chassis === undefined) throw new Error(`unknown chassis "${name}"`);
    return chassis;
  }

  #process(name: string): SandboxProcess {
    const found = this.sandbox.processes.get(name);
    if (found === undefined) throw new Error(`unknown process "${name}"`);
    return found;
  }
}
