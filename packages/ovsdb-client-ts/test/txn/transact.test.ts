import type { Replica } from "ovsdb-client-ts";
import { OvsdbClient, UnknownOutcomeError } from "ovsdb-client-ts";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startCancelingProxy, startProxy, startRelay, startStandalone } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

let server: Server;
let replica: Replica<Zoo>;
beforeEach(async () => {
  server = await startStandalone({ schema: zoo });
  replica = await openReplica(server.remote);
});
afterEach(() => server.stop());

async function openReplica(remotes: string, readFrom?: string): Promise<Replica<Zoo>> {
  const client = await OvsdbClient.connect({
    remotes,
    readFrom,
    schema: zoo,
    backoff: { min: 50, max: 100 },
  });
  onTestFinished(() => client.close());
  return client.replica({ Cage: {}, Keeper: {} });
}

function countUp(writer: Replica<Zoo>): Promise<unknown> {
  return writer.transact((txn) => {
    for (const cage of txn.rows("Cage")) {
      txn.verify("Cage", cage._uuid, ["number"]);
      txn.update("Cage", cage._uuid, { number: Number(cage.number) + 1 });
    }
  });
}

test("an insert resolves with the builder's value once the replica has the row", async () => {
  const { status, value } = await replica.transact((txn) => txn.insert("Keeper", { name: "ann" }));
  expect(status).toBe("committed");
  expect(replica.table("Keeper").get(value)?.name).toBe("ann");
});

test("a builder that writes nothing resolves as unchanged", async () => {
  expect(await replica.transact(() => 7)).toEqual({ status: "unchanged", value: 7 });
});

test("concurrent read-modify-writes lose no update", async () => {
  const { value: cage } = await replica.transact((txn) => txn.insert("Cage", { few: ["f"] }));
  await Promise.all(Array.from({ length: 12 }, () => countUp(replica)));
  expect(replica.table("Cage").get(cage)?.number).toBe(12);
});

test("concurrent read-modify-writes on a replica of a relay lose no update", async () => {
  const { value: cage } = await replica.transact((txn) => txn.insert("Cage", { few: ["f"] }));
  await using relay = await startRelay({ of: server });
  const reader = await openReplica(server.remote, relay.remote);
  await reader.when(() => reader.table("Cage").get(cage));
  await Promise.all(Array.from({ length: 4 }, () => countUp(reader)));
  expect(reader.table("Cage").get(cage)?.number).toBe(4);
});

test("a write that was skipped because of a stale value is made in the next attempt", async () => {
  const { value: cage } = await replica.transact((txn) => txn.insert("Cage", { few: ["f"], label: "a" }));
  await Promise.all([
    replica.transact((txn) => txn.update("Cage", cage, { label: "b" })),
    replica.transact((txn) => txn.update("Cage", cage, { label: "a", open: true })),
  ]);
  expect(replica.table("Cage").get(cage)).toMatchObject({ label: "a", open: true });
});

test("a lasting conflict throws after maxAttempts", async () => {
  let attempts = 0;
  const conflicting = replica.transact(
    (txn) => {
      attempts++;
      txn.waitFor("Keeper", [], ["name"], "!=", []);
      txn.insert("Keeper", { name: "ann" });
    },
    { maxAttempts: 3 },
  );
  await expect(conflicting).rejects.toMatchObject({ code: "conflict", attempts: 3 });
  expect(attempts).toBe(3);
});

test("a rejected transaction and a missing lock throw", async () => {
  await expect(replica.transact((txn) => txn.insert("Cage", { small: 10 }))).rejects.toMatchObject({
    code: "transaction",
    error: "constraint violation",
  });
  const unlocked = replica.transact((txn) => {
    txn.assertLock("zoo");
    txn.insert("Keeper", { name: "ann" });
  });
  await expect(unlocked).rejects.toMatchObject({ code: "not-locked" });
});

test("a builder that throws or is asynchronous writes nothing", async () => {
  const failing = replica.transact((txn) => {
    txn.insert("Keeper", { name: "ann" });
    throw new Error("refused");
  });
  await expect(failing).rejects.toThrow("refused");
  const asynchronous = replica.transact(async (txn) => txn.insert("Keeper", { name: "ann" }));
  await expect(asynchronous).rejects.toMatchObject({ code: "usage" });
  expect(replica.table("Keeper").size).toBe(0);
});

test.each([
  [true, "applied"],
  [false, "notApplied"],
])("a canceled transaction has an unknown outcome (committed: %s)", async (commits, outcome) => {
  const proxy = await startCancelingProxy({ target: server.remote, containing: '"insert"', commits });
  onTestFinished(() => proxy.stop());
  const proxied = await openReplica(proxy.remote);
  const insert = proxied.transact((txn) => txn.insert("Cage", { few: ["f"] }));
  const error = await insert.catch((thrown: unknown) => thrown);
  if (!(error instanceof UnknownOutcomeError)) throw new Error(`unexpected result: ${error}`);
  expect([await error.resolve(), proxied.table("Cage").size]).toEqual([outcome, Number(commits)]);
});

test("a transaction that the server cancels for a schema conversion has an unknown outcome", async () => {
  await replica.synced();
  const txn = replica.transaction();
  txn.insert("Cage", { few: ["f"] });
  // The server keeps the transaction pending until a keeper exists.
  txn.operation({ op: "wait", table: "Keeper", where: [], columns: ["name"], until: "!=", rows: [] });
  const committing = txn.commit();
  await using client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
  await client.session.request("convert", [zoo.name, { ...zoo, version: "1.0.1" }]);
  const result = await committing;
  if (result.status !== "unknown") throw new Error(`the result is ${result.status}`);
  expect(await result.resolve()).toBe("notApplied");
});

test("a transaction whose reply is lost throws and is not repeated", async () => {
  const proxy = await startProxy({ target: server.remote });
  onTestFinished(() => proxy.stop());
  const proxied = await openReplica(proxy.remote);
  const build = vi.fn<Parameters<Replica<Zoo>["transact"]>[0]>((txn) => txn.insert("Cage", { few: ["f"] }));
  void proxy.cutWhen(({ from, text }) => from === "client" && text.includes('"transact"'));
  const error = await proxied.transact(build).catch((thrown: unknown) => thrown);
  if (!(error instanceof UnknownOutcomeError)) throw new Error(`unexpected result: ${error}`);
  await replica.when(() => replica.table("Cage").size === 1);
  expect(await error.resolve()).toBe("applied");
  expect(build).toHaveBeenCalledTimes(1);
});
