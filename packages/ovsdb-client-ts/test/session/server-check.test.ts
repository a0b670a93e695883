import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { DatabaseStatus, ServerRequirements } from "../../src/session/server-check.ts";
import { checkServer, decodeDatabaseStatus } from "../../src/session/server-check.ts";
import {
  NO_ELECTIONS,
  ovsdbClient,
  startCluster,
  startRelay,
  startStandalone,
  transact,
} from "../fixtures/index.ts";
import {
  attachRecorder,
  createTestDirectory,
  newSchema,
  schema,
  startSession,
  TIMEOUT_MS,
  waitForState,
} from "./helpers.ts";

const insert = (n: number) => ({ op: "insert", table: "T", row: { n } });

describe("a cluster", () => {
  test("finds the leader from any member and fails over when it is killed", async () => {
    const cluster = await startCluster({ schema });
    onTestFinished(() => cluster.stop());
    const leader = await cluster.leader();
    for (const first of cluster.members) {
      const others = cluster.members.filter((member) => member !== first).map((member) => member.remote);
      const session = startSession({ remotes: [first.remote, ...others].join(","), shuffle: false });
      await session.whenUp({ timeout: TIMEOUT_MS });
      expect(session.remote).toBe(leader.remote);
    }
    const session = startSession({ remotes: cluster.remotes });
    const recorder = attachRecorder(session);
    await session.request("transact", ["Test", insert(1)], { wait: true });
    await leader.kill("SIGKILL");
    await waitForState(session, "backoff", "connecting", "checking");
    await session.whenUp({ timeout: TIMEOUT_MS });
    const next = await cluster.leader();
    expect(session.remote).toBe(next.remote);
    expect(recorder.events).toEqual(["up", "down", "up"]);
    const rows = await session.request("transact", [
      "Test",
      { op: "select", table: "T", where: [], columns: ["n"] },
    ]);
    expect(rows).toEqual([{ rows: [{ n: 1 }] }]);
  });

  test("disconnects from a leader that steps down", async () => {
    const cluster = await startCluster({ schema });
    onTestFinished(() => cluster.stop());
    const leader = await cluster.leader();
    const session = startSession({ remotes: cluster.remotes });
    const recorder = attachRecorder(session);
    await session.whenUp({ timeout: TIMEOUT_MS });
    expect(session.remote).toBe(leader.remote);
    // A leader transfers leadership when it compacts its log. `cluster/leave` triggers a transfer
    // immediately.
    await leader.appctl("cluster/leave", "Test");
    await vi.waitFor(() => expect(recorder.events.slice(0, 3)).toEqual(["up", "down", "up"]), TIMEOUT_MS);
    expect(session.remote).not.toBe(leader.remote);
    expect(recorder.errors[0]?.message).toMatch(
      /is not cluster leader|disconnected from cluster|has no database|closed by peer/,
    );
  });

  test("accepts a follower only without leaderOnly", async () => {
    const cluster = await startCluster({ schema, electionTimer: NO_ELECTIONS });
    onTestFinished(() => cluster.stop());
    const leader = await cluster.leader();
    const follower = cluster.members.find((member) => member !== leader);
    const remotes = follower?.remote ?? "";
    const any = startSession({ remotes, leaderOnly: false });
    await any.request("transact", ["Test", insert(1)], { wait: true });
    const strict = startSession({ remotes, retry: false });
    await strict.closed;
    expect(strict.lastError?.message).toBe(`${remotes}: clustered database server is not cluster leader`);
  });

  test("disconnects from a member without quorum and reconnects when quorum returns", async () => {
    const cluster = await startCluster({ schema });
    onTestFinished(() => cluster.stop());
    const leader = await cluster.leader();
    const session = startSession({ remotes: leader.remote, leaderOnly: false });
    await session.whenUp({ timeout: TIMEOUT_MS });
    const others = cluster.members.filter((member) => member !== leader);
    await Promise.all(others.map((member) => member.kill("SIGSTOP")));
    await vi.waitFor(
      () => expect(session.lastError?.message).toContain("disconnected from cluster"),
      TIMEOUT_MS,
    );
    await Promise.all(others.map((member) => member.kill("SIGCONT")));
    await session.whenUp({ timeout: TIMEOUT_MS });
  });

  test("checkServer can reject a suitable server, and runs again after a reconnection", async () => {
    const cluster = await startCluster({ schema, size: 2 });
    onTestFinished(() => cluster.stop());
    const [rejected = "", accepted = ""] = cluster.members.map(({ remote }) => remote);
    const checkServer = vi.fn(
      async (remote: string): Promise<string | null> => (remote === rejected ? "not this one" : null),
    );
    const session = startSession({
      remotes: cluster.remotes,
      leaderOnly: false,
      shuffle: false,
      checkServer,
    });
    await session.whenUp({ timeout: TIMEOUT_MS });
    expect(session.remote).toBe(accepted);
    checkServer.mockResolvedValue("no longer");
    session.forceReconnect("test");
    await vi.waitFor(() => expect(session.lastError?.message).toContain("no longer"), TIMEOUT_MS);
    expect(session.connected).toBe(false);
  });

  test("must match clusterId", async () => {
    const cluster = await startCluster({ schema, size: 1 });
    onTestFinished(() => cluster.stop());
    const [database] = await transact(cluster.remotes, "_Server", {
      op: "select",
      table: "Database",
      where: [["name", "==", "Test"]],
      columns: ["cid"],
    });
    const clusterId = /[0-9a-f-]{36}/.exec(JSON.stringify(database))?.[0];
    await startSession({ remotes: cluster.remotes, clusterId }).whenUp({ timeout: TIMEOUT_MS });
    const other = startSession({
      remotes: cluster.remotes,
      clusterId: "00000000-0000-0000-0000-000000000000",
      retry: false,
    });
    await other.closed;
    expect(other.lastError?.message).toContain(
      "database Test of cluster 00000000-0000-0000-0000-000000000000 not found on this server",
    );
  });

  test("rejects a member with stale data", async () => {
    const cluster = await startCluster({ schema, size: 1 });
    onTestFinished(() => cluster.stop());
    const [member] = cluster.members;
    if (member === undefined) throw new Error("no member");
    const old = join(createTestDirectory(), "old.db");
    copyFileSync(join(member.dir, "m0.db"), old);
    for (const n of [1, 2, 3]) await transact(member.remote, "Test", insert(n));
    const backup = join(createTestDirectory(), "backup");
    const session = startSession({ remotes: `${member.remote},unix:${backup}`, shuffle: false });
    const recorder = attachRecorder(session);
    await session.request("transact", ["Test", insert(4)], { wait: true });
    await member.kill("SIGKILL");
    const copy = await startStandalone({ schema, dbFile: old, extraArgs: [`--remote=punix:${backup}`] });
    onTestFinished(() => copy.stop());
    await vi.waitFor(
      () => expect(session.lastError?.message).toMatch(/stale data \(index \d+, expected at least \d+\)/),
      {
        timeout: TIMEOUT_MS,
        interval: 1,
      },
    );
    expect(recorder.events).toEqual(["up", "down"]);
    // A new session has never received the newer data, so it accepts the outdated server.
    await startSession({ remotes: copy.remote }).whenUp({ timeout: TIMEOUT_MS });
  });

  test("a schema conversion causes exactly one resync on each member", async () => {
    const cluster = await startCluster({ schema, electionTimer: NO_ELECTIONS });
    onTestFinished(() => cluster.stop());
    const witnesses = [];
    for (const member of cluster.members) {
      const session = startSession({ remotes: member.remote, leaderOnly: false });
      const recorder = attachRecorder(session);
      await session.request("monitor", ["Test", "m", { T: {} }], { wait: true });
      witnesses.push({ session, recorder });
    }
    const file = join(createTestDirectory(), "new.ovsschema");
    writeFileSync(file, JSON.stringify(newSchema));
    await ovsdbClient("convert", (await cluster.leader()).remote, file);
    for (const { session, recorder } of witnesses) {
      await vi.waitFor(() => expect(recorder.events.length).toBeGreaterThan(2), TIMEOUT_MS);
      expect(await session.request("get_schema", ["Test"])).toMatchObject({ version: "2.0.0" });
      await session.request("transact", ["Test", insert(1)]);
      expect(recorder.events).toEqual(["up", "down", "up"]);
      expect(recorder.connections[0]).toBe(recorder.connections[1]);
    }
  });

  test("a schema conversion is detected without any monitors", async () => {
    const cluster = await startCluster({ schema, size: 1 });
    onTestFinished(() => cluster.stop());
    const session = startSession({ remotes: cluster.remotes });
    const recorder = attachRecorder(session);
    await session.whenUp({ timeout: TIMEOUT_MS });
    const file = join(createTestDirectory(), "new.ovsschema");
    writeFileSync(file, JSON.stringify(newSchema));
    await ovsdbClient("convert", cluster.remotes, file);
    await vi.waitFor(() => expect(recorder.events).toEqual(["up", "down", "up"]), TIMEOUT_MS);
    expect(recorder.errors[0]?.message).toContain("the schema of the database changed");
  });
});

describe("a relay", () => {
  const aRelay = async () => {
    const cluster = await startCluster({ schema, electionTimer: NO_ELECTIONS });
    onTestFinished(() => cluster.stop());
    const relay = await startRelay({ of: cluster });
    onTestFinished(() => relay.stop());
    return { cluster, relay };
  };

  test("is rejected with Open vSwitch's message under leaderOnly, and the leader is used instead", async () => {
    const { cluster, relay } = await aRelay();
    const session = startSession({ remotes: relay.remote, retry: false });
    await session.closed;
    expect(session.lastError).toMatchObject({
      message: `${relay.remote}: relay database server cannot be a leader`,
      remote: relay.remote,
      reason: "relay database server cannot be a leader",
    });
    const lines: string[] = [];
    const other = startSession({
      remotes: `${relay.remote},${cluster.remotes}`,
      shuffle: false,
      log: (level, module, text) => void lines.push(`${level} ${module} ${text}`),
    });
    await other.request("transact", ["Test", insert(1)], { wait: true, timeout: TIMEOUT_MS });
    expect(other.remote).not.toBe(relay.remote);
    expect(lines).toContain(
      `info ovsdb_cs ${relay.remote}: relay database server cannot be a leader; trying another server`,
    );
  });

  test("is accepted without leaderOnly", async () => {
    const { relay } = await aRelay();
    const session = startSession({ remotes: relay.remote, leaderOnly: false });
    const recorder = attachRecorder(session);
    await session.request("transact", ["Test", insert(1)], { wait: true });
    expect(session.remote).toBe(relay.remote);
    await relay.restart();
    await ovsdbClient("wait", relay.remote, "Test", "connected");
    await session.request("transact", ["Test", insert(2)], { wait: true, timeout: TIMEOUT_MS });
    expect(recorder.events.slice(0, 2)).toEqual(["up", "down"]);
  });
});

describe("checkServer", () => {
  const good: DatabaseStatus = {
    name: "Test",
    model: "clustered",
    connected: true,
    leader: true,
    schema: "{}",
    cid: "c",
    sid: "s",
    index: 10,
  };
  const wanted: ServerRequirements = {
    database: "Test",
    leaderOnly: true,
    allowRelays: false,
    clusterId: null,
    minIndexes: new Map(),
  };

  test.each<[string, Partial<DatabaseStatus>, Partial<ServerRequirements>, RegExp | null]>([
    ["leader", {}, {}, null],
    ["follower", { leader: false }, {}, /is not cluster leader/],
    ["follower without leaderOnly", { leader: false }, { leaderOnly: false }, null],
    ["without a majority", { connected: false }, {}, /disconnected from cluster/],
    ["joining", { schema: null }, {}, /has not yet joined/],
    ["at the minimum index", {}, { minIndexes: new Map([["c", 10]]) }, null],
    ["behind", {}, { minIndexes: new Map([["c", 11]]) }, /stale data \(index 10, expected at least 11\)/],
    ["behind by 64 bits", {}, { minIndexes: new Map([["c", 2n ** 60n]]) }, /stale data/],
    ["another cluster's index", {}, { minIndexes: new Map([["d", 11]]) }, null],
    ["standalone", { model: "standalone", cid: null, sid: null, index: null, leader: false }, {}, null],
    ["standalone, disconnected", { model: "standalone", connected: false }, {}, /storage is not connected/],
    ["relay", { model: "relay", leader: false }, {}, /^relay database server cannot be a leader$/],
    ["relay with allowRelays", { model: "relay", leader: false }, { allowRelays: true }, null],
    ["relay of any cluster", { model: "relay", cid: null }, { allowRelays: true, clusterId: "c" }, null],
    ["relay without a schema", { model: "relay", schema: null }, { allowRelays: true }, /has no schema yet/],
    [
      "relay, disconnected",
      { model: "relay", connected: false },
      { allowRelays: true },
      /not connected to its source/,
    ],
    ["matching clusterId", {}, { clusterId: "c" }, null],
    ["another cluster", {}, { clusterId: "d" }, /of cluster d not found on this server/],
    ["another database", { name: "A" }, {}, /server has no database Test \(available: A\)/],
    ["_Server alone", { name: "_Server" }, {}, /server has no database Test \(available: none\)/],
  ])("%s", (_, status, requirements, reason) => {
    const verdict = checkServer([{ ...good, ...status }], { ...wanted, ...requirements });
    if (reason === null) expect(verdict).toEqual({ status: { ...good, ...status } });
    else expect(verdict).toMatchObject({ reason: expect.stringMatching(reason) });
  });

  test.each([
    [{ model: "relay" }, "relay"],
    [{ name: "A" }, "wrong-database"],
    [{ name: "_Server" }, "other"],
    [{ connected: false }, "other"],
  ])("a server with %j is rejected with the kind %s", (status, kind) => {
    expect(checkServer([{ ...good, ...status }], wanted)).toMatchObject({ kind });
  });
});

test("decodeDatabaseStatus reads both optional forms, keeps omitted columns and rejects malformed rows", () => {
  const row = {
    name: "Test",
    model: "clustered",
    connected: true,
    leader: false,
    schema: ["set", []],
    cid: ["set", [["uuid", "c"]]],
    sid: ["uuid", "s"],
    index: 7,
  };
  const status = decodeDatabaseStatus(row, null);
  expect(status).toMatchObject({ schema: null, cid: "c", sid: "s", index: 7, leader: false });
  expect(decodeDatabaseStatus({ index: 2n ** 60n, leader: true }, status)).toEqual({
    ...status,
    index: 2n ** 60n,
    leader: true,
  });
  expect(decodeDatabaseStatus({ connected: true }, null)).toBeNull();
  expect(decodeDatabaseStatus(["x"], status)).toBeNull();
});
