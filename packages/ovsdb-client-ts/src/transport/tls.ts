/**
 * TLS credentials and peer verification, as described in ovsdb(7). A peer needs only a certificate signed by
 * a configured CA. **Host names are not checked** unless `checkName` is set, because Open vSwitch
 * certificates identify switches, not hosts. As a result, any holder of a certificate from the CA can act as
 * the server. A verification failure is always an error.
 *
 * The files are reread for each connection, so rotated certificates take effect on the next connection.
 * The last valid key and certificate outlive their files. The CA certificates do not, because a CA that was
 * removed must stop being trusted.
 */

import { isIP } from "node:net";
import type { PeerCertificate, SecureContextOptions } from "node:tls";
import { checkServerIdentity } from "node:tls";
import type { Rule } from "../support/arguments.ts";
import { is } from "../support/arguments.ts";
import { ConnectionError } from "../support/errors.ts";
import { findCaFileToBootstrap } from "./bootstrap-ca.ts";
import { getCipherOptions } from "./ciphers.ts";
import { getGroupOptions } from "./groups.ts";
import { findKeyMaterialError } from "./key-material.ts";
import { loadKeyPair } from "./key-pair.ts";
import { parseCertificate, readPem, throwTlsError } from "./pem-files.ts";

export interface TlsOptions {
  /** PEM file with the private key (`--private-key`). */
  privateKey?: string;
  /**
   * PEM file with the matching certificate (`--certificate`). If the two files later become mismatched, empty or
   * missing, the process keeps the last valid pair, and emits a warning with the code `OVSDB_INVALID_KEY_PAIR`.
   */
  certificate?: string;
  /** PEM file with the trusted CA certificates (`--ca-cert`). "none" disables peer verification. */
  caCert?: string;
  /**
   * Like `caCert`, except that a missing file is created (`--bootstrap-ca-cert`). The CA certificate for the
   * file comes from the first server that the client contacts. A passive remote rejects peers until the file
   * exists.
   */
  bootstrapCaCert?: string;
  /** `--ssl-protocols`: "TLSv1.2,TLSv1.3", "TLSv1.2-TLSv1.3" or "TLSv1.2+". Default "TLSv1.2+". */
  protocols?: string;
  /** `--ssl-ciphers`: OpenSSL cipher list for TLS 1.2 and below. Bun ignores `@SECLEVEL` up to 2, and rejects higher levels. */
  ciphers?: string;
  /** `--ssl-ciphersuites`: names of TLS 1.3 suites, colon separated. Bun always offers all of its suites. */
  ciphersuites?: string;
  /**
   * `--ssl-groups`: names of key exchange groups, colon separated, such as "X25519MLKEM768:X25519". Groups that
   * the runtime lacks are skipped, but one must remain. Default: the runtime's groups.
   */
  groups?: string;
  /** `--ssl-server-name`: the name sent as SNI. Defaults to the remote's host if that host is a DNS name. */
  serverName?: string;
  /**
   * `--ssl-check-name`: whether the peer's certificate must match `serverName`. If `serverName` is unset, the
   * remote's host name or address is used instead. A passive remote requires `serverName`. Default false.
   */
  checkName?: boolean;
}

const FILE_NAME: Rule<string> = (value, path) =>
  is.string(value, path) ?? findKeyMaterialError(String(value), path);

export const TLS_OPTIONS = is.object<TlsOptions>({
  privateKey: FILE_NAME,
  certificate: FILE_NAME,
  caCert: FILE_NAME,
  bootstrapCaCert: FILE_NAME,
  protocols: is.string,
  ciphers: is.string,
  ciphersuites: is.string,
  groups: is.string,
  serverName: is.string,
  checkName: is.boolean,
});

type ProtocolVersion = "TLSv1" | "TLSv1.1" | "TLSv1.2" | "TLSv1.3";

const TLS_VERSIONS: readonly ProtocolVersion[] = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];

/**
 * Parses `--ssl-protocols`. The value is a range ("TLSv1.2-TLSv1.3"), a minimum ("TLSv1.2+"), or a list
 * separated by commas or spaces. A list is treated as the range from the lowest to the highest listed
 * version.
 *
 * @throws ConnectionError for an unknown version.
 * @example
 *   parseProtocols("TLSv1.2+"); // { minVersion: "TLSv1.2", maxVersion: "TLSv1.3" }
 */
export function parseProtocols(text: string): { minVersion: ProtocolVersion; maxVersion: ProtocolVersion } {
  const range = /^([^-+]+)(?:-([^-+]+)|(\+))$/.exec(text.trim());
  const names =
    range === null
      ? text.split(/[\s,]+/).filter((name) => name !== "")
      : [range[1] ?? "", range[3] === "+" ? "TLSv1.3" : (range[2] ?? "")];
  const indexes = names.map((name) =>
    TLS_VERSIONS.findIndex((v) => v.toLowerCase() === name.trim().toLowerCase()),
  );
  indexes.sort((left, right) => left - right);
  const minVersion = TLS_VERSIONS[indexes[0] ?? -1];
  const maxVersion = TLS_VERSIONS[indexes.at(-1) ?? -1];
  if (minVersion === undefined || maxVersion === undefined) {
    throw new ConnectionError(
      `TLS protocols "${text}": expected any of ${TLS_VERSIONS.join(", ")}, or a range such as "TLSv1.2-TLSv1.3" or "TLSv1.2+"`,
      { reason: "Protocol not available" },
    );
  }
  return { minVersion, maxVersion };
}

/** Options for a Node.js secure context. */
export type Credentials = SecureContextOptions & { readonly rejectUnauthorized: boolean };

/**
 * Loads the key, certificate and CA files. The peer is verified unless `caCert` is "none".
 *
 * @param peer remote name for error messages
 * @throws ConnectionError if a required file is not configured, unreadable or invalid.
 * @example
 *   tls.connect({ host, port, ...loadCredentials("ssl:10.0.0.1:6640", { privateKey, certificate, caCert }) });
 */
export function loadCredentials(peer: string, options: TlsOptions): Credentials {
  const own = loadOwnCredentials(peer, options);
  const file = options.caCert ?? options.bootstrapCaCert;
  if (file === undefined) throwTlsError(peer, "a CA certificate must be configured to use TLS");
  if (options.caCert !== "none") return { ...own, ca: [readCa(peer, file)], rejectUnauthorized: true };
  if (options.checkName === true)
    throwTlsError(peer, 'cannot check certificate names when the CA certificate is "none"');
  return { ...own, ca: [], rejectUnauthorized: false };
}

/**
 * Loads credentials with peer verification disabled. These credentials are used to fetch the peer's CA
 * certificate.
 *
 * @throws ConnectionError
 */
export function loadCredentialsToBootstrap(peer: string, options: TlsOptions): Credentials {
  return { ...loadOwnCredentials(peer, options), ca: [], rejectUnauthorized: false };
}

function loadOwnCredentials(peer: string, options: TlsOptions): SecureContextOptions {
  return {
    ...loadKeyPair(peer, options),
    ...parseProtocols(options.protocols ?? "TLSv1.2+"),
    ...getCipherOptions(options),
    ...getGroupOptions(options),
  };
}

/**
 * Validates TLS options without connecting: the next connection must have a valid key pair and CA file.
 *
 * @param peer remote name for error messages
 * @throws ConnectionError
 * @example checkCredentials("ssl:10.0.0.1:6640", { privateKey, certificate, caCert });
 */
export function checkCredentials(peer: string, options: TlsOptions): void {
  if (findCaFileToBootstrap(peer, options) === null) loadCredentials(peer, options);
  else loadCredentialsToBootstrap(peer, options);
}

/**
 * Reads and validates the CA file. Validation is needed because Node.js ignores invalid contents, and trusts
 * the public CAs if the file is empty.
 */
function readCa(peer: string, file: string): Buffer {
  const pem = readPem(peer, "CA certificate", file);
  parseCertificate(peer, "CA certificate", file, pem);
  return pem;
}

/**
 * If `checkName` is set, checks that a verified certificate matches `serverName` or `host`. Returns the
 * reason for a mismatch, or null if there is no mismatch.
 * @example findNameMismatch({ checkName: true }, "10.0.0.1", socket.getPeerCertificate());
 */
export function findNameMismatch(
  options: TlsOptions,
  host: string,
  certificate: PeerCertificate,
): string | null {
  if (options.checkName !== true) return null;
  const name = options.serverName ?? host.replace(/%.*/, "");
  if (checkServerIdentity(name, certificate) === undefined) return null;
  const { subjectaltname, subject } = certificate;
  return `the certificate is valid for ${subjectaltname ?? subject?.CN ?? "no names"}, not ${name}`;
}

/**
 * Returns the server name to send as SNI. Returns an empty string for an IP address, which SNI does not allow
 * (RFC 6066 §3).
 * @example
 *   getSniName({}, "10.0.0.1"); // ""
 */
export function getSniName(options: TlsOptions, host: string): string {
  return options.serverName ?? (isIP(host.replace(/%.*/, "")) === 0 ? host : "");
}
