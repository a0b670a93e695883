import type { CommitResult, Replica, Uuid } from "ovsdb-client-ts";
import { ConnectionError, OvsdbClient, SchemaError, UsageError } from "ovsdb-client-ts";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startProxy, startRewritingProxy, startStandalone, transact } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

let server: Server;
let client: OvsdbClient<Zoo>;
let replica: Replica<Zoo>;
beforeEach(async () => {
  server = await startStandalone({ schema: zoo });
  client = await connect(server.remote);
  replica = await client.replica({ Cage: {}, Keeper: {}, Animal: {} }).synced();
});
afterEach(async () => {
  await client.close();
  await server.stop();
});

async function connect(remotes: string): Promise<OvsdbClient<Zoo>> {
  const made = await OvsdbClient.connect({ remotes, schema: zoo, backoff: { min: 50, max: 100 } });
  onTestFinished(() => made.close());
  return made;
}

type Txn = ReturnType<typeof replica.transaction>;

const transactExternally = (...operations: object[]) => transact(server.remote, "Zoo", ...operations);

async function makeCage(
  columns: Parameters<ReturnType<typeof replica.transaction>["insert"]>[1] & object,
): Promise<Uuid<"Cage">> {
  const txn = replica.transaction();
  const uuid = txn.insert("Cage", { few: ["f"], ...columns });
  return getCommittedUuid(await txn.commit(), uuid);
}

function getCommittedUuid<T extends string>(result: CommitResult, uuid: Uuid<T>): Uuid<T> {
  if (result.status !== "committed") throw new Error(`not committed: ${result.status}`);
  return (result.uuids.get(uuid) as Uuid<T> | undefined) ?? uuid;
}

describe("writing", () => {
  test("rows that reference each other can be inserted in any order", async () => {
    const txn = replica.transaction();
    const gull = txn.insert("Animal", { name: "gull", kind: "bird" });
    const ann = txn.insert("Keeper", { name: "ann" });
    txn.update("Keeper", ann, { favourite: gull, animals: [gull] });
    const result = await txn.commit();
    const keeper = replica.table("Keeper").get(getCommittedUuid(result, ann));
    expect(keeper?.favourite).toBe(getCommittedUuid(result, gull));
    expect(keeper?.animals).toEqual([getCommittedUuid(result, gull)]);
  });

  test("closeReplica commits without updating the replica", async () => {
    const txn = replica.transaction({ closeReplica: true });
    txn.insert("Keeper", { name: "ann" });
    expect((await txn.commit()).status).toBe("committed");
    expect(await client.select("Keeper")).toMatchObject([{ name: "ann" }]);
    expect(replica.table("Keeper").size).toBe(0);
    await expect(replica.synced()).rejects.toThrow(/is closed/);
  });

  test("a row gets an explicit UUID unless it is taken", async () => {
    const chosen = "12345678-1234-1234-1234-123456789abc";
    const insert = () => {
      const txn = replica.transaction();
      const gull = txn.insert("Animal", { name: "gull", kind: "bird" }, { uuid: chosen });
      txn.insert("Keeper", { name: "ann", animals: [gull] });
      return txn.commit();
    };
    expect(getCommittedUuid(await insert(), chosen)).toBe(chosen);
    expect(replica.table("Animal").get(chosen)?.name).toBe("gull");
    const again = await insert();
    if (again.status !== "error" || !("rawError" in again.error))
      throw new Error(`the result is ${again.status}`);
    expect(again.error.error).toBe("duplicate uuid");
    expect(again.error.rawError).toMatchObject({ error: "duplicate uuid", syntax: `"${chosen}"` });
    expect(() => replica.transaction().insert("Animal", {}, { uuid: "no" })).toThrow('"no" is not a uuid');
  });

  test("a transaction's writes are visible only to itself before the commit", async () => {
    const uuid = await makeCage({ label: "a", strings: ["x"], options: { k: "1" } });
    const txn = replica.transaction();
    txn.update("Cage", uuid, { label: "b" });
    txn.mutate("Cage", uuid, "strings", "insert", ["y"]);
    txn.mutate("Cage", uuid, "options", "insert", { k: "2", l: "3" });
    txn.setKey("Cage", uuid, "options", "m", "4");
    txn.mutate("Cage", uuid, "number", "+=", 5);
    const other = txn.insert("Cage", { label: "c", few: ["f"] });
    expect([txn.isInserted(other), txn.isInserted(uuid)]).toEqual([true, false]);
    expect(txn.get("Cage", uuid)).toMatchObject({ label: "b", strings: ["x", "y"], number: 5 });
    expect(txn.get("Cage", uuid)?.options).toEqual(
      new Map([
        ["k", "1"],
        ["l", "3"],
        ["m", "4"],
      ]),
    );
    expect([...txn.rows("Cage")].map((c) => c.label).sort()).toEqual(["b", "c"]);
    expect(replica.table("Cage").get(uuid)?.label).toBe("a");
    const seen = txn.get("Cage", uuid);
    const result = await txn.commit();
    expect(replica.table("Cage").get(uuid)).toEqual(seen);
    expect(replica.table("Cage").get(getCommittedUuid(result, other))?.label).toBe("c");
  });

  test("no-op writes are dropped, and nothing is sent", async () => {
    const uuid = await makeCage({ label: "a", strings: ["x", "y"], options: { k: "1" }, nick: "n" });
    const txn = replica.transaction();
    txn.update("Cage", uuid, { label: "a", strings: new Set(["y", "x"]), options: { k: "1" }, nick: "n" });
    txn.mutate("Cage", uuid, "strings", "insert", ["x"]);
    txn.mutate("Cage", uuid, "strings", "delete", ["z"]);
    txn.setKey("Cage", uuid, "options", "k", "1");
    txn.removeKey("Cage", uuid, "options", "l");
    const gone = txn.insert("Cage", { label: "never" });
    txn.delete("Cage", gone);
    expect(txn.isEmpty).toBe(true);
    expect(await txn.commit()).toEqual({ status: "unchanged" });
  });

  test("a transaction without a replica writes a column even with its default value", async () => {
    const uuid = await makeCage({ label: "a", number: 3 });
    const txn = client.transaction();
    txn.update("Cage", uuid, { number: 0 });
    expect((await txn.commit()).status).toBe("committed");
    await replica.when((r) => r.table("Cage").get(uuid)?.number === 0);
  });

  test("operations on one row are merged and preserve other clients' elements", async () => {
    const uuid = await makeCage({ options: { mine: "1" }, strings: ["s"] });
    const txn = replica.transaction();
    txn.setKey("Cage", uuid, "options", "mine", "2");
    txn.setKey("Cage", uuid, "options", "mine", "3");
    txn.setKey("Cage", uuid, "options", "new", "1");
    txn.removeKey("Cage", uuid, "options", "new");
    txn.mutate("Cage", uuid, "strings", "delete", ["s"]);
    txn.mutate("Cage", uuid, "strings", "insert", ["s", "t"]);
    const where = [["_uuid", "==", ["uuid", uuid]]];
    expect(txn.operations()).toEqual([
      {
        op: "mutate",
        table: "Cage",
        where,
        mutations: [
          ["options", "delete", ["set", ["mine"]]],
          ["options", "insert", ["map", [["mine", "3"]]]],
          ["strings", "insert", ["set", ["t"]]],
        ],
      },
    ]);
    await transactExternally({
      op: "mutate",
      table: "Cage",
      where,
      mutations: [["options", "insert", ["map", [["theirs", "9"]]]]],
    });
    expect((await txn.commit()).status).toBe("committed");
    expect(replica.table("Cage").get(uuid)?.options).toEqual(
      new Map([
        ["mine", "3"],
        ["theirs", "9"],
      ]),
    );
  });

  test("map pairs are deleted only on an exact match", async () => {
    const uuid = await makeCage({ options: { a: "1", b: "2" } });
    const txn = replica.transaction();
    txn.mutate(
      "Cage",
      uuid,
      "options",
      "delete",
      new Map([
        ["a", "1"],
        ["b", "x"],
      ]),
    );
    await txn.commit();
    expect(replica.table("Cage").get(uuid)?.options).toEqual(new Map([["b", "2"]]));
    const blind = client.transaction();
    blind.mutate("Cage", uuid, "options", "delete", new Map([["b", "y"]]));
    blind.mutate("Cage", uuid, "options", "insert", { b: "z", c: "3" });
    await blind.commit();
    await replica.when((r) => r.table("Cage").get(uuid)?.options.get("c") === "3");
    expect(replica.table("Cage").get(uuid)?.options.get("b")).toBe("2");
  });

  test("integers beyond 2^53 stay exact when read, mutated and written", async () => {
    const big = 9223372036854775807n;
    const uuid = await makeCage({
      number: big,
      integers: [9007199254740993n, -9223372036854775808n, 5],
      counts: { a: big },
    });
    const row = () => replica.table("Cage").get(uuid);
    expect(row()).toMatchObject({ number: big, integers: [-9223372036854775808n, 5, 9007199254740993n] });
    const txn = replica.transaction();
    txn.mutate("Cage", uuid, "number", "-=", 1);
    txn.mutate("Cage", uuid, "integers", "delete", [9007199254740993n]);
    expect(txn.get("Cage", uuid)?.number).toBe(9223372036854775806n);
    await txn.commit();
    expect(row()).toMatchObject({ number: 9223372036854775806n, integers: [-9223372036854775808n, 5] });
    expect(await client.select("Cage", { where: [["number", "==", 9223372036854775806n]] })).toEqual([row()]);
  });
});

describe("results", () => {
  test("returns tryAgain and writes nothing if a verified row changed", async () => {
    const uuid = await makeCage({ label: "a" });
    const txn = replica.transaction();
    txn.verify("Cage", uuid, ["label", "strings"]);
    txn.update("Cage", uuid, { label: "mine" });
    await transactExternally({
      op: "update",
      table: "Cage",
      where: [["label", "==", "a"]],
      row: { label: "theirs" },
    });
    expect(await txn.commit()).toEqual({
      status: "tryAgain",
      reason: "table Cage changed after it was read",
    });
    await replica.when((r) => r.table("Cage").get(uuid)?.label === "theirs");
    const again = replica.transaction();
    again.verify("Cage", uuid, ["label", "strings"]);
    again.update("Cage", uuid, { label: "mine" });
    expect((await again.commit()).status).toBe("committed");
  });

  test.each([
    ["update", (txn: Txn, uuid: Uuid<"Cage">) => txn.update("Cage", uuid, { label: "a" })],
    ["setKey", (txn: Txn, uuid: Uuid<"Cage">) => txn.setKey("Cage", uuid, "options", "k", "1")],
    [
      "insert of an element",
      (txn: Txn, uuid: Uuid<"Cage">) => txn.mutate("Cage", uuid, "strings", "insert", ["s"]),
    ],
    [
      "insert of a key",
      (txn: Txn, uuid: Uuid<"Cage">) => txn.mutate("Cage", uuid, "options", "insert", new Map([["k", "2"]])),
    ],
    ["delete of a key", (txn: Txn, uuid: Uuid<"Cage">) => txn.removeKey("Cage", uuid, "options", "new")],
    [
      "delete of a pair",
      (txn: Txn, uuid: Uuid<"Cage">) => txn.mutate("Cage", uuid, "options", "delete", new Map([["k", "2"]])),
    ],
  ])("verifySkippedWrites protects %s that is skipped as a no-op", async (_, change) => {
    const uuid = await makeCage({ label: "a", options: { k: "1" }, strings: ["s"] });
    const txn = replica.transaction();
    change(txn, uuid);
    txn.verifySkippedWrites();
    // The only write was skipped as a no-op, so the transaction has no operations to send yet.
    expect(txn.operations()).toEqual([]);
    txn.update("Cage", uuid, { number: 5 });
    const where = [["_uuid", "==", ["uuid", uuid]]];
    const row = { label: "b", options: ["map", [["new", "1"]]], strings: ["set", []] };
    await transactExternally({ op: "update", table: "Cage", where, row });
    expect((await txn.commit()).status).toBe("tryAgain");
  });

  test("updateIfUnchanged skips changed and deleted rows, and commits the other writes", async () => {
    const cages: Uuid<"Cage">[] = [];
    for (const label of ["plain", "changed", "same", "other column", "deleted"])
      cages.push(await makeCage({ label }));
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "ann" });
    for (const [index, uuid] of cages.entries())
      txn[index === 0 ? "update" : "updateIfUnchanged"]("Cage", uuid, { strings: ["new"], number: 7 });
    expect(txn.operations()).toHaveLength(6);
    const where = (label: string) => [["label", "==", label]];
    await transactExternally(
      { op: "update", table: "Cage", where: where("changed"), row: { number: 1 } },
      { op: "update", table: "Cage", where: where("other column"), row: { label: "renamed" } },
      { op: "delete", table: "Cage", where: where("deleted") },
    );
    expect(await txn.commit()).toMatchObject({ status: "committed", skipped: new Set([cages[1], cages[4]]) });
    expect(cages.map((uuid) => replica.table("Cage").get(uuid)?.number)).toEqual([7, 1, 7, 7, undefined]);
    expect(replica.table("Keeper").size).toBe(1);
  });

  test("updateIfUnchanged reports only its own rows among mutations and other updates", async () => {
    const mutated = await makeCage({ label: "mutated" });
    const deleted = await makeCage({ label: "deleted" });
    const same = await makeCage({ label: "same" });
    const changed = await makeCage({ label: "changed" });
    const txn = replica.transaction();
    txn.setKey("Cage", mutated, "options", "k", "1");
    txn.update("Cage", deleted, { number: 7 });
    for (const uuid of [same, changed]) txn.updateIfUnchanged("Cage", uuid, { number: 7 });
    await transactExternally(
      { op: "delete", table: "Cage", where: [["label", "==", "deleted"]] },
      { op: "update", table: "Cage", where: [["label", "==", "changed"]], row: { number: 1 } },
    );
    expect(await txn.commit()).toEqual({
      status: "committed",
      uuids: new Map(),
      skipped: new Set([changed]),
    });
  });

  test("updateIfUnchanged needs a replicated row that the transaction does not write otherwise", async () => {
    const [first, second] = [await makeCage({ label: "a" }), await makeCage({ label: "b" })];
    const txn = replica.transaction();
    txn.updateIfUnchanged("Cage", first, { number: 1 });
    txn.update("Cage", second, { number: 1 });
    expect(() => txn.setKey("Cage", first, "options", "k", "1")).toThrow(UsageError);
    expect(() => txn.updateIfUnchanged("Cage", second, { number: 2 })).toThrow(UsageError);
    expect(() => client.transaction().updateIfUnchanged("Cage", first, { number: 2 })).toThrow(SchemaError);
    expect(await txn.commit()).toEqual({ status: "committed", uuids: new Map() });
  });

  test("distinguishes index, reference, wait and value errors", async () => {
    const error = async (make: (txn: ReturnType<typeof replica.transaction>) => void) => {
      const txn = replica.transaction();
      make(txn);
      const result = await txn.commit();
      return result.status === "error"
        ? [result.error.error, "index" in result.error && result.error.index]
        : result.status;
    };
    expect(await error((txn) => void txn.insert("Keeper", { name: "ann" }))).toBe("committed");
    expect(await error((txn) => void txn.insert("Keeper", { name: "ann" }))).toEqual([
      "constraint violation",
      null,
    ]);
    const nobody = "12345678-1234-1234-1234-123456789abc";
    expect(await error((txn) => void txn.insert("Keeper", { name: "bob", animals: [nobody] }))).toEqual([
      "referential integrity violation",
      null,
    ]);
    expect(
      await error((txn) => {
        txn.waitFor("Keeper", [["name", "==", "eve"]], ["name"], "==", [{ name: "eve" }], { timeout: 50 });
        txn.insert("Keeper", { name: "bob" });
      }),
    ).toEqual(["timed out", 0]);
    expect(await error((txn) => void txn.insert("Cage", { small: 10 }))).toEqual(["constraint violation", 0]);
    expect(() => replica.transaction().insert("Cage", { label: 5 as unknown as string })).toThrow(
      "column label: 5 is not a value of type string",
    );
  });

  test("returns notLocked if an asserted lock is not held", async () => {
    const txn = replica.transaction();
    txn.assertLock("nobody_has_it");
    txn.insert("Keeper", { name: "ann" });
    expect(await txn.commit()).toEqual({ status: "notLocked" });
    expect(replica.table("Keeper").size).toBe(0);
  });

  test("increment returns the new value", async () => {
    const uuid = await makeCage({ number: 41 });
    const txn = replica.transaction();
    txn.increment("Cage", uuid, "number");
    expect(await txn.commit()).toMatchObject({ status: "committed", newValue: 42 });
    const idle = replica.transaction();
    idle.increment("Cage", uuid, "number", { force: false });
    expect(await idle.commit()).toEqual({ status: "unchanged" });
  });

  test("a dry run is checked by the server and changes nothing", async () => {
    const good = replica.transaction();
    good.insert("Keeper", { name: "ann" });
    expect((await good.commit({ dryRun: true })).status).toBe("committed");
    const bad = replica.transaction();
    bad.insert("Cage", { small: 10 });
    expect((await bad.commit({ dryRun: true })).status).toBe("error");
    expect(await client.select("Keeper")).toEqual([]);
  });

  test("returns tryAgain without sending while disconnected", async () => {
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "ann" });
    await server.kill("SIGKILL");
    if (replica.complete) await new Promise<void>((resolve) => replica.onStateChange(() => resolve()));
    expect(await txn.commit()).toMatchObject({ status: "tryAgain" });
  });

  test("returns tryAgain with a hint before the replica is in sync", async () => {
    const txn = client.replica({ Keeper: {} }).transaction();
    txn.insert("Keeper", { name: "ann" });
    expect(await txn.commit()).toEqual({
      status: "tryAgain",
      reason: "database Zoo: replica is not in sync; await synced() first",
    });
  });

  test("a tight retry loop does not block reconnecting", async () => {
    await server.kill("SIGKILL");
    if (replica.complete) await new Promise<void>((resolve) => replica.onStateChange(() => resolve()));
    const restarted = server.restart();
    const end = performance.now() + 10_000;
    let status: string;
    do {
      const txn = replica.transaction();
      txn.insert("Keeper", { name: "ann" });
      ({ status } = await txn.commit());
    } while (status === "tryAgain" && performance.now() < end);
    expect(status).toBe("committed");
    await restarted;
  });

  test("a retry loop ends when the client or replica is closed", async () => {
    const tryAgain = async (begin: () => Txn) => {
      let status: string;
      do {
        const txn = begin();
        txn.insert("Keeper", { name: "ann" });
        ({ status } = await txn.commit());
      } while (status !== "error");
    };
    const other = client.replica({ Keeper: {} });
    other.close();
    await expect(tryAgain(() => other.transaction())).rejects.toThrow(
      "database Zoo: cannot commit: the replica of database Zoo is closed",
    );
    await client.close();
    for (const source of [client, replica])
      await expect(tryAgain(() => source.transaction())).rejects.toThrow(
        new ConnectionError("database Zoo: cannot commit: session is closed"),
      );
  });

  test("a comment reaches the server's log", async () => {
    const txn = replica.transaction();
    txn.comment("test: ann");
    txn.insert("Keeper", { name: "ann" });
    expect(txn.operations().at(-1)).toEqual({ op: "comment", comment: "test: ann" });
    expect((await txn.commit()).status).toBe("committed");
    expect(() => txn.insert("Keeper", { name: "bob" })).toThrow(/already committed/);
  });
});

describe("a connection lost in flight", () => {
  test("with closeReplica is resolved without the replica", async () => {
    const toClient = (text: string) => (text.includes('"result":[{"uuid"') ? "lost" : text);
    const filter = await startRewritingProxy({ target: server.remote, toClient });
    onTestFinished(() => filter.stop());
    const copy = await (await connect(filter.remote)).replica({ Keeper: {} }).synced();
    const txn = copy.transaction({ closeReplica: true });
    txn.insert("Keeper", { name: "ann" });
    const result = await txn.commit();
    if (result.status !== "unknown") throw new Error(`the result is ${result.status}`);
    expect(await result.resolve({ timeout: 10_000 })).toBe("applied");
  });

  for (const { what, from, outcome } of [
    { what: "before the server got the transaction", from: "stall", outcome: "notApplied" },
    { what: "before the answer came", from: "answer", outcome: "applied" },
  ] as const) {
    test(`${what}: unknown, then resolved as ${outcome}`, async () => {
      const proxy = await startProxy({ target: server.remote });
      onTestFinished(() => proxy.stop());
      const uuid = await makeCage({ label: "a", options: { k: "1" } });
      const cutOff = await connect(proxy.remote);
      const copy = await cutOff.replica({ Cage: {}, Keeper: {} }).synced();
      const txns = [copy.transaction(), copy.transaction(), copy.transaction()];
      txns[0]?.insert("Keeper", { name: "ann" });
      txns[1]?.update("Cage", uuid, { label: "b" });
      txns[2]?.setKey("Cage", uuid, "options", "k", "2");
      for (const txn of txns) {
        if (from === "stall") proxy.stall();
        const cut =
          from === "answer"
            ? proxy.cutWhen((m) => m.from === "client" && m.text.includes('"transact"'))
            : null;
        const committing = txn.commit();
        if (cut === null) proxy.cut();
        await cut;
        const result = await committing;
        if (result.status !== "unknown") throw new Error(`the result is ${result.status}`);
        expect(result.cause.message).toMatch(/connection|ECONNRESET/i);
        proxy.resume();
        if (outcome === "applied") {
          // Wait until the server has processed everything that was sent before the connection was cut.
          await expect.poll(() => result.resolve({ timeout: 10_000 })).toBe("applied");
        }
        expect(await result.resolve({ timeout: 10_000 })).toBe(outcome);
      }
    });
  }

  test("a row that updateIfUnchanged did not write is no evidence against the commit", async () => {
    const proxy = await startProxy({ target: server.remote });
    onTestFinished(() => proxy.stop());
    const uuid = await makeCage({ label: "a" });
    const copy = await (await connect(proxy.remote)).replica({ Cage: {} }).synced();
    const txn = copy.transaction();
    txn.updateIfUnchanged("Cage", uuid, { label: "b" });
    proxy.stall();
    const committing = txn.commit();
    proxy.cut();
    const result = await committing;
    if (result.status !== "unknown") throw new Error(`the result is ${result.status}`);
    proxy.resume();
    expect(await result.resolve({ timeout: 10_000 })).toBe("undetermined");
  });
});
