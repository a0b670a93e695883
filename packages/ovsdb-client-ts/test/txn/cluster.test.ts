// Changes the cluster leader while a client writes and replicates rows. With `OVSDB_TEST_FULL=1`, the leader
// changes 100 times.

import type { Replica } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import type { Cluster } from "ovsdb-client-ts/testing";
import { startCluster } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { transact } from "../fixtures/index.ts";
import type { Zoo } from "../fixtures/zoo.ts";
import { zoo } from "../fixtures/zoo.ts";

const WAIT_OPTIONS = { timeout: 60_000 };
const LEADER_CHANGES = process.env.OVSDB_TEST_FULL === "1" ? 100 : 8;

/** Triggers a realistic leader change. */
async function injectClusterFailure(cluster: Cluster, what: string): Promise<void> {
  await (await cluster.leader()).appctl("cluster/failure-test", what);
}

/** Inserts a row exactly once, retrying as needed. */
async function insertOnce(replica: Replica<Zoo>, number: number): Promise<void> {
  for (;;) {
    await replica.synced(WAIT_OPTIONS);
    const txn = replica.transaction();
    txn.insert("Cage", { few: ["f"], number });
    const result = await txn.commit(WAIT_OPTIONS);
    if (result.status === "committed") return;
    if (result.status === "error") throw result.error;
    if (result.status === "unknown" && (await result.resolve(WAIT_OPTIONS)) === "applied") return;
  }
}

test(`two replicas of one client lose nothing while the leader moves ${LEADER_CHANGES} times`, async () => {
  const seed = Array.from({ length: 200 }, (_, i) => -1 - i);
  const cluster = await startCluster({
    schema: zoo,
    seed: (txn) => {
      for (const number of seed) txn.insert("Cage", { few: ["f"], number });
    },
  });
  onTestFinished(() => cluster.stop());
  const client = await OvsdbClient.connect({
    remotes: cluster.remotes,
    schema: zoo,
    backoff: { min: 20, max: 200 },
    ...WAIT_OPTIONS,
  });
  onTestFinished(() => client.close());
  const all = await client.replica({ Cage: {} }).synced(WAIT_OPTIONS);
  const some = await client
    .replica({ Cage: { where: [["number", "<", 0]] }, Keeper: {} })
    .synced(WAIT_OPTIONS);
  const gone: unknown[] = [];
  for (const replica of [all, some]) replica.table("Cage").on({ delete: (row) => gone.push(row) });
  for (let move = 0; move < LEADER_CHANGES; move++) {
    await injectClusterFailure(cluster, "transfer-leadership");
    await insertOnce(all, move);
  }
  await Promise.all([all.synced(WAIT_OPTIONS), some.synced(WAIT_OPTIONS)]);
  const numbers = (replica: Replica<Zoo>) =>
    [...replica.table("Cage")].map(({ number }) => Number(number)).sort((left, right) => left - right);
  const written = Array.from({ length: LEADER_CHANGES }, (_, move) => move);
  expect(gone).toEqual([]);
  expect(numbers(all)).toEqual([...seed.toReversed(), ...written]);
  expect(numbers(some)).toEqual(seed.toReversed());
  expect(client.stats().connections).toBeGreaterThan(LEADER_CHANGES / 2);
}, 600_000);

test("a transaction that the leader runs twice is applied once and reported correctly", async () => {
  const cluster = await startCluster({ schema: zoo, electionTimer: 1000 });
  onTestFinished(() => cluster.stop());
  for (let i = 0; i < 3; i++) {
    const leader = await cluster.leader();
    // This client stays connected to the former leader, which forwards the client's transaction to the new
    // leader.
    const client = await OvsdbClient.connect({
      remotes: leader.remote,
      schema: zoo,
      leaderOnly: false,
      ...WAIT_OPTIONS,
    });
    onTestFinished(() => client.close());
    await injectClusterFailure(cluster, "transfer-leadership-after-sending-append-request");
    const txn = client.transaction();
    txn.insert("Cage", { few: ["f"], number: i });
    const result = await txn.commit(WAIT_OPTIONS);
    const truth = result.status === "unknown" ? await result.resolve(WAIT_OPTIONS) : result.status;
    expect(truth).toMatch(/^(committed|applied)$/);
    const select = { op: "select", table: "Cage", where: [["number", "==", i]], columns: ["number"] };
    expect(await transact((await cluster.leader()).remote, "Zoo", select)).toEqual([
      { rows: [{ number: i }] },
    ]);
  }
});
