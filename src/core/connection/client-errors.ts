/** Converts the errors of the OVSDB client at the boundary of the library. */

import {
  ConnectionError,
  OvsdbError,
  TimeoutError,
  TransactionConflictError,
  TransactionError,
  UnknownOutcomeError,
} from "ovsdb-client-ts";
import { PERMISSION_ERROR } from "../model/rbac/policy.ts";
import {
  DatabaseReadError,
  getConnectionErrorCode,
  getReadFailureKind,
} from "../util/connection-failures.ts";
import type { ErrorCode } from "../util/error-code.ts";
import { ProblemError } from "../util/problem.ts";

/** Returns the code of an expected failure. */
export function getErrorCode(error: ProblemError | OvsdbError): ErrorCode {
  if (error instanceof ProblemError) return error.code;
  if (error.code === "invalid-argument") return error.code;
  if (error instanceof TimeoutError) return "timeout";
  if (error instanceof UnknownOutcomeError) return "outcome-unknown";
  if (error instanceof TransactionConflictError) return "conflict";
  if (error instanceof TransactionError && error.error === PERMISSION_ERROR) return "permission-denied";
  return error instanceof ConnectionError ? getConnectionErrorCode(getReadFailureKind(error)) : "failed";
}

/**
 * Wraps an `OvsdbError` in a `ProblemError`. Returns any other value unchanged.
 *
 * @param failure what failed, such as "cannot write to OVN_IC_Northbound". The client's errors often name only a remote.
 */
export function wrapClientError(error: unknown, failure?: string): unknown {
  if (!(error instanceof OvsdbError)) return error;
  const message = failure === undefined ? error.message : `${failure}: ${error.message}`;
  return new ProblemError(message, { code: getErrorCode(error), cause: error });
}

/** Like `wrapClientError`, but returns a `DatabaseReadError`. @param database the name in the message */
export function wrapReadError(error: unknown, database: string): unknown {
  if (!(error instanceof OvsdbError)) return error;
  const options = { code: getErrorCode(error), cause: error };
  return new DatabaseReadError(
    `cannot read ${database}: ${error.message}`,
    getReadFailureKind(error),
    options,
  );
}
