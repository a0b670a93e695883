/** Tests the detection of silent servers, and the probe intervals. */
import { expect, onTestFinished, test, vi } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { ConnectionHealth } from "#core/sync/controller/connection-health";
import { EchoProbe } from "#core/sync/controller/echo-probe";
import { ProbeIntervalUpdater } from "#core/sync/controller/probe-intervals";
import { SequenceBarrier } from "#core/sync/controller/sequence-barrier";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { ovsdbMap } from "#test/harness/databases/transact";
import { openConnections } from "./test-connections.ts";

async function connectThroughProxy() {
  const proxy = await startProxy({ target: (await startCombinedServer()).remote });
  onTestFinished(() => proxy.stop());
  return { proxy, client: await connectTestClient("nb", proxy.remote) };
}

test("a server is silent after three checks without data while an echo is pending", async () => {
  const { proxy, client } = await connectThroughProxy();
  const probe = new EchoProbe(client.session);
  const check = () => {
    probe.check();
    return probe.isSilent;
  };
  expect([check(), check(), check(), check()]).not.toContain(true);
  await client.sync();
  proxy.stall();
  const ping = probe.ping();
  // The first check finds the reply to `sync`.
  expect([check(), check(), check(), check()]).toEqual([false, false, false, true]);
  proxy.resume();
  await ping;
  expect([probe.isSilent, check(), check(), check(), check()]).not.toContain(true);
});

/** Runs checks, and returns a letter for each: S for stable, L for lost, and - for neither. */
function runChecks(health: ConnectionHealth, count: number, isUsable = true, sendEcho = false): string {
  return Array.from({ length: count }, () => {
    health.check(isUsable, sendEcho);
    return (health.isStable ? "S" : "") + (health.isLost ? "L" : "") || "-";
  }).join("");
}

test("a connection is stable after three checks, and lost after four, but loading counts as neither", async () => {
  const { client } = await connectThroughProxy();
  const health = new ConnectionHealth(client);
  expect(runChecks(health, 6)).toBe("--SSSS");
  expect(runChecks(health, 5, false)).toBe("-----");
  expect(runChecks(health, 3)).toBe("--S");
  await client.close();
  expect(runChecks(health, 4, true, true)).toBe("---L");
});

test("a silent server may miss one check, and is no longer lost once its replica is usable", async () => {
  const { proxy, client } = await connectThroughProxy();
  const health = new ConnectionHealth(client);
  runChecks(health, 3);
  proxy.stall();
  expect(runChecks(health, 5, true, true)).toBe("SS--L");
  proxy.resume();
  await client.sync();
  health.reconnectIfSilent();
  expect(client.connected).toBe(true);
  expect([runChecks(health, 1, false), runChecks(health, 3)]).toEqual(["L", "--S"]);
});

test("only a silent connection is replaced, and the next failed check makes it lost again", async () => {
  const { proxy, client } = await connectThroughProxy();
  const health = new ConnectionHealth(client);
  proxy.stall();
  runChecks(health, 1, true, true);
  health.reconnectIfSilent();
  expect(client.connected).toBe(true);
  runChecks(health, 4, true, true);
  health.reconnectIfSilent();
  expect([client.connected, health.isLost, runChecks(health, 1)]).toEqual([false, false, "L"]);
});

test("ic_probe_interval applies to the databases of its global row, and its removal restores the default", async () => {
  const { remotes, update } = await startCombinedServer();
  const { connections, view, sync } = await openConnections({ remotes });
  const calls: string[] = [];
  for (const [name, { client }] of Object.entries(connections))
    vi.spyOn(client, "setProbeInterval").mockImplementation(
      (interval) => void calls.push(`${name} ${interval}`),
    );
  const updater = new ProbeIntervalUpdater(connections);
  const configure = async (database: "nb" | "icNb", value: string) => {
    const table = database === "nb" ? "NB_Global" : "IC_NB_Global";
    await update(database, table, { options: ovsdbMap({ ic_probe_interval: value }) });
    await sync();
    updater.update(view);
    return calls.splice(0);
  };
  expect(await configure("nb", "soon")).toEqual([]);
  expect(await configure("nb", "1")).toEqual(["nb 1000", "sb 1000"]);
  expect(await configure("icNb", "0")).toEqual(["icNb 0", "icSb 0"]);
  expect(await configure("icNb", "7000")).toEqual(["icNb 7000", "icSb 7000"]);
  expect(await configure("nb", "")).toEqual(["nb 0", "sb 0"]);
});

test("the sequence barrier confirms only the latest value, once, and can confirm it again", async () => {
  const { connections } = await openConnections({ remotes: (await startCombinedServer()).remotes });
  const confirmed: unknown[] = [];
  const barrier = new SequenceBarrier(connections, (value) => confirmed.push(value));
  const sync = vi.spyOn(connections.nb.client, "sync");
  await Promise.all([1, 2, 2].map((value) => barrier.confirm(value)));
  expect([confirmed, sync.mock.calls.length]).toEqual([[2], 2]);
  await barrier.confirm(2);
  await connections.sb.client.close();
  await barrier.confirm(3);
  expect(confirmed).toEqual([2, 2]);
});
