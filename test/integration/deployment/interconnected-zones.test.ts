// The cost of reading zones in which most routers are attached.

import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { nb } from "#core/schema/nb";
import type { Need } from "#deployment/reader/index";
import { LiveDeployment, needInterconnection } from "#deployment/reader/index";
import { ScopeTracker } from "#deployment/scope/scope-tracker";
import { shareTenants } from "#test/harness/icctl/tenants";
import { WAIT_TIMEOUT_MS as timeout } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { writeDatabase } from "#test/harness/zones/zones";

const getSandbox = shareTenants({ tenants: 32, vms: 14 });

/** Adds a switch without a router to az1. */
async function addProviderNetwork(name: string, portCount: number): Promise<void> {
  const sandbox = await getSandbox();
  await writeDatabase(nb, sandbox.azs.get("az1")?.nb ?? "", (transaction) => {
    const ports = Array.from({ length: portCount }, (_, i) =>
      transaction.insert("Logical_Switch_Port", { name: `${name}-vm${i}` }),
    );
    transaction.insert("Logical_Switch", { name, ports });
  });
  await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
}

/** Counts the searches of one read, and the ports of provider networks that it has fetched and selected. */
async function read(need: Need) {
  const pool = new ConnectionPool({ timeout });
  onTestFinished(() => pool.close());
  const search = vi.spyOn(ScopeTracker.prototype, "search");
  onTestFinished(() => search.mockRestore());
  const live = new LiveDeployment(pool.openAll(getEndpoints(await getSandbox())), need, { pool, timeout });
  await Promise.all(live.replicas.databases.map((database) => database.load(pool, timeout)));
  const [selected, fetched] = [await live.read(), live.replicas.snapshot()].map(({ rows }) => {
    const ports = [...(rows.zones[0]?.nb.table("Logical_Switch_Port") ?? [])];
    return ports.filter(({ name }) => name.startsWith("provider")).length;
  });
  return { searches: search.mock.calls.length, fetched, selected };
}

describe.sequential("32 attached tenants", { timeout: 2 * timeout }, () => {
  test("the interconnection takes two searches, and omits a small provider network that was fetched", async () => {
    await addProviderNetwork("provider-small", 3);
    expect(await read(needInterconnection())).toEqual({ searches: 2, fetched: 3, selected: 0 });
  });

  test("a read of one transit switch does not fetch the provider network", async () => {
    expect(await read({ domains: { switches: ["ts-t1"] } })).toMatchObject({ fetched: 0 });
  });

  test("a provider network with most of the zone's ports is not fetched", async () => {
    await addProviderNetwork("provider-large", 2000);
    expect(await read(needInterconnection())).toMatchObject({ fetched: 0 });
  });
});
