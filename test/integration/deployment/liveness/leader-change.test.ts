// A leader change during the last observation of a probe.
import { startCluster } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { SCHEMAS } from "#core/model/index";
import { REAL_CLOCK } from "#core/util/clock";
import { LeaderClient } from "#deployment/probes/leader-client";
import { settle } from "#deployment/probes/settle";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

test("a probe that loses the leader after its deadline continues on the new leader", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.icSb, electionTimer: 5000 });
  let observations = 0;
  // Only the second observation starts after the deadline.
  const readTime = () => performance.now() + (observations === 1 ? WAIT_TIMEOUT_MS : 0);
  const clock = { ...REAL_CLOCK, startWait: () => readTime };
  const limits = { pool: new ConnectionPool({ timeout: WAIT_TIMEOUT_MS, clock }), timeout: WAIT_TIMEOUT_MS };
  onTestFinished(() => limits.pool.close());
  const endpoint = { remotes: cluster.remotes, tls: {} };
  const icSb = new LeaderClient("icSb", endpoint, limits);
  await icSb.run((client) => client.select("IC_SB_Global"));

  const result = await settle("component", [icSb], limits, async () => {
    if (++observations === 1) {
      return {
        liveness: { state: "not-working", cause: "unresponsive", text: "is silent" },
        isPending: true,
      };
    }
    await icSb.run(async (client) => {
      if (observations === 2) {
        await (await cluster.leader()).appctl("cluster/failure-test", "transfer-leadership");
        await client.session.closed;
        await limits.pool.getServers("icSb", endpoint).identify({ ...limits, needsLeader: true });
      }
      await client.select("IC_SB_Global");
    });
    return { liveness: { state: "working", evidence: "response", text: "responded" } };
  });
  expect(result).toEqual({ state: "working", evidence: "response", text: "responded" });
});
