// Clients of the `--metrics-listen` port must not be able to monopolize or block the daemon. DNS rebinding
// attacks must also fail.

import { once } from "node:events";
import type { Socket } from "node:net";
import { connect } from "node:net";
import { hostname } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { MAX_HEADER_BYTES } from "#daemon/http-server";
import { startSandbox } from "#sandbox/index";
import { programCommand } from "#test/harness/programs/built-programs";
import { DetachedDaemon, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { waitUntil } from "#test/harness/wait";

/** Starts a daemon without databases. The daemon still serves metrics. */
async function start(...args: string[]): Promise<{ daemon: DetachedDaemon; port: number }> {
  return await startWith({}, ...args);
}

async function startWith(databases: NodeJS.ProcessEnv, ...args: string[]) {
  const words = ["-vconsole:off", "--metrics-listen=0", ...args];
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: words, databases });
  const output = daemon.log.find((line) => line.includes("metrics at http://127.0.0.1:")) ?? "";
  return { daemon, port: Number(/:(\d+)\/metrics$/.exec(output)?.[1]) };
}

/** Opens a connection and collects the received data. */
class RawHttpClient {
  readonly socket: Socket;
  readonly connected: Promise<void>;
  readonly closed: Promise<void>;
  received = "";

  constructor(port: number) {
    this.socket = connect({ port, host: "127.0.0.1" });
    this.connected = new Promise((resolve) => this.socket.once("connect", () => resolve()));
    this.closed = new Promise((resolve) => this.socket.once("close", () => resolve()));
    this.socket.on("data", (chunk: Buffer) => {
      this.received += chunk.toString();
    });
    // The server is expected to reset the connection.
    this.socket.on("error", () => this.socket.destroy());
    onTestFinished(() => void this.socket.destroy());
  }

  get statuses(): number[] {
    return [...this.received.matchAll(/^HTTP\/1\.1 (\d+)/gm)].map(([, status]) => Number(status));
  }
}

/** Sends text and returns everything received until the connection closes. */
async function sendRequest(port: number, text: string): Promise<RawHttpClient> {
  const peer = new RawHttpClient(port);
  peer.socket.write(text);
  await peer.closed;
  return peer;
}

const request = (path: string, host = "127.0.0.1") => `GET ${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`;
const isAlive = async (port: number) =>
  (await sendRequest(port, request("/healthz"))).received.endsWith("\r\n\r\nok\n");

test("the metrics server answers at most one request on a connection", async () => {
  const { port } = await start();
  const inOne = await sendRequest(port, request("/healthz").repeat(3));
  expect([[], [200]]).toContainEqual(inOne.statuses);

  const later = new RawHttpClient(port);
  later.socket.write(request("/healthz"));
  await waitUntil(() => later.received.endsWith("ok\n"), "the response has arrived");
  later.socket.write(request("/healthz"));
  await later.closed;
  expect(later.statuses).toEqual([200]);
  expect(later.received).toMatch(/^connection: close\r$/im);
});

test("the metrics server answers a client that has closed its side of the connection", async () => {
  const { port } = await start();
  const client = new RawHttpClient(port);
  client.socket.end(request("/metrics"));
  await client.closed;
  expect(client.statuses).toEqual([200]);
  expect(client.received).toContain("process_cpu_seconds_total");
});

test("the metrics server drops a client that stays connected after its response, and still answers probes", async () => {
  const { port } = await start();
  const client = new RawHttpClient(port);
  client.socket.allowHalfOpen = true;
  client.socket.write(request("/healthz"));
  await once(client.socket, "end");
  expect(await isAlive(port)).toBe(true);
  // The server has already sent its FIN, so only a failed write shows that it has closed the socket.
  await waitUntil(() => {
    if (!client.socket.destroyed) client.socket.write("\n");
    return client.socket.destroyed;
  }, "the server has dropped the connection");
  expect(client.statuses).toEqual([200]);
  expect(await isAlive(port)).toBe(true);
});

test("the metrics server answers a request whose body exceeds the buffer", async () => {
  const { port } = await start();
  const body = "x".repeat(MAX_HEADER_BYTES + 1);
  const head = `POST /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${body.length}\r\n\r\n`;
  expect((await sendRequest(port, head + body)).statuses).toEqual([405]);
});

test("the metrics server closes idle connections and incomplete requests", async () => {
  const { port } = await start();
  const silent = new RawHttpClient(port);
  const half = new RawHttpClient(port);
  half.socket.write("GET /metrics HTT");
  await Promise.all([silent.closed, half.closed]);
  expect([silent.received, half.received]).toEqual(["", ""]);
});

test("the metrics server drops the oldest connection at its connection limit", async () => {
  const { port } = await start();
  const first = new RawHttpClient(port);
  await first.connected;
  const others = Array.from({ length: 1100 }, () => new RawHttpClient(port));
  expect(await isAlive(port)).toBe(true);
  await first.closed;
  for (const { socket } of others) socket.destroy();
});

test("the metrics server rejects malformed and oversized requests", async () => {
  const { port } = await start();
  const statuses = async (text: string) => (await sendRequest(port, text)).statuses;
  expect(await statuses("x\r\n\r\n")).toEqual([400]);
  expect(await statuses("GET /healthz HTTP/1.1\r\n\r\n")).toEqual([400]);
  expect(await statuses("GET /healthz HTTP/1.0\r\n\r\n")).toEqual([200]);
  expect(await statuses("GET http://127.0.0.1/healthz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")).toEqual([400]);
  expect(await statuses(request("/healthz").replace("\r\n\r\n", "\r\nHost: 127.0.0.1\r\n\r\n"))).toEqual([
    400,
  ]);
  expect(
    await statuses(`GET /healthz HTTP/1.1\r\nHost: 127.0.0.1\r\nX: ${"x".repeat(9000)}\r\n\r\n`),
  ).toEqual([431]);
  const head = await sendRequest(port, "HEAD /healthz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  expect(head.received).toMatch(/^HTTP\/1\.1 200 OK\r\n.*content-length: 3\r\n.*\r\n\r\n$/is);
});

test("the metrics server rejects foreign Host headers and accepts its own names", async () => {
  const { port } = await start("--metrics-host=zone1.example");
  const statusFor = async (host: string) => (await sendRequest(port, request("/metrics", host))).statuses;
  for (const host of [
    "127.0.0.1",
    "[::1]",
    "localhost",
    "10.1.2.3",
    hostname(),
    "zone1.example",
    "ZONE1.example.",
  ]) {
    expect(await statusFor(`${host}:${port}`), host).toEqual([200]);
  }
  for (const host of ["rebound.example", "127.0.0.1.rebound.example", "localhost.rebound.example"])
    expect(await statusFor(`${host}:${port}`), host).toEqual([421]);
  expect((await sendRequest(port, request("/metrics", "rebound.example"))).received).toContain(
    'host "rebound.example" is not allowed: use the server\'s IP address, or start the server with --metrics-host=rebound.example\n',
  );
  expect(await statusFor("a b")).toEqual([400]);
});

test("scrapes share a cached response", async () => {
  const { port } = await start();
  const bodies = await Promise.all(
    Array.from(
      { length: 20 },
      async () => (await sendRequest(port, request("/metrics"))).received.split("\r\n\r\n")[1],
    ),
  );
  // Each newly rendered response reports a different CPU time. Identical response bodies therefore show that
  // a cached response was reused.
  expect(new Set(bodies).size).toBeLessThan(bodies.length);
  expect(bodies[0]).toContain("process_cpu_seconds_total");
});

test("a metric is limited to 1000 series, and omitted series are counted", async () => {
  const sandbox = await startSandbox({ azs: ["az1"], northd: false, schemas: writeNewestSchemas() });
  onTestFinished(() => sandbox.stop());
  const az1 = sandbox.azs.get("az1");
  const { port } = await startWith({ ...sandbox.env, OVN_NB_DB: az1?.nb, OVN_SB_DB: az1?.sb });
  await sandbox.run("ovn-ic-sbctl", ["--timeout=60", "wait-until", "Availability_Zone", "az1"]);
  const zones = Array.from({ length: 1004 }, (_, n) => `z${n}`);
  const words = [...zones, `z${"x".repeat(4000)}`].flatMap((name) => [
    "--",
    "create",
    "Availability_Zone",
    `name=${name}`,
  ]);
  await sandbox.run("ovn-ic-sbctl", words.slice(1));
  // The installed program does not support this column.
  const nbctl = [...programCommand("ovn-ic-nbctl"), `--db=${sandbox.icNb}`];
  expect(await runProgram([...nbctl, "set", "IC_NB_Global", ".", "nb_ic_cfg=7"])).toMatchObject({
    status: 0,
  });
  const text = async () => (await sendRequest(port, request("/metrics"))).received;
  const leftOut = /^ovn_ic_series_left_out\{metric="ovn_ic_az_config_lag"\} 6$/m;
  await waitUntil(async () => leftOut.test(await text()), "six series are omitted");
  // If the daemon omits some metric series, it must keep the series for the lagging zones.
  await waitUntil(
    async () => ((await text()).match(/^ovn_ic_az_config_lag\{.*\} 7$/gm) ?? []).length === 1000,
    "lags",
  );
  expect(await text()).toMatch(/^ovn_ic_series_left_out\{metric="ovn_ic_routes"\} 0$/m);
  for (const line of (await text()).split("\n")) expect(line.length).toBeLessThan(400);
});
