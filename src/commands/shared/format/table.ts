// Borderless text tables.

import type { WriteStream } from "node:tty";
import Table from "cli-table3";
import { toPrintable } from "#core/util/printable";

/** cli-table3 takes time by the square of the rows. */
const MAX_WRAPPED_ROWS = 500;

/** Formats a borderless table. The last column wraps at the terminal width, except in long tables. */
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
  const widest = measureColumns(cells);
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

/** Returns the length of the longest cell of each column. */
export function measureColumns(rows: readonly (readonly string[])[]): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, { length }] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, length);
  return widths;
}
