// Row events, ordered indexes and snapshots.

import type { ChangeSet, Replica } from "ovsdb-client-ts";
import { MemoryDatabase, OvsdbClient, SchemaError } from "ovsdb-client-ts";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startCluster, startStandalone, transact } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

let server: Server;
let client: OvsdbClient<Zoo>;
let replica: Replica<Zoo>;
beforeAll(async () => {
  server = await startStandalone({ schema: zoo });
  client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
});
afterAll(async () => {
  await client.close();
  await server.stop();
});

const everything = ["Keeper", "Cage"].map((table) => ({ op: "delete", table, where: [] }));
const cage = (row: object) => ({ op: "insert", table: "Cage", row: { few: "f", ...row } });
const update = (number: number, row: object) => ({
  op: "update",
  table: "Cage",
  where: [["number", "==", number]],
  row,
});
const write = (...operations: object[]) => transact(server.remote, "Zoo", ...operations);

beforeEach(async () => {
  await write(...everything, cage({ number: 1, label: "a" }), cage({ number: 2, label: "b" }));
  replica = await client.replica({ Cage: {}, Keeper: {}, Animal: {}, Oddity: {} }).synced();
});

/** Waits until the replica reflects all earlier writes. */
async function waitForSync(): Promise<void> {
  const done = Math.floor(Math.random() * 2 ** 40);
  await write(cage({ number: done }));
  await replica.when((r) => r.table("Cage").index(["number"]).get(done));
}

describe("on", () => {
  test("reports inserts, updates and deletes until unsubscribed", async () => {
    const told: string[] = [];
    const end = replica.table("Cage").on({
      insert: (row) => told.push(`+${row.number}`),
      update: (row, old) => told.push(`${old.label}>${row.label}`),
      delete: (row) => told.push(`-${row.number}`),
    });
    await write(cage({ number: 3 }));
    await write(update(3, { label: "c" }));
    await write({ op: "delete", table: "Cage", where: [["number", "==", 3]] });
    await replica.when(() => told.length === 3);
    end();
    await waitForSync();
    expect(told).toEqual(["+3", ">c", "-3"]);
  });

  test("with columns, reports only updates to those columns", async () => {
    const told: number[] = [];
    const update1 = (row: { number: number | bigint }) => void told.push(Number(row.number));
    onTestFinished(replica.table("Cage").on({ update: update1 }, { columns: ["label"] }));
    await write(update(1, { open: true }));
    await write(update(2, { open: true, label: "c" }));
    await waitForSync();
    expect(told).toEqual([2]);
  });

  test("with where, reports rows that start or stop matching as inserted or deleted", async () => {
    const told: string[] = [];
    const note = (what: string) => (row: { label: string }) => void told.push(`${what} ${row.label}`);
    const handlers = { insert: note("insert"), update: note("update"), delete: note("delete") };
    onTestFinished(replica.table("Cage").on(handlers, { where: (row) => row.open }));
    await write(update(1, { label: "closed" }));
    await write(update(1, { label: "opened", open: true }));
    await write(update(1, { label: "still open" }));
    await write(update(1, { label: "closed", open: false }));
    await waitForSync();
    expect(told).toEqual(["insert opened", "update still open", "delete still open"]);
  });

  test("with references, reports an unchanged row when a referenced row is inserted or deleted", async () => {
    const animal = {
      op: "insert",
      table: "Animal",
      "uuid-name": "iris",
      row: { name: "Iris", kind: "bird" },
    };
    const keeper = { op: "insert", table: "Keeper", row: { name: "Ann", animals: ["named-uuid", "iris"] } };
    await write(animal, keeper);
    // The Animal row "Iris" is in the replica only while the monitor condition selects birds.
    const birds = await client.replica({ Keeper: {}, Animal: { where: false } }).synced();
    onTestFinished(() => birds.close());
    const told: number[] = [];
    const note = () => void told.push(birds.table("Animal").size);
    onTestFinished(birds.table("Keeper").on({ update: note }, { references: ["animals"] }));
    await birds.setConditions({ Animal: [["kind", "==", "bird"]] });
    await birds.setConditions({ Animal: false });
    expect(told).toEqual([1, 0]);
  });
});

test("a change lists the changed columns", async () => {
  const changes: string[][] = [];
  onTestFinished(replica.subscribe((batch) => changes.push(...batch.map(({ changed }) => [...changed]))));
  await write(update(1, { label: "c", open: true, weight: 0 }));
  await replica.when(() => changes.length > 0);
  expect(changes).toEqual([["open", "label"]]);
  await write(cage({ number: 5 }));
  await replica.when(() => changes.length > 1);
  expect(changes[1]).toEqual(Object.keys(zoo.tables.Cage.columns));
});

test("deref finds a referenced row that was deleted in the same batch", async () => {
  const animal = { op: "insert", table: "Animal", "uuid-name": "iris", row: { name: "Iris", kind: "bird" } };
  const keeper = { op: "insert", table: "Keeper", row: { name: "Ann", animals: ["named-uuid", "iris"] } };
  await write(animal, keeper);
  await replica.when((r) => r.table("Keeper").size === 1);
  const [ann] = replica.table("Keeper");
  const batch = new Promise<ChangeSet<Zoo>>((resolve) => onTestFinished(replica.subscribe(resolve)));
  await write({ op: "delete", table: "Keeper", where: [] });
  const changes = await batch;
  if (ann === undefined) throw new Error("no keeper");
  expect(replica.table("Animal").size).toBe(0);
  expect(replica.deref("Keeper", ann, "animals")).toEqual([]);
  expect(replica.deref("Keeper", ann, "animals", { before: changes })).toMatchObject([{ name: "Iris" }]);
});

describe("ordered", () => {
  const numbers = (rows: Iterable<{ number: number | bigint }>) =>
    [...rows].map(({ number }) => Number(number));

  test("returns sorted rows and ranges as the table changes", async () => {
    const cages = replica.table("Cage").ordered(["label", "number"]);
    expect(replica.table("Cage").ordered(["label", "number"])).toBe(cages);
    expect(numbers(cages)).toEqual([1, 2]);
    await write(cage({ number: 10, label: "a" }), cage({ number: -3, label: "a" }), update(2, { label: "" }));
    await replica.when((r) => r.table("Cage").size === 4);
    expect(numbers(cages)).toEqual([2, -3, 1, 10]);
    expect(numbers(cages.range({ from: ["a"], to: ["a"] }))).toEqual([-3, 1, 10]);
    expect(numbers(cages.range({ from: ["a", 1] }))).toEqual([1, 10]);
    expect(numbers(cages.range({ to: ["a", 1] }))).toEqual([2, -3, 1]);
    expect(numbers(cages.range({ from: ["b"] }))).toEqual([]);
    await write({ op: "delete", table: "Cage", where: [["number", "==", 1]] });
    await replica.when((r) => r.table("Cage").size === 3);
    expect(numbers(cages)).toEqual([2, -3, 10]);
  });

  test("stays correct after a large batch and handles empty values", async () => {
    const cages = replica.table("Cage").ordered(["small"]);
    expect([...cages]).toHaveLength(2);
    await write(...Array.from({ length: 1500 }, (_, number) => cage({ number, small: number % 10 })));
    await replica.when((r) => r.table("Cage").size === 1502);
    const smalls = [...cages].map(({ small }) => small ?? -1);
    expect(smalls).toEqual([...smalls].sort((left, right) => left - right));
    expect(cages.range({ from: [3], to: [4] })).toHaveLength(300);
    expect(cages.range({ to: [null] })).toHaveLength(2);
  });

  test("rejects set and map columns", () => {
    expect(() => replica.table("Cage").ordered(["strings"])).toThrow(SchemaError);
  });
});

test("a snapshot is unaffected by later changes", async () => {
  const before = replica.snapshot();
  await write(update(1, { label: "later" }), cage({ number: 3 }));
  await replica.when((r) => r.table("Cage").size === 3);
  expect([...before.table("Cage")].map(({ label }) => label).sort()).toEqual(["a", "b"]);
  expect(before.table("Cage").index(["label"]).get("later")).toBeUndefined();
  const trial = new MemoryDatabase(zoo, client.serverSchema, before);
  expect(trial.table("Cage").size).toBe(2);
});

test("a snapshot has the last transaction ID if the server provides one", async () => {
  expect(replica.snapshot().transaction).toBeNull();
  await using cluster = await startCluster({ schema: zoo, size: 1, seed: (txn) => txn.insert("Keeper", {}) });
  await using member = await OvsdbClient.connect({ remotes: cluster.remotes, schema: zoo });
  const copy = await member.replica({ Keeper: {} }).synced();
  const before = copy.snapshot();
  expect(before.transaction).toMatch(/^[0-9a-f-]{36}$/);
  const txn = copy.transaction();
  txn.insert("Keeper", { name: "second" });
  expect(await txn.commit()).toMatchObject({ status: "committed" });
  const after = copy.snapshot();
  expect(after.transaction).toMatch(/^[0-9a-f-]{36}$/);
  expect(after.transaction).not.toBe(before.transaction);
  expect([before.table("Keeper").size, after.table("Keeper").size]).toEqual([1, 2]);
});
