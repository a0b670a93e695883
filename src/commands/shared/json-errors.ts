// Prints the document of json-schema/error.json if a command fails before it has printed a result.

import type { ErrorCode } from "#core/util/error-code";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { formatInternalError } from "./errors.ts";
import { installFailureOutput } from "./failure-output.ts";
import { formatCommandHint } from "./hints.ts";
import { formatJsonOutput } from "./json-output.ts";

interface CommandFailure {
  readonly kind: "usage" | "failed" | "interrupted";
  readonly code: ErrorCode;
  readonly message: string;
  readonly hints: readonly string[];
}

let failure: CommandFailure | undefined;

/** Records the thrown value or the message for the error document. The caller reports it on standard error. */
export function recordFailure(kind: CommandFailure["kind"], error: unknown): void {
  const message = error instanceof Error ? error.message : String(error);
  const code = error instanceof ProblemError ? error.code : "failed";
  failure = { kind, code, message, hints: getErrorHints(error).map(formatCommandHint) };
}

/** Checks whether the arguments request JSON. Unlike the parser, this function also works on invalid arguments. */
export function requestsJson(words: readonly string[]): boolean {
  const options = words.includes("--") ? words.slice(0, words.indexOf("--")) : words;
  return options.includes("--json");
}

/**
 * Makes the process print an error document if it fails before it has written to standard output. A subcommand needs
 * no code for this.
 *
 * @param command the full name of the subcommand, such as `az drain`
 */
export function installJsonErrorHandlers(command: string): void {
  recordFailure("failed", "the command failed; see standard error");
  process.prependListener("uncaughtException", (error) =>
    recordFailure("failed", formatInternalError(error)),
  );
  installFailureOutput(
    (exitStatus) => formatJsonOutput(command, { error: { ...failure, exitStatus } }),
    (signal) => recordFailure("interrupted", `interrupted by ${signal}`),
  );
}
