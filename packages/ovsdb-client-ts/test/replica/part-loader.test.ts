import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import { startCluster, transact } from "../fixtures/index.ts";
import { startProxy } from "../fixtures/proxy.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 25_000 };
const NAMES = Array.from({ length: 1000 }, (_, i) => `keeper${i}`);
const named = (name: string) => ({ table: "Keeper", where: [["name", "==", name]] });

/** Starts a replica that has one row of a large table. `load` loads the others in parts. */
async function start() {
  const cluster = await startCluster({
    schema: zoo,
    size: 1,
    seed: (txn) => NAMES.map((name) => txn.insert("Keeper", { name })),
  });
  onTestFinished(() => cluster.stop());
  const { remote } = await cluster.leader();
  const proxy = await startProxy({ target: remote });
  onTestFinished(() => proxy.stop());
  const client = await OvsdbClient.connect({
    remotes: proxy.remote,
    schema: zoo,
    backoff: { min: 20, max: 100 },
  });
  onTestFinished(() => client.close());
  const uuids = client.replica({ Keeper: { columns: [] } });
  const replica = await client
    .replica({ Keeper: { where: [["name", "==", "keeper0"]] } })
    .synced(WAIT_OPTIONS);
  const listRows = () => Array.from(uuids.table("Keeper"), ({ _uuid }) => _uuid);
  return {
    remote,
    proxy,
    replica,
    load: () => replica.setConditionsInParts({ Keeper: true }, new Map([["Keeper", listRows]])),
    listNames: () => Array.from(replica.table("Keeper"), ({ name }) => name).sort(),
  };
}

test("a table arrives in short replies and as one batch, and is followed afterwards", async () => {
  const { remote, proxy, replica, load, listNames } = await start();
  const [replySizes, batchSizes]: [number[], number[]] = [[], []];
  proxy.onMessage(({ text }) => replySizes.push(text.match(/keeper\d/g)?.length ?? 0));
  replica.subscribe((changes) => batchSizes.push(changes.length));
  await load();
  expect(listNames()).toEqual(NAMES.toSorted());
  expect(replySizes.filter((size) => size > 50)).toEqual([]);
  expect(batchSizes).toEqual([NAMES.length - 1]);
  await transact(remote, "Zoo", { op: "update", ...named("keeper7"), row: { name: "renamed" } });
  await replica.when(() => listNames().includes("renamed"), WAIT_OPTIONS);
});

test("rows that are modified, deleted and inserted between two parts have their last values", async () => {
  const { remote, proxy, load, listNames } = await start();
  const isStalled = new Promise<void>((resolve) => {
    let parts = 0;
    proxy.onMessage(({ text }) => {
      if (!text.includes('"transact"') || ++parts !== 16) return;
      proxy.stall();
      resolve();
    });
  });
  const loaded = load();
  await isStalled;
  const [renamed, deleted] = [NAMES.slice(0, 20), NAMES.slice(20, 40)];
  await transact(
    remote,
    "Zoo",
    ...renamed.map((name) => ({ op: "update", ...named(name), row: { name: `${name}b` } })),
    ...deleted.map((name) => ({ op: "delete", ...named(name) })),
    { op: "insert", table: "Keeper", row: { name: "new" } },
  );
  proxy.resume();
  await loaded;
  expect(listNames()).toEqual([...renamed.map((name) => `${name}b`), ...NAMES.slice(40), "new"].sort());
  expect(proxy.connections).toBe(1);
});

test("the parts omit a column that is empty in all rows, but a value that is set meanwhile arrives", async () => {
  const { remote, proxy, replica, load } = await start();
  const setAnimal = (keeper: string, ...columns: string[]) => {
    const row = Object.fromEntries(columns.map((column) => [column, ["named-uuid", "animal"]]));
    const animal = { op: "insert", table: "Animal", "uuid-name": "animal", row: { kind: "bird" } };
    return transact(remote, "Zoo", animal, { op: "update", ...named(keeper), row });
  };
  await setAnimal("keeper1", "animals");
  const parts: string[] = [];
  const isStalled = new Promise<void>((resolve) => {
    proxy.onMessage(({ text }) => {
      if (!/"transact".*"_uuid"/.test(text) || parts.push(text) !== 1) return;
      proxy.stall();
      resolve();
    });
  });
  const loaded = load();
  await isStalled;
  await setAnimal("keeper2", "animals", "favourite");
  proxy.resume();
  await loaded;
  const keepers = replica.table("Keeper").index(["name"]);
  expect(keepers.get("keeper1")).toMatchObject({ animals: [expect.any(String)], favourite: null });
  expect(keepers.get("keeper2")).toMatchObject({ favourite: expect.any(String) });
  expect(parts.join()).not.toContain("favourite");
});

test("a connection that is lost between two parts yields all rows after the reconnect", async () => {
  const { proxy, load, listNames } = await start();
  await Promise.all([proxy.cutWhen(({ text }) => /"rows".*keeper/.test(text)), load()]);
  expect(listNames()).toEqual(NAMES.toSorted());
});
