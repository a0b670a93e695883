import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as yieldToIo } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Connection } from "../../src/jsonrpc/connection.ts";
import { Session } from "../../src/session/session.ts";
import type { Log } from "../../src/session/types.ts";
import { ConnectionError, TimeoutError } from "../../src/support/errors.ts";
import { stopClientClock } from "../fixtures/fake-timers.ts";
import {
  makeCertificates,
  openBlackholePort,
  openSilentPort,
  ovsdbClient,
  startProxy,
  startRewritingProxy,
} from "../fixtures/index.ts";
import {
  attachRecorder,
  createTestDirectory,
  newSchema,
  schema,
  startSession,
  startTestServer,
  TIMEOUT_MS,
  waitForState,
} from "./helpers.ts";

describe("up", () => {
  test("over unix, tcp and ssl", async () => {
    const pki = await makeCertificates(createTestDirectory());
    const server = await startTestServer({ tcp: true, tls: pki });
    const tls = pki.client;
    for (const remote of [server.remotes.unix, server.remotes.tcp, server.remotes.ssl]) {
      const session = startSession({ remotes: remote ?? "", tls });
      const names = await session.request("list_dbs", [], { wait: true });
      expect(names).toEqual(["Test", "_Server"]);
      expect(session.connected).toBe(true);
      expect(session.remote).toBe(remote);
      expect(session.lastError).toBeNull();
    }
  });

  test("notifies participants, late ones immediately and detached ones not at all", async () => {
    const server = await startTestServer();
    const session = startSession({ remotes: server.remote });
    const early = attachRecorder(session);
    const gone = attachRecorder(session);
    session.attach(gone)();
    const connection = await session.whenUp();
    const late = attachRecorder(session);
    expect(late.connections).toEqual([connection]);
    expect(early.connections).toEqual([connection]);
    await session.close();
    for (const recorder of [early, late]) expect(recorder.events).toEqual(["up", "down"]);
    expect(gone.events).toEqual([]);
    expect(early.errors[0]?.message).toBe("session is closed");
  });

  test("accepts a server without _Server if it has the database", async () => {
    const server = await startTestServer();
    const remotes = await withoutServerDatabase(server.remote);
    const session = startSession({ remotes });
    await session.whenUp({ timeout: TIMEOUT_MS });
    const other = startSession({ remotes, database: "Other", retry: false });
    await other.closed;
    expect(other.lastError?.message).toContain("server has no database Other (available: Test)");
  });

  test("watches _Server with monitor if the server lacks monitor_cond", async () => {
    const server = await startTestServer({ extraSchemas: [{ ...schema, name: "Other" }] });
    await server.appctl("ovsdb-server/disable-monitor-cond");
    const session = startSession({ remotes: server.remote });
    const recorder = attachRecorder(session);
    await session.whenUp({ timeout: TIMEOUT_MS });
    // The session still detects when the database is removed and then added again.
    await server.appctl("ovsdb-server/remove-db", "Test");
    await waitForState(session, "backoff", "connecting");
    expect(session.lastError?.message).toContain("server has no database Test (available: Other)");
    await server.appctl("ovsdb-server/add-db", join(server.dir, "s.db"));
    await waitForState(session, "up");
    expect(recorder.events).toEqual(["up", "down", "up"]);
  });

  test("notifications reach participants", async () => {
    const server = await startTestServer();
    const session = startSession({ remotes: server.remote });
    const recorder = attachRecorder(session);
    await session.request("monitor", ["Test", "m", { T: {} }], { wait: true });
    await session.request("transact", ["Test", { op: "insert", table: "T", row: { n: 1 } }]);
    expect(recorder.events).toEqual(["up", 'update "m"']);
  });
});

/**
 * Simulates a server older than Open vSwitch 2.9. A proxy makes the `set_db_change_aware` request fail, along
 * with all requests for the `_Server` database.
 */
async function withoutServerDatabase(target: string): Promise<string> {
  const spoil = (text: string) =>
    text.replaceAll("set_db_change_aware", "unheard_of").replaceAll('"_Server"', '"_None"');
  const filter = await startRewritingProxy({
    target,
    toServer: spoil,
    toClient: (text) => text.replace(',"_Server"', ""),
  });
  onTestFinished(() => filter.stop());
  return filter.remote;
}

/** A reconnect backoff that is longer than any test timeout. */
const LONG_BACKOFF = { min: 600_000, max: 600_000 };

describe("waiting", () => {
  test("a request without wait fails immediately while disconnected", async () => {
    const session = new Session({ remotes: "unix:/none", database: "Test" });
    await expect(session.request("echo", [])).rejects.toThrow("Test: cannot send echo: session is void");
  });

  test("whenUp times out with the last error and honors the abort signal", async () => {
    stopClientClock();
    const session = startSession({ remotes: "unix:/none/none" });
    const waiting = session.whenUp({ timeout: 100 });
    while (session.lastError === null) await yieldToIo();
    vi.advanceTimersByTime(100);
    await expect(waiting).rejects.toBeInstanceOf(TimeoutError);
    await expect(waiting).rejects.toThrow(
      "Test: not connected within 100 ms: unix:/none/none: No such file or directory",
    );
    const abort = new AbortController();
    const cancelled = expect(session.whenUp({ signal: abort.signal })).rejects.toThrow("enough");
    abort.abort(new Error("enough"));
    await cancelled;
  });

  test("close rejects pending waits and is final", async () => {
    const session = startSession({ remotes: "unix:/none/none" });
    const waiting = expect(session.whenUp()).rejects.toThrow(ConnectionError);
    await session.close();
    await waiting;
    await session.closed;
    expect(session.state).toBe("closed");
    session.start();
    expect(session.state).toBe("closed");
  });

  test("a request in flight during a disconnect is rejected and not retried", async () => {
    const server = await startTestServer();
    const proxy = await startProxy({ target: server.remote });
    onTestFinished(() => proxy.stop());
    const session = startSession({ remotes: proxy.remote });
    await session.whenUp();
    const cut = proxy.cutWhen((message) => message.from === "client" && message.text.includes("transact"));
    await expect(
      session.request("transact", ["Test", { op: "insert", table: "T", row: {} }]),
    ).rejects.toThrow(ConnectionError);
    await cut;
    await session.whenUp({ timeout: TIMEOUT_MS });
    await expect
      .poll(() =>
        session.request("transact", ["Test", { op: "select", table: "T", where: [], columns: ["n"] }]),
      )
      .toEqual([{ rows: [{ n: 0 }] }]);
  });
});

describe("reconnecting", () => {
  test("when the server restarts", async () => {
    const server = await startTestServer();
    const session = startSession({ remotes: server.remote });
    const recorder = attachRecorder(session);
    await session.whenUp();
    await server.kill("SIGKILL");
    await waitForState(session, "backoff", "connecting");
    expect(session.connected).toBe(false);
    expect(session.lastError).toBeInstanceOf(ConnectionError);
    await server.restart();
    await waitForState(session, "up");
    expect(recorder.events).toEqual(["up", "down", "up"]);
    expect(recorder.connections[0]).not.toBe(recorder.connections[1]);
  });

  test("on demand, to the next remote, with the reason", async () => {
    const [a, b] = [await startTestServer(), await startTestServer()];
    const session = startSession({ remotes: `${a.remote},${b.remote}`, shuffle: false });
    const recorder = attachRecorder(session);
    await session.whenUp();
    expect(session.remote).toBe(a.remote);
    session.forceReconnect("changed my mind");
    expect(recorder.errors[0]).toMatchObject({ reason: "changed my mind" });
    await waitForState(session, "up");
    expect(session.remote).toBe(b.remote);
  });

  test("with retry false, tries each remote once and lists them in the error", async () => {
    const server = await startTestServer();
    const session = startSession({
      remotes: `unix:/none/none,tcp:127.0.0.1:1,${server.remote}`,
      database: "Other",
      shuffle: false,
      retry: false,
    });
    const waiting = expect(session.whenUp()).rejects.toThrow(
      `unix:/none/none: No such file or directory; tcp:127.0.0.1:1: Connection refused; ${server.remote}: server has no database Other (available: Test)`,
    );
    await session.closed;
    await waiting;
    expect(session.lastError).toBeInstanceOf(ConnectionError);

    const single = startSession({ remotes: "unix:/none/none", retry: false });
    await single.closed;
    expect(single.lastError).toMatchObject({
      remote: "unix:/none/none",
      reason: "No such file or directory",
    });
  });

  test("reaches a working remote after a dead one without backoff", async () => {
    const server = await startTestServer();
    const session = startSession({
      remotes: `unix:/none/none,tcp:127.0.0.1:1,${server.remote}`,
      shuffle: false,
      backoff: { min: 600_000, max: 600_000 },
    });
    await session.whenUp({ timeout: TIMEOUT_MS });
  });

  test("reaches the third remote while a TCP and a TLS handshake hang", async () => {
    const server = await startTestServer();
    const pki = await makeCertificates(createTestDirectory());
    const tls = pki.client;
    const session = startSession({
      remotes: `tcp:127.0.0.1:${await openBlackholePort()},ssl:127.0.0.1:${await openSilentPort()},${server.remote}`,
      shuffle: false,
      tls,
      attemptDelay: undefined,
      connectTimeout: 600_000,
    });
    const failures: string[] = [];
    session.onStateChange(() => {
      if (session.state === "backoff") failures.push(String(session.lastError));
    });
    await session.whenUp({ timeout: TIMEOUT_MS });
    expect(failures).toEqual([]);
  });

  test("skips the backoff after forceReconnect on a session in use", async () => {
    const server = await startTestServer();
    const session = startSession({ remotes: server.remote, backoff: LONG_BACKOFF });
    await session.request("echo", [], { wait: true });
    session.forceReconnect("changed my mind");
    await session.whenUp({ timeout: TIMEOUT_MS });
  });

  test("shuffles the remotes unless shuffle is false", () => {
    const remotes = Array.from({ length: 40 }, (_, i) => `unix:/none/${i}`).join(",");
    const first = (shuffle?: boolean) => {
      const session = startSession({ remotes, shuffle });
      return session.remote;
    };
    const firsts = Array.from({ length: 20 }, () => first());
    expect(new Set(firsts).size).toBeGreaterThan(1);
    expect(first(false)).toBe("unix:/none/0");
  });

  test("disconnects from a server that does not answer a probe", async () => {
    const server = await startTestServer({ tcp: true });
    const lines: string[] = [];
    const session = startSession({
      remotes: server.remotes.tcp ?? "",
      probeInterval: 1000,
      log: (level, module, text) => void lines.push(`${level} ${module} ${text}`),
    });
    const recorder = attachRecorder(session);
    await session.whenUp();
    await server.kill("SIGSTOP");
    await vi.waitFor(() => expect(recorder.events).toEqual(["up", "down"]), TIMEOUT_MS);
    expect(recorder.errors[0]?.message).toContain("no response to inactivity probe after 1 seconds");
    await server.kill("SIGCONT");
    await waitForState(session, "up");
    expect(lines.join("\n")).toMatch(/debug reconnect tcp:[0-9.:]+: idle, sending inactivity probe/);
  });

  test("stays connected to a server that answers probes", async () => {
    const server = await startTestServer();
    const proxy = await startProxy({ target: server.remote });
    onTestFinished(() => proxy.stop());
    stopClientClock();
    const session = startSession({ remotes: proxy.remote, probeInterval: 1000 });
    const recorder = attachRecorder(session);
    const connection = await session.whenUp();
    await session.request("list_dbs", []);
    const echoes: string[] = [];
    proxy.onMessage((message) => {
      if (message.text.includes('"echo"') && message.from === "client") echoes.push(message.text);
    });
    for (let round = 0; round < 3; round++) {
      const { bytesReceived } = connection;
      vi.advanceTimersByTime(1001);
      while (session.connected && connection.bytesReceived === bytesReceived) await yieldToIo();
    }
    expect(echoes.length).toBeGreaterThanOrEqual(2);
    expect(recorder.events).toEqual(["up"]);
  });

  test("when the database is removed and added again", async () => {
    const server = await startTestServer({ extraSchemas: [{ ...schema, name: "Other" }] });
    const session = startSession({ remotes: server.remote });
    const recorder = attachRecorder(session);
    await session.whenUp();
    await server.appctl("ovsdb-server/remove-db", "Test");
    await waitForState(session, "backoff", "connecting");
    expect(session.lastError?.message).toContain("server has no database Test (available: Other)");
    await server.appctl("ovsdb-server/add-db", join(server.dir, "s.db"));
    await waitForState(session, "up");
    expect(recorder.events).toEqual(["up", "down", "up"]);
  });
});

describe("logs failed attempts only until the backoff reaches its maximum", () => {
  const backoff = { min: 10, max: 40 };

  /**
   * Starts a session, counts its connection attempts, and records its log messages at info level and above.
   */
  function logged(remotes: string) {
    const lines: string[] = [];
    let tries = 0;
    const log: Log = (level, module, text) => {
      if (level !== "debug") lines.push(`${module} ${text}`);
    };
    const session = startSession({ remotes, shuffle: false, backoff, log });
    session.onStateChange((state) => state === "connecting" && tries++);
    return {
      lines,
      session,
      tried: (times: number) => vi.waitFor(() => expect(tries).toBeGreaterThanOrEqual(times), TIMEOUT_MS),
    };
  }

  test("for a server that starts late", async () => {
    const server = await startTestServer();
    await server.kill("SIGTERM");
    const { remote } = server;
    const { lines, session, tried } = logged(remote);
    await tried(10);
    const failed = [
      `reconnect ${remote}: connecting...`,
      expect.stringMatching(
        /^reconnect unix:.*: connection attempt failed \((No such file|Connection refused)/,
      ),
    ];
    const expected = [
      ...failed,
      `reconnect ${remote}: waiting 0.01 seconds before reconnect`,
      ...failed,
      `reconnect ${remote}: waiting 0.02 seconds before reconnect`,
      ...failed,
      `reconnect ${remote}: continuing to reconnect in the background but suppressing further logging`,
    ];
    expect(lines).toEqual(expected);
    await server.restart();
    await session.whenUp({ timeout: TIMEOUT_MS });
    expect(lines.slice(expected.length)).toEqual([`reconnect ${remote}: connected`]);
    // After a successful connection, connection failures are logged again.
    await server.kill("SIGKILL");
    await waitForState(session, "backoff", "connecting");
    expect(lines[expected.length + 1]).toMatch(/^reconnect unix:.*: connection (closed by peer|dropped)/);
  });

  test("for an unsuitable server", async () => {
    const server = await startTestServer({ schema: { ...schema, name: "Other" } });
    const { lines, tried } = logged(server.remote);
    await tried(10);
    const about = lines.filter((line) => line.includes("server has no database Test"));
    expect(about).toHaveLength(6);
    expect(lines.at(-1)).toMatch(
      /: continuing to reconnect in the background but suppressing further logging$/,
    );
    await tried(15);
    expect(lines.filter((line) => line.includes("suppressing"))).toHaveLength(1);
    expect(lines).toHaveLength(4 * 3 + 3);
  });
});

test("a schema conversion causes one resync on the same connection and keeps the locks", async () => {
  const server = await startTestServer();
  const session = startSession({ remotes: server.remote });
  const recorder = attachRecorder(session);
  const lock = session.lock("mine");
  lock.request();
  await session.request("monitor", ["Test", "m1", { T: {} }], { wait: true });
  await session.request("monitor", ["Test", "m2", { T: {} }]);
  expect(lock.held).toBe(true);
  const file = join(createTestDirectory(), "new.ovsschema");
  writeFileSync(file, JSON.stringify(newSchema));
  await ovsdbClient("convert", server.remote, file);
  await vi.waitFor(() => expect(recorder.events.length).toBeGreaterThan(2), TIMEOUT_MS);
  expect(recorder.events).toEqual(["up", "down", "up"]);
  expect(recorder.connections[0]).toBe(recorder.connections[1]);
  expect(recorder.errors[0]?.code).toBe("resync");
  expect(lock.held).toBe(true);
  expect(await session.request("get_schema", ["Test"])).toMatchObject({ version: "2.0.0" });
  // This write must cause no notification, because the monitors from before the schema conversion no longer
  // exist.
  await session.request("transact", ["Test", { op: "insert", table: "T", row: { m: 1 } }]);
  expect(recorder.events).toEqual(["up", "down", "up"]);
});

test("TLS: a wrong certificate keeps the session down with a clear error, until the files are replaced", async () => {
  const pki = await makeCertificates(createTestDirectory());
  const server = await startTestServer({ tls: pki });
  const tls = { privateKey: pki.otherClientKey, certificate: pki.otherClientCert, caCert: pki.ca };
  const session = startSession({ remotes: server.remotes.ssl ?? "", tls });
  await vi.waitFor(
    () => expect(session.lastError?.message).toContain("server rejected the client certificate"),
    TIMEOUT_MS,
  );
  const single = startSession({
    remotes: server.remotes.ssl ?? "",
    tls: { ...tls, caCert: pki.otherCa },
    retry: false,
  });
  await single.closed;
  expect(single.lastError?.message).toContain("the server's certificate is not trusted");
});

test("reports the correct disconnect reason whether or not a write is in progress", async () => {
  const pki = await makeCertificates(createTestDirectory());
  const server = await startTestServer({ tls: pki });
  const remote = server.remotes.ssl ?? "";
  const tls = { privateKey: pki.otherClientKey, certificate: pki.otherClientCert, caCert: pki.ca };
  const reasons = new Set<string>();
  for (const remotes of [remote, remote.replace("ssl:", "tcp:")]) {
    for (let i = 0; i < 40; i++) {
      const session = startSession({ remotes, tls, retry: false });
      await session.closed;
      const { lastError } = session;
      reasons.add(`${remotes.slice(0, 3)} ${lastError instanceof ConnectionError && lastError.reason}`);
    }
  }
  expect([...reasons]).toEqual([
    `ssl the server rejected the client certificate: unknown ca (${pki.otherClientCert})`,
    // The wording is the same as in Open vSwitch.
    "tcp End of file",
  ]);
});

test("an exception in a participant closes the connection without crashing the process", async () => {
  const server = await startTestServer();
  const session = startSession({ remotes: server.remote });
  let connections = 0;
  session.attach({
    up(_connection: Connection) {
      if (++connections === 1) throw new Error("cannot start");
    },
    down() {},
    notification() {},
  });
  await vi.waitFor(() => expect(connections).toBe(2), TIMEOUT_MS);
});
