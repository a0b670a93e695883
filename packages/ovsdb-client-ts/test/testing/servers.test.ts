// The public API of `ovsdb-client-ts/testing`.

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import type { OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import type { Seed } from "ovsdb-client-ts/testing";
import {
  formatDatabaseFile,
  makeCertificates,
  startCluster,
  startRelay,
  startStandalone,
} from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, NO_ELECTIONS, ovsdbClient, runProgram, transact } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

const schema = {
  name: "Fixture",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
} as const satisfies OvsSchema;

const insert = (n: number) => ({ op: "insert", table: "T", row: { n } });
const rows = async (remote: string) =>
  (await transact(remote, "Fixture", { op: "select", table: "T", where: [], columns: ["n"] }))[0];

test("seeds a database with rows that reference each other", async () => {
  const seed: Seed<Zoo> = (txn) => {
    const animal = txn.insert("Animal", { name: "Iris", kind: "bird" });
    txn.insert("Keeper", { name: "Ann", animals: [animal] });
  };
  const server = await startStandalone({ schema: zoo, seed });
  onTestFinished(() => server.stop());
  const client = await OvsdbClient.connect({ remotes: server.remote, schema: zoo });
  onTestFinished(() => client.close());
  const replica = await client.replica({ Keeper: {}, Animal: {} }).synced();
  const [ann] = replica.table("Keeper");
  expect(ann === undefined ? [] : replica.deref("Keeper", ann, "animals")).toMatchObject([{ name: "Iris" }]);
});

test("a rejected seed throws and stops the server", async () => {
  const seed: Seed<Zoo> = (txn) => {
    for (let i = 0; i < 2; i++) txn.insert("Keeper", { name: "Ann" });
  };
  await expect(startStandalone({ schema: zoo, seed })).rejects.toThrow("constraint violation");
});

test("a new database file contains the schema and the initial rows", async () => {
  const dir = makeTempDirectory();
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const dbFile = join(dir, "zoo.db");
  // The name contains a non-ASCII character, so that its length in bytes differs from its string length.
  writeFileSync(dbFile, formatDatabaseFile(JSON.stringify(zoo, null, 2), { Keeper: { name: "Änne" } }));
  expect((await runProgram("ovsdb-tool", ["db-name", dbFile])).trim()).toBe("Zoo");
  const server = await startStandalone({ schema: zoo, dbFile });
  onTestFinished(() => server.stop());
  const select = { op: "select", table: "Keeper", where: [], columns: ["name"] };
  expect(await transact(server.remote, "Zoo", select)).toEqual([{ rows: [{ name: "Änne" }] }]);
});

test("`await using` stops a server at the end of the block", async () => {
  let path: string;
  {
    await using server = await startStandalone({ schema: zoo });
    path = server.dir;
    expect(server.database).toBe("Zoo");
  }
  expect(existsSync(path)).toBe(false);
});

test("a leaked server does not keep the program alive and exits with it", async () => {
  const dir = makeTempDirectory();
  onTestFinished(() => rmSync(dir, { recursive: true }));
  await build({
    stdin: {
      contents: `
        import { startStandalone } from "ovsdb-client-ts/testing";
        const server = await startStandalone({ schema: ${JSON.stringify(schema)} });
        await server.kill("SIGTERM");
        await server.restart();
        console.log(server.pid, server.dir);`,
      resolveDir: import.meta.dirname,
    },
    outfile: join(dir, "program.mjs"),
    bundle: true,
    platform: "node",
    format: "esm",
    conditions: ["source"],
  });
  const stdout = await runProgram(process.execPath, [join(dir, "program.mjs")]);
  const [pid, path = ""] = stdout.trim().split(" ");
  expect(existsSync(path)).toBe(false);
  await expect
    .poll(() => runProgram("ps", ["-o", "args=", "-p", String(pid)]).catch(() => ""))
    .not.toMatch(/^ovsdb-server /);
});

test("a standalone server keeps data and addresses over a restart, and leaves nothing after stop", async () => {
  const server = await startStandalone({ schema, tcp: true });
  onTestFinished(() => server.stop());
  const { pid } = server;
  await transact(server.remote, "Fixture", insert(1));
  await server.kill("SIGKILL");
  expect(server.up).toBe(false);
  await server.restart();
  expect(server.pid).not.toBe(pid);
  expect(await rows(server.remotes.tcp ?? "")).toEqual({ rows: [{ n: 1 }] });
  expect(await server.appctl("version")).toContain("ovsdb-server");
  await server.stop();
  expect(existsSync(server.dir)).toBe(false);
  expect(() => process.kill(server.pid, 0)).toThrow("ESRCH");
});

test("one server can hold several databases", async () => {
  const server = await startStandalone({ schema, extraSchemas: [{ ...schema, name: "Second" }] });
  onTestFinished(() => server.stop());
  expect((await ovsdbClient("list-dbs", server.remote)).trim().split("\n").sort()).toEqual([
    "Fixture",
    "Second",
    "_Server",
  ]);
});

test("a server that fails to start reports the reason", async () => {
  await expect(startStandalone({ schema, extraArgs: ["--no-such-option"] })).rejects.toThrow(
    /no-such-option/,
  );
});

test("TLS: the server accepts a client from its own CA and rejects one from another", async () => {
  const dir = makeTempDirectory();
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const tls = await makeCertificates(dir);
  const server = await startStandalone({ schema, tls });
  onTestFinished(() => server.stop());
  const dump = (key: string, certificate: string) =>
    runProgram("ovsdb-client", [
      "-t5",
      "-p",
      key,
      "-c",
      certificate,
      "-C",
      tls.ca,
      "dump",
      server.remotes.ssl ?? "",
    ]);
  expect(await dump(tls.clientKey, tls.clientCert)).toContain("T table");
  await expect(dump(tls.otherClientKey, tls.otherClientCert)).rejects.toThrow();
});

test("a cluster elects a new leader when the old one is killed, and the old one comes back", async () => {
  const cluster = await startCluster({
    schema,
    seed: (txn) => txn.insert("T", { n: 6 }),
  });
  onTestFinished(() => cluster.stop());
  expect(cluster.members).toHaveLength(3);
  const first = await cluster.leader();
  await transact(first.remote, "Fixture", insert(7));
  await first.kill("SIGKILL");
  const second = await cluster.leader();
  expect(second).not.toBe(first);
  expect(await rows(second.remotes.tcp ?? "")).toEqual({
    rows: expect.arrayContaining([{ n: 6 }, { n: 7 }]),
  });
  await first.restart();
  await ovsdbClient("wait", first.remote, "Fixture", "connected");
  expect(await rows(first.remote)).toEqual({ rows: expect.arrayContaining([{ n: 6 }, { n: 7 }]) });
});

test("relays of a server and of a cluster forward reads and writes", async () => {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const cluster = await startCluster({ schema, electionTimer: NO_ELECTIONS });
  onTestFinished(() => cluster.stop());
  for (const of of [server, cluster]) {
    const relay = await startRelay({ of });
    onTestFinished(() => relay.stop());
    await transact(relay.remote, "Fixture", insert(3));
    expect(await rows("members" in of ? (await of.leader()).remote : of.remote)).toEqual({
      rows: [{ n: 3 }],
    });
  }
});

test("exposes the server's log", async () => {
  const server = await startStandalone({ schema, extraArgs: ["-vjsonrpc:dbg"] });
  onTestFinished(() => server.stop());
  await rows(server.remote);
  expect(readFileSync(server.log, "utf8")).toContain("jsonrpc");
});
