// Tests overlapping connection attempts and the length of the handshake.

import { expect, onTestFinished, test, vi } from "vitest";
import { OvsdbClient } from "../../src/client.ts";
import { makeCertificates, openSilentPort, startCluster, startProxy } from "../fixtures/index.ts";
import { createTestDirectory, schema, startSession, startTestServer, TIMEOUT_MS } from "./helpers.ts";

/** A delay that is longer than any test. */
const NEVER_MS = 600_000;

test("a client sends its whole handshake before the first reply, and receives the schema once", async () => {
  const server = await startTestServer();
  const lines: string[] = [];
  const log = (_level: string, module: string, text: string) => {
    if (module === "jsonrpc") lines.push(text);
  };
  const client = await OvsdbClient.connect({
    remotes: server.remote,
    database: "Test",
    log: Object.assign(log, { isEnabled: () => true }),
  });
  onTestFinished(() => client.close());
  expect(lines.map((line) => line.split(" ")[1]).join(" ")).toBe("send send send received received received");
  expect(lines.filter((line) => line.includes("tables"))).toHaveLength(1);
  expect(client.serverSchemaJson).toMatchObject({ name: "Test" });
  expect(client.session.status?.schema).toBe(JSON.stringify(client.serverSchemaJson));
});

test("skips a frozen server, runs checkServer only for the winner, and closes the other connection", async () => {
  const [frozen, healthy] = [await startTestServer(), await startTestServer()];
  await frozen.kill("SIGSTOP");
  const checkServer = vi.fn(async () => null);
  const remotes = `${frozen.remote},${healthy.remote}`;
  const session = startSession({
    remotes,
    shuffle: false,
    attemptDelay: 10,
    connectTimeout: NEVER_MS,
    checkServer,
  });
  await session.whenUp({ timeout: TIMEOUT_MS });
  await frozen.kill("SIGCONT");
  await expect.poll(() => frozen.appctl("memory/show")).not.toContain("sessions");
  expect(checkServer.mock.calls).toEqual([[healthy.remote]]);
});

test("with leaderDelay, selects a follower that responds later than the leader, or else the leader", async () => {
  await using cluster = await startCluster({ schema, electionTimer: NEVER_MS });
  const leader = await cluster.leader();
  const options = { leaderOnly: false, shuffle: false, attemptDelay: 50 };
  const remotes = `${leader.remote},${cluster.remotes}`;
  const patient = startSession({ ...options, remotes, leaderDelay: NEVER_MS });
  const alone = startSession({ ...options, remotes: `${leader.remote},unix:/none/none`, leaderDelay: 10 });
  await Promise.all([patient, alone].map((session) => session.whenUp({ timeout: TIMEOUT_MS })));
  expect([patient.status?.leader, alone.status?.leader]).toEqual([false, true]);
});

test("keeps the attempt to a slow server while it retries the other remotes", async () => {
  const server = await startTestServer();
  const proxy = await startProxy({ target: server.remote });
  onTestFinished(() => proxy.stop());
  await server.kill("SIGSTOP");
  const session = startSession({ remotes: `${proxy.remote},unix:/none/none`, attemptDelay: 0 });
  let failures = 0;
  session.onStateChange((state) => state === "backoff" && failures++);
  await vi.waitFor(() => expect(failures).toBeGreaterThan(2), TIMEOUT_MS);
  await server.kill("SIGCONT");
  await session.whenUp({ timeout: TIMEOUT_MS });
  expect([session.remote, proxy.connections]).toEqual([proxy.remote, 1]);
});

test("without retry, returns to a cancelled remote if checkServer rejects the winner", async () => {
  const [a, b] = [await startTestServer(), await startTestServer()];
  const checkServer = vi.fn(async () => "not this one");
  await startSession({ remotes: `${a.remote},${b.remote}`, attemptDelay: 0, retry: false, checkServer })
    .closed;
  expect(checkServer.mock.calls.flat().sort()).toEqual([a.remote, b.remote].sort());
});

test("without retry, finds the successor of a frozen leader", async () => {
  const cluster = await startCluster({ schema });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  await leader.kill("SIGSTOP");
  const session = startSession({
    remotes: cluster.remotes,
    attemptDelay: 0,
    retry: false,
    connectTimeout: NEVER_MS,
  });
  await session.whenUp({ timeout: TIMEOUT_MS });
  expect(session.remote).not.toBe(leader.remote);
  await leader.kill("SIGCONT");
});

test("a handshake that hangs ends at connectTimeout, and gets a second attempt in parallel until then", async () => {
  const { client: tls } = await makeCertificates(createTestDirectory());
  const remotes = `ssl:127.0.0.1:${await openSilentPort()}`;
  await expect(startSession({ remotes, tls, retry: false, connectTimeout: 50 }).whenUp()).rejects.toThrow(
    "Connection timed out",
  );
  const lines: string[] = [];
  startSession({
    remotes,
    tls,
    connectTimeout: NEVER_MS,
    log: (_level, _module, text) => void lines.push(text),
  });
  await vi.waitFor(() => expect(lines).toEqual(Array(2).fill(`${remotes}: connecting...`)), TIMEOUT_MS);
});
