import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { OvsdbClient } from "../../src/index.ts";
import { findCertificateInUse } from "../../src/transport/key-pair.ts";
import type { TlsOptions } from "../../src/transport/tls.ts";
import type { Certificates, Server } from "../fixtures/index.ts";
import { makeCertificates, makeTempDirectory, startStandalone } from "../fixtures/index.ts";

let pki: Certificates;
let server: Server;

beforeAll(async () => {
  pki = await makeCertificates(makeTempDirectory());
  const tables = { T: { columns: { n: { type: "integer" } } } };
  server = await startStandalone({ schema: { name: "Test", version: "1.0.0", tables }, tls: pki });
});

afterAll(async () => {
  await server.stop();
  rmSync(pki.dir, { recursive: true });
});

/** Copies the client's files, and records the process warnings. */
function copyCredentials() {
  const dir = mkdtempSync(join(pki.dir, "copy-"));
  const tls = { privateKey: join(dir, "key"), certificate: join(dir, "cert"), caCert: join(dir, "ca") };
  const restore = () => {
    copyFileSync(pki.clientKey, tls.privateKey);
    copyFileSync(pki.clientCert, tls.certificate);
    copyFileSync(pki.ca, tls.caCert);
  };
  restore();
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return { tls, restore, warn };
}

async function connect(tls: TlsOptions): Promise<void> {
  const remotes = server.remotes.ssl ?? "";
  await (await OvsdbClient.connect({ remotes, database: "Test", tls, retry: false })).close();
}

type Files = ReturnType<typeof copyCredentials>["tls"];

test.each<[string, (tls: Files) => void]>([
  ["a new key", (tls) => copyFileSync(pki.otherClientKey, tls.privateKey)],
  ["a new certificate", (tls) => copyFileSync(pki.otherClientCert, tls.certificate)],
  ["an empty key", (tls) => writeFileSync(tls.privateKey, "")],
  ["an empty certificate", (tls) => writeFileSync(tls.certificate, "")],
  ["a missing key", (tls) => rmSync(tls.privateKey)],
  ["a missing certificate", (tls) => rmSync(tls.certificate)],
  ["a half-written chain", (tls) => appendFileSync(tls.certificate, readFileSync(pki.ca).subarray(0, 200))],
])("%s fails at the start, and later causes one warning for each renewal", async (_, damage) => {
  const { tls, restore, warn } = copyCredentials();
  damage(tls);
  await expect(connect(tls)).rejects.toThrow(/copy-\w+\/(key|cert)/);
  for (const renewals of [1, 2]) {
    restore();
    await connect(tls);
    damage(tls);
    await connect(tls);
    await connect(tls);
    expect(findCertificateInUse(tls)).toEqual(readFileSync(pki.clientCert));
    expect(warn).toHaveBeenCalledTimes(renewals);
  }
  expect(warn).toHaveBeenLastCalledWith(expect.any(String), { code: "OVSDB_INVALID_KEY_PAIR" });
});

test("a completed renewal replaces the last valid pair", async () => {
  const { tls } = copyCredentials();
  await connect(tls);
  copyFileSync(pki.otherClientKey, tls.privateKey);
  await connect(tls);
  copyFileSync(pki.otherClientCert, tls.certificate);
  await expect(connect(tls)).rejects.toThrow(/unknown ca/);
  rmSync(tls.privateKey);
  expect(findCertificateInUse(tls)).toEqual(readFileSync(pki.otherClientCert));
});

test.each<[string, (file: string) => void]>([
  ["replaced", (file) => copyFileSync(pki.otherCa, file)],
  ["emptied", (file) => writeFileSync(file, "")],
  ["deleted", (file) => rmSync(file)],
])("a CA whose file is %s is not trusted, although the old pair is in use", async (_, remove) => {
  const { tls } = copyCredentials();
  await connect(tls);
  rmSync(tls.privateKey);
  await connect(tls);
  remove(tls.caCert);
  await expect(connect(tls)).rejects.toThrow(tls.caCert);
});
