// Inserts, updates and deletes rows with valid but unusual column types.

import type { MonitorMethod, OvsSchema, Replica, Row, Uuid } from "ovsdb-client-ts";
import { OvsdbClient, parseSchema } from "ovsdb-client-ts";
import { afterAll, beforeAll, expect, expectTypeOf, onTestFinished, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startStandalone, transact } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

let server: Server;
let client: OvsdbClient<Zoo>;
beforeAll(async () => {
  server = await startStandalone({ schema: zoo });
  client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
});
afterAll(async () => {
  await client.close();
  await server.stop();
});

test.each(["monitor_cond_since", "monitor_cond", "monitor"] as const)("%s", async (method: MonitorMethod) => {
  await transact(server.remote, "Zoo", { op: "delete", table: "Oddity", where: [] });
  const replica = await client.replica({ Oddity: {}, Animal: {} }, { monitorMethod: method }).synced();
  const watching = await client.replica({ Oddity: {}, Animal: {} }, { monitorMethod: method }).synced();
  onTestFinished(() => {
    replica.close();
    watching.close();
  });
  await transact(server.remote, "Zoo", { op: "insert", table: "Oddity", row: {} });
  const blank = await replica.when((r) => [...r.table("Oddity")][0]);
  expect(blank).toEqual({
    _uuid: blank._uuid,
    atLeastOne: [""],
    level: null,
    ratio: [],
    sole: null,
    pair: new Map(),
    onePair: new Map([["", false]]),
    named: new Map(),
    places: new Map(),
    fixed: "",
    passing: 0,
  });

  const txn = replica.transaction();
  const eel = txn.insert("Animal", { name: "eel", kind: "fish" });
  const gull = txn.insert("Animal", { name: "gull", kind: "bird" });
  const inserted = txn.insert("Oddity", {
    atLeastOne: ["b", "a"],
    level: 2,
    ratio: [1.5, 0.5],
    sole: "only",
    pair: { a: 1 },
    onePair: { x: true },
    named: { eel, gull },
    places: new Map([
      [eel, "tank"],
      [gull, "roof"],
    ]),
    fixed: "for ever",
  });
  const result = await txn.commit();
  if (result.status !== "committed") throw new Error(JSON.stringify(result));
  const uuid = result.uuids.get(inserted) as Uuid<"Oddity">;
  const row = () => replica.table("Oddity").get(uuid) as Row<Zoo, "Oddity">;
  expect(row()).toMatchObject({
    atLeastOne: ["a", "b"],
    level: 2,
    ratio: [0.5, 1.5],
    sole: "only",
    fixed: "for ever",
  });
  expect(replica.deref("Oddity", row(), "named").map(({ name }) => name)).toEqual(["eel", "gull"]);
  expect(
    replica
      .deref("Oddity", row(), "places")
      .map(({ name }) => name)
      .sort(),
  ).toEqual(["eel", "gull"]);

  const change = replica.transaction();
  change.update("Oddity", uuid, { pair: { b: 2 }, onePair: { y: false }, passing: 4 });
  change.mutate("Oddity", uuid, "atLeastOne", "insert", ["c"]);
  change.removeKey("Oddity", uuid, "named", "eel");
  const foreseen = change.get("Oddity", uuid);
  expect((await change.commit()).status).toBe("committed");
  expect(row()).toEqual({ ...foreseen, places: row().places });
  // The row "eel" lost its last strong reference and was garbage-collected. A weak reference to "eel" may
  // remain, because ovsdb-server 3.1 skips this cleanup if the same transaction also modifies the referencing
  // row.
  expect(replica.deref("Oddity", row(), "places").map(({ name }) => name)).toEqual(["gull"]);
  expect((await client.select("Oddity", { where: [["_uuid", "==", uuid]] }))[0]).toEqual(row());
  const swap = replica.transaction();
  swap.removeKey("Oddity", uuid, "pair", "b");
  swap.setKey("Oddity", uuid, "pair", "c", 3);
  expect((await swap.commit()).status).toBe("committed");
  expect(row().pair).toEqual(new Map([["c", 3]]));
  await watching.when((r) => r.table("Oddity").get(uuid)?.pair.has("c"));
  expect(watching.table("Oddity").get(uuid)).toEqual(row());

  for (const bad of [{ fixed: "no more" }, { atLeastOne: [] }, { level: 9 as 1 }, { pair: { a: 1, b: 2 } }]) {
    const wrong = replica.transaction();
    wrong.update("Oddity", uuid, bad);
    expect((await wrong.commit()).status, JSON.stringify(bad)).toBe("error");
  }
});

test("supports columns named like Object.prototype members, and UUID enums", async () => {
  const which = "00000000-0000-4000-8000-000000000001";
  const schema = {
    name: "D",
    version: "1.0.0",
    tables: {
      T: {
        columns: {
          which: { type: { key: { type: "uuid", enum: ["set", [["uuid", which]]] }, min: 0, max: 1 } },
          one: { type: { key: { type: "uuid", enum: ["uuid", which] }, min: 0, max: 1 } },
          yes: { type: { key: { type: "boolean", enum: true }, min: 0, max: 1 } },
          constructor: { type: "string" },
          toString: { type: { key: "string", min: 0, max: "unlimited" } },
        },
        isRoot: true,
      },
    },
  };
  expect(parseSchema(schema).tables.get("T")?.columns.get("one")?.key.enum).toEqual([which]);
  const own = await startStandalone({ schema });
  onTestFinished(() => own.stop());
  const other = await OvsdbClient.connect({ remotes: own.remote, database: "D", timeout: 20_000 });
  onTestFinished(() => other.close());
  const replica: Replica<OvsSchema> = await other.replica({ T: {} }).synced();
  const txn = replica.transaction();
  const inserted = txn.insert("T", { which, yes: true });
  expect(txn.get("T", inserted)).toMatchObject({ constructor: "", toString: [] });
  const result = await txn.commit();
  if (result.status !== "committed") throw new Error(JSON.stringify(result));
  const uuid = result.uuids.get(inserted) ?? "";
  const row = () => replica.table("T").get(uuid);
  expect(row()).toMatchObject({ which, one: null, yes: true, constructor: "", toString: [] });
  const change = replica.transaction();
  change.mutate("T", uuid, "toString", "insert", ["t"]);
  change.verify("T", uuid, ["constructor"]);
  expect((await change.commit()).status).toBe("committed");
  expect(row()?.toString).toEqual(["t"]);
  const select = { where: [["toString", "includes", ["t"]]] } as const;
  expect(await other.select("T", select)).toEqual([row()]);
});

test("infers types for unusual columns", () => {
  type Oddity = Row<Zoo, "Oddity">;
  expectTypeOf<Oddity["level"]>().toEqualTypeOf<1 | 2 | 3 | null>();
  expectTypeOf<Oddity["ratio"]>().toEqualTypeOf<readonly (0.5 | 1.5)[]>();
  expectTypeOf<Oddity["sole"]>().toEqualTypeOf<"only" | null>();
  expectTypeOf<Oddity["atLeastOne"]>().toEqualTypeOf<readonly string[]>();
  expectTypeOf<Oddity["pair"]>().toEqualTypeOf<ReadonlyMap<string, number | bigint>>();
  expectTypeOf<Oddity["named"]>().toEqualTypeOf<ReadonlyMap<string, Uuid<"Animal">>>();
  expectTypeOf<Oddity["places"]>().toEqualTypeOf<ReadonlyMap<Uuid<"Animal">, string>>();
  const check = (replica: Replica<Zoo>, oddity: Oddity, keeper: Row<Zoo, "Keeper">, untyped: Replica) => {
    expectTypeOf(replica.deref("Oddity", oddity, "named")).toEqualTypeOf<Row<Zoo, "Animal">[]>();
    expectTypeOf(replica.deref("Oddity", oddity, "places")).toEqualTypeOf<Row<Zoo, "Animal">[]>();
    expectTypeOf(replica.deref("Keeper", keeper, "animals")).toEqualTypeOf<Row<Zoo, "Animal">[]>();
    expectTypeOf(replica.deref("Keeper", keeper, "favourite")).toEqualTypeOf<Row<Zoo, "Animal">[]>();
    const [any] = untyped.table("T");
    if (any !== undefined)
      expectTypeOf(untyped.deref("T", any, "c")).toEqualTypeOf<Row<OvsSchema, string>[]>();
    expectTypeOf(replica.table("Keeper").index(["name"]).get("a")).toEqualTypeOf<
      Row<Zoo, "Keeper"> | undefined
    >();
    // @ts-expect-error no such column
    replica.table("Keeper").index(["nome"]);
    replica.subscribe((changes) => {
      for (const change of changes)
        if (change.table === "Keeper") expectTypeOf(change.new).toEqualTypeOf<Row<Zoo, "Keeper"> | null>();
    });
  };
  expect(check).toBeTypeOf("function");
});
