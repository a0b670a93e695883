// The exit statuses, output functions and error reporting that subcommands use.

import { Option } from "commander";
import type { Hint } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import { SEVERITIES } from "#core/util/severity";
import { writeStdio } from "#daemon/stdio";
import { formatError } from "./hints.ts";
import { writeEscaped } from "./index.ts";
import { recordFailure } from "./json-errors.ts";
import { formatJsonOutput } from "./json-output.ts";
import { hideProgress } from "./progress.ts";

/** The exit statuses of all subcommands. `EXIT_STATUS_HELP` describes them. */
export const EXIT_STATUS = {
  ok: 0,
  unknown: 1,
  findings: 2,
  standby: 3,
  timeout: 4,
  unsatisfiable: 5,
  appliedWithProblems: 6,
} as const;

/** The table of exit statuses shown in `--help` and in ovn-icctl(8). */
export const EXIT_STATUS_HELP: readonly (readonly [status: string, meaning: string])[] = [
  ["0", "Success"],
  ["1", "Error, or an unknown or incomplete result, as when a database cannot be read"],
  ["2", "Findings, differences or unapplied changes were reported"],
  ["3", "Another controller is active for the zone (sync)"],
  ["4", "Timed out waiting for the result"],
  ["5", "The awaited condition cannot be met (wait, attach --wait)"],
  ["6", "The change was applied, but has errors, was reverted or needs manual steps"],
  ["128+N", "Terminated by signal N"],
];

export type FailOnSeverity = Severity | "never";

/** @param countsPaths whether the command also fails for a broken path */
export function failOnOption({ countsPaths = false } = {}): Option {
  const paths = countsPaths ? "; a broken path counts as an error" : "";
  const option = new Option("--fail-on <SEVERITY>", `Exit 2 on findings of this severity or higher${paths}`)
    .choices([...SEVERITIES, "never"])
    .default("error");
  const parseChoice = option.parseArg;
  // `info` is the name of a note in Prometheus and in most linters.
  return option.argParser((text, previous) => parseChoice?.(text === "info" ? "note" : text, previous));
}

/** Returns the exit status for findings with these severities. A known failure outranks an incomplete result. */
export function decideExitStatus(
  severities: readonly Severity[],
  isIncomplete: boolean,
  failOn: FailOnSeverity,
): number {
  if (severities.some((severity) => meetsFailThreshold(severity, failOn))) return EXIT_STATUS.findings;
  return isIncomplete ? EXIT_STATUS.unknown : EXIT_STATUS.ok;
}

/** Reports whether a finding of this severity causes exit status 2. */
export function meetsFailThreshold(severity: Severity, failOn: FailOnSeverity): boolean {
  return failOn !== "never" && SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(failOn);
}

/**
 * Writes to standard output without escaping, so that colors work. The caller must pass text from a database
 * through `toPrintable`.
 */
export function print(text: string): boolean {
  return writeStdio(1, text);
}

/** Like `print`, but writes to standard error. */
export function printError(text: string): boolean {
  return writeStdio(2, text);
}

/** Remarks on the input of the running subcommand. They are sets, because a command can read its input twice. */
const closingNotes = new Set<string>();
const incompleteReasons = new Set<string>();

/** Prints a message on standard error when the subcommand ends, so that the verdict comes first. */
export function addClosingNote(message: string): void {
  closingNotes.add(message);
}

/** Adds a printable reason to the verdict and the JSON output of the subcommand, which then cannot exit with 0. */
export function markIncomplete(reason: string): void {
  incompleteReasons.add(reason);
  addClosingNote(`warning: ${reason}`);
}

/** Like `print`, for a text that starts with a verdict. Qualifies the verdict with the reasons of `markIncomplete`. */
export function printVerdict(text: string): void {
  if (incompleteReasons.size > 0) print(`Results are incomplete: ${[...incompleteReasons].join("; ")}.\n`);
  print(text);
}

export function printJson(command: string, body: object): void {
  const remarks = incompleteReasons.size > 0 && { incompleteReasons: [...incompleteReasons] };
  writeEscaped(1, formatJsonOutput(command, { ...body, ...remarks }));
}

/** An error whose hints `runSubcommand` adapts for the terminal. The JSON output has the original hints. */
export class TerminalError extends ProblemError {
  readonly prepareHint: (hint: Hint) => Hint;

  constructor(cause: ProblemError, prepareHint: (hint: Hint) => Hint) {
    super(cause.message, { code: cause.code, hints: cause.hints, cause });
    this.prepareHint = prepareHint;
  }
}

/** Runs a subcommand and sets the exit status. Prints a `ProblemError` and its hints on standard error. */
export async function runSubcommand(name: string, work: () => Promise<number>): Promise<void> {
  closingNotes.clear();
  incompleteReasons.clear();
  try {
    const status = await work();
    process.exitCode = status === EXIT_STATUS.ok && incompleteReasons.size > 0 ? EXIT_STATUS.unknown : status;
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    recordFailure("failed", error);
    const prepareHint = error instanceof TerminalError ? error.prepareHint : undefined;
    writeEscaped(2, `ovn-icctl ${name}: ${formatError(error, prepareHint)}\n`);
    process.exitCode = EXIT_STATUS.unknown;
  } finally {
    hideProgress();
    for (const note of closingNotes) writeEscaped(2, `ovn-icctl: ${note}\n`);
  }
}
