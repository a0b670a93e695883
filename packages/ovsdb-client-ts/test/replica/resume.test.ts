// Tests a client that reconnects to a different kind of server. The first server provides no transaction IDs,
// and the second server keeps a transaction history.

import { OvsdbClient } from "ovsdb-client-ts";
import { startCluster } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { transact } from "../fixtures/index.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 25_000 };

test("a diff is never applied twice", async () => {
  const cluster = await startCluster({
    schema: zoo,
    size: 1,
    seed: (txn) => txn.insert("Cage", { few: ["f"], strings: ["a", "b"] }),
  });
  onTestFinished(() => cluster.stop());
  const server = await cluster.leader();
  const client = await OvsdbClient.connect({
    remotes: server.remote,
    schema: zoo,
    backoff: { min: 20, max: 100 },
  });
  onTestFinished(() => client.close());
  const replica = await client.replica({ Cage: {} }).synced(WAIT_OPTIONS);
  expect(replica.monitorMethod).toBe("monitor_cond_since");
  // Simulate an older server.
  await server.appctl("ovsdb-server/disable-monitor-cond");
  await replica.when((r) => r.monitorMethod === "monitor", WAIT_OPTIONS);
  const mutations = [["strings", "insert", ["set", ["c"]]]];
  await transact(server.remote, "Zoo", { op: "mutate", table: "Cage", where: [], mutations });
  await replica.when((r) => [...r.table("Cage")][0]?.strings.length === 3, WAIT_OPTIONS);
  await server.restart();
  await replica.when((r) => r.monitorMethod === "monitor_cond_since", WAIT_OPTIONS);
  expect([...replica.table("Cage")].map(({ strings }) => strings)).toEqual([["a", "b", "c"]]);
});
