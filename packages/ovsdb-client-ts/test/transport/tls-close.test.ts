import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { connect as connectNet, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { connect } from "../../src/transport/connect.ts";
import { makeCertificates, makeTempDirectory, startStandalone } from "../fixtures/index.ts";
import { OVN_DATA_DIR } from "../fixtures/ovn-files.ts";

test("an attempt that is cancelled during its TLS handshake leaves no error in the server's log", async () => {
  const directory = makeTempDirectory();
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const pki = await makeCertificates(directory);
  await using server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`, tls: pki });
  // The fixture's own test of the port is not a TLS client.
  await expect
    .poll(() => readFileSync(server.log, "utf8"), { timeout: 20_000 })
    .toContain("connection dropped");
  const start = readFileSync(server.log, "utf8").length;
  const attempt = new AbortController();
  // The proxy cancels the attempt when it receives the client's first message.
  const proxy = createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connectNet(Number(server.remotes.ssl?.split(":").at(-1)), "127.0.0.1");
    client.once("data", () => attempt.abort(new Error("cancelled")));
    client.pipe(upstream).pipe(client);
    upstream.once("close", () => proxy.close());
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const address = proxy.address();
  const port = typeof address === "object" ? (address?.port ?? 0) : 0;
  const tls = { privateKey: pki.clientKey, certificate: pki.clientCert, caCert: pki.ca };
  const connected = connect({ method: "ssl", host: "127.0.0.1", port }, { tls, signal: attempt.signal });
  await Promise.all([expect(connected).rejects.toThrow("cancelled"), once(proxy, "close")]);
  await server.appctl("version");
  expect(readFileSync(server.log, "utf8").slice(start)).not.toMatch(/(stream_ssl|jsonrpc|reconnect)\|WARN/);
});
