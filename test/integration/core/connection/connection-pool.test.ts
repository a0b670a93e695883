/** Tests the data clients and the control connections of a command. */
import { startCluster, startRelay, startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { checkForSplit, findDatabaseError } from "#core/connection/cluster-guard";
import { ConnectionPool, withPool } from "#core/connection/connection-pool";
import { isConnected, isFollower, isLeader } from "#core/connection/server-connection";
import { readUntilSilent } from "#core/connection/timeouts";
import { SCHEMAS } from "#core/model/index";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

const LIMITS = { timeout: WAIT_TIMEOUT_MS };
const MISSING = "unix:/nonexistent";
const at = (...remotes: string[]) => ({ remotes: remotes.join(), tls: {} });

function createPool(): ConnectionPool {
  const pool = new ConnectionPool(LIMITS);
  onTestFinished(() => pool.close());
  return pool;
}

async function startProxiedServer() {
  const proxy = await startProxy({ target: (await startCombinedServer()).remote });
  onTestFinished(() => proxy.stop());
  return proxy;
}

test("a data client is shared until it closes, and a closed pool opens nothing", async () => {
  const [pool, { remote }] = [createPool(), await startCombinedServer()];
  const first = pool.open("nb", at(remote));
  expect(pool.open("nb", at(remote))).toBe(first);
  await first.close();
  const second = pool.open("nb", at(remote));
  await second.ready(LIMITS);
  await pool.close();
  expect(second.session.state).toBe("closed");
  await expect(pool.open("sb", at(remote)).ready(LIMITS)).rejects.toThrow();
  expect(await pool.getServers("icNb", at(remote)).identify(LIMITS)).toMatchObject([
    { reason: `${remote}: the connection is closed` },
  ]);
});

test("withPool closes a temporary pool, but not the caller's", async () => {
  const used = [LIMITS, { ...LIMITS, pool: createPool() }].map((limits) =>
    withPool(limits, async (pool) => pool),
  );
  expect((await Promise.all(used)).map(({ closedSignal }) => closedSignal.aborted)).toEqual([true, false]);
});

test("two standalone servers are a split only for an IC database, whose data client is then refused", async () => {
  const [pool, first, second] = [createPool(), await startCombinedServer(), await startCombinedServer()];
  const both = at(first.remote, second.remote);
  for (const database of ["nb", "sb"] as const) {
    await pool.open(database, both).ready(LIMITS);
    expect(await findDatabaseError(pool.getServers(database, both), WAIT_TIMEOUT_MS)).toBeNull();
  }
  expect(pool.splitSignal.aborted).toBe(false);
  await expect(pool.open("icNb", both).ready(LIMITS)).rejects.toThrow("IC-NB is split");
  expect(pool.splitSignal.reason).toMatchObject({ code: "unreachable" });
  const servers = pool.getServers("icNb", both);
  expect(servers.servers.map(({ state }) => state?.globalRow)).toEqual([first.icNbUuid, second.icNbUuid]);
  expect((await findDatabaseError(servers, WAIT_TIMEOUT_MS))?.message).toMatch(/^IC-NB is split/);
});

test("a single remote is not contacted to look for a fault, and a passive remote is never probed", async () => {
  const proxy = await startProxiedServer();
  const servers = createPool().getServers("icNb", at(proxy.remote, "ptcp:1"));
  const errors = await Promise.all(
    [checkForSplit, findDatabaseError].map((find) => find(servers, WAIT_TIMEOUT_MS)),
  );
  expect([errors, proxy.connections]).toEqual([[null, null], 0]);
});

test("a server without the database is reachable, unlike a missing one, and a relay is not a leader", async () => {
  const { server } = await startCombinedServer();
  await using other = await startStandalone({ schema: SCHEMAS.sb });
  await using relay = await startRelay({ of: server });
  const servers = createPool().getServers("nb", at(MISSING, other.remote, relay.remote));
  expect(await servers.identify(LIMITS)).toMatchObject([
    { state: null, reason: expect.stringContaining("No such file") },
    { state: null, reason: null },
    { state: { model: "relay", index: null, schemaVersion: SCHEMAS.nb.version }, reason: null },
  ]);
  expect(servers.connections.map(({ hasSocketError }) => hasSocketError)).toEqual([true, false, false]);
  expect((await servers.findClient(isConnected, LIMITS))?.session.remote).toBe(relay.remote);
  expect(await servers.findClient(isLeader, LIMITS)).toBeNull();
  expect(servers.createFailure().message).toMatch(
    /No such file.*; .*; .*: relay database server cannot be a leader$/,
  );
  expect([await servers.waitForLog(), await servers.waitForFollowers(null)]).toEqual([null, []]);
});

test("a response is reused for 500 ms, and a lost connection is replaced", async () => {
  const proxy = await startProxiedServer();
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const servers = createPool().getServers("nb", at(proxy.remote));
  const sendsAfter = async (milliseconds: number) => {
    vi.advanceTimersByTime(milliseconds);
    servers.refresh();
    const sends = servers.connections.some(({ pendingSince }) => pendingSince !== null);
    expect(await servers.identify(LIMITS)).toMatchObject([{ reason: null }]);
    return sends;
  };
  expect([await sendsAfter(0), await sendsAfter(499), await sendsAfter(1)]).toEqual([true, false, true]);
  expect(proxy.connections).toBe(1);
  proxy.cut();
  await sendsAfter(500);
  expect(proxy.connections).toBe(2);
});

test.each([
  ["a minority", 2, () => ({}), 1000],
  ["a minority, if all servers are needed", 2, () => ({ needsAll: true }), WAIT_TIMEOUT_MS / 2],
  ["a required server", 2, (required: string) => ({ required }), WAIT_TIMEOUT_MS],
  ["half of the servers", 1, () => ({}), WAIT_TIMEOUT_MS],
])("the wait for %s (next to %i responding) ends at its limit", async (_, count, getOptions, limit) => {
  const { remote } = await startCombinedServer();
  const [silent, second] = [await startProxy({ target: remote }), await startProxy({ target: remote })];
  onTestFinished(async () => void (await Promise.all([silent.stop(), second.stop()])));
  vi.useFakeTimers({ toFake: ["performance", "setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const servers = createPool().getServers(
    "nb",
    at(silent.remote, ...[remote, second.remote].slice(0, count)),
  );
  await servers.identify(LIMITS);
  silent.stall();
  vi.advanceTimersByTime(500);
  const onResult = vi.fn();
  void servers.identify({ ...LIMITS, ...getOptions(silent.remote) }).then(onResult);
  await Promise.all(servers.connections.slice(1).map((connection) => connection.refresh()));
  expect(servers.servers[0]?.reason).toBeNull();
  await vi.advanceTimersByTimeAsync(0);
  vi.advanceTimersByTime(limit - 20);
  await vi.advanceTimersByTimeAsync(10);
  expect(onResult).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(30);
  expect(onResult.mock.lastCall?.[0][0]).toMatchObject({ state: null, reason: expect.any(String) });
});

test("an aborted signal ends the wait for a silent server", async () => {
  const proxy = await startProxiedServer();
  proxy.stall();
  const servers = createPool().getServers("nb", at(proxy.remote));
  expect(await servers.findClient(isConnected, { ...LIMITS, signal: AbortSignal.abort() })).toBeNull();
  expect(servers.createFailure().message).toBe(`${proxy.remote}: no response`);
});

test("a cluster has one leader and current followers, and a single follower is not a leader", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.icNb, electionTimer: 600_000 });
  const [pool, leader] = [createPool(), await cluster.leader()];
  const followers = cluster.members.filter((member) => member !== leader).map(({ remote }) => remote);
  const servers = pool.getServers("icNb", at(cluster.remotes));
  await servers.identify({ ...LIMITS, needsLeader: true, needsAll: true });
  expect((await servers.findClient(isLeader, LIMITS))?.session.remote).toBe(leader.remote);
  expect(await findDatabaseError(servers, WAIT_TIMEOUT_MS)).toBeNull();
  await expect.poll(() => servers.waitForFollowers(null)).toEqual(followers);
  expect(await servers.waitForLog()).toBe(Math.max(...servers.servers.map(({ state }) => state?.index ?? 0)));

  const single = pool.getServers("icNb", at(followers[0] ?? ""));
  expect(await single.identify({ ...LIMITS, needsLeader: true })).toMatchObject([
    { state: { leader: false } },
  ]);
  expect(await single.findClient(isFollower, LIMITS)).not.toBeNull();
  expect(await single.findClient(isLeader, LIMITS)).toBeNull();
  expect(single.createFailure().message).toBe(
    `${followers[0]}: clustered database server is not cluster leader`,
  );
});

test("a read is cancelled after a whole timeout without data", async () => {
  const client = await connectTestClient("nb", (await startCombinedServer()).remote);
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  await readUntilSilent(client.session, 3000, async ({ signal }) => {
    vi.advanceTimersByTime(2900);
    await client.select("NB_Global");
    // The first check finds the reply.
    vi.advanceTimersByTime(3000);
    expect(signal?.aborted).toBe(false);
    vi.advanceTimersByTime(100);
    expect(signal?.reason.message).toMatch(/no reply for 3 s$/);
  });
  expect(vi.getTimerCount()).toBe(0);
});
