/**
 * Messages for connection failures. As in Open vSwitch, system errors are described with the text from
 * strerror(3).
 */

const ERRNO_MESSAGES: { readonly [code: string]: string } = {
  EACCES: "Permission denied",
  EADDRINUSE: "Address already in use",
  EADDRNOTAVAIL: "Cannot assign requested address",
  ECONNABORTED: "Software caused connection abort",
  ECONNREFUSED: "Connection refused",
  ECONNRESET: "Connection reset by peer",
  EHOSTUNREACH: "No route to host",
  EINVAL: "Invalid argument",
  EISDIR: "Is a directory",
  EMFILE: "Too many open files",
  ENAMETOOLONG: "File name too long",
  ENETUNREACH: "Network is unreachable",
  ENOENT: "No such file or directory",
  ENOTDIR: "Not a directory",
  ENOTSOCK: "Socket operation on non-socket",
  EPERM: "Operation not permitted",
  EPIPE: "Broken pipe",
  EPROTOTYPE: "Protocol wrong type for socket",
  ETIMEDOUT: "Connection timed out",
};

/** Reason reported when the peer closes the connection. */
export const END_OF_FILE = "End of file";

const DNS_ERROR_MESSAGES: { readonly [code: string]: string } = {
  ENOTFOUND: "unknown host name",
  EAI_AGAIN: "temporary failure in name resolution",
};

/** TLS alerts that indicate a rejected client certificate (RFC 8446 §6.2). */
const CERT_ALERT_PATTERN =
  /alert (unknown ca|bad certificate|certificate \w+|unsupported certificate|decrypt error)/;

interface CertificateFiles {
  readonly certificate: string | undefined;
  readonly ca: string | undefined;
}

const certificateFiles = new WeakMap<Error, CertificateFiles>();

/** Records the files that a failed TLS socket used, so that `describeSocketError` can name the offending one. */
export function setCertificateFiles(error: Error, files: CertificateFiles): void {
  certificateFiles.set(error, files);
}

/** OpenSSL verification errors for a server certificate that no trusted CA has signed. */
const UNKNOWN_CA_CODES = new Set([
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
]);

/** OpenSSL verification errors for an untrusted server certificate. */
const UNTRUSTED_CERT_CODES = new Set([
  ...UNKNOWN_CA_CODES,
  "CERT_SIGNATURE_FAILURE",
  "CERT_HAS_EXPIRED",
  "CERT_NOT_YET_VALID",
  "CERT_REVOKED",
  "CERT_UNTRUSTED",
  "CERT_REJECTED",
  "INVALID_CA",
  "INVALID_PURPOSE",
  "PATH_LENGTH_EXCEEDED",
]);

/**
 * Describes a socket error. Uses the same wording as Open vSwitch if Open vSwitch has a message for that
 * error.
 * @example
 *   describeSocketError(Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" })); // "Connection refused"
 */
export function describeSocketError(error: Error): string {
  const code = getErrorCode(error);
  const system = ERRNO_MESSAGES[code] ?? DNS_ERROR_MESSAGES[code];
  if (system !== undefined) return system;
  const files = certificateFiles.get(error);
  if (UNTRUSTED_CERT_CODES.has(code)) {
    const reason = `the server's certificate is not trusted: ${error.message}`;
    return UNKNOWN_CA_CODES.has(code) ? appendFile(reason, files?.ca) : reason;
  }
  // Extract the reason from an OpenSSL error message such as "40A7…:error:0A000418:SSL
  // routines:ssl3_read_bytes:tlsv1 alert unknown ca:../ssl/record.c:1588:SSL alert number 48".
  const tls = /error:[0-9A-F]+:SSL routines:[^:]*:([^:]+)/.exec(error.message)?.[1];
  if (tls === undefined) return error.message === "" ? code : error.message;
  const refused = CERT_ALERT_PATTERN.exec(tls)?.[1];
  if (refused === undefined) return `TLS: ${tls}`;
  return appendFile(`the server rejected the client certificate: ${refused}`, files?.certificate);
}

function appendFile(reason: string, file: string | undefined): string {
  return file === undefined ? reason : `${reason} (${file})`;
}

function getErrorCode(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "";
}
