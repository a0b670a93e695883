/** Identifies the issuers of certificates by their keys, because a CA can keep its name when it is replaced. */

import { createHash, X509Certificate } from "node:crypto";
import type { TlsOptions } from "ovsdb-client-ts";
import { readPemFile } from "ovsdb-client-ts/internal";

const KEY_ID_LENGTH = 32;

/** Returns the start of the SHA-256 hash of a certificate's public key, in hexadecimal. */
export function getKeyId({ publicKey }: X509Certificate): string {
  const der = publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(der).digest("hex").slice(0, KEY_ID_LENGTH);
}

/** Returns the key ID of the candidate that has signed a certificate, or undefined if none has. */
export function findIssuerKeyId(
  certificate: X509Certificate,
  candidates: readonly X509Certificate[],
): string | undefined {
  const issuer = candidates.find(
    ({ subject, publicKey }) => subject === certificate.issuer && certificate.verify(publicKey),
  );
  return issuer && getKeyId(issuer);
}

/** Returns the path of the CA file, or undefined if no CA is in use. */
export function findCaFile({ caCert, bootstrapCaCert }: TlsOptions): string | undefined {
  const file = caCert ?? bootstrapCaCert;
  return file === "none" ? undefined : file;
}

/** Reads the certificates of the CA file; see `readCertificates`. */
export function readCaCertificates(tls: TlsOptions): X509Certificate[] {
  const file = findCaFile(tls);
  return file === undefined ? [] : readCertificates(() => readPemFile(file));
}

/** Parses PEM data. Returns no certificates if it is unreadable or invalid, which a connection attempt reports. */
export function readCertificates(read: () => Buffer | undefined): X509Certificate[] {
  try {
    const text = read()?.toString("latin1") ?? "";
    const parts = text.match(/-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----/gs) ?? [];
    // Reading the key throws if its algorithm is not supported.
    return parts
      .map((part) => new X509Certificate(part))
      .filter(({ publicKey }) => publicKey.type === "public");
  } catch {
    return [];
  }
}
