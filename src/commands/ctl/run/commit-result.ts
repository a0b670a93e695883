import type { CommitResult, RequestError, TransactionError } from "ovsdb-client-ts";
import { ConnectionError, TimeoutError } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import type { ParsedCommandLine } from "./command-line.ts";
import type { TransactionAttempt } from "./transaction-attempt.ts";

/** Time allowed to determine the outcome of a transaction whose reply was lost. */
const RESOLVE_TIMEOUT_MS = 10_000;

/**
 * Decides whether a command line is done or must be retried.
 *
 * @param changed whether the database has changed since the commands ran.
 * @throws CommandError if the transaction failed.
 */
export async function handleCommitResult(
  line: ParsedCommandLine,
  result: CommitResult,
  attempt: TransactionAttempt,
  changed: boolean,
): Promise<"done" | "retry"> {
  switch (result.status) {
    case "unchanged":
    case "committed":
      return "done";
    case "tryAgain":
      return "retry";
    case "notLocked":
      throw new CommandError("database not locked");
    case "error":
      if (changed && isConflict(result.error)) return "retry";
      throw reportTransactionError(line, result.error);
    case "unknown": {
      const outcome = await resolveUnknownOutcome(result);
      if (outcome === "notApplied") return "retry";
      if (outcome === "applied" && !attempt.needsUuids) return "done";
      const what =
        outcome === "applied"
          ? "the transaction was applied, but the new UUIDs are unknown"
          : "the transaction may or may not have been applied";
      throw new CommandError(`connection lost during commit: ${what}`, {
        cause: result.cause,
      });
    }
  }
}

/** Determines the outcome of a transaction whose reply was lost. */
async function resolveUnknownOutcome(result: Extract<CommitResult, { status: "unknown" }>) {
  try {
    return await result.resolve({ timeout: RESOLVE_TIMEOUT_MS });
  } catch (error) {
    if (error instanceof ConnectionError || error instanceof TimeoutError) return "undetermined";
    throw error;
  }
}

/** Returns whether a concurrent write could have caused the error. */
function isConflict({ error }: TransactionError | RequestError): boolean {
  return error === "constraint violation" || error === "referential integrity violation";
}

/** Returns the server's error object with its members sorted by name. */
function getServerErrorDetails(failure: TransactionError | RequestError): Readonly<Record<string, unknown>> {
  const { error, details } = failure;
  const answer = "rawError" in failure ? failure.rawError : null;
  const whole = typeof answer === "object" && answer !== null ? answer : { error, details };
  const members = Object.entries(whole).filter(([, value]) => value !== null);
  return Object.fromEntries(members.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function reportTransactionError(
  { log }: ParsedCommandLine,
  failure: TransactionError | RequestError,
): CommandError {
  const text = `transaction error: ${JSON.stringify(getServerErrorDetails(failure))}`;
  // A backup server or a read-only connection returns "not allowed" errors. These errors are reported to the
  // user, but are not logged.
  if (failure.error !== "not allowed") log.warn("ovsdb_idl", text);
  return new CommandError(text);
}
