// Compares the rows that `readDatabaseFile` finds in a server's file with the rows that the server returns.

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { parseJson, parseSchema, readDatabaseFile, stringifyJson } from "ovsdb-client-ts";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import type { Cluster, Server } from "#client/test/fixtures/index";
import {
  makeTempDirectory,
  NO_ELECTIONS,
  ovsdbClient,
  runProgram,
  startCluster,
  startStandalone,
  transact,
} from "#client/test/fixtures/index";
import { zoo } from "#client/test/fixtures/zoo";
import { findInstallation, linkPrograms } from "#sandbox/installation";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { selectReleases } from "#test/harness/select-releases";
import type { State } from "./random-changes.ts";
import { generateOperations, generateSchema } from "./random-changes.ts";

const STEP_COUNT = Number(process.env.OVSDB_TEST_FILE_STEPS ?? 30);
/** An election can interrupt any request to a cluster. */
const RETRY_OPTIONS = { timeout: 60_000 };

const locateFile = (server: Server) => server.ctl.replace(/\.ctl$/, ".db");

function sortRows({ schema, tables }: State): State {
  const compare = (left: JsonObject, right: JsonObject) =>
    String(left._uuid).localeCompare(String(right._uuid));
  const entries = Object.entries(tables).map(([table, rows]) => [table, rows.toSorted(compare)]);
  return { schema, tables: Object.fromEntries(entries) };
}

function sendTransaction(server: Server, operations: JsonObject[], ...options: string[]): Promise<string> {
  return ovsdbClient(
    "--no-leader-only",
    ...options,
    "transact",
    server.remote,
    stringifyJson(["Zoo", ...operations]),
  );
}

function fetchState(server: Server): Promise<State> {
  return vi.waitFor(async () => {
    const schema = parseJson(
      await ovsdbClient("--no-leader-only", "get-schema", server.remote, "Zoo"),
    ) as JsonObject;
    const selects = Array.from(parseSchema(schema).tables, ([table, { columns }]) => ({
      op: "select",
      table,
      where: [],
      columns: ["_uuid", ...columns.keys()],
    }));
    const results = parseJson(await sendTransaction(server, selects)) as { rows: JsonObject[] }[];
    const tables = Object.fromEntries(results.map(({ rows }, index) => [selects[index]?.table, rows]));
    return sortRows({ schema, tables });
  }, RETRY_OPTIONS);
}

/** Checks that the file has the server's state. Repeats only if that state changed while the file was read. */
async function expectSameState(server: Server): Promise<State> {
  for (;;) {
    const state = await fetchState(server);
    const file = sortRows(await readDatabaseFile(locateFile(server)));
    if (!isDeepStrictEqual(file.tables, state.tables) && !isDeepStrictEqual(await fetchState(server), state))
      continue;
    expect(file.tables).toEqual(state.tables);
    return state;
  }
}

function convert(server: Server, schema: OvsSchema): Promise<string> {
  const path = join(server.dir, "new.ovsschema");
  writeFileSync(path, JSON.stringify(schema));
  return ovsdbClient("--no-leader-only", "convert", server.remote, path);
}

/** Makes random changes through random servers, and compares a server with its file before each change. */
async function runRandomSteps(random: () => number, servers: readonly Server[]): Promise<void> {
  const states = new Set<string>();
  for (let step = 1; step <= STEP_COUNT; step++) {
    const server = pickRandom(random, servers);
    const state = await expectSameState(server);
    states.add(stringifyJson(state.tables));
    // The comparison also holds after a request that the server rejected, or that an election interrupted.
    if (step % 7 === 0) await convert(server, generateSchema(random)).catch(() => undefined);
    else await sendTransaction(server, generateOperations(random, state)).catch(() => undefined);
    // A leader transfers its leadership before it compacts its file.
    if (step % 11 === 0) await server.appctl("ovsdb-server/compact").catch(() => undefined);
    if (step % 25 === 0) await server.restart();
    for (const { up, log } of servers)
      if (!up) throw new Error(`a server exited:\n${readFileSync(log, "utf8")}`);
  }
  for (const server of servers) await expectSameState(server);
  expect(states.size).toBeGreaterThan(STEP_COUNT / 2);
}

/** Stops all members, such that only the leader has logged an insertion. Returns that leader. */
async function logUncommittedEntry(cluster: Cluster): Promise<Server> {
  for (;;) {
    const leader = await cluster.leader();
    for (const member of cluster.members) if (member !== leader) await member.kill("SIGKILL");
    const insert = { op: "insert", table: "Keeper", row: { name: "uncommitted" } };
    await sendTransaction(leader, [insert], "--timeout=1").catch(() => undefined);
    await leader.kill("SIGKILL");
    if (readFileSync(locateFile(leader), "utf8").includes('"uncommitted"')) return leader;
    // The leader stepped down before the transaction arrived.
    for (const member of cluster.members) await member.restart();
  }
}

describe.each(selectReleases("23.03.1", "sid"))("the ovsdb-server of OVN %s", (release) => {
  let directory: string;
  beforeAll(() => {
    directory = makeTempDirectory();
    linkPrograms(findInstallation(ensureOvnRoot(release)), directory);
    vi.stubEnv("PATH", `${join(directory, "bin")}:${process.env.PATH}`);
    return () => {
      vi.unstubAllEnvs();
      rmSync(directory, { recursive: true });
    };
  }, INSTALL_TIMEOUT_MS);

  test(`a standalone file and its backup have the server's rows after random changes (seed ${SEED})`, async () => {
    const random = createRandom(SEED);
    const server = await startStandalone({ schema: generateSchema(random) });
    onTestFinished(() => server.stop());
    await runRandomSteps(random, [server]);
    const backup = join(directory, "backup");
    await runProgram("sh", ["-c", 'ovsdb-client backup "$0" > "$1"', server.remote, backup]);
    expect(sortRows(await readDatabaseFile(backup))).toEqual(await fetchState(server));
  });

  test(`the file of each cluster member has its rows after random changes (seed ${SEED})`, async () => {
    const random = createRandom(SEED + 1);
    const cluster = await startCluster({ schema: generateSchema(random) });
    onTestFinished(() => cluster.stop());
    await runRandomSteps(random, cluster.members);
  });

  test("a difference applies to the default of a set that cannot be empty", async () => {
    const server = await startStandalone({ schema: zoo, seed: (txn) => txn.insert("Cage", {}) });
    onTestFinished(() => server.stop());
    await transact(server.remote, "Zoo", { op: "update", table: "Cage", where: [], row: { few: "a" } });
    expect((await expectSameState(server)).tables.Cage).toMatchObject([{ few: "a" }]);
  });

  test("an uncommitted entry is counted but not applied, and a new leader overwrites it", async () => {
    const cluster = await startCluster({ schema: zoo });
    onTestFinished(() => cluster.stop());
    const oldLeader = await logUncommittedEntry(cluster);
    const read = () => readDatabaseFile(locateFile(oldLeader));
    const isolated = await read();
    expect(isolated.tables.Keeper).toEqual([]);
    expect(isolated.uncommittedEntries).toBeGreaterThan(0);

    for (const member of cluster.members) if (member !== oldLeader) await member.restart();
    const insert = { op: "insert", table: "Cage", row: {} };
    await vi.waitFor(async () => transact((await cluster.leader()).remote, "Zoo", insert), RETRY_OPTIONS);
    await oldLeader.restart();
    await expect.poll(async () => (await fetchState(oldLeader)).tables.Cage).not.toEqual([]);
    await expectSameState(oldLeader);
    await expect.poll(read).toMatchObject({ tables: { Keeper: [] }, uncommittedEntries: 0 });
  });

  test("a conversion that removes a strong reference deletes its target and the weak references", async () => {
    const cluster = await startCluster({
      schema: zoo,
      size: 1,
      electionTimer: NO_ELECTIONS,
      seed: (txn) => {
        const animal = txn.insert("Animal", { kind: "bird" });
        txn.insert("Keeper", { animals: [animal], favourite: animal });
      },
    });
    onTestFinished(() => cluster.stop());
    const server = await cluster.leader();
    const { animals, ...columns } = zoo.tables.Keeper.columns;
    await convert(server, { ...zoo, tables: { ...zoo.tables, Keeper: { isRoot: true, columns } } });
    const { schema, tables } = await expectSameState(server);
    expect(tables).toMatchObject({ Animal: [], Keeper: [{ favourite: ["set", []] }] });
    const clusterId = (await server.appctl("cluster/cid", "Zoo")).trim();
    const expected = { schema, model: "clustered", clusterId, uncommittedEntries: 0 };
    expect(await readDatabaseFile(locateFile(server))).toMatchObject(expected);
  });

  test("the file of a server that has not joined its cluster is rejected", async () => {
    const path = join(directory, "joining.db");
    await runProgram("ovsdb-tool", ["join-cluster", path, "Zoo", "unix:local", "unix:remote"]);
    await expect(readDatabaseFile(path)).rejects.toThrow("the server has not joined its cluster yet");
  });
});
