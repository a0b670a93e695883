// Diagnostics channels, counters and logging.

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type {
  LogLevel,
  SchemaMismatchMessage,
  StateMessage,
  TransactMessage,
  UpdateMessage,
} from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startStandalone } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

let server: Server;
beforeAll(async () => {
  server = await startStandalone({ schema: zoo });
});
afterAll(() => server.stop());

/** Collects a channel's messages until the test ends. */
function recordChannel<M>(channel: string): M[] {
  const messages: M[] = [];
  const note = (message: unknown) => void messages.push(message as M);
  subscribe(channel, note);
  onTestFinished(() => void unsubscribe(channel, note));
  return messages;
}

async function connect(): Promise<OvsdbClient<Zoo>> {
  const client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
  onTestFinished(() => client.close());
  return client;
}

test("publishes transactions, updates and state changes on diagnostics channels", async () => {
  const transactions = recordChannel<TransactMessage>("ovsdb:transact");
  const updates = recordChannel<UpdateMessage>("ovsdb:update");
  const states = recordChannel<StateMessage>("ovsdb:state");
  const client = await connect();
  const replica = await client.replica({ Keeper: {} }).synced();
  const insert = async () => {
    const txn = replica.transaction();
    txn.insert("Keeper", { name: "Ann" });
    return (await txn.commit()).status;
  };
  expect([await insert(), await insert()]).toEqual(["committed", "error"]);
  await client.close();

  const origin = { database: "Zoo", remote: server.remote };
  expect(states.map(({ state }) => state)).toEqual(["backoff", "connecting", "checking", "up", "closed"]);
  expect(states.at(-1)).toMatchObject({ ...origin, error: { message: "session is closed" } });
  expect(transactions).toMatchObject([
    { ...origin, status: "committed", operations: [{ op: "insert", table: "Keeper" }] },
    { ...origin, status: "error" },
  ]);
  expect(transactions[1]?.id).toBeGreaterThan(transactions[0]?.id ?? 0);
  expect(transactions.every(({ milliseconds }) => milliseconds > 0)).toBe(true);
  expect(updates.map(({ changes }) => [changes.initial, changes.length])).toEqual([
    [true, 0],
    [false, 1],
  ]);
});

test("stats() returns counters and row counts", async () => {
  const client = await connect();
  const replica = await client.replica({ Cage: {}, Animal: {} }).synced();
  const before = client.stats();
  const txn = replica.transaction();
  for (const number of [1, 2]) txn.insert("Cage", { few: ["f"], number });
  await txn.commit();
  const { transactions, rows, changes, ...stats } = client.stats();
  expect(stats).toEqual({ database: "Zoo", remote: server.remote, state: "up", connections: 1, batches: 2 });
  expect(transactions).toEqual({ ...before.transactions, committed: 1 });
  expect([rows.Cage, rows.Animal]).toEqual([(before.rows.Cage ?? 0) + 2, 0]);
  expect(changes - before.changes).toBe(2);
});

test("`using` closes clients and replicas at the end of the block", async () => {
  let outside: OvsdbClient<Zoo>;
  {
    await using client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
    outside = client;
    let replica: ReturnType<typeof client.replica>;
    {
      using inner = await client.replica({ Cage: {} }).synced();
      replica = inner;
    }
    expect(replica.ended).not.toBeNull();
    expect(client.connected).toBe(true);
  }
  expect(outside.session.state).toBe("closed");
});

test("a read-only replica cannot create transactions", async () => {
  const replica = (await connect()).replica({ Cage: {} }, { readOnly: true });
  expect(() => replica.transaction()).toThrow("read-only");
});

test("reports tables and columns that the server lacks", async () => {
  const { Cage, Keeper } = zoo.tables;
  const columns = { ...Cage.columns, doors: { type: "integer" }, weight: { type: "string" } } as const;
  const newer = { ...zoo, tables: { Keeper, Cage: { ...Cage, columns }, Vet: Keeper } } as const;
  const told = recordChannel<SchemaMismatchMessage>("ovsdb:schema-mismatch");
  const lines: string[] = [];
  const log = (level: LogLevel, module: string, text: string) =>
    void lines.push(`${level} ${module} ${text}`);
  await connect();
  expect(told).toEqual([]);
  const client = await OvsdbClient.connect({ remotes: server.remote, schema: newer, log });
  onTestFinished(() => client.close());
  const missing = ["Cage.weight", "Cage.doors", "Vet"];
  expect(client.missingFromServer).toEqual(missing);
  const message = { database: "Zoo", remote: server.remote, missing };
  expect(told).toEqual([message]);
  const line = `info ovsdb_cs ${server.remote}: database Zoo (version 1.0.0) is missing ${missing.join(", ")}`;
  expect(lines.filter((logged) => logged.includes("is missing"))).toEqual([line]);
  client.session.forceReconnect("test");
  await client.replica({}).synced();
  expect(told).toEqual([message, message]);
});

describe("JSON-RPC message logging", () => {
  async function lines(isEnabled?: () => boolean): Promise<string[]> {
    const said: string[] = [];
    const say = (level: LogLevel, module: string, text: string) =>
      void said.push(`${level} ${module} ${text}`);
    const log = isEnabled === undefined ? say : Object.assign(say, { isEnabled });
    const client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo, log });
    await client.close();
    return said.filter((line) => line.includes("jsonrpc"));
  }

  test("uses Open vSwitch's format when enabled", async () => {
    const said = await lines(() => true);
    expect(said).toContainEqual(
      expect.stringMatching(
        /^debug jsonrpc unix:\S+: send request, method="get_schema", params=\["Zoo"\], id=\d+$/,
      ),
    );
    expect(said).toContainEqual(
      expect.stringMatching(/: received reply, result=\{.*"name":"Zoo".*, id=\d+$/),
    );
  });

  test("logs nothing when disabled", async () => {
    expect([...(await lines()), ...(await lines(() => false))]).toEqual([]);
  });
});
