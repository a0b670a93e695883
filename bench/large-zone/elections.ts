/** Counts the leader elections that commands cause in a clustered copy of az1's NB. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Server } from "ovsdb-client-ts/testing";
import { ovsdbClient, runProgram } from "#client/src/testing/programs";
import { makeTempDirectory, startServer } from "#client/src/testing/server";
import { nb } from "#core/schema/nb";
import { getSandboxConfigPath } from "#sandbox/directory";
import { waitUntil } from "#test/harness/wait";
import type { Build, Subcommand } from "./commands.ts";
import type { LargeZone } from "./deployment.ts";
import { waitUntilIdle } from "./deployment.ts";

const MEMBERS = 3;
/** The default of ovsdb-tool(1). */
const DEFAULT_ELECTION_TIMER_MS = 1000;
/** Joining blocks the leader and the new member for longer than the default timer. */
const JOIN_ELECTION_TIMER_MS = 60_000;

/** The outcome of repeated runs of one command. */
export interface ElectionCount {
  /** The increase of the Raft term. */
  readonly elections: number;
  readonly failedRuns: number;
}

/**
 * A copy of az1's NB that only the measured commands use. ovn-northd and the controller stay connected to the
 * original, so the deployment remains healthy and causes no elections itself.
 */
export class NbCluster {
  readonly #zone: LargeZone;
  readonly #members: Server[] = [];

  private constructor(zone: LargeZone) {
    this.#zone = zone;
  }

  /** Starts the members. The caller must stop them. */
  static async start(zone: LargeZone): Promise<NbCluster> {
    const cluster = new NbCluster(zone);
    try {
      await cluster.#startMembers();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async countElections(command: Subcommand, build: Build, runs: number): Promise<ElectionCount> {
    const environment = { ...this.#zone.environment, OVN_IC_CONFIG: this.#writeConfig() };
    const before = await this.#readStableTerm();
    let failedRuns = 0;
    for (let run = 0; run < runs; run++) {
      await command.run(build, environment).catch((error: unknown) => {
        console.error(`bench: ${error}`);
        failedRuns++;
      });
    }
    return { elections: (await this.#readStableTerm()) - before, failedRuns };
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.stop()));
  }

  /** Creates the cluster from the database file, which keeps the UUIDs that SB refers to. */
  async #startMembers(): Promise<void> {
    const contents = this.#zone.databases.file("az1.nb");
    const getRaftAddress = (dir: string) => `unix:${join(dir, "raft")}`;
    while (this.#members.length < MEMBERS) {
      const [leader] = this.#members;
      const dir = makeTempDirectory();
      const file = join(dir, "nb.db");
      await runProgram(
        "ovsdb-tool",
        leader === undefined
          ? [
              `--election-timer=${JOIN_ELECTION_TIMER_MS}`,
              "create-cluster",
              file,
              contents,
              getRaftAddress(dir),
            ]
          : ["join-cluster", file, nb.name, getRaftAddress(dir), getRaftAddress(leader.dir)],
      );
      const member = await startServer({ dir, name: "nb", database: nb.name }, [file], {});
      this.#members.push(member);
      await ovsdbClient("wait", member.remote, nb.name, "connected");
    }
    await waitUntilIdle(this.#members);
    await this.#members[0]?.appctl(
      "cluster/change-election-timer",
      nb.name,
      String(DEFAULT_ELECTION_TIMER_MS),
    );
  }

  /** Writes the sandbox's config file with the cluster in place of az1's NB, and returns its path. */
  #writeConfig(): string {
    const { sandbox, databases } = this.#zone;
    const original = readFileSync(getSandboxConfigPath(sandbox.layout), "utf8");
    const remotes = this.#members.map(({ remote }) => remote).join(",");
    const path = join(sandbox.dir, "cluster.toml");
    writeFileSync(path, original.replace(databases.remote("az1.nb"), remotes));
    return path;
  }

  /** Waits until the members are idle, use the default timer and agree on a leader. Returns the Raft term. */
  async #readStableTerm(): Promise<number> {
    let term = Number.NaN;
    const isStable = async () => {
      await waitUntilIdle(this.#members);
      const reports = await Promise.all(
        this.#members.map((member) => member.appctl("cluster/status", nb.name)),
      );
      const read = (field: string) =>
        reports.map((text) => new RegExp(`^${field}: (.*)$`, "m").exec(text)?.[1]);
      const terms = read("Term").map(Number);
      term = Math.max(...terms);
      return (
        terms.every((memberTerm) => memberTerm === term) &&
        read("Role").includes("leader") &&
        read("Election timer").every((timer) => Number(timer) === DEFAULT_ELECTION_TIMER_MS)
      );
    };
    await waitUntil(isStable, "the NB cluster is stable");
    return term;
  }
}
