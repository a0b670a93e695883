import { toPrintable } from "#core/util/printable";
import type { ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import { writeStdio } from "#daemon/stdio";
import { formatError } from "./hints.ts";

/**
 * An expected failure. The program prints `PROGRAM: message` on standard error and exits with status 1. An
 * empty message means that the error was already logged.
 */
export class CommandError extends ProblemError {
  override readonly name = "CommandError";
  /** The index of the failed command on the command line, or null if no single command is at fault. */
  command: number | null = null;

  constructor(message: string, options: Omit<ProblemErrorOptions, "code"> = {}) {
    super(message, { ...options, code: "failed" });
  }
}

/** Formats an error that indicates a bug in these programs. */
export function formatInternalError(error: unknown): string {
  const text = error instanceof Error ? `${error.name}: ${formatError(error)}` : String(error);
  return (
    `internal error: ${toPrintable(text)}; please report this to the maintainers of ovn-ic-tools, ` +
    `with the version (${__OVN_IC_TOOLS_VERSION__}) and the command line`
  );
}

/** Prints a one-line message for an uncaught exception or an unhandled rejection, and exits with status 1. */
export function installUncaughtExceptionHandler(program: string): void {
  process.on("uncaughtException", (error) => {
    writeStdio(2, `${program}: ${formatInternalError(error)}\n`);
    process.exit(1);
  });
}
