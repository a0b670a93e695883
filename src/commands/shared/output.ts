// What all commands that look at zones have in common when they end: exit statuses, tables, JSON.

import type { WriteStream } from "node:tty";
import Table from "cli-table3";
import { Option } from "commander";
import type { Severity } from "#core/diagnostics/severity";
import { SEVERITIES } from "#core/diagnostics/severity";
import { toPrintable } from "#core/util/printable";
import { writeStdio } from "#daemon/stdio";
import { CommandError, keepCompiled, writeEscaped } from "./index.ts";
import { formatJsonOutput } from "./json-output.ts";

export { shellQuote } from "#core/util/printable";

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
 * Prints for people. Unlike `writeEscaped` it lets a terminal obey, for colours: whatever comes from a database has
 * to be `toPrintable` before it gets here.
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
    keepCompiled();
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    writeEscaped(2, `ovn-ic ${name}: ${error.message}\n`);
    process.exitCode = EXIT_STATUS.unknown;
  }
}

/** cli-table3 takes time by the square of the rows. */
const MAX_WRAPPED_ROWS = 500;

/**
 * Columns beside each other, without lines; the last one wraps where the terminal ends, unless there are many
 * rows.
 */
export function formatTextTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  output: Pick<WriteStream, "isTTY" | "columns">,
): string {
  if (rows.length > MAX_WRAPPED_ROWS) return formatPaddedTable([head, ...rows]);
  const none = "";
  const table = new Table({
    head: [...head],
    chars: {
      top: none,
      "top-mid": none,
      "top-left": none,
      "top-right": none,
      bottom: none,
      "bottom-mid": none,
      "bottom-left": none,
      "bottom-right": none,
      left: none,
      "left-mid": none,
      mid: none,
      "mid-mid": none,
      right: none,
      "right-mid": none,
      middle: none,
    },
    style: { "padding-left": 0, "padding-right": 2, head: [], border: [], compact: true },
    wordWrap: true,
    colWidths: computeColumnWidths(head, rows, output),
  });
  for (const row of rows) table.push(row.map((cell) => toPrintable(cell)));
  return `${table.toString().replace(/ +$/gm, "")}\n`;
}

function formatPaddedTable(rows: readonly (readonly string[])[]): string {
  const cells = rows.map((row) => row.map((cell) => toPrintable(cell)));
  const widest: number[] = [];
  for (const row of cells)
    for (const [i, { length }] of row.entries()) widest[i] = Math.max(widest[i] ?? 0, length);
  const lines = cells.map((row) =>
    row
      .map((cell, i) => cell.padEnd((widest[i] ?? 0) + 2))
      .join("")
      .trimEnd(),
  );
  return `${lines.join("\n")}\n`;
}

/** null: as wide as its widest cell. */
function computeColumnWidths(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  output: Pick<WriteStream, "isTTY" | "columns">,
): (number | null)[] {
  if (output.isTTY !== true) return head.map(() => null);
  const last = head.length - 1;
  const taken = head
    .slice(0, last)
    .map(
      (title, i) =>
        rows.reduce((most, row) => Math.max(most, toPrintable(row[i] ?? "").length), title.length) + 2,
    );
  // A terminal that doesn't know how wide it is says 0.
  const left = (output.columns || 80) - taken.reduce((sum, width) => sum + width, 0);
  return [...taken, Math.max(left, 20)];
}
