// Tests `onReload`, which lets the caller control when a replica reloads after a reconnect.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ReloadRequest } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import {
  makeTempDirectory,
  ovsdbClient,
  startCluster,
  startStandalone,
  transact,
} from "../fixtures/index.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 25_000 };

async function start(kind: "alone" | "cluster" = "alone") {
  const server =
    kind === "alone" ? await startStandalone({ schema: zoo }) : await startCluster({ schema: zoo, size: 1 });
  onTestFinished(() => server.stop());
  const remotes = "members" in server ? server.remotes : server.remote;
  const add = (name: string) => transact(remotes, "Zoo", { op: "insert", table: "Keeper", row: { name } });
  await add("first");
  const client = await OvsdbClient.connect({ remotes, schema: zoo, backoff: { min: 20, max: 100 } });
  onTestFinished(() => client.close());
  let tell: (reload: ReloadRequest) => void = () =>
    expect.unreachable("the first contents are asked for at once");
  const replica = await client
    .replica({ Keeper: {} }, { onReload: (reload) => tell(reload) })
    .synced(WAIT_OPTIONS);
  const reconnect = () =>
    new Promise<ReloadRequest>((resolve) => {
      tell = resolve;
      client.session.forceReconnect("test");
    });
  const names = () => [...replica.table("Keeper")].map(({ name }) => name).sort();
  return { remotes, client, replica, add, reconnect, names };
}

test("a replica keeps its rows until send() is called, and reloads once", async () => {
  const { client, replica, add, reconnect, names } = await start();
  const [earlier, { send: ask }] = [await reconnect(), await reconnect()];
  await add("second");
  earlier.send();
  await client.sync();
  expect([replica.complete, names()]).toEqual([false, ["first"]]);
  const before = client.session.connection?.lastId ?? 0;
  ask();
  ask();
  // The reload must send only two requests: one monitor request and one condition change.
  expect(client.session.connection?.lastId).toBe(before + 2);
  await replica.synced(WAIT_OPTIONS);
  expect(names()).toEqual(["first", "second"]);
});

test("a standalone server always needs a full dump", async () => {
  const { reconnect } = await start();
  expect(await (await reconnect()).needsDump()).toBe(true);
});

test("a cluster needs a full dump only if the conditions changed or the history expired", async () => {
  const { client, replica, add, reconnect, names } = await start("cluster");
  const first = await reconnect();
  expect(await first.needsDump()).toBe(false);
  const changed = replica.setConditions({ Keeper: [["name", "==", "second"]] });
  expect(await first.needsDump()).toBe(true);
  await add("second");
  first.send();
  await changed;
  expect(names()).toEqual(["second"]);
  const second = await reconnect();
  for (let n = 0; n < 110; n++) {
    const txn = client.transaction();
    txn.insert("Keeper", { name: `${n}` });
    await txn.commit();
  }
  await expect.poll(second.needsDump, WAIT_OPTIONS).toBe(true);
});

test("a schema conversion is detected while a reload is deferred", async () => {
  const { remotes, client, reconnect } = await start();
  const directory = makeTempDirectory();
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "zoo.ovsschema");
  writeFileSync(path, JSON.stringify({ ...zoo, version: "1.1.0" }));
  await reconnect();
  await client.sync();
  await ovsdbClient("convert", remotes, path);
  await expect.poll(() => client.serverSchema.version, WAIT_OPTIONS).toBe("1.1.0");
});
