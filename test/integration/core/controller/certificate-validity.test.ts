import { X509Certificate } from "node:crypto";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { makeCertificates } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { getKeyId } from "#core/connection/certificate-issuers";
import { CertificateValidity } from "#core/sync/controller/certificate-validity";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

test("a certificate is valid from its first to its last moment, even during a renewal", async () => {
  const pki = await makeCertificates(createTempDirectory());
  const { client, clientCert: path } = pki;
  const { validFrom, validTo } = new X509Certificate(readFileSync(path));
  const [from, until] = [Date.parse(validFrom), Date.parse(validTo)];
  const file = new CertificateValidity(client);
  expect([file.expiry, file.describeInvalidity()]).toEqual([undefined, null]);
  file.reload();
  writeFileSync(path, "-----BEGIN");
  file.reload();
  // This certificate has another date, and belongs to another key.
  await pki.expire();
  copyFileSync(pki.serverCert, path);
  file.reload();
  expect(file.expiry).toBe(new Date(until).toISOString());
  expect(file.issuerKeyId).toBe(getKeyId(new X509Certificate(readFileSync(pki.ca))));
  onTestFinished(() => void vi.useRealTimers());
  const describeAt = (time: number) => {
    vi.setSystemTime(time);
    return file.describeInvalidity();
  };
  expect([from - 1, from, until, until + 1].map(describeAt)).toEqual([
    expect.stringContaining("is not valid until"),
    null,
    null,
    expect.stringContaining("expired on"),
  ]);
});
