/** IC-SB servers that a test can kill, copy and prevent from writing. They run the sandbox's OVS release. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { ServerProcess } from "#client/src/testing/server-process";
import { SCHEMAS } from "#core/model/tables/databases";
import { callUnixctl } from "#daemon/unixctl-client";
import { getCredentials } from "#sandbox/directory";
import type { Sandbox } from "#sandbox/index";
import { formatTlsArgs } from "#sandbox/rbac";
import { runOrThrow } from "../programs/process.ts";
import { waitUntil } from "../wait.ts";
import { getDatabaseFile } from "./database-clients.ts";

const DATABASE = SCHEMAS.icSb.name;
/** Long enough for a busy machine, and short enough to wait for the loss of quorum. */
const ELECTION_TIMER_MS = 2000;

export class IcSbServer {
  readonly remote: string;
  readonly file: string;
  /** The address for Raft traffic, if the server is a cluster member. */
  readonly raftAddress: string;
  readonly #base: string;
  readonly #process: ServerProcess;

  /** @param base the path of the server's files, without `.db` or `.sock` */
  constructor(sandbox: Sandbox, base: string, extraArgs: readonly string[] = []) {
    this.#base = base;
    this.remote = `unix:${base}.sock`;
    this.file = `${base}.db`;
    this.raftAddress = `unix:${base}.raft`;
    // SIGXFSZ would terminate the server when it exceeds the limit that `preventWrites` sets.
    const env = ["--ignore-signal=XFSZ", `PATH=${sandbox.env.PATH}`];
    const args = [`--remote=p${this.remote}`, `--unixctl=${base}.ctl`, "-vsyslog:off", ...extraArgs];
    this.#process = new ServerProcess("env", [...env, "ovsdb-server", ...args, this.file], `${base}.log`);
  }

  start(): Promise<void> {
    return this.#process.start([{ path: `${this.#base}.sock` }, { path: `${this.#base}.ctl` }]);
  }

  kill(): Promise<void> {
    return this.#process.kill("SIGKILL");
  }

  /** Makes every write to the database file fail, like a full disk. */
  preventWrites(): Promise<void> {
    return this.#limitFileSize(String(statSync(this.file).size));
  }

  allowWrites(): Promise<void> {
    return this.#limitFileSize("unlimited");
  }

  /** Returns the server's Raft role, or `disconnected` if it has no contact with a majority. */
  async readRole(): Promise<string> {
    const reply = await callUnixctl(`${this.#base}.ctl`, "cluster/status", [DATABASE]);
    if ("error" in reply || !reply.result.includes("Status: cluster member")) return "disconnected";
    return /^Leader: unknown/m.test(reply.result)
      ? "disconnected"
      : (reply.result.match(/^Role: (\w+)/m)?.[1] ?? "disconnected");
  }

  async #limitFileSize(bytes: string): Promise<void> {
    await runOrThrow(["prlimit", `--pid=${this.#process.pid}`, `--fsize=${bytes}:`]);
  }
}

/** Replaces the IC-SB server of a sandbox with RBAC by a server with the same file and listeners. */
export async function takeOverIcSb(sandbox: Sandbox): Promise<IcSbServer> {
  const { icDir } = sandbox.layout;
  await sandbox.processes.get("ic-sb")?.stop();
  const server = new IcSbServer(sandbox, getDatabaseFile(sandbox.icSb).replace(/\.db$/, ""), [
    `--remote=db:${DATABASE},IC_SB_Global,connections`,
    ...formatTlsArgs(getCredentials(icDir, icDir)),
  ]);
  await server.start();
  return server;
}

/** Replaces the IC-SB server of a sandbox by a cluster of three members with the same contents. */
export async function convertIcSbToCluster(sandbox: Sandbox): Promise<IcSbServer[]> {
  await sandbox.processes.get("ic-sb")?.stop();
  const createMember = (n: number) => new IcSbServer(sandbox, join(sandbox.layout.icDir, `member${n}`));
  const first = createMember(1);
  const others = [2, 3].map(createMember);
  await createCluster(sandbox, first, getDatabaseFile(sandbox.icSb));
  for (const member of others) {
    const { file, raftAddress } = member;
    await sandbox.run("ovsdb-tool", ["join-cluster", file, DATABASE, raftAddress, first.raftAddress]);
    await member.start();
    await waitForQuorum([member]);
  }
  return [first, ...others];
}

/**
 * Starts `server` as the only member of a new cluster.
 *
 * @param contents the path of a schema or of a standalone database
 */
export async function createCluster(sandbox: Sandbox, server: IcSbServer, contents: string): Promise<void> {
  const timer = `--election-timer=${ELECTION_TIMER_MS}`;
  await sandbox.run("ovsdb-tool", [timer, "create-cluster", server.file, contents, server.raftAddress]);
  await server.start();
  await waitForQuorum([server]);
}

/** Waits until each member has a leader. */
export async function waitForQuorum(members: readonly IcSbServer[]): Promise<void> {
  for (const member of members)
    await waitUntil(
      async () => (await member.readRole()) !== "disconnected",
      `${member.remote} has a leader`,
    );
}
