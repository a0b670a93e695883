import type { ReloadRequest } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import { startCluster, transact } from "../fixtures/index.ts";
import { startRewritingProxy } from "../fixtures/rewriting-proxy.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 25_000 };

/**
 * Starts a server that keeps a transaction history, and connects to the server. The server limits the history
 * according to the database size, so this function fills the Keeper table with rows. One of the rows is named
 * Ann.
 */
async function start(toServer = (text: string) => text) {
  const cluster = await startCluster({
    schema: zoo,
    size: 1,
    seed: (txn) => ["Ann", ...Array(50).keys()].map((name) => txn.insert("Keeper", { name: `${name}` })),
  });
  onTestFinished(() => cluster.stop());
  const { remote } = await cluster.leader();
  // Commit one transaction, because the initial rows are not in the server's transaction history.
  await transact(remote, "Zoo", rename("0", "Bob"));
  const said: string[] = [];
  const toClient = (text: string) => {
    said.push(text);
    return text;
  };
  const filter = await startRewritingProxy({ target: remote, toServer, toClient });
  onTestFinished(() => filter.stop());
  const options = { remotes: filter.remote, schema: zoo, backoff: { min: 20, max: 100 } };
  const client = await OvsdbClient.connect(options);
  onTestFinished(() => client.close());
  said.length = 0;
  return { client, remote, said };
}

const ANN = { Keeper: { where: [["name", "==", "Ann"]] } } as const;

const rename = (from: string, name: string) => ({
  op: "update",
  table: "Keeper",
  where: [["name", "==", from]],
  row: { name },
});

test("the monitor request selects no rows, and the rows arrive as one initial batch", async () => {
  const { client, said } = await start();
  const replica = client.replica(ANN);
  const batches: unknown[] = [];
  replica.subscribe((changes) => batches.push([changes.initial, changes.length]));
  await replica.synced(WAIT_OPTIONS);
  expect(batches).toEqual([[true, 1]]);
  expect(said.join()).not.toContain('"initial"');
  expect(replica.snapshot().transaction).not.toBeNull();
});

test("falls back to a single plain monitor if the server rejects the condition change", async () => {
  const { client, remote, said } = await start((text) => text.replace("monitor_cond_change", "unheard_of"));
  const replica = await client.replica(ANN).synced(WAIT_OPTIONS);
  expect([...replica.table("Keeper")].map(({ name }) => name)).toEqual(["Ann"]);
  await transact(remote, "Zoo", rename("Ann", "Cy"));
  await replica.when((r) => r.table("Keeper").size === 0, WAIT_OPTIONS);
  expect(said.filter((text) => text.includes('"update3"'))).toHaveLength(1);
});

test("a row that stops matching during the dump does not corrupt the replica after a reconnect", async () => {
  const { client, remote } = await start();
  const { connection } = client.session;
  if (connection === null) return expect.unreachable();
  // Another client writes between the monitor request and the `monitor_cond_change` request.
  const request = connection.request.bind(connection);
  connection.request = async (method, ...rest) => {
    if (method === "monitor_cond_change") await transact(remote, "Zoo", rename("Ann", "Cy"));
    return await request(method, ...rest);
  };
  let tell = (_: ReloadRequest) => {};
  const replica = await client.replica(ANN, { onReload: (reload) => tell(reload) }).synced(WAIT_OPTIONS);
  expect(replica.table("Keeper").size).toBe(0);
  const { send: ask } = await new Promise<ReloadRequest>((resolve) => {
    tell = resolve;
    client.session.forceReconnect("test");
  });
  await transact(remote, "Zoo", rename("Cy", "Ann"));
  ask();
  await replica.synced(WAIT_OPTIONS);
  expect(replica.table("Keeper").size).toBe(1);
});
