/**
 * Obtains the CA certificate from the server on the client's first connection (`--bootstrap-ca-cert`).
 *
 * Invariant: a server is trusted without verification only if the CA file does not exist and this process has
 * never found the file before. An error is reported if the file is unreadable, is a dangling symlink, or was
 * deleted after this process found it.
 */
import { randomBytes } from "node:crypto";
import {
  accessSync,
  closeSync,
  constants,
  fsyncSync,
  linkSync,
  lstatSync,
  openSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import type { TLSSocket } from "node:tls";
import { ConnectionError } from "../support/errors.ts";
import { getPeerCertificateChain } from "./certificate-chain.ts";
import { describeSocketError } from "./socket-errors.ts";

/** The members of `TlsOptions` that specify a CA file. */
export interface CaFiles {
  readonly caCert?: string;
  readonly bootstrapCaCert?: string;
}

/**
 * The CA files that this process has found on disk. These files are never bootstrapped again, even if they
 * are deleted.
 */
const existingCaFiles = new Set<string>();

/**
 * Returns the path of the CA file that must be created from the server's certificate chain. Returns null if
 * the file already exists or bootstrapping is not configured.
 *
 * @throws ConnectionError if the file's existence cannot be checked or its directory is not writable.
 * @example findCaFileToBootstrap("ssl:10.0.0.1:6640", { bootstrapCaCert: "/etc/ca.pem" });
 */
export function findCaFileToBootstrap(peer: string, options: CaFiles): string | null {
  const file = options.caCert === undefined ? options.bootstrapCaCert : undefined;
  if (file === undefined || existingCaFiles.has(resolve(file))) return null;
  try {
    // Use lstat, because a dangling symlink must not count as a missing file.
    if (lstatSync(file, { throwIfNoEntry: false }) === undefined) {
      accessSync(dirname(file), constants.W_OK);
      return file;
    }
  } catch (error) {
    throw bootstrapError(peer, `cannot bootstrap the CA certificate file ${file}`, error);
  }
  existingCaFiles.add(resolve(file));
  return null;
}

/**
 * Atomically saves the last certificate of the server's chain as the CA. Does not overwrite an existing file.
 *
 * @returns whether the file was created.
 * @throws ConnectionError if the server presents no CA certificate or the file cannot be written.
 * @example saveBootstrapCa("ssl:10.0.0.1:6640", socket, "/etc/ca.pem");
 */
export function saveBootstrapCa(peer: string, socket: TLSSocket, file: string): boolean {
  const ca = getPeerCertificateChain(socket).at(-1);
  if (ca === undefined || !ca.ca || !ca.checkIssued(ca)) {
    const reason = `cannot bootstrap ${file}: the server presents no self-signed CA certificate`;
    throw new ConnectionError(`${peer}: ${reason}`, { remote: peer, reason });
  }
  try {
    const made = createFileAtomically(file, ca.toString());
    existingCaFiles.add(resolve(file));
    return made;
  } catch (error) {
    throw bootstrapError(peer, `cannot save the CA certificate to ${file}`, error);
  }
}

/** Atomically creates a file with the given contents. Returns false if the file already exists. */
function createFileAtomically(file: string, contents: string): boolean {
  const temporary = `${file}.${process.pid}.${randomBytes(6).toString("hex")}`;
  const descriptor = openSync(temporary, "wx", 0o444);
  try {
    try {
      writeFileSync(descriptor, contents);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    // Unlike rename(2), link(2) does not replace an existing file.
    linkSync(temporary, file);
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EEXIST") return false;
    throw error;
  } finally {
    unlinkSync(temporary);
  }
}

function bootstrapError(peer: string, what: string, error: unknown): ConnectionError {
  const why = error instanceof Error ? describeSocketError(error) : String(error);
  const reason = `${what}: ${why}`;
  return new ConnectionError(`${peer}: ${reason}`, { remote: peer, reason, cause: error });
}
