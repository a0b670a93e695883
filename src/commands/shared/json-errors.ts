// Prints the document of json-schema/error.json if a command fails before it has printed a result.

import type { ErrorCode } from "#core/util/error-code";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { onNextOutput, writeStdio } from "#daemon/stdio";
import { formatInternalError } from "./errors.ts";
import { formatCommandHint } from "./hints.ts";
import { formatJsonOutput } from "./json-output.ts";
import { getSignalNumber, TERMINATION_SIGNALS } from "./termination-signals.ts";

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
 * Makes the process print an error document if it ends with a nonzero status or by a termination signal, and has
 * written nothing to standard output. The handlers observe the process, so a subcommand needs no code for this.
 *
 * @param command the full name of the subcommand, such as `az drain`
 */
export function installJsonErrorHandlers(command: string): void {
  recordFailure("failed", "the command failed; see standard error");
  const onExit = (exitStatus: number) => {
    if (exitStatus !== 0) writeStdio(1, formatJsonOutput(command, { error: { ...failure, exitStatus } }));
  };
  const onSignal = (signal: NodeJS.Signals) => {
    recordFailure("interrupted", `interrupted by ${signal}`);
    // A command that catches the signal cleans up first, and may still print a result.
    if (process.listenerCount(signal) > 1) return;
    // Printing the error document removes this handler, so sending the signal again terminates the process.
    onExit(128 + getSignalNumber(signal));
    process.kill(process.pid, signal);
  };
  process.on("exit", onExit);
  process.prependListener("uncaughtException", (error) =>
    recordFailure("failed", formatInternalError(error)),
  );
  for (const signal of TERMINATION_SIGNALS) process.on(signal, onSignal);
  // The handlers are removed before the write, because they could not run while a full pipe blocks it.
  onNextOutput(() => {
    process.off("exit", onExit);
    for (const signal of TERMINATION_SIGNALS) process.off(signal, onSignal);
  });
}
