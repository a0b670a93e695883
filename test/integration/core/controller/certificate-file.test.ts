import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { makeCertificates } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { CertificateFile } from "#core/sync/controller/certificate-file";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

test("a certificate is valid from its first to its last moment, even if its file is half written", async () => {
  const { clientCert: path } = await makeCertificates(createTempDirectory());
  const { validFrom, validTo } = new X509Certificate(readFileSync(path));
  const [from, until] = [Date.parse(validFrom), Date.parse(validTo)];
  const file = new CertificateFile(path);
  expect([file.expiry, file.describeInvalidity()]).toEqual([undefined, null]);
  file.reload();
  writeFileSync(path, "-----BEGIN");
  file.reload();
  expect(file.expiry).toBe(new Date(until).toISOString());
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
