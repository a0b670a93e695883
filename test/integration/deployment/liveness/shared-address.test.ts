// A cluster behind one address, such as a Kubernetes service that follows the leader.
import { startCluster } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { icNb } from "#core/schema/ic-nb";
import { acquireWriterLock } from "#operations/pipeline/commit/writer-lock";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { WideAreaNetwork } from "#test/harness/wan/wide-area-network";

test("the leader is found after the only remote has led to a follower", async () => {
  const timeout = WAIT_TIMEOUT_MS;
  const cluster = await startCluster({ schema: icNb, electionTimer: 5000 });
  const network = new WideAreaNetwork();
  const pool = new ConnectionPool({ timeout });
  onTestFinished(async () => {
    await pool.close();
    network.close();
    await cluster.stop();
  });
  const leader = await cluster.leader();
  const link = await network.addLink(cluster.members.find((member) => member !== leader)?.remotes.tcp ?? "");
  const endpoint = { remotes: link.remote, tls: {} };
  const servers = pool.getServers("icNb", endpoint);
  expect(await servers.identify({ timeout })).toMatchObject([{ state: { leader: false } }]);

  link.target = leader.remotes.tcp ?? "";
  await acquireWriterLock(endpoint, { pool, timeout, onWaiting: () => {} });
  expect(servers.servers).toMatchObject([{ state: { leader: true } }]);
});
