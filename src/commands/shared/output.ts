// Exit statuses, printing and error reporting for subcommands.

import { Option } from "commander";
import type { Severity } from "#core/diagnostics/severity";
import { SEVERITIES } from "#core/diagnostics/severity";
import { writeStdio } from "#daemon/stdio";
import { CommandError, writeEscaped } from "./index.ts";
import { formatJsonOutput } from "./json-output.ts";

/** The exit statuses of all of them (ovn-ic(8), EXIT STATUS). */
export const EXIT_STATUS = { ok: 0, unknown: 1, findings: 2, timeout: 4, unsatisfiable: 5 } as const;

export type FailOnSeverity = Severity | "never";

export function failOnOption(): Option {
  return new Option("--fail-on <SEVERITY>", "end with status 2 for what is found from there on")
    .choices([...SEVERITIES, "never"])
    .default("error");
}

/** Whether something of that severity is to be told by the exit status. */
export function meetsFailThreshold(severity: Severity, failOn: FailOnSeverity): boolean {
  return failOn !== "never" && SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(failOn);
}

/**
 * Prints for people. Unlike `writeEscaped` it lets a terminal obey, for colours: whatever comes from a
 * database has to be `toPrintable` before it gets here.
 */
export function print(text: string): boolean {
  return writeStdio(1, text);
}

export function printJson(command: string, body: object): void {
  writeEscaped(1, formatJsonOutput(command, body));
}

/** Runs what a subcommand does; says on stderr what keeps it from being done, and sets the exit status. */
export async function runSubcommand(name: string, work: () => Promise<number>): Promise<void> {
  // A reader that has seen enough (`| head -1`) is no reason for an error.
  process.stdout.on("error", () => {});
  try {
    process.exitCode = await work();
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    writeEscaped(2, `ovn-ic ${name}: ${error.message}\n`);
    process.exitCode = EXIT_STATUS.unknown;
  }
}
