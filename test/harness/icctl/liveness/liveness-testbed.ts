/**
 * Two zones in which every component is a real process: a controller, northd and two gateways per zone.
 *
 *     vm1-1 -- az1-gw1 (active), az1-gw2 (standby) -- ts1 -- az2-gw1 -- vm2-1
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Proxy as Gate } from "#client/test/fixtures/proxy";
import { startProxy } from "#client/test/fixtures/proxy";
import type { IcDatabaseName } from "#core/model/index";
import type { IcAccess } from "#sandbox/directory";
import { getSandboxConfigPath } from "#sandbox/directory";
import type { Sandbox, SandboxZone } from "#sandbox/index";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import type { IcSbServer } from "#test/harness/databases/ic-sb-server";
import { convertIcSbToCluster, takeOverIcSb } from "#test/harness/databases/ic-sb-server";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { DaemonInstance } from "#test/harness/faults/daemon-instance";
import type { ControllerImplementation } from "#test/harness/lab/lab";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { bfdToleranceCommand, hostAddress, twoZoneDeployment } from "#test/harness/packets/topology";
import type { ProgramResult } from "#test/harness/programs/ic-daemon";
import { OVN_IC_COMMAND, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { expectEventually, waitUntil } from "#test/harness/wait";

export const ZONES = ["az1", "az2"] as const;
export const ACTIVE_GATEWAY = "az1-gw1";
export const STANDBY_GATEWAY = "az1-gw2";

export interface LivenessSetup {
  readonly release: OvnRelease;
  /** The controller of both zones. */
  readonly controller: ControllerImplementation;
  /** `standalone`: one server, with additional TLS listeners that enforce RBAC. `clustered`: three members. */
  readonly icSb: "standalone" | "clustered";
}

/** Whether a packet from the VM of the other zone reaches the VM of each zone. */
export interface Reachability {
  readonly az1: boolean;
  readonly az2: boolean;
}

export class LivenessTestbed {
  readonly setup: LivenessSetup;
  readonly oracle: PacketOracle;
  readonly sandbox: Sandbox;
  readonly icSbServers: readonly IcSbServer[];
  /** The proxies through which the controller of az2 reaches a standalone IC-SB and IC-NB. */
  readonly proxies: Readonly<Record<IcDatabaseName, Gate>>;
  readonly #icSbRemotes: string;
  readonly #databases: DatabaseClients;
  readonly #controllers = new Map<string, DaemonInstance>();

  private constructor(
    setup: LivenessSetup,
    oracle: PacketOracle,
    icSbServers: readonly IcSbServer[],
    proxies: Readonly<Record<IcDatabaseName, Gate>>,
  ) {
    this.setup = setup;
    this.oracle = oracle;
    this.sandbox = oracle.lab.sandbox;
    this.icSbServers = icSbServers;
    this.proxies = proxies;
    this.#icSbRemotes = icSbServers.map(({ remote }) => remote).join();
    this.#databases = new DatabaseClients(getSandboxRemotes(this.sandbox).set("ic.sb", this.#icSbRemotes));
  }

  /** Starts a healthy deployment. */
  static async start(setup: LivenessSetup): Promise<LivenessTestbed> {
    const rbac = setup.icSb === "standalone";
    const oracle = await PacketOracle.start(setup.release, ZONES, { rbac, unrestrictedZones: ZONES });
    const { sandbox } = oracle.lab;
    let testbed: LivenessTestbed | undefined;
    try {
      const gateways = [
        bfdToleranceCommand(1),
        `az1 lrp-set-gateway-chassis lr1-ts1 ${ACTIVE_GATEWAY} 20`,
        `az1 lrp-set-gateway-chassis lr1-ts1 ${STANDBY_GATEWAY} 10`,
      ];
      await oracle.deploy({ ...twoZoneDeployment(gateways), controller: setup.controller });
      await oracle.lab.stopControllers();
      const servers = rbac ? [await takeOverIcSb(sandbox)] : await convertIcSbToCluster(sandbox);
      const icNb = await startProxy({ target: sandbox.icNb });
      const icSb = await startProxy({ target: sandbox.icSb });
      testbed = new LivenessTestbed(setup, oracle, servers, { icNb, icSb });
      const config = getSandboxConfigPath(sandbox);
      writeFileSync(config, readFileSync(config, "utf8").replace(sandbox.icSb, testbed.#icSbRemotes));
      for (const zone of ZONES) await testbed.restartController(zone);
      await testbed.waitUntilHealthy();
      return testbed;
    } catch (error) {
      await (testbed ?? oracle).stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#controllers.values(), ...this.icSbServers].map((daemon) => daemon.kill()));
    await Promise.all([this.#databases.close(), this.proxies.icNb.stop(), this.proxies.icSb.stop()]);
    await this.oracle.stop();
  }

  /** @throws Error if the zone does not exist. */
  getZone(name: string): SandboxZone {
    const zone = this.sandbox.azs.get(name);
    if (zone === undefined) throw new Error(`no zone ${name}`);
    return zone;
  }

  /** @throws Error if the zone does not exist. */
  getController(zone: string): DaemonInstance {
    const controller = this.#controllers.get(zone);
    if (controller === undefined) throw new Error(`no controller in zone ${zone}`);
    return controller;
  }

  /**
   * Replaces the controller of a zone, and waits until the new process is active.
   *
   * @param access replaces the usual remotes and credentials
   */
  async restartController(zone: string, access: Partial<IcAccess> = {}): Promise<void> {
    await this.#controllers.get(zone)?.kill();
    const { tls, ...icRemotes } = { ...this.#getIcAccess(zone), ...access };
    const { nb, sb, dir } = this.getZone(zone);
    const path = `PATH=${join(this.sandbox.dir, "c-bin")}:${this.sandbox.env.PATH}`;
    const command =
      this.setup.controller === "upstream"
        ? ["env", path, "ovn-ic"]
        : [...OVN_IC_COMMAND, "--metrics-listen=0"];
    const controller = new DaemonInstance({ nb, sb, ...icRemotes }, dir, { command, tls });
    this.#controllers.set(zone, controller);
    await controller.active;
  }

  /** The environment that gives `ovn-icctl` unrestricted access to all databases. */
  get env(): NodeJS.ProcessEnv {
    return { ...process.env, ...this.sandbox.env, OVN_IC_SB_DB: this.#icSbRemotes };
  }

  /** Runs `ovn-icctl` with unrestricted access to all databases. */
  runCommand(...args: string[]): Promise<ProgramResult> {
    return runProgram([...OVN_ICCTL_COMMAND, ...args], this.env);
  }

  /** Sends one packet in each direction. Nothing is written to a database. */
  async sendPackets(): Promise<Reachability> {
    const arrives = async (from: number, to: number) => {
      const flow = { from: `vm${from}-1`, to: hostAddress(4, to, 1, 10), protocol: "udp", port: 53 } as const;
      return (await this.oracle.send(flow)).request?.host === `vm${to}-1`;
    };
    return { az1: await arrives(2, 1), az2: await arrives(1, 2) };
  }

  /** Returns the gateway that has claimed the transit port of az1, and the gateway to which az2 sends. */
  async readGateways(): Promise<{ readonly claimed: string; readonly used: string }> {
    const readBinding = async (zone: string, port: string) => {
      const bindings = await this.#databases.select(`${zone}.sb`, "Port_Binding");
      const uuid = String(bindings.find((row) => row.logical_port === port)?.chassis);
      const chassis = await this.#databases.select(`${zone}.sb`, "Chassis");
      return String(chassis.find((row) => String(row._uuid) === uuid)?.name);
    };
    return { claimed: await readBinding("az1", "cr-lr1-ts1"), used: await readBinding("az2", "ts1-lr1") };
  }

  /**
   * Waits until packets pass through the active gateway, and no trace of an earlier fault remains: all
   * sequence numbers are acknowledged, and no controller publishes a finding.
   */
  async waitUntilHealthy(): Promise<void> {
    await waitUntil(() => this.#areControllersUpToDate(), "the controllers are up to date");
    await expectEventually(() => this.readGateways(), { claimed: ACTIVE_GATEWAY, used: ACTIVE_GATEWAY });
    await expectEventually(
      async () => {
        await this.oracle.waitForFlows(ZONES);
        return this.sendPackets();
      },
      { az1: true, az2: true },
    );
  }

  async #areControllersUpToDate(): Promise<boolean> {
    const [global] = await this.#databases.select("ic.nb", "IC_NB_Global");
    const zones = await this.#databases.select("ic.sb", "Availability_Zone");
    const published = await Promise.all(
      ZONES.map((zone) => this.#databases.select(`${zone}.nb`, "NB_Global")),
    );
    return (
      zones.every((zone) => zone.nb_ic_cfg === global?.nb_ic_cfg) &&
      global?.sb_ic_cfg === global?.nb_ic_cfg &&
      !JSON.stringify(published).includes("interconn-problem")
    );
  }

  #getIcAccess(zone: string): IcAccess {
    if (zone === "az2" && this.setup.icSb === "standalone")
      return { icNb: this.proxies.icNb.remote, icSb: this.proxies.icSb.remote };
    return { icNb: this.sandbox.icNb, icSb: this.#icSbRemotes };
  }
}
