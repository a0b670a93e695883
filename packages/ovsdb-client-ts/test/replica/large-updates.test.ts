// Tests messages that are large enough to be decoded incrementally.

import type { ClientOptions, LogLevel } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import { startStandalone } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 25_000 };
const NUMBERS = Array.from({ length: 3000 }, (_, number) => number);
const cage = (number: number) => ({ number, few: ["f"], label: `${"x".repeat(300)} ${number}` });
const sorted = (rows: Iterable<{ number: number | bigint }>) =>
  Array.from(rows, ({ number }) => Number(number)).sort((left, right) => left - right);

async function start(options: Pick<ClientOptions<Zoo>, "log"> = {}) {
  const server = await startStandalone({ schema: zoo });
  onTestFinished(() => server.stop());
  const backoff = { min: 20, max: 100 };
  const client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo, backoff, ...options });
  onTestFinished(() => client.close());
  const fill = async () => {
    const txn = client.transaction();
    for (const number of NUMBERS) txn.insert("Cage", cage(number));
    expect((await txn.commit()).status).toBe("committed");
  };
  return { client, fill };
}

test.each(["dump", "update"])(
  "each replica gets its own columns of a large %s in one batch",
  async (kind) => {
    const { client, fill } = await start();
    if (kind === "dump") await fill();
    const labels = client.replica({ Cage: { columns: ["label"] } });
    const whole = client.replica({ Cage: {} });
    const batches: number[] = [];
    whole.subscribe(({ length }) => {
      if (length > 0) batches.push(length);
    });
    await Promise.all([labels.synced(WAIT_OPTIONS), whole.synced(WAIT_OPTIONS)]);
    if (kind === "update") await fill();
    expect(batches).toEqual([NUMBERS.length]);
    expect(sorted(whole.table("Cage"))).toEqual(NUMBERS);
    expect([...labels.table("Cage")]).toMatchObject(NUMBERS.map(() => ({ number: 0 })));
    for (const { _uuid, label } of whole.table("Cage"))
      expect(labels.table("Cage").get(_uuid)?.label).toBe(label);
  },
);

test("updates and deletes among many inserts are not lost", async () => {
  const { client, fill } = await start();
  await fill();
  const replica = await client.replica({ Cage: {} }).synced(WAIT_OPTIONS);
  const txn = replica.transaction();
  for (const { _uuid } of txn.find("Cage", "number", 0)) txn.delete("Cage", _uuid);
  for (const { _uuid } of txn.find("Cage", "number", 1)) txn.update("Cage", _uuid, { number: -1 });
  const more = NUMBERS.map((number) => number + NUMBERS.length);
  for (const number of more) txn.insert("Cage", cage(number));
  await txn.commit();
  expect(sorted(replica.table("Cage"))).toEqual([-1, ...NUMBERS.slice(2), ...more]);
});

test("a large dump of unchanged rows reports no changes", async () => {
  const { client, fill } = await start();
  await fill();
  const replica = await client.replica({ Cage: {} }).synced(WAIT_OPTIONS);
  const batches: number[] = [];
  replica.subscribe(({ length }) => void batches.push(length));
  client.session.forceReconnect("test");
  expect(replica.complete).toBe(false);
  await replica.synced(WAIT_OPTIONS);
  expect(batches).toEqual([]);
  expect(sorted(replica.table("Cage"))).toEqual(NUMBERS);
});

test("a large message is logged in full", async () => {
  const said: string[] = [];
  const say = (_level: LogLevel, _module: string, text: string) => void said.push(text);
  const { client, fill } = await start({ log: Object.assign(say, { isEnabled: () => true }) });
  await fill();
  said.length = 0;
  await client.replica({ Cage: {} }).synced(WAIT_OPTIONS);
  expect(said.join().match(/"insert"/g)).toHaveLength(NUMBERS.length);
});

test("rows with the same long set share it", async () => {
  const { client } = await start();
  const txn = client.transaction();
  for (const number of [1, 2]) txn.insert("Cage", { ...cage(number), strings: NUMBERS.map(String) });
  await txn.commit();
  const [first, second] = (await client.replica({ Cage: {} }).synced(WAIT_OPTIONS)).table("Cage");
  expect(first?.strings).toHaveLength(NUMBERS.length);
  expect(first?.strings).toBe(second?.strings);
});
