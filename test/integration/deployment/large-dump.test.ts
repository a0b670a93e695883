// Dumps of databases whose tables are read in parts.
import type { JsonValue, Transaction } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { startCluster } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { nb } from "#core/schema/nb";
import { dumpDatabase, dumpServers } from "#deployment/reader/dump-database";
import type { DatabaseDump, DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump, loadDump } from "#deployment/state/database-dump";
import { WAIT_TIMEOUT_MS as timeout, waitUntil } from "#test/harness/wait";
import { WideAreaNetwork } from "#test/harness/wan/wide-area-network";

const ROWS = 1500;
/** The longest election timer that ovsdb-server supports. */
const NO_ELECTION_MS = 600_000;

/** Inserts two large tables. */
function seed(transaction: Transaction<typeof nb>): void {
  transaction.insert("NB_Global", {});
  for (let i = 0; i < ROWS; i++) {
    transaction.insert("Logical_Switch", { name: `ls${i}`, external_ids: { round: "0" } });
    transaction.insert("Logical_Router", { name: `lr${i}` });
  }
}

function requireDump(result: DumpResult): DatabaseDump {
  if (!isDatabaseDump(result)) throw new Error(result.reason);
  return result;
}

function createPool(): ConnectionPool {
  const pool = new ConnectionPool({ timeout });
  onTestFinished(() => pool.close());
  return pool;
}

async function connect(remotes: string) {
  const client = await OvsdbClient.connect({ remotes, schema: nb });
  onTestFinished(() => client.close());
  return (...operations: JsonValue[]) => client.session.request("transact", [nb.name, ...operations]);
}

test("an idle database is read in parts, and yields the rows of a single transaction", async () => {
  await using cluster = await startCluster({ schema: nb, seed, size: 1, electionTimer: NO_ELECTION_MS });
  const network = new WideAreaNetwork();
  onTestFinished(() => network.close());
  const link = await network.addLink(cluster.tcp);
  const { tables } = requireDump(await dumpDatabase("nb", link.remote, { complete: true }));
  const transact = await connect(cluster.remotes);
  for (const table of ["NB_Global", "Logical_Switch", "Logical_Router"] as const) {
    const columns = ["_uuid", ...Object.keys(nb.tables[table].columns)];
    expect(await transact({ op: "select", table, columns, where: [] })).toEqual([{ rows: tables[table] }]);
  }
  const sent = link.connections.map((connection) => connection.sent).join();
  expect(sent.match(/"transact"/g)?.length).toBeGreaterThan(ROWS / 20);
});

test("a database that keeps changing yields one state", async () => {
  await using cluster = await startCluster({ schema: nb, seed, size: 1, electionTimer: NO_ELECTION_MS });
  const transact = await connect(cluster.remotes);
  // Each round records its number in NB_Global, marks one switch, and replaces the oldest router.
  let isReading = true;
  const write = async () => {
    for (let round = 1; isReading; round++) {
      const named = (name: string) => [["name", "==", name]];
      const row = { external_ids: ["map", [["round", String(round)]]] };
      await transact(
        { op: "update", table: "NB_Global", where: [], row: { name: String(round) } },
        { op: "update", table: "Logical_Switch", where: named(`ls${round - 1}`), row },
        { op: "delete", table: "Logical_Router", where: named(`lr${round - 1}`) },
        { op: "insert", table: "Logical_Router", row: { name: `lr${round - 1 + ROWS}` } },
      );
    }
  };
  const writing = write();
  const pool = createPool();
  const servers = pool.getServers("nb", { remotes: cluster.remotes, tls: {} });
  const dump = requireDump(await dumpServers(servers, { pool, timeout }));
  isReading = false;
  await writing;

  const database = loadDump(nb, dump);
  const round = Number([...database.table("NB_Global")][0]?.name);
  const listNames = (rows: Iterable<{ name: string }>) => Array.from(rows, ({ name }) => name).sort();
  const generateNames = (prefix: string, first: number, length: number) =>
    Array.from({ length }, (_, i) => `${prefix}${first + i}`).sort();
  const updated = [...database.table("Logical_Switch")].filter(
    (row) => row.external_ids.get("round") !== "0",
  );
  expect(round).toBeGreaterThan(1);
  expect(listNames(database.table("Logical_Router"))).toEqual(generateNames("lr", round, ROWS));
  expect(listNames(updated)).toEqual(generateNames("ls", 0, Math.min(round, ROWS)));
  expect(dump.tables.Logical_Switch).toHaveLength(ROWS);
});

test("a large read moves to an up-to-date follower, and never to a lagging or disconnected one", async () => {
  await using cluster = await startCluster({ schema: nb, seed, electionTimer: NO_ELECTION_MS });
  const leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader);
  if (first === undefined || second === undefined) throw new Error("the cluster lacks a follower");
  const transact = await connect(leader.remote);
  /** Returns the server that is read if the data client is connected to the leader. */
  const read = async (followers: readonly { remote: string }[], table = "Logical_Switch") => {
    const pool = createPool();
    const endpoint = { remotes: [leader, ...followers].map(({ remote }) => remote).join(), tls: {} };
    pool.open("nb", endpoint, { remotes: [leader.remote] });
    const selection = { [table]: true } as const;
    return requireDump(await dumpServers(pool.getServers("nb", endpoint), { pool, timeout, selection }))
      .remote;
  };
  await waitUntil(async () => (await read([first])) === first.remote, "the follower is read");
  expect(await read([first], "NB_Global")).toBe(leader.remote);

  await first.appctl("cluster/failure-test", "stop-raft-rpc");
  await transact({ op: "update", table: "NB_Global", where: [], row: { name: "az1" } });
  expect(await read([first])).toBe(leader.remote);
  // The leader is read if the second follower responds too slowly.
  await waitUntil(async () => {
    const remote = await read([first, second]);
    expect(remote).not.toBe(first.remote);
    return remote === second.remote;
  }, "the up-to-date follower is read");

  // A member that restarts has the whole log, but is disconnected until it receives a message from the leader.
  await leader.appctl("cluster/failure-test", "stop-raft-rpc");
  await second.restart();
  expect(await read([second])).toBe(leader.remote);
});
