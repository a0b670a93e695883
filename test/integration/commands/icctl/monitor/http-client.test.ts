// The HTTP client of `--from URL`. The smoke tests repeat this file, because the runtimes have different defaults.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { RequestListener, Server } from "node:http";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { makeCertificates } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";

const TOKEN = "token-of-the-test-monitor";
const HAS_IPV6 = networkInterfaces().lo?.some(({ address }) => address === "::1");

async function listen(server: Server, host = "127.0.0.1"): Promise<number> {
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, host), "listening");
  const address = server.address();
  return typeof address === "object" ? (address?.port ?? 0) : 0;
}

/** Runs `status` with every proxy variable set, and asserts that the proxy gets no connection. */
async function ask(url: string, variables: NodeJS.ProcessEnv = {}, ...words: string[]): Promise<string> {
  let connections = 0;
  const server = createServer().on("connection", (socket) => {
    connections++;
    socket.destroy();
  });
  const proxy = `http://127.0.0.1:${await listen(server)}`;
  const names = ["http_proxy", "https_proxy", "all_proxy"].flatMap((name) => [name, name.toUpperCase()]);
  const proxies = Object.fromEntries(names.map((name) => [name, proxy]));
  const file = join(createTempDirectory(), "token");
  writeFileSync(file, TOKEN);
  // env(1) forces a new process, because a runtime reads these variables at startup.
  const { status, stderr } = await runProgram(
    ["env", ...OVN_ICCTL_COMMAND, "status", `--from=${url}`, `--http-token-file=${file}`, ...words],
    { PATH: process.env.PATH, NODE_USE_ENV_PROXY: "1", ...proxies, ...variables },
  );
  expect({ status, connections }).toEqual({ status: 1, connections: 0 });
  return stderr;
}

const checkToken: RequestListener = ({ headers }, reply) =>
  reply.writeHead(headers.authorization === `Bearer ${TOKEN}` ? 503 : 401).end();

test.each([
  ["127.0.0.1", "127.0.0.1"],
  ["127.8.9.10", "127.8.9.10"],
  ["localhost", "127.0.0.1"],
  ...(HAS_IPV6 ? [["[::1]", "::1"]] : []),
  // This is not a loopback address, but Linux connects it to 127.0.0.1.
  ["0.0.0.0", "127.0.0.1"],
])("the token goes directly to %s", async (host, address) => {
  const port = await listen(createServer(checkToken), address);
  expect(await ask(`http://${host}:${port}`)).toContain("HTTP 503");
});

test("with HTTPS, the token goes directly to the server, and only if its certificate is trusted", async () => {
  const { ca, serverKey, serverCert } = await makeCertificates(createTempDirectory());
  const server = createTlsServer(
    { key: readFileSync(serverKey), cert: readFileSync(serverCert) },
    checkToken,
  );
  const url = `https://localhost:${await listen(server)}`;
  expect(await ask(url, { NODE_EXTRA_CA_CERTS: ca })).toContain("HTTP 503");
  expect(await ask(url)).toContain("certificate");
});

test.each<[string, string, RequestListener]>([
  [
    "a compressed response that is too large",
    "exceeds 64 MiB",
    (_, reply) =>
      reply
        .writeHead(200, { "content-encoding": "gzip" })
        .end(Buffer.concat(Array(65).fill(gzipSync(Buffer.alloc(2 ** 20))))),
  ],
  [
    "a truncated response",
    "cannot read the whole response",
    (_, reply) => reply.write("{", () => reply.destroy()),
  ],
])("%s fails with: %s", async (_, reason, listener) => {
  expect(await ask(`http://127.0.0.1:${await listen(createServer(listener))}`)).toContain(reason);
});

test("an unfinished response fails after --timeout", async () => {
  const port = await listen(createServer((_, reply) => reply.write("{")));
  expect(await ask(`http://127.0.0.1:${port}`, {}, "--timeout=0.2")).toContain("no response within 0.2 s");
});
