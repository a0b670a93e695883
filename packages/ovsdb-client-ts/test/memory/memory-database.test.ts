// Runs the same transactions on a MemoryDatabase and a real server, and compares the results.
import { randomUUID } from "node:crypto";
import fc from "fast-check";
import type { CommitResult, OvsSchema, Replica, Transaction, Uuid } from "ovsdb-client-ts";
import { MemoryDatabase, OvsdbClient } from "ovsdb-client-ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startStandalone } from "../fixtures/index.ts";

const refTo = (refTable: string, refType: "strong" | "weak") =>
  ({ type: "uuid", refTable, refType }) as const;
const setOf = (key: ReturnType<typeof refTo>) => ({ type: { key, min: 0, max: "unlimited" } }) as const;

const townSchema: OvsSchema = {
  name: "Town",
  version: "1.0.0",
  tables: {
    House: {
      columns: {
        name: { type: "string" },
        rooms: setOf(refTo("Room", "strong")),
        friends: setOf(refTo("House", "weak")),
        owner: { type: { key: refTo("Person", "weak"), min: 0, max: 1 } },
      },
      isRoot: true,
      indexes: [["name"]],
    },
    Room: {
      columns: {
        name: { type: "string" },
        things: setOf(refTo("Thing", "strong")),
        guest: { type: { key: refTo("Person", "strong"), min: 0, max: 1 } },
      },
    },
    Thing: { columns: { name: { type: "string" } } },
    Person: { columns: { home: { type: { key: refTo("House", "strong"), min: 0, max: 1 } } }, isRoot: true },
  },
};

let server: Server;
let client: OvsdbClient;
let replica: Replica;
beforeAll(async () => {
  server = await startStandalone({ schema: townSchema });
  client = await OvsdbClient.connect({ remotes: server.remote, schema: townSchema });
  replica = await client.replica({ House: {}, Room: {}, Thing: {}, Person: {} }).synced();
});
afterAll(async () => {
  await client.close();
  await server.stop();
});

const TABLES = Object.keys(townSchema.tables);

type Source = Pick<MemoryDatabase, "table">;

/**
 * Returns the rows of all tables, with dangling references removed from the `friends` column. ovsdb-server
 * 3.1 fails to remove a weak reference if one transaction both deletes the referenced row and modifies the
 * referencing row (test/ovn-behavior/weak-reference-kept.sh).
 */
function contents(source: Source) {
  const isThere = (uuid: unknown) => source.table("House").has(String(uuid));
  return TABLES.map((table) =>
    [...source.table(table)]
      .sort((left, right) => (left._uuid < right._uuid ? -1 : 1))
      .map((row) => (Array.isArray(row.friends) ? { ...row, friends: row.friends.filter(isThere) } : row)),
  );
}

/**
 * A random database operation. Each number in the tuple selects one of the rows that exist when the operation
 * runs.
 */
type Step = readonly [what: number, a: number, b: number, c: number];

function fill(txn: Transaction, source: Source, steps: readonly Step[], uuids: readonly Uuid[]): void {
  const inserted = new Map<string, Uuid[]>();
  const gone = new Set<Uuid>();
  const pick = (table: string, n: number): Uuid[] => {
    const there = [...source.table(table)].map(({ _uuid }) => String(_uuid)).sort();
    const all = [...there, ...(inserted.get(table) ?? [])].filter((uuid) => !gone.has(uuid));
    return all.length === 0 ? [] : [all[n % all.length] ?? ""];
  };
  for (const [i, [what, a, b, c]] of steps.entries()) {
    const uuid = uuids[i] ?? "";
    const add = (table: string) => inserted.set(table, [...(inserted.get(table) ?? []), uuid]);
    const [house] = pick("House", a);
    if (what === 0) txn.insert("House", { name: `h${b % 9}`, friends: pick("House", c) }, { uuid });
    if (what === 1)
      txn.insert(
        "Room",
        { name: `r${b}`, things: pick("Thing", c), guest: pick("Person", b)[0] ?? null },
        { uuid },
      );
    if (what === 2) txn.insert("Thing", { name: `t${b}` }, { uuid });
    if (what === 3) txn.insert("Person", { home: house ?? null }, { uuid });
    const table = TABLES[what];
    if (table !== undefined) add(table);
    if (house !== undefined && what === 4) txn.update("House", house, { rooms: pick("Room", b) });
    if (house !== undefined && what === 5) txn.mutate("House", house, "rooms", "insert", pick("Room", b));
    if (house !== undefined && what === 6)
      txn.update("House", house, { owner: pick("Person", b)[0] ?? null });
    if (house !== undefined && what === 7) txn.mutate("House", house, "friends", "insert", pick("House", b));
    const from = ["House", "Person", "Room"][b % 3] ?? "";
    const [victim] = pick(from, a);
    if (victim !== undefined && what === 8) {
      txn.delete(from, victim);
      gone.add(victim);
    }
  }
}

/** Reduces a commit result to the fields that both a MemoryDatabase and a real server report. */
function outcome(result: CommitResult): unknown {
  return result.status === "error" && "error" in result.error ? result.error.error : result.status;
}

test("random transactions have the same results and errors as on a server", async () => {
  const step = fc.tuple(fc.nat(8), fc.nat(20), fc.nat(20), fc.nat(20));
  const seen = new Set<unknown>();
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 4 }), async (steps) => {
      const copy = new MemoryDatabase(townSchema, client.serverSchema, replica);
      const uuids = steps.map(() => randomUUID());
      const [trial, real] = [copy.transaction(), replica.transaction()];
      fill(trial, copy, steps, uuids);
      fill(real, replica, steps, uuids);
      const before = contents(replica);
      const tried = await trial.commit();
      expect(contents(replica)).toEqual(before);
      const expected = contents(copy);
      const done = await real.commit();
      expect(outcome(tried)).toEqual(outcome(done));
      expect(expected).toEqual(contents(replica));
      seen.add(outcome(done));
    }),
    { numRuns: 400 },
  );
  expect([...seen].sort()).toEqual([
    "committed",
    "constraint violation",
    "referential integrity violation",
    "unchanged",
  ]);
});
