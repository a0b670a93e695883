import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer as createNetServer } from "node:net";
import { join } from "node:path";
import { createServer, TLSSocket } from "node:tls";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Connection } from "../../src/jsonrpc/connection.ts";
import { ConnectionError } from "../../src/support/errors.ts";
import { connect } from "../../src/transport/connect.ts";
import type { ActiveRemote } from "../../src/transport/remote.ts";
import { isPassive, parseRemote } from "../../src/transport/remote.ts";
import type { TlsOptions } from "../../src/transport/tls.ts";
import { parseProtocols } from "../../src/transport/tls.ts";
import type { Certificates, Server } from "../fixtures/index.ts";
import { makeCertificates, makeTempDirectory, startStandalone } from "../fixtures/index.ts";
import { TIMEOUT_MS } from "../session/helpers.ts";

const schema = {
  name: "Test",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};

let dir: string;
let pki: Certificates;
let server: Server;
let clientTls: TlsOptions;

beforeAll(async () => {
  dir = makeTempDirectory();
  pki = await makeCertificates(dir);
  server = await startStandalone({ schema, tls: pki, extraArgs: [`--peer-ca-cert=${pki.ca}`] });
  clientTls = pki.client;
});

afterAll(async () => {
  await server.stop();
  rmSync(dir, { recursive: true });
});

function parseActiveRemote(text: string | undefined): ActiveRemote {
  const remote = parseRemote(text ?? "");
  if (isPassive(remote)) throw new Error(`${text} is passive`);
  return remote;
}

/**
 * Connects and sends `list_dbs`, because a rejected client certificate might not cause an error until the
 * first request.
 */
async function listDatabases(
  tls: TlsOptions,
  remote = parseActiveRemote(server.remotes.ssl),
): Promise<unknown> {
  const connection = new Connection(await connect(remote, { tls }), {}, { remote: "ssl" });
  try {
    return await connection.request("list_dbs", []);
  } finally {
    connection.close();
  }
}

test("client and server accept certificates from the same CA", async () => {
  expect(await listDatabases(clientTls)).toEqual(["Test", "_Server"]);
});

test("the server logs a closed connection as closed, not as dropped", async () => {
  const own = await startStandalone({ schema, tls: pki, extraArgs: ["-vreconnect:dbg"] });
  onTestFinished(() => own.stop());
  await listDatabases(clientTls, parseActiveRemote(own.remotes.ssl));
  const readLog = () => readFileSync(own.log, "utf8");
  await expect.poll(readLog, { timeout: 60_000 }).toMatch(/\|DBG\|ssl:.*: connection closed by peer/);
});

describe("fails with a clear error for", () => {
  test("a server certificate from another CA", async () => {
    const attempt = listDatabases({ ...clientTls, caCert: pki.otherCa });
    await expect(attempt).rejects.toThrow(ConnectionError);
    await expect(attempt).rejects.toThrow(/^ssl:127\.0\.0\.1:\d+: the server's certificate is not trusted: /);
    await expect(attempt).rejects.toThrow(` (${pki.otherCa})`);
  });

  test("a client certificate from another CA", async () => {
    const attempt = listDatabases({
      ...clientTls,
      privateKey: pki.otherClientKey,
      certificate: pki.otherClientCert,
    });
    await expect(attempt).rejects.toThrow(ConnectionError);
    const refused = `server rejected the client certificate: unknown ca (${pki.otherClientCert})`;
    await expect(attempt).rejects.toThrow(refused);
  });

  test("a private key that does not match the certificate", async () => {
    await expect(listDatabases({ ...clientTls, privateKey: pki.otherClientKey })).rejects.toThrow(
      `the private key ${pki.otherClientKey} does not match the certificate ${pki.clientCert}`,
    );
  });

  test("a server that does not speak TLS", async () => {
    const plain = createNetServer((socket) => socket.end("hello\n"));
    await once(plain.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void plain.close());
    const address = plain.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    await expect(listDatabases(clientTls, { method: "ssl", host: "127.0.0.1", port })).rejects.toThrow(
      /TLS: wrong version number/,
    );
  });

  test.each<[string, Partial<TlsOptions>]>([
    ["private key", { privateKey: undefined }],
    ["certificate", { certificate: undefined }],
    ["CA certificate", { caCert: undefined }],
  ])("no %s", async (what, without) => {
    await expect(listDatabases({ ...clientTls, ...without })).rejects.toThrow(
      `a ${what} must be configured to use TLS`,
    );
  });

  test.each(["", "\n", "junk", "-----BEGIN CERTIFICATE-----\njunk\n-----END CERTIFICATE-----\n"])(
    "a CA file without a certificate, instead of using the public CAs: %j",
    async (contents) => {
      const caCert = join(dir, "empty.pem");
      writeFileSync(caCert, contents);
      const refused = `the CA certificate file ${caCert} contains no certificate`;
      await expect(listDatabases({ ...clientTls, caCert })).rejects.toThrow(refused);
      const tls = { ...clientTls, caCert: undefined, bootstrapCaCert: caCert };
      await expect(listDatabases(tls)).rejects.toThrow(refused);
    },
  );

  test.each(["", "junk"])("a file without a key or certificate: %j", async (contents) => {
    const file = join(dir, "contents.pem");
    writeFileSync(file, contents);
    await expect(listDatabases({ ...clientTls, privateKey: file })).rejects.toThrow(
      `the private key file ${file} contains no usable key`,
    );
    await expect(listDatabases({ ...clientTls, certificate: file })).rejects.toThrow(
      `the certificate file ${file} contains no certificate`,
    );
  });

  test.each<[string, keyof TlsOptions]>([
    ["private key", "privateKey"],
    ["certificate", "certificate"],
    ["CA certificate", "caCert"],
  ])("a missing or invalid %s file", async (what, option) => {
    const file = join(dir, "none.pem");
    await expect(listDatabases({ ...clientTls, [option]: file })).rejects.toThrow(
      `cannot read the ${what} file ${file}: No such file or directory`,
    );
    const junk = join(dir, "junk.pem");
    writeFileSync(junk, "junk");
    await expect(listDatabases({ ...clientTls, [option]: junk })).rejects.toThrow(ConnectionError);
  });
});

describe("connects regardless of session tickets, to", () => {
  test("a server that sends none", async () => {
    const args = ["s_server", "-accept", "127.0.0.1:0", "-num_tickets", "0", "-tls1_3"];
    const child = spawn("openssl", [...args, "-key", pki.serverKey, "-cert", pki.serverCert], {
      stdio: ["pipe", "pipe", "ignore"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    let said = "";
    child.stdout.on("data", (text: Buffer) => (said += String(text)));
    const port = await vi.waitFor(
      () => Number(/ACCEPT 127\.0\.0\.1:(\d+)\n/.exec(said)?.[1] ?? expect.fail(said)),
      { timeout: TIMEOUT_MS },
    );
    const stream = await connect({ method: "ssl", host: "127.0.0.1", port }, { tls: clientTls });
    stream.on("error", () => {}).destroy();
  });

  test("a server that sends several with its first data", async () => {
    const { remote, accepted } = await tlsServer({ key: pki.serverKey, cert: pki.serverCert });
    const stream = await connect(remote, { tls: clientTls });
    await expect.poll(() => accepted.length).toBe(1);
    accepted[0]?.pipe(accepted[0]);
    stream.write("ping");
    const bytes = await new Promise((resolve) => stream.on("data", resolve));
    expect(String(bytes)).toBe("ping");
    stream.destroy();
  });
});

test('caCert "none" accepts any server', async () => {
  expect(await listDatabases({ ...clientTls, caCert: "none" })).toEqual(["Test", "_Server"]);
});

describe("bootstrap", () => {
  test("saves the first CA and then trusts only that CA", async () => {
    const bootstrapCaCert = join(dir, "bootstrap.pem");
    const tls = { ...clientTls, caCert: undefined, bootstrapCaCert };
    const notices: string[] = [];
    const stream = await connect(parseActiveRemote(server.remotes.ssl), {
      tls,
      notice: (text) => notices.push(text),
    });
    stream.destroy();
    expect(stream instanceof TLSSocket && stream.authorized).toBe(true);
    expect(notices).toEqual([`successfully bootstrapped CA cert to ${bootstrapCaCert}`]);
    expect(readFileSync(bootstrapCaCert, "utf8").trim()).toBe(readFileSync(pki.ca, "utf8").trim());
    expect(statSync(bootstrapCaCert).mode & 0o777).toBe(0o444);
    expect(await listDatabases(tls)).toEqual(["Test", "_Server"]);

    const elsewhere = join(dir, "elsewhere.pem");
    copyFileSync(pki.otherCa, elsewhere);
    await expect(listDatabases({ ...tls, bootstrapCaCert: elsewhere })).rejects.toThrow(/is not trusted/);
    expect(readFileSync(elsewhere, "utf8")).toBe(readFileSync(pki.otherCa, "utf8"));
  });

  test("saves nothing when the server presents no CA", async () => {
    const { remote } = await tlsServer({ key: pki.serverKey, cert: pki.serverCert });
    const bootstrapCaCert = join(dir, "no-ca.pem");
    const attempt = listDatabases({ ...clientTls, caCert: undefined, bootstrapCaCert }, remote);
    await expect(attempt).rejects.toThrow(
      /cannot bootstrap .*no-ca.pem: the server presents no self-signed CA/,
    );
    expect(existsSync(bootstrapCaCert)).toBe(false);
  });
});

describe("bootstrap does not trust a new CA", () => {
  /** Tries to connect with the given path as the bootstrap CA certificate file. */
  const attempt = (bootstrapCaCert: string) =>
    listDatabases({ ...clientTls, caCert: undefined, bootstrapCaCert });

  test("when the file is a dangling symlink", async () => {
    const link = join(dir, "dangling.pem");
    symlinkSync(join(dir, "nowhere.pem"), link);
    await expect(attempt(link)).rejects.toThrow(
      `cannot read the CA certificate file ${link}: No such file or directory`,
    );
    expect(existsSync(link)).toBe(false);
  });

  test("when the file or its directory is unreadable", async () => {
    await expect(attempt(dir)).rejects.toThrow(`cannot read the CA certificate file ${dir}: Is a directory`);
    const below = join(pki.ca, "ca.pem");
    await expect(attempt(below)).rejects.toThrow(
      `cannot bootstrap the CA certificate file ${below}: Not a directory`,
    );
    const nowhere = join(dir, "none", "ca.pem");
    await expect(attempt(nowhere)).rejects.toThrow(
      `cannot bootstrap the CA certificate file ${nowhere}: No such file or directory`,
    );
  });

  test("after the file has been deleted", async () => {
    const file = join(dir, "gone.pem");
    expect(await attempt(file)).toEqual(["Test", "_Server"]);
    rmSync(file);
    await expect(attempt(file)).rejects.toThrow(
      `cannot read the CA certificate file ${file}: No such file or directory`,
    );
    expect(existsSync(file)).toBe(false);
    copyFileSync(pki.ca, file);
    expect(await attempt(file)).toEqual(["Test", "_Server"]);
  });

  test("when the file is deleted between the bootstrap connection and the verified one", async () => {
    const file = join(dir, "racing.pem");
    const tls = { ...clientTls, caCert: undefined, bootstrapCaCert: file };
    const notice = () => rmSync(file);
    await expect(connect(parseActiveRemote(server.remotes.ssl), { tls, notice })).rejects.toThrow(
      `cannot read the CA certificate file ${file}: No such file or directory`,
    );
  });
});

test("concurrent bootstraps create one complete file, log once and leave no temporary files", async () => {
  const place = join(dir, "place");
  mkdirSync(place);
  const file = join(place, "ca.pem");
  const tls = { ...clientTls, caCert: undefined, bootstrapCaCert: file };
  const notices: string[] = [];
  const connectWithBootstrap = () =>
    connect(parseActiveRemote(server.remotes.ssl), { tls, notice: (text) => notices.push(text) });
  for (const stream of await Promise.all(Array.from({ length: 8 }, connectWithBootstrap))) {
    expect(stream instanceof TLSSocket && stream.authorized).toBe(true);
    stream.destroy();
  }
  expect(notices).toEqual([`successfully bootstrapped CA cert to ${file}`]);
  expect(readdirSync(place)).toEqual(["ca.pem"]);
  expect(readFileSync(file, "utf8").trim()).toBe(readFileSync(pki.ca, "utf8").trim());
});

describe("checkName", () => {
  const checked = (more: TlsOptions = {}, host = "127.0.0.1") =>
    listDatabases({ ...clientTls, checkName: true, ...more }, {
      ...parseActiveRemote(server.remotes.ssl),
      host,
    } as ActiveRemote);

  test("accepts the certificate's address and name, and a matching serverName", async () => {
    expect(await checked()).toEqual(["Test", "_Server"]);
    expect(await checked({}, "localhost")).toEqual(["Test", "_Server"]);
    expect(await checked({ serverName: "localhost" })).toEqual(["Test", "_Server"]);
  });

  test("rejects another name even if the CA signed the certificate", async () => {
    await expect(checked({ serverName: "db.example.org" })).rejects.toThrow(
      /the server's certificate is not trusted: the certificate is valid for IP Address:127\.0\.0\.1, DNS:localhost, not db\.example\.org$/,
    );
    await expect(checked({}, "127.0.0.2")).rejects.toThrow(ConnectionError);
  });

  test('cannot be combined with caCert "none"', async () => {
    await expect(checked({ caCert: "none" })).rejects.toThrow(/cannot check certificate names/);
  });

  test("also applies after a bootstrap", async () => {
    const bootstrapCaCert = join(dir, "named.pem");
    const tls = { caCert: undefined, bootstrapCaCert };
    await expect(checked({ ...tls, serverName: "db.example.org" })).rejects.toThrow(
      /is valid for .+, not db.example.org/,
    );
    expect(await checked(tls)).toEqual(["Test", "_Server"]);
  });
});

test("rejects a client-only certificate presented by a server", async () => {
  const certificate = await pki.issueClientOnly();
  const { remote } = await tlsServer({ key: pki.clientKey, cert: certificate });
  await expect(connect(remote, { tls: clientTls })).rejects.toThrow(
    /the server's certificate is not trusted: un(supported|suitable) certificate purpose/,
  );
});

/** Starts a plain TLS server to observe the SNI, version and cipher, which ovsdb-server does not report. */
async function tlsServer(files: {
  key: string;
  cert: string;
}): Promise<{ remote: ActiveRemote; accepted: TLSSocket[] }> {
  const accepted: TLSSocket[] = [];
  const listener = createServer({
    key: readFileSync(files.key),
    cert: readFileSync(files.cert),
    minVersion: "TLSv1.2",
  });
  listener.on("secureConnection", (socket) => {
    accepted.push(socket);
    socket.on("error", () => {});
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    for (const socket of accepted) socket.destroy();
    listener.close();
  });
  const address = listener.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  return { remote: { method: "ssl", host: "127.0.0.1", port }, accepted };
}

describe("negotiation", () => {
  async function negotiated(options: TlsOptions, host = "127.0.0.1") {
    const { remote, accepted } = await tlsServer({ key: pki.serverKey, cert: pki.serverCert });
    const stream = await connect({ ...remote, host } as ActiveRemote, { tls: { ...clientTls, ...options } });
    await expect.poll(() => accepted.length).toBe(1);
    const [socket] = accepted;
    if (!(stream instanceof TLSSocket) || socket === undefined) throw new Error("no TLS connection");
    const result = {
      version: stream.getProtocol(),
      cipher: stream.getCipher().name,
      serverName: "servername" in socket ? socket.servername : undefined,
    };
    stream.destroy();
    return result;
  }

  test("TLS 1.3 and no SNI for an address", async () => {
    expect(await negotiated({})).toMatchObject({ version: "TLSv1.3", serverName: false });
  });

  test("the DNS name of the remote as SNI", async () => {
    expect((await negotiated({}, "localhost")).serverName).toBe("localhost");
  });

  test("the configured SNI, which need not match the certificate", async () => {
    expect((await negotiated({ serverName: "db.example.org" })).serverName).toBe("db.example.org");
  });

  test("protocols", async () => {
    expect((await negotiated({ protocols: "TLSv1.2" })).version).toBe("TLSv1.2");
    expect((await negotiated({ protocols: "TLSv1.3" })).version).toBe("TLSv1.3");
    await expect(negotiated({ protocols: "TLSv1.1" })).rejects.toThrow(/TLS: /);
  });

  test("TLS 1.2 ciphers and TLS 1.3 suites are configured independently", async () => {
    const ciphers = "ECDHE-ECDSA-CHACHA20-POLY1305";
    const ciphersuites = "TLS_CHACHA20_POLY1305_SHA256";
    expect((await negotiated({ ciphers, protocols: "TLSv1.2" })).cipher).toBe(ciphers);
    expect((await negotiated({ ciphersuites })).cipher).toBe(ciphersuites);
    expect((await negotiated({ ciphersuites, protocols: "TLSv1.2" })).version).toBe("TLSv1.2");
    expect((await negotiated({ ciphers })).version).toBe("TLSv1.3");
    await expect(negotiated({ ciphers: "no-such-cipher" })).rejects.toThrow(ConnectionError);
  });
});

test("rotated files take effect on the next connection", async () => {
  const [key, certificate] = [join(dir, "moving-key.pem"), join(dir, "moving-cert.pem")];
  const tls = { ...clientTls, privateKey: key, certificate };
  const put = (from: string, to: string) => {
    rmSync(to, { force: true });
    copyFileSync(from, to);
  };
  put(pki.otherClientKey, key);
  put(pki.otherClientCert, certificate);
  await expect(listDatabases(tls)).rejects.toThrow(/unknown ca/);
  put(pki.clientKey, key);
  put(pki.clientCert, certificate);
  expect(await listDatabases(tls)).toEqual(["Test", "_Server"]);
});

describe("parseProtocols", () => {
  test.each([
    ["TLSv1.2", "TLSv1.2", "TLSv1.2"],
    ["TLSv1.2,TLSv1.3", "TLSv1.2", "TLSv1.3"],
    ["TLSv1.3 TLSv1.1", "TLSv1.1", "TLSv1.3"],
    ["TLSv1,TLSv1.1,TLSv1.2", "TLSv1", "TLSv1.2"],
    ["TLSv1.2+", "TLSv1.2", "TLSv1.3"],
    ["TLSv1.1-TLSv1.2", "TLSv1.1", "TLSv1.2"],
    ["tlsv1.2", "TLSv1.2", "TLSv1.2"],
  ])("%s", (text, minVersion, maxVersion) => {
    expect(parseProtocols(text)).toEqual({ minVersion, maxVersion });
  });

  test.each(["", "SSLv3", "TLSv1.2,TLSv9", "TLSv1.2+TLSv1.3", "TLSv1.2-", "+"])("rejects %j", (text) => {
    expect(() => parseProtocols(text)).toThrow(/expected any of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3/);
  });
});
