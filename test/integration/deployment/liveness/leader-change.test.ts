// Leader changes and concurrent stages during a probe.

import { execFileSync } from "node:child_process";
import { startCluster, startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { SCHEMAS } from "#core/model/index";
import { REAL_CLOCK } from "#core/util/clock";
import { LeaderClient } from "#deployment/probes/leader-client";
import { probeServers } from "#deployment/probes/probe-servers";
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
    return { liveness: { state: "working", text: "responded" } };
  });
  expect(result).toEqual({ state: "working", text: "responded" });
});

/** Connects to the servers. `ageResponses` makes the next refresh send an echo request. */
async function connect(remotes: string) {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const pool = new ConnectionPool({ timeout: WAIT_TIMEOUT_MS });
  onTestFinished(() => pool.close());
  const servers = pool.getServers("sb", { remotes, tls: {} });
  await servers.identify({ timeout: WAIT_TIMEOUT_MS });
  return { servers, ageResponses: () => vi.advanceTimersByTime(1000) };
}

test("a leader that steps down right after an echo reply is a follower, and not unreachable", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.sb, electionTimer: 5000 });
  const leader = await cluster.leader();
  const { servers, ageResponses } = await connect(cluster.remotes);
  ageResponses();
  const identified = servers.identify({ timeout: WAIT_TIMEOUT_MS, needsLeader: true, needsAll: true });
  await new Promise((resolve) => process.nextTick(resolve));
  // These calls block the event loop, so that the reply and the new status are read together.
  const appctl = (...args: string[]) => execFileSync("ovs-appctl", ["-t", leader.ctl, ...args]).toString();
  const readStatus = () => appctl("cluster/status", cluster.database);
  readStatus();
  appctl("cluster/failure-test", "transfer-leadership");
  while (readStatus().includes("Role: leader"));
  readStatus();
  expect((await identified).map(({ reason }) => reason)).toEqual([null, null, null]);
});

test("a server that was found stays usable if another stage sends an echo request", async () => {
  await using server = await startStandalone({ schema: SCHEMAS.sb });
  const { servers, ageResponses } = await connect(server.remote);
  const found = servers.findClient(() => true, { timeout: WAIT_TIMEOUT_MS });
  ageResponses();
  servers.refresh();
  expect(await found).not.toBeNull();
});

test("a member that another stage has given up on is reachable if it responds in the probe's time", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.sb, electionTimer: 5000 });
  const { servers, ageResponses } = await connect(cluster.remotes);
  const waitForLog = servers.waitForLog.bind(servers);
  vi.spyOn(servers, "waitForLog").mockImplementation(async () => {
    const index = await waitForLog();
    ageResponses();
    servers.refresh();
    servers.connections[0]?.markSilent();
    return index;
  });
  const report = await probeServers(servers, { timeout: WAIT_TIMEOUT_MS });
  expect(report.servers.map(({ reason }) => reason)).toEqual([null, null, null]);
});
