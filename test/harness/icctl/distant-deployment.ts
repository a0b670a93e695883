/**
 * Three zones with one tenant, and two IC clusters: 12 servers, which commands reach through a `WideAreaNetwork`.
 * The controllers and the cluster members use Unix sockets. Router az1/vpc-new is not attached.
 */
import { rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Certificates, Server } from "ovsdb-client-ts/testing";
import { makeCertificates, startCluster, startStandalone } from "ovsdb-client-ts/testing";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { createTenants } from "#sandbox/tenants";
import { programCommand } from "../programs/built-programs.ts";
import { runOrThrow } from "../programs/process.ts";
import type { WanLink } from "../wan/wide-area-network.ts";
import { WideAreaNetwork } from "../wan/wide-area-network.ts";
import { startGatewayElection } from "../zones/gateway-election.ts";

const ZONES = ["az1", "az2", "az3"];
/** Keeps the first member the leader, even on a busy machine. */
const ELECTION_TIMER_MS = 300_000;

/** Access to all servers with one protocol. */
export interface DistantAccess {
  readonly network: WideAreaNetwork;
  /** The links to the cluster members. The leader is first. */
  readonly icNb: readonly WanLink[];
  readonly icSb: readonly WanLink[];
  /** The environment in which `ovn-icctl` uses the network. */
  readonly env: NodeJS.ProcessEnv;
}

export class DistantDeployment {
  readonly sandbox: Sandbox;
  readonly certificates: Certificates;
  /** The servers of each database, by the name of the sandbox process that they replace. */
  readonly #servers = new Map<string, readonly Server[]>();
  readonly #cleanups: (() => unknown)[] = [];

  private constructor(sandbox: Sandbox, certificates: Certificates) {
    this.sandbox = sandbox;
    this.certificates = certificates;
  }

  static async start(): Promise<DistantDeployment> {
    const sandbox = await startSandbox({
      azs: ZONES,
      routes: true,
      ovnIc: [...programCommand("ovn-ic"), "daemon"],
    });
    const deployment = new DistantDeployment(sandbox, await makeCertificates(sandbox.dir));
    try {
      await Promise.all([deployment.#replaceServers("nb"), deployment.#replaceServers("sb")]);
      await deployment.#populate();
      return deployment;
    } catch (error) {
      await deployment.stop();
      throw error;
    }
  }

  /** Creates a network with a link to each server. Requests can be counted only with `tcp`. */
  async connect(protocol: "tcp" | "ssl"): Promise<DistantAccess> {
    const network = new WideAreaNetwork();
    this.#cleanups.push(() => network.close());
    const links = new Map<string, WanLink[]>();
    for (const [name, servers] of this.#servers)
      links.set(
        name,
        await Promise.all(servers.map(({ remotes }) => network.addLink(remotes[protocol] ?? ""))),
      );
    const formatRemotes = (prefix: string) =>
      ["nb", "sb"].map(
        (kind) =>
          `${kind} = "${links
            .get(prefix + kind)
            ?.map(({ remote }) => remote)
            .join(",")}"`,
      );
    const { clientKey, clientCert, ca } = this.certificates;
    const sections = [
      ["[tls]", `private-key = "${clientKey}"`, `certificate = "${clientCert}"`, `ca-cert = "${ca}"`],
      ["[ic]", ...formatRemotes("ic-")],
      ...ZONES.map((zone) => [`[zones.${zone}]`, ...formatRemotes(`${zone}/`)]),
    ];
    const config = join(this.sandbox.dir, `${protocol}.toml`);
    writeFileSync(config, `${sections.flat().join("\n")}\n`);
    const env = { PATH: process.env.PATH, OVN_IC_CONFIG: config };
    return { network, icNb: links.get("ic-nb") ?? [], icSb: links.get("ic-sb") ?? [], env };
  }

  /** Runs `ovn-icctl` over Unix sockets. */
  runLocally(...args: string[]): Promise<string> {
    return runOrThrow([...programCommand("ovn-icctl"), ...args], this.sandbox.env);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#cleanups.map((cleanup) => cleanup()));
    await Promise.all([...this.#servers.values()].flat().map((server) => server.stop()));
    await this.sandbox.stop();
  }

  /** Replaces the sandbox's servers, which support neither clustering nor TLS. */
  async #replaceServers(kind: "nb" | "sb"): Promise<void> {
    const { sandbox, certificates: tls } = this;
    await this.#replaceServer(`ic-${kind}`, kind === "nb" ? sandbox.icNb : sandbox.icSb, async () => {
      const schema = join(OVN_DATA_DIR, `ovn-ic-${kind}.ovsschema`);
      return (await startCluster({ schema, tls, electionTimer: ELECTION_TIMER_MS })).members;
    });
    await sandbox.run(`ovn-ic-${kind}ctl`, ["init"]);
    const schema = join(OVN_DATA_DIR, `ovn-${kind}.ovsschema`);
    for (const zone of sandbox.azs.values())
      await this.#replaceServer(`${zone.name}/${kind}`, zone[kind], async () => [
        await startStandalone({ schema, tls, tcp: true, dbFile: join(zone.dir, `ovn${kind}_db.db`) }),
      ]);
  }

  /** Stops a server, and redirects its socket to the first of the new servers. */
  async #replaceServer(name: string, remote: string, start: () => Promise<readonly Server[]>): Promise<void> {
    const toPath = (unixRemote = "") => unixRemote.slice("unix:".length);
    await this.sandbox.processes.get(name)?.stop();
    const servers = await start();
    this.#servers.set(name, servers);
    rmSync(toPath(remote), { force: true });
    symlinkSync(toPath(servers[0]?.remote), toPath(remote));
  }

  async #populate(): Promise<void> {
    const { sandbox } = this;
    await Promise.all(ZONES.map((zone) => sandbox.startController(zone, "builtin")));
    const router = ["lr-add vpc-new", "lrp-add vpc-new lrp-vpc-new-net 0a:00:00:00:99:01 10.99.0.1/24"];
    await sandbox.run("ovn-nbctl", joinCtlCommands(...router), "az1");
    const routes = await createTenants(sandbox, { tenants: 1 });
    this.#cleanups.push(await startGatewayElection(sandbox, "az1"));
    await this.runLocally("wait", ...routes);
  }
}
