/** Only one controller at a time loads all routes, and no controller can block another indefinitely. */
import { OvsdbClient } from "ovsdb-client-ts";
import { describe, expect, it, onTestFinished } from "vitest";
import { startProxy, startRelay } from "#client/test/fixtures/index";
import { icSb } from "#core/schema/ic-sb";
import { INITIAL_SYNC_LOCK } from "#core/sync/controller/initial-sync-lock";
import type { Sandbox } from "#sandbox/index";
import { getSandboxRemotes, getZoneRemotes } from "#test/harness/databases/names";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createTestController, startTwoSyncedZones, writeDatabase } from "#test/harness/zones/zones";

async function connect(remotes: string) {
  const client = await OvsdbClient.connect({ schema: icSb, remotes, probeInterval: 0, allowRelays: true });
  onTestFinished(() => client.close());
  return client;
}

describe.each(["the server", "a relay"])("a controller that reads from %s", (source) => {
  /**
   * Sets up a controller that never gets the lock. The `asked` property records the controller's requests for
   * the lock and for routes.
   */
  async function behindOthers(sandbox: Sandbox) {
    const relay = await startRelay({ of: { database: icSb.name, remote: sandbox.icSb } });
    onTestFinished(() => relay.stop());
    const target = source === "a relay" ? relay.remote : sandbox.icSb;
    await (await connect(target)).lock(INITIAL_SYNC_LOCK).acquire();
    const proxy = await startProxy({ target });
    onTestFinished(() => proxy.stop());
    const asked: string[] = [];
    proxy.onMessage(({ from, text }) => {
      const [, method = ""] = /"method":"(\w+)"/.exec(text) ?? [];
      if (from === "client" && /ovn_ic_dump|"transit_switch","=="/.test(text)) asked.push(method);
    });
    const remotes = getZoneRemotes("az1", (name) => getSandboxRemotes(sandbox).get(name) ?? "");
    const az1 = createTestController(
      sandbox,
      "az1",
      source === "a relay"
        ? { readFrom: { icSb: proxy.remote } }
        : { remotes: { ...remotes, icSb: proxy.remote } },
    );
    const settled = async () => {
      await az1.waitUntil(() => az1.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
      await az1.connections.icSb.client.sync();
      return asked.splice(0);
    };
    az1.start();
    return { az1, settled };
  }

  it("requests the lock at startup, deletes nothing while waiting and eventually proceeds without it", async () => {
    const { az1, settled } = await behindOthers(await startTwoSyncedZones());
    expect(await settled()).toEqual(["lock", "monitor_cond_change", "unlock"]);
    expect(az1.view.icSb.Route.size).toBeGreaterThan(0);
    expect(az1.written).toEqual([]);
  });

  it("requests the lock on reconnect if it has many routes to load", async () => {
    const sandbox = await startTwoSyncedZones();
    const { az1, settled } = await behindOthers(sandbox);
    await settled();
    const again = () => {
      az1.connections.icSb.client.session.forceReconnect("test");
      return settled();
    };
    expect(await again()).toEqual(["monitor_cond_change"]);
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      const [route] = [...replica.table("Route")].filter((row) => row.availability_zone !== az1.view.zone);
      if (route === undefined) throw new Error("az2 advertises nothing");
      const { availability_zone, transit_switch, nexthop, origin } = route;
      const columns = { availability_zone, transit_switch, nexthop, origin };
      for (let n = 0; n < 2000; n++)
        transaction.insert("Route", { ...columns, ip_prefix: `172.16.${n >> 8}.${n & 255}/32` });
    });
    await az1.waitUntil(() => az1.view.icSb.Route.size > 2000, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await settled();
    az1.written.length = 0;
    expect(await again()).toEqual(["lock", "monitor_cond_change", "unlock"]);
    expect(az1.written).toEqual([]);
  });
});
