/** Reads the PEM files of the TLS options. Each error names the remote and the file. */
import { X509Certificate } from "node:crypto";
import { ConnectionError } from "../support/errors.ts";
import { readPemFile } from "../support/read-file.ts";
import { describeSocketError } from "./socket-errors.ts";

/**
 * Reads a file.
 *
 * @param what the purpose of the file, such as "private key"
 * @throws ConnectionError
 */
export function readPem(peer: string, what: string, file: string): Buffer {
  if (file === "") throwTlsError(peer, `the name of the ${what} file is empty`);
  try {
    return readPemFile(file);
  } catch (error) {
    const reason = error instanceof Error ? describeSocketError(error) : String(error);
    return throwTlsError(peer, `cannot read the ${what} file ${file}: ${reason}`, error);
  }
}

/** Parses the first certificate in a file. @throws ConnectionError */
export function parseCertificate(peer: string, what: string, file: string, pem: Buffer): X509Certificate {
  try {
    // As bytes, a DER file would pass here, although the TLS library accepts only PEM.
    return new X509Certificate(pem.toString());
  } catch {
    return throwTlsError(peer, `the ${what} file ${file} contains no certificate`);
  }
}

/** Throws the ConnectionError for TLS options that cannot be used with `remote`. */
export function throwTlsError(remote: string, reason: string, cause?: unknown): never {
  throw new ConnectionError(`${remote}: ${reason}`, { remote, reason, cause });
}
