/**
 * Selects the private key and the certificate that the process uses. A renewal cannot replace two files at once,
 * so the last valid pair stays in use while the files are mismatched, empty or missing.
 */
import type { KeyObject } from "node:crypto";
import { createPrivateKey } from "node:crypto";
import { resolve } from "node:path";
import { createSecureContext } from "node:tls";
import { ConnectionError } from "../support/errors.ts";
import { getCipherOptions } from "./ciphers.ts";
import { warnAboutKeyPair } from "./key-pair-warning.ts";
import { parseCertificate, readPem, throwTlsError } from "./pem-files.ts";
import { describeSocketError } from "./socket-errors.ts";

/** The members of `TlsOptions` that select a pair. The security level in `ciphers` limits the valid keys. */
interface KeyPairOptions {
  readonly privateKey?: string;
  readonly certificate?: string;
  readonly ciphers?: string;
}

/** The PEM contents of a private key file and of the matching certificate file. */
interface PemKeyPair {
  readonly key: Buffer;
  readonly cert: Buffer;
}

/** The last valid pair for each combination of options, and the problem that was reported since it was read. */
const lastValid = new Map<string, { readonly pair: PemKeyPair; reported?: string }>();

/**
 * Reads the key and certificate files. If they are no longer a valid pair, warns once for each problem, and returns
 * the last valid pair that this process has read from them.
 *
 * @param peer remote name for error messages
 * @throws ConnectionError if the files have never been valid.
 */
export function loadKeyPair(peer: string, { privateKey, certificate, ciphers }: KeyPairOptions): PemKeyPair {
  if (privateKey === undefined) throwTlsError(peer, "a private key must be configured to use TLS");
  if (certificate === undefined) throwTlsError(peer, "a certificate must be configured to use TLS");
  const id = JSON.stringify([resolve(privateKey), resolve(certificate), ciphers]);
  const last = lastValid.get(id);
  try {
    const key = readPem(peer, "private key", privateKey);
    const cert = readPem(peer, "certificate", certificate);
    const pair = { key, cert };
    if (!(last?.pair.key.equals(key) && last.pair.cert.equals(cert)))
      checkKeyPair(peer, { privateKey, certificate, ciphers }, pair);
    lastValid.set(id, { pair });
    return pair;
  } catch (error) {
    if (last === undefined || !(error instanceof ConnectionError)) throw error;
    if (last.reported !== error.reason) warnAboutKeyPair(error.reason);
    last.reported = error.reason;
    return last.pair;
  }
}

/**
 * Returns the PEM certificate that the next connection presents, which can be older than the file. Returns
 * undefined if there is no valid pair. The connection attempts report that error.
 * @example findCertificateInUse({ privateKey, certificate })?.toString();
 */
export function findCertificateInUse(options: KeyPairOptions): Buffer | undefined {
  try {
    return loadKeyPair("", options).cert;
  } catch (error) {
    if (error instanceof ConnectionError) return undefined;
    throw error;
  }
}

function checkKeyPair(
  peer: string,
  { privateKey, certificate, ciphers }: KeyPairOptions & Record<"privateKey" | "certificate", string>,
  pair: PemKeyPair,
): void {
  // The TLS library takes an empty file for missing credentials, and its errors do not name the file.
  const key = parsePrivateKey(peer, privateKey, pair.key);
  if (!parseCertificate(peer, "certificate", certificate, pair.cert).checkPrivateKey(key))
    throwTlsError(peer, `the private key ${privateKey} does not match the certificate ${certificate}`);
  const cipherOptions = getCipherOptions({ ciphers });
  try {
    // The library also rejects a matching pair with a weak key, or with a half-written chain.
    createSecureContext({ ...pair, ...cipherOptions, ca: [] });
  } catch (error) {
    const reason = error instanceof Error ? describeSocketError(error) : String(error);
    throwTlsError(peer, `cannot use the certificate ${certificate}: ${reason}`, error);
  }
}

function parsePrivateKey(peer: string, file: string, pem: Buffer): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch {
    return throwTlsError(peer, `the private key file ${file} contains no usable key`);
  }
}
