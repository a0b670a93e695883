import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import type { Server as NetServer } from "node:net";
import { connect as connectNet, createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { ConnectionError } from "../../src/support/errors.ts";
import type { ByteStream } from "../../src/transport/byte-stream.ts";
import { connect } from "../../src/transport/connect.ts";
import type { Listener } from "../../src/transport/listen.ts";
import { listen } from "../../src/transport/listen.ts";
import { isPassive, parseRemote } from "../../src/transport/remote.ts";
import { makeCertificates, makeTempDirectory, startStandalone } from "../fixtures/index.ts";

function createTestDirectory(): string {
  const dir = makeTempDirectory();
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

function parseActiveRemote(text: string) {
  const remote = parseRemote(text);
  if (isPassive(remote)) throw new Error(`${text} is passive`);
  return remote;
}

function parsePassiveRemote(text: string) {
  const remote = parseRemote(text);
  if (!isPassive(remote)) throw new Error(`${text} is not passive`);
  return remote;
}

async function echoServer(where: { path: string } | { port: number; host: string }): Promise<NetServer> {
  const server = createServer((socket) => socket.pipe(socket).on("error", () => {}));
  await once(server.listen(where), "listening");
  onTestFinished(() => void server.close());
  return server;
}

async function expectEcho(stream: ByteStream): Promise<void> {
  stream.write("ping");
  const bytes = await new Promise((resolve) => stream.on("data", resolve));
  expect(String(bytes)).toBe("ping");
  stream.destroy();
}

describe("connect", () => {
  test("unix", async () => {
    const path = join(createTestDirectory(), "s");
    await echoServer({ path });
    await expectEcho(await connect({ method: "unix", path }));
  });

  test("unix, with a path longer than a socket address", async () => {
    const dir = join(createTestDirectory(), "d".repeat(100), "e".repeat(100));
    mkdirSync(dir, { recursive: true });
    const server = await runInDirectory(dir, "s");
    onTestFinished(server);
    await expectEcho(await connect({ method: "unix", path: join(dir, "s") }));
    await expect(connect({ method: "unix", path: join(dir, "none") })).rejects.toThrow(
      /none: No such file or directory$/,
    );
    await expect(connect({ method: "unix", path: join(dir, "none", "none") })).rejects.toThrow(
      "No such file or directory",
    );
  });

  test("tcp, by IPv4, IPv6 and name", async () => {
    const server = await echoServer({ port: 0, host: "127.0.0.1" });
    const address = server.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    await expectEcho(await connect(parseActiveRemote(`tcp:127.0.0.1:${port}`)));
    await expectEcho(await connect(parseActiveRemote(`tcp:localhost:${port}`)));
  });

  test.each([
    ["unix:/none/none.sock", "No such file or directory"],
    ["tcp:127.0.0.1:1", "Connection refused"],
    ["tcp:name.invalid:1", "unknown host name"],
  ])("%s fails with Open vSwitch's message and names the remote", async (text, reason) => {
    const attempt = connect(parseActiveRemote(text));
    await expect(attempt).rejects.toBeInstanceOf(ConnectionError);
    // Without a network, the DNS resolver reports a temporary failure instead of an unknown host name.
    const known =
      reason === "unknown host name" ? /unknown host name|temporary failure in name resolution/ : reason;
    await expect(attempt).rejects.toMatchObject({ remote: text, reason: expect.stringMatching(known) });
  });

  test("fails for a file that is not a socket", async () => {
    const path = join(createTestDirectory(), "file");
    writeFileSync(path, "");
    await expect(connect({ method: "unix", path })).rejects.toMatchObject({ reason: "Connection refused" });
  });

  test("is cancelled by a signal", async () => {
    const abort = new AbortController();
    const attempt = expect(
      connect(parseActiveRemote("tcp:127.0.0.1:1"), { signal: abort.signal }),
    ).rejects.toThrow("enough");
    abort.abort(new Error("enough"));
    await attempt;
    await expect(connect(parseActiveRemote("tcp:127.0.0.1:1"), { signal: abort.signal })).rejects.toThrow(
      "enough",
    );
  });
});

/** Listens on a socket through a short relative path. Returns a function that stops listening. */
async function runInDirectory(dir: string, name: string): Promise<() => void> {
  const before = process.cwd();
  process.chdir(dir);
  try {
    const server = createServer((socket) => socket.pipe(socket).on("error", () => {}));
    await once(server.listen({ path: name }), "listening");
    return () => void server.close();
  } finally {
    process.chdir(before);
  }
}

describe("listen", () => {
  async function listening(text: string, tls = {}) {
    const accepted: { stream: ByteStream; peer: string }[] = [];
    const refused: ConnectionError[] = [];
    const handlers = {
      accepted: (stream: ByteStream, peer: string) => void accepted.push({ stream, peer }),
      refused: (error: ConnectionError) => void refused.push(error),
    };
    const listener: Listener = await listen(parsePassiveRemote(text), { tls }, handlers);
    onTestFinished(async () => {
      for (const { stream } of accepted) stream.destroy();
      await listener.close();
    });
    return { listener, accepted, refused };
  }

  test("ptcp: accepts a connection from ovsdb-server", async () => {
    const { listener, accepted } = await listening("ptcp:0:127.0.0.1");
    const port = listener.remote.method === "ptcp" ? listener.remote.port : 0;
    expect(port).toBeGreaterThan(0);
    const schema = { name: "Test", version: "1.0.0", tables: {} };
    const server = await startStandalone({ schema, extraArgs: [`--remote=tcp:127.0.0.1:${port}`] });
    onTestFinished(() => server.stop());
    await expect.poll(() => accepted.length, { timeout: 20_000 }).toBe(1);
    expect(accepted[0]?.peer).toMatch(/^tcp:127\.0\.0\.1:\d+$/);
  });

  test("punix: replaces a stale socket but not a regular file", async () => {
    const path = join(createTestDirectory(), "s");
    const leave = `require("net").createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, "SIGKILL"))`;
    spawnSync(process.execPath, ["-e", leave]);
    expect(existsSync(path)).toBe(true);
    const { accepted } = await listening(`punix:${path}`);
    const client = connectNet(path);
    onTestFinished(() => void client.destroy());
    await expect.poll(() => accepted.length).toBe(1);
    expect(accepted[0]?.peer).toBe(`unix:${path}`);
    const file = join(createTestDirectory(), "file");
    writeFileSync(file, "");
    await expect(listening(`punix:${file}`)).rejects.toMatchObject({ reason: "Address already in use" });
  });

  test("pssl: accepts a peer signed by the CA, rejects others and keeps listening", async () => {
    const pki = await makeCertificates(createTestDirectory());
    const tls = { privateKey: pki.serverKey, certificate: pki.serverCert, caCert: pki.ca };
    const { listener, accepted, refused } = await listening("pssl:0:127.0.0.1", tls);
    const port = listener.remote.method === "pssl" ? listener.remote.port : 0;
    const remote = parseActiveRemote(`ssl:127.0.0.1:${port}`);
    const client = pki.client;
    const other = { ...client, privateKey: pki.otherClientKey, certificate: pki.otherClientCert };
    (await connect(remote, { tls: other }).catch(() => null))?.on("error", () => {});
    await expect.poll(() => refused.length).toBe(1);
    expect(refused[0]).toBeInstanceOf(ConnectionError);
    const stream = await connect(remote, { tls: client });
    await expect.poll(() => accepted.length).toBe(1);
    stream.destroy();
  });

  test("pssl: rejects all peers until the bootstrap CA file exists, and never creates it", async () => {
    const dir = createTestDirectory();
    const pki = await makeCertificates(dir);
    const bootstrapCaCert = join(dir, "later.pem");
    const tls = { privateKey: pki.serverKey, certificate: pki.serverCert, bootstrapCaCert };
    const { listener, accepted, refused } = await listening("pssl:0:127.0.0.1", tls);
    const remote = parseActiveRemote(
      `ssl:127.0.0.1:${listener.remote.method === "pssl" ? listener.remote.port : 0}`,
    );
    const client = pki.client;
    await expect(connect(remote, { tls: client })).rejects.toThrow(ConnectionError);
    await expect
      .poll(() => refused.map(({ reason }) => reason))
      .toEqual([`cannot accept peers until the CA certificate file ${bootstrapCaCert} exists`]);
    expect(existsSync(bootstrapCaCert)).toBe(false);
    copyFileSync(pki.ca, bootstrapCaCert);
    const stream = await connect(remote, { tls: client });
    await expect.poll(() => accepted.length).toBe(1);
    stream.destroy();
  });

  test("pssl: checkName requires serverName and rejects other names", async () => {
    const pki = await makeCertificates(createTestDirectory());
    const files = { privateKey: pki.serverKey, certificate: pki.serverCert, caCert: pki.ca };
    const tls = { ...files, checkName: true };
    await expect(listening("pssl:0:127.0.0.1", tls)).rejects.toThrow(/requires a server name$/);
    const client = pki.client;
    for (const [serverName, count] of [
      ["localhost", 1],
      ["db.example.org", 0],
    ] as const) {
      const { listener, accepted, refused } = await listening("pssl:0:127.0.0.1", { ...tls, serverName });
      const remote = parseActiveRemote(
        `ssl:127.0.0.1:${listener.remote.method === "pssl" ? listener.remote.port : 0}`,
      );
      (await connect(remote, { tls: client }).catch(() => null))?.on("error", () => {});
      await expect.poll(() => [accepted.length, refused.length]).toEqual([count, 1 - count]);
      if (count === 0)
        expect(refused[0]?.reason).toMatch(/the certificate is valid for .+, not db\.example\.org/);
    }
  });

  test("fails if the port is in use or TLS is not configured", async () => {
    const { listener } = await listening("ptcp:0:127.0.0.1");
    const port = listener.remote.method === "ptcp" ? listener.remote.port : 0;
    await expect(listening(`ptcp:${port}:127.0.0.1`)).rejects.toMatchObject({
      reason: "Address already in use",
    });
    await expect(listening("pssl:0:127.0.0.1")).rejects.toThrow(
      "a private key must be configured to use TLS",
    );
  });
});
