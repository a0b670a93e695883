// Raw operations, value encoding and client-chosen UUIDs.

import { decodeDatum, encodeDatum, OvsdbClient } from "ovsdb-client-ts";
import { isJsonObject, normalizeDatum } from "ovsdb-client-ts/internal";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Server } from "../fixtures/index.ts";
import { startRewritingProxy, startStandalone, transact } from "../fixtures/index.ts";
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

/** Connects through a proxy that simulates a server without support for UUIDs in inserts. */
async function connectToOlderServer(): Promise<{ client: OvsdbClient<Zoo>; requests: string[] }> {
  const requests: string[] = [];
  const toServer = (text: string) => {
    if (text.includes('"transact"')) requests.push(text);
    // Rename the "uuid" member of each insert, so that the server rejects it as an unknown member.
    return text.replaceAll('"uuid":"', '"\'uuid\'":"');
  };
  const filter = await startRewritingProxy({ target: server.remote, toServer });
  onTestFinished(() => filter.stop());
  const older = await OvsdbClient.connect({ remotes: filter.remote, schema: zoo });
  onTestFinished(() => older.close());
  return { client: older, requests };
}

test("a raw operation is sent unchanged after the others, and its result is returned", async () => {
  const txn = client.transaction();
  const animal = txn.insert("Animal", { name: "Iris", kind: "bird" });
  const row = { name: "Ann", animals: encodeDatum([animal], column("Keeper", "animals")) };
  txn.operation({ op: "insert", table: "Keeper", row });
  txn.operation({ op: "select", table: "Keeper", where: [], columns: ["name", "animals"] });
  const result = await txn.commit();
  if (result.status !== "committed") throw new Error(result.status);
  expect(result.newValue).toBeUndefined();
  expect([...result.uuids]).toEqual([[animal, animal]]);
  const rows = isJsonObject(result.results?.[1]) ? result.results[1].rows : null;
  expect(rows).toEqual([{ name: "Ann", animals: ["uuid", animal] }]);
});

test("values round-trip between JSON and JavaScript", () => {
  const options = column("Cage", "options");
  const json = ["map", [["a", "1"], ["b", "2"]]]; // biome-ignore format: wire format on one line
  expect(decodeDatum(json, options)).toEqual(new Map([["a", "1"], ["b", "2"]])); // biome-ignore format: same layout as above
  expect(encodeDatum(normalizeDatum({ b: "2", a: "1" }, options), options)).toEqual(json);
});

test("inserted rows have the UUIDs that insert returned", async () => {
  const txn = client.transaction();
  const uuids = [1, 2].map((number) => txn.insert("Cage", { few: ["f"], number, label: "own uuid" }));
  await txn.commit();
  const found = await client.select("Cage", { where: [["label", "==", "own uuid"]] });
  expect(found.map(({ _uuid }) => _uuid).sort()).toEqual([...uuids].sort());
  // The first digits of a UUID must be random, because users identify rows by a UUID prefix.
  expect(new Set(uuids.map((uuid) => uuid.slice(0, 8))).size).toBe(2);
});

test("an older server assigns other UUIDs, and references still resolve", async () => {
  const { client: older, requests } = await connectToOlderServer();
  for (const name of ["Bea", "Cem"]) {
    const txn = older.transaction();
    const animal = txn.insert("Animal", { name: `${name}'s`, kind: "fish" });
    const keeper = txn.insert("Keeper", { name, animals: [animal] });
    const result = await txn.commit();
    if (result.status !== "committed") throw new Error(result.status);
    const [found] = await client.select("Keeper", { where: [["name", "==", name]] });
    expect(found).toMatchObject({ _uuid: result.uuids.get(keeper), animals: [result.uuids.get(animal)] });
    expect(result.uuids.get(keeper)).not.toBe(keeper);
  }
  // The two commits need three requests. The server rejects the first request because the request contains
  // UUIDs, and the client omits UUIDs from then on.
  expect(requests).toHaveLength(3);
});

test("an explicit UUID is rejected if it is taken", async () => {
  const uuid = "11111111-2222-4333-8444-555555555555";
  const insert = async () => {
    const txn = client.transaction();
    txn.insert("Cage", { few: ["f"] }, { uuid });
    return txn.commit();
  };
  expect((await insert()).status).toBe("committed");
  expect(await insert()).toMatchObject({ status: "error", error: { error: "duplicate uuid" } });
  await transact(server.remote, "Zoo", { op: "delete", table: "Cage", where: [] });
});

function column(table: "Keeper" | "Cage", name: string) {
  const found = client.serverSchema.tables.get(table)?.columns.get(name);
  if (found === undefined) throw new Error(`no column ${name}`);
  return found;
}
