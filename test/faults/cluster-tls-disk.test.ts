/** Fault tests for clustered databases, TLS connections and full disks. */
import { copyFileSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Certificates, Cluster, Server } from "#client/test/fixtures/index";
import {
  makeCertificates,
  makeTempDirectory,
  ovsdbClient,
  runProgram,
  startCluster,
  startStandalone,
} from "#client/test/fixtures/index";
import { sampleCases } from "../harness/combinations.ts";
import { getSchemaPath } from "../harness/faults/controller-under-test.ts";
import type { FaultDatabaseId } from "../harness/faults/fault-deployment.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { fillDisk } from "../harness/faults/fill-disk.ts";
import { IS_FULL_RUN, scaleRounds } from "../harness/faults/rounds.ts";
import { SLOW_TEST_TIMEOUT_MS, waitUntil } from "../harness/wait.ts";

const DATABASES = ["ic.sb", "ic.nb", "az1.nb", "az1.sb"] as const;

/**
 * Returns the databases to test. A full run tests all databases. A sample has one database, which differs for each
 * `kind` of fault.
 */
function selectDatabases(kind: number): FaultDatabaseId[] {
  return IS_FULL_RUN ? [...DATABASES] : sampleCases(DATABASES, DATABASES.length, kind);
}

describe.each(selectDatabases(0))("%s as a cluster", (database) => {
  let cluster: Cluster;
  let testbed: FaultTestbed;
  beforeAll(async () => {
    cluster = await startCluster({ schema: getSchemaPath(database), electionTimer: 200 });
    const remotes = new Map([[database, cluster.remotes]]);
    testbed = await FaultTestbed.open({ externalDatabases: remotes, directRemotes: remotes });
  });
  afterAll(async () => {
    await testbed?.close();
    await cluster?.stop();
  });

  const follower = async (): Promise<Server> => {
    const leader = await cluster.leader();
    return testbed.pick(cluster.members.filter((member) => member !== leader));
  };

  /**
   * Removes a member from the cluster. The request is retried, because the leader rejects requests when it is
   * about to lose leadership.
   */
  const kick = async (id: string) => {
    const attempt = async () => (await cluster.leader()).appctl("cluster/kick", cluster.database, id);
    await expect.poll(() => attempt().then(() => "", String), { timeout: 20_000 }).toBe("");
  };

  it("converges after the leader is lost", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`RAFT leader killed: ${database}`, scaleRounds(1, 30), async () => {
      const leader = await cluster.leader();
      await leader.kill("SIGKILL");
      await testbed.sleepRandom(1000);
      await leader.restart();
      await testbed.deployment.restartNorthd(database);
    });
  });

  it("converges after a follower lags", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`RAFT follower stopped: ${database}`, scaleRounds(1, 20), async () => {
      const member = await follower();
      await member.kill("SIGSTOP");
      await testbed.sleepRandom(IS_FULL_RUN ? 5000 : 1000);
      await member.kill("SIGCONT");
    });
  });

  it("converges after a temporary loss of quorum", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`RAFT without quorum: ${database}`, scaleRounds(1, 20), async () => {
      const leader = await cluster.leader();
      const member = await follower();
      await Promise.all([member.kill("SIGKILL"), leader.kill("SIGKILL")]);
      await testbed.sleepRandom(IS_FULL_RUN ? 10_000 : 1500);
      await Promise.all([member.restart(), leader.restart()]);
      await testbed.deployment.restartNorthd(database);
    });
  });

  it("converges after a member is replaced", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`RAFT member replaced: ${database}`, scaleRounds(1, 20), async () => {
      const member = testbed.pick(cluster.members);
      const number = cluster.members.indexOf(member);
      const others = cluster.members.filter((candidate) => candidate !== member);
      const id = await member.appctl("cluster/sid", cluster.database);
      await member.kill("SIGKILL");
      await kick(id.trim().slice(0, 4));
      const file = join(member.dir, `m${number}.db`);
      rmSync(file);
      const addresses = [member, ...others].map(({ dir }) => `unix:${join(dir, "raft")}`);
      await runProgram("ovsdb-tool", ["join-cluster", file, cluster.database, ...addresses]);
      await member.restart();
      await ovsdbClient("wait", member.remote, cluster.database, "connected");
      await testbed.deployment.restartNorthd(database);
    });
  });
});

describe.each(selectDatabases(1))("%s over TLS", (database) => {
  let directory: string;
  let tls: Certificates;
  let server: Server;
  let testbed: FaultTestbed;
  beforeAll(async () => {
    directory = makeTempDirectory();
    tls = await makeCertificates(directory);
    server = await startStandalone({ schema: getSchemaPath(database), tls });
    testbed = await FaultTestbed.open({
      externalDatabases: new Map([[database, server.remote]]),
      directRemotes: new Map([[database, server.remotes.ssl ?? ""]]),
      tls: tls.client,
    });
  });
  afterAll(async () => {
    await testbed?.close();
    await server?.stop();
    rmSync(directory, { recursive: true });
  });

  it("converges after an expired certificate is replaced", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`TLS certificate expired: ${database}`, scaleRounds(1, 20), async () => {
      copyFileSync(tls.serverCert, `${tls.serverCert}.good`);
      await tls.expire();
      await server.restart();
      await testbed.sleepRandom(1500);
      copyFileSync(`${tls.serverCert}.good`, tls.serverCert);
      // Restart the server to load the changed files. The server normally reloads them automatically, but it
      // does not detect a change that occurs within the same second as the previous change.
      await server.restart();
      await testbed.deployment.restartNorthd(database);
    });
  });

  it("converges after keys, certificates and CAs are rotated", {
    timeout: SLOW_TEST_TIMEOUT_MS,
  }, async () => {
    await testbed.injectFault(`TLS certificates rotated: ${database}`, scaleRounds(1, 20), async () => {
      const fresh = makeTempDirectory();
      const next = await makeCertificates(fresh);
      for (const name of ["ca", "serverKey", "serverCert", "clientKey", "clientCert"] as const) {
        copyFileSync(next[name], tls[name]);
        await testbed.sleepRandom(20);
      }
      rmSync(fresh, { recursive: true });
      // Close the existing connections, so that all clients must use the new credentials.
      await server.restart();
      await testbed.deployment.restartNorthd(database);
    });
  });
});

describe.each(selectDatabases(2))("%s on a small disk", (database) => {
  let disk: string;
  let server: Server;
  let testbed: FaultTestbed;
  beforeAll(async () => {
    disk = makeTempDirectory();
    await runProgram("mount", ["-t", "tmpfs", "-o", "size=4m", "tmpfs", disk]);
    const dbFile = join(disk, "s.db");
    await runProgram("ovsdb-tool", ["create", dbFile, getSchemaPath(database)]);
    server = await startStandalone({ schema: getSchemaPath(database), dbFile });
    testbed = await FaultTestbed.open({ externalDatabases: new Map([[database, server.remote]]) });
  });
  afterAll(async () => {
    await testbed?.close();
    await server?.stop();
    await runProgram("umount", [disk]);
    rmSync(disk, { recursive: true });
  });

  it("converges after the disk is temporarily full", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`disk full: ${database}`, scaleRounds(1, 20), async () => {
      fillDisk(join(disk, "filler"));
      // The last page of the database file can still take a few transactions.
      await waitUntil(
        () => readFileSync(server.log, "utf8").includes("No space left on device"),
        "a write of the server fails",
      );
      await testbed.sleepRandom(IS_FULL_RUN ? 10_000 : 1500);
      rmSync(join(disk, "filler"));
      await server.appctl("ovsdb-server/compact");
      await testbed.deployment.restartNorthd(database);
    });
  });
});
