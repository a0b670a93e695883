/** The deployment of the `tenants` benchmark, with a cluster in place of the sandbox's IC-NB server. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "ovsdb-client-ts/testing";
import { startCluster } from "ovsdb-client-ts/testing";
import { icNb } from "#core/schema/ic-nb";
import { getSandboxConfigPath } from "#sandbox/directory";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { populateTenants, ZONES } from "../tenants/deployment.ts";

/** Long enough that a busy machine causes no election. */
const ELECTION_TIMER_MS = 60_000;

export class MonitoredDeployment {
  readonly sandbox: Sandbox;
  readonly cluster: Cluster;
  /** The number of tenants at the start. */
  readonly tenants: number;
  readonly #root: string;

  private constructor(sandbox: Sandbox, cluster: Cluster, root: string, tenants: number) {
    this.sandbox = sandbox;
    this.cluster = cluster;
    this.tenants = tenants;
    this.#root = root;
  }

  /** @param root the checkout that provides the controllers */
  static async start(root: string, tenants: number): Promise<MonitoredDeployment> {
    const ovnIc = [process.execPath, join(root, "bin/ovn-ic"), "daemon"];
    const sandbox = await startSandbox({ azs: ZONES, routes: true, ovnIc });
    const cluster = await startCluster({ schema: icNb, electionTimer: ELECTION_TIMER_MS });
    const deployment = new MonitoredDeployment(sandbox, cluster, root, tenants);
    try {
      await deployment.#replaceIcNb();
      for (const zone of ZONES) await sandbox.startController(zone, "builtin");
      await populateTenants(sandbox, tenants);
      return deployment;
    } catch (error) {
      await deployment.stop();
      throw error;
    }
  }

  /** The variables with which `ovn-icctl` uses all members of the cluster. */
  get environment(): Record<string, string> {
    const entries = Object.entries(this.sandbox.env).map(([key, text]) => [key, text ?? ""]);
    return { ...Object.fromEntries(entries), OVN_IC_NB_DB: this.cluster.remotes };
  }

  runIcctl(...args: string[]): void {
    execFileSync(process.execPath, [join(this.#root, "bin/ovn-icctl"), ...args], { env: this.environment });
  }

  async stop(): Promise<void> {
    await this.sandbox.stop();
    await this.cluster.stop();
  }

  /** The leader takes over the socket, which the controllers and the sandbox's programs use. */
  async #replaceIcNb(): Promise<void> {
    const { sandbox, cluster } = this;
    await sandbox.processes.get("ic-nb")?.stop();
    await (await cluster.leader()).appctl("ovsdb-server/add-remote", `p${sandbox.icNb}`);
    const config = getSandboxConfigPath(sandbox.layout);
    writeFileSync(config, readFileSync(config, "utf8").replace(sandbox.icNb, cluster.remotes));
  }
}
