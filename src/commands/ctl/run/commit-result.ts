/** What the outcome of a line's commit means: done, once more, or an error. */
import type { CommitResult, RequestError, TransactionError } from "ovsdb-client-ts";
import { ConnectionError, TimeoutError } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import type { LoadedCommandLine } from "./load-handlers.ts";
import type { TransactionAttempt } from "./transaction-attempt.ts";

/** Milliseconds within which it must turn out what became of a transaction whose answer is lost. */
const RESOLVE_TIMEOUT_MS = 10_000;

/** What the outcome of a commit means. `changed`: the database has changed since the commands ran. */
export async function handleCommitResult(
  line: LoadedCommandLine,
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
        outcome === "applied" ? "the new rows are there" : "it is not known whether it was applied";
      throw new CommandError(`the connection was lost while the transaction was under way: ${what}`, {
        cause: result.cause,
      });
    }
  }
}

/** What became of a transaction whose answer is lost. */
async function resolveUnknownOutcome(result: Extract<CommitResult, { status: "unknown" }>) {
  try {
    return await result.resolve({ timeout: RESOLVE_TIMEOUT_MS });
  } catch (error) {
    if (error instanceof ConnectionError || error instanceof TimeoutError) return "undetermined";
    throw error;
  }
}

/** Whether a transaction may have been refused only because somebody else was faster. */
function isConflict({ error }: TransactionError | RequestError): boolean {
  return error === "constraint violation" || error === "referential integrity violation";
}

/** What the server said, with its members in the order of their names. */
function getServerErrorDetails(failure: TransactionError | RequestError): Readonly<Record<string, unknown>> {
  const { error, details } = failure;
  const answer = "rawError" in failure ? failure.rawError : null;
  const whole = typeof answer === "object" && answer !== null ? answer : { error, details };
  const members = Object.entries(whole).filter(([, value]) => value !== null);
  return Object.fromEntries(members.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function reportTransactionError(
  { log }: LoadedCommandLine,
  failure: TransactionError | RequestError,
): CommandError {
  const text = `transaction error: ${JSON.stringify(getServerErrorDetails(failure))}`;
  // That a server is a backup, or its remote read-only, is no news for the log: the error says it, and that
  // is all of it.
  if (failure.error !== "not allowed") log.warn("ovsdb_idl", text);
  return new CommandError(text);
}
