/** The kinds of failure to read a database. */

import { ConnectionError } from "ovsdb-client-ts";
import type { ErrorCode } from "./error-code.ts";
import type { ProblemErrorOptions } from "./problem.ts";
import { ProblemError } from "./problem.ts";

/** All values of `ReadFailureKind`. */
export const READ_FAILURE_KINDS = ["absent", "socket-denied", "wrong-database", "unreachable"] as const;

/**
 * Why a database could not be read.
 *
 * - `absent`: a set of database files does not include it
 * - `socket-denied`: the permissions of a Unix socket or its directory do not allow the connection
 * - `wrong-database`: all remotes lead to servers of other databases
 * - `unreachable`: any other cause. The servers may be down.
 */
export type ReadFailureKind = (typeof READ_FAILURE_KINDS)[number];

/** The hint for the kind `socket-denied`. */
export const SOCKET_OWNER_HINT = "run the command as the owner of the socket, for example with sudo";

/** A database could not be read. */
export class DatabaseReadError extends ProblemError {
  override readonly name = "DatabaseReadError";
  readonly kind: ReadFailureKind;

  /** @param options the default of `code` follows from `kind` */
  constructor(message: string, kind: ReadFailureKind, options: Partial<ProblemErrorOptions> = {}) {
    super(message, { code: getConnectionErrorCode(kind), ...options });
    this.kind = kind;
  }
}

/** Returns an error, followed by its direct and indirect causes. */
export function listErrorChain(error: unknown): Error[] {
  return error instanceof Error ? [error, ...listErrorChain(error.cause)] : [];
}

/** Returns the kind of the first error in a chain of causes that has one. Default: `unreachable`. */
export function getReadFailureKind(error: unknown): ReadFailureKind {
  const kind = listErrorChain(error).find(
    (link) => link instanceof DatabaseReadError || link instanceof ConnectionError,
  )?.kind;
  return READ_FAILURE_KINDS.find((known) => known === kind) ?? "unreachable";
}

/** Returns the code for a database that cannot be read. A retry does not help if the remotes lead to other databases. */
export function getConnectionErrorCode(kind: ReadFailureKind): ErrorCode {
  return kind === "wrong-database" ? "invalid-config" : "unreachable";
}
