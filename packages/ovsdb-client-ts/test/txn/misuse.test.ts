// Each `@ts-expect-error` shows that the compiler rejects a call. The assertion shows what a program without types gets.

import { randomUUID } from "node:crypto";
import type { Replica, Transaction, Uuid } from "ovsdb-client-ts";
import { MemoryDatabase, OvsdbClient } from "ovsdb-client-ts";
import { afterAll, beforeAll, describe, expect, expectTypeOf, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startStandalone } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

let server: Server;
let client: OvsdbClient<Zoo>;
let replica: Replica<Zoo>;
let cage: Uuid<"Cage">;
let keeper: Uuid<"Keeper">;
let oddity: Uuid<"Oddity">;
let gull: Uuid<"Animal">;
beforeAll(async () => {
  server = await startStandalone({ schema: zoo });
  client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
  replica = client.replica({ Cage: {}, Keeper: {}, Animal: {}, Oddity: {} });
  await replica.transact((txn) => {
    cage = txn.insert("Cage", { label: "a", few: ["f"], options: { lock: "closed" } });
    gull = txn.insert("Animal", { name: "gull", kind: "bird" });
    keeper = txn.insert("Keeper", { name: "ann", animals: [gull] });
    oddity = txn.insert("Oddity", { atLeastOne: ["x"], onePair: { a: true } });
  });
});
afterAll(async () => {
  await client.close();
  await server.stop();
});

describe("a column that is not monitored", () => {
  const openPartial = () => client.replica({ Cage: { columns: ["label"] } }).synced();

  test("is missing from the row types of a replica, its transactions and select", async () => {
    using partial = await openPartial();
    type Columns = "_uuid" | "label";
    const [row] = partial.table("Cage");
    expectTypeOf<keyof NonNullable<typeof row>>().toEqualTypeOf<Columns>();
    const pending = partial.transaction().get("Cage", cage);
    expectTypeOf<keyof NonNullable<typeof pending>>().toEqualTypeOf<Columns>();
    const [selected] = await client.select("Cage", { columns: ["label"] });
    expectTypeOf<keyof NonNullable<typeof selected>>().toEqualTypeOf<Columns>();
    expect([row?.label, pending?.label, selected?.label]).toEqual(["a", "a", "a"]);
  });

  test("cannot be replaced, verified or searched", async () => {
    using partial = await openPartial();
    const txn = partial.transaction();
    // @ts-expect-error
    expect(() => txn.update("Cage", cage, { options: { k: "v" } })).toThrow(/cannot replace column options/);
    // @ts-expect-error
    expect(() => txn.verify("Cage", cage, ["options"])).toThrow(/cannot verify column options/);
    // @ts-expect-error
    expect(() => [...txn.find("Cage", "nick", "n")]).toThrow(/cannot search column nick/);
  });

  test("cannot be replaced or searched if the replica lacks its table", async () => {
    using partial = await openPartial();
    const txn = partial.transaction();
    expect(() => txn.update("Keeper", keeper, { animals: [] })).toThrow(/cannot replace column animals/);
    expect(() => [...txn.rows("Keeper")]).toThrow(/does not include table Keeper/);
    expect(() => [...txn.find("Keeper", "name", "ann")]).toThrow(/does not include table Keeper/);
  });

  test("can be mutated, and set in a new row", async () => {
    using partial = await openPartial();
    const { value: added } = await partial.transact((txn) => {
      txn.setKey("Cage", cage, "options", "k", "v");
      return txn.insert("Cage", { label: "a", few: ["g"] });
    });
    const cages = replica.table("Cage");
    expect([...(cages.get(cage)?.options.keys() ?? [])]).toEqual(["k", "lock"]);
    expect(cages.get(added)?.few).toEqual(["g"]);
  });

  test("a request with a misspelled table or option does not compile", () => {
    // @ts-expect-error
    client.replica({ Cage: {}, Keepr: {} }).close();
    // @ts-expect-error
    expect(() => client.replica({ Cage: { where: true, colums: ["label"] } })).toThrow('"columns"?');
  });
});

describe("a UUID of another table", () => {
  const writes: Record<string, (txn: Transaction<Zoo>) => unknown> = {
    // @ts-expect-error
    delete: (txn) => txn.delete("Keeper", cage),
    // @ts-expect-error
    update: (txn) => txn.update("Keeper", cage, { name: "bob" }),
    // @ts-expect-error
    mutate: (txn) => txn.mutate("Keeper", cage, "animals", "delete", [gull]),
    // @ts-expect-error
    setKey: (txn) => txn.setKey("Cage", keeper, "options", "k", "v"),
    // @ts-expect-error
    removeKey: (txn) => txn.removeKey("Cage", keeper, "options", "k"),
    // @ts-expect-error
    "an inserted weak reference": (txn) => txn.insert("Keeper", { name: "bob", favourite: cage }),
    // @ts-expect-error
    "an updated weak reference": (txn) => txn.update("Keeper", keeper, { favourite: cage }),
    "a weak map key": (txn) => txn.mutate("Oddity", oddity, "places", "insert", { [cage]: "x" }),
    "a weak reference to a new row": (txn) =>
      // @ts-expect-error
      txn.update("Keeper", keeper, { favourite: txn.insert("Cage", { few: ["f"] }) }),
  };

  describe.each([
    { source: "a replica", begin: () => replica.transaction() },
    { source: "a client", begin: () => client.transaction() },
    {
      source: "an in-memory database",
      begin: () => new MemoryDatabase(zoo, undefined, replica).transaction(),
    },
  ])("in a transaction of $source", ({ begin }) => {
    test.each(Object.entries(writes))("fails the whole commit: %s", async (_, write) => {
      const txn = begin();
      txn.insert("Keeper", { name: "eve" });
      write(txn);
      expect(await txn.commit()).toMatchObject({ status: "error", error: { error: "row not found" } });
      expect(replica.table("Keeper").size).toBe(1);
    });
  });

  test("fails an increment and a strong reference", async () => {
    // @ts-expect-error
    await expect(replica.transact((txn) => txn.increment("Cage", keeper, "number"))).rejects.toThrow(
      `table Cage has no row ${keeper}`,
    );
    // @ts-expect-error
    const strong = replica.transact((txn) => txn.update("Keeper", keeper, { animals: [cage] }));
    await expect(strong).rejects.toThrow(/referential integrity violation/);
  });

  test("throws in verify, and for a row that the transaction has written", () => {
    const txn = replica.transaction();
    // @ts-expect-error
    expect(() => txn.verify("Keeper", cage, [])).toThrow(/not in the replica/);
    const added = txn.insert("Animal", { name: "eel", kind: "fish" });
    // @ts-expect-error
    expect(() => txn.verify("Keeper", added, [])).toThrow(/belongs to table Animal/);
    // @ts-expect-error
    expect(() => txn.update("Keeper", added, { name: "bob" })).toThrow(/belongs to table Animal/);
    // @ts-expect-error
    expect(() => txn.delete("Keeper", added)).toThrow(/belongs to table Animal/);
  });
});

describe("existence checks", () => {
  test("are not sent for rows of the replica", () => {
    const txn = replica.transaction();
    txn.update("Keeper", keeper, { favourite: gull });
    expect(txn.operations()).toMatchObject([{ op: "update" }]);
  });

  test("pass for rows that only the server has", async () => {
    using empty = client.replica({ Oddity: { where: false } });
    await empty.transact((txn) => txn.setKey("Oddity", oddity, "places", gull, "roof"));
    expect(replica.table("Oddity").get(oddity)?.places.get(gull)).toBe("roof");
  });

  test("allowMissingReferences lets the server drop a weak reference", async () => {
    const txn = replica.transaction({ allowMissingReferences: true });
    txn.update("Keeper", keeper, { favourite: randomUUID() });
    expect((await txn.commit()).status).toBe("committed");
    expect(replica.table("Keeper").get(keeper)?.favourite).toBeNull();
  });
});

describe("when", () => {
  test.each([
    ["nick", "n"],
    ["strings", ["s"]],
    ["options", new Map([["k", "v"]])],
    ["label", "b"],
    ["number", 1],
    ["open", true],
  ] as const)("waits while the column %s is empty", async (column, value) => {
    const { value: uuid } = await replica.transact((txn) => txn.insert("Cage", { few: ["f"] }));
    const waiting = replica.when(() => replica.table("Cage").get(uuid)?.[column]);
    await replica.transact((txn) => txn.update("Cage", uuid, { [column]: value }));
    expect(await waiting).toEqual(value);
  });

  test("rejects an asynchronous predicate", async () => {
    await expect(replica.when(async () => false)).rejects.toMatchObject({ code: "usage" });
  });
});

test("select rejects conditions in place of its options", async () => {
  // @ts-expect-error
  await expect(client.select("Cage", [["label", "==", "none"]])).rejects.toMatchObject({
    code: "invalid-argument",
  });
});

test("a key cannot be added to the map that all empty columns share", async () => {
  const { value: uuid } = await replica.transact((txn) => txn.insert("Cage", { label: "empty", few: ["f"] }));
  // @ts-expect-error
  expect(() => replica.table("Cage").get(uuid)?.options.set("lock", "open")).toThrow("read-only");
});

describe("a mistake in the arguments", () => {
  const promise = Promise.resolve({ label: "b" });
  const call = (owner: object, name: string, ...values: unknown[]) =>
    Reflect.get(owner, name).apply(owner, values);

  test.each<[string, string, () => unknown[]]>([
    ["insert", "await it first", () => [promise]],
    ["insert", "missing columns", () => []],
    ["insert", "expected an object, got null", () => [null]],
    ["insert", 'did you mean "uuid"?', () => [{}, { uid: randomUUID() }]],
    ["insert", "column options: expected an object, got promise", () => [{ options: promise }]],
    ["update", "await it first", () => [cage, promise]],
    ["update", "too many arguments", () => [cage, { label: "b" }, { dryRun: true }]],
    ["update", "column options: expected an object, got promise", () => [cage, { options: promise }]],
    ["delete", "missing uuid", () => []],
    ["delete", "invalid uuid: expected a string", () => [{ _uuid: cage }]],
    ["delete", "too many arguments", () => [cage, { dryRun: true }]],
    ["mutate", "too many arguments", () => [cage, "number", "+=", 1, { dryRun: true }]],
    ["setKey", "too many arguments", () => [cage, "options", "a", "b", { dryRun: true }]],
    ["removeKey", "too many arguments", () => [cage, "options", "a", { dryRun: true }]],
    ["increment", 'did you mean "force"?', () => [cage, "number", { forse: false }]],
    ["waitFor", 'did you mean "timeout"?', () => [[], [], "==", [], { timeot: 1 }]],
  ])("of %s throws and adds no operation: %s", (method, message, listValues) => {
    const txn = replica.transaction();
    expect(() => call(txn, method, "Cage", ...listValues())).toThrow(message);
    expect(txn.operations()).toEqual([]);
  });

  test("of lock, acquire or sync throws", async () => {
    expect(() => call(client, "lock")).toThrow("missing name");
    expect(() => call(client.lock("a"), "acquire", { timeot: 1 })).toThrow('did you mean "timeout"?');
    await expect(call(client, "sync", { timeot: 1 })).rejects.toThrow('did you mean "timeout"?');
  });
});
