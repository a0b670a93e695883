import Table from "cli-table3";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette, TextStyle } from "../colours.ts";
import { PLAIN_PALETTE } from "../colours.ts";

const COLUMN_GAP = 2;

const BORDERS =
  "top top-mid top-left top-right bottom bottom-mid bottom-left bottom-right left left-mid mid mid-mid right right-mid middle";
const NO_BORDERS = Object.fromEntries(BORDERS.split(" ").map((name) => [name, ""]));

/** cli-table3 takes quadratic time in the number of rows, so long tables are laid out in chunks. */
const ROWS_PER_CHUNK = 50;

/**
 * Minimum width of a table's last column. If less space is available, the text of that column is printed
 * below the row.
 */
const MIN_WRAPPED_COLUMNS = 20;
const CONTINUATION_INDENT = 4;

/**
 * Formats a borderless table. Cells are escaped, and the last column wraps at the terminal width.
 *
 * @param styles the colour of each state label. Colours are not applied in the first and last columns.
 */
export function formatTextTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  palette: TerminalPalette = PLAIN_PALETTE,
  styles: ReadonlyMap<string, TextStyle> = new Map(),
): string {
  const cells = [head, ...rows].map((row) => row.map((cell) => toPrintable(cell)));
  const widths = measureColumns(cells, palette).slice(0, -1);
  const offset = widths.reduce((sum, width) => sum + width + COLUMN_GAP, 0);
  const available = palette.columns - offset;
  const leading = cells.map((row) =>
    widths.map((_, i) => {
      const cell = row[i] ?? "";
      return i === 0 ? cell : (styles.get(cell)?.(cell) ?? cell);
    }),
  );
  // Append the last column without using cli-table3, because that library truncates words that are wider than
  // the column.
  const lines = alignColumns(leading, widths).map((start, i) => {
    const last = cells[i]?.[widths.length] ?? "";
    if (last === "" || palette.measure(last) <= available) return (start + last).trimEnd();
    if (available >= MIN_WRAPPED_COLUMNS) return start + palette.wrap(last, offset);
    return `${start.trimEnd()}\n${" ".repeat(CONTINUATION_INDENT)}${palette.wrap(last, CONTINUATION_INDENT)}`;
  });
  return `${lines.join("\n")}\n`;
}

/** Returns one line per row. Each cell is padded to the column width plus the gap between columns. */
function alignColumns(rows: readonly string[][], widths: readonly number[]): string[] {
  if (widths.length === 0) return rows.map(() => "");
  const lines: string[] = [];
  for (let start = 0; start < rows.length; start += ROWS_PER_CHUNK) {
    const table = new Table({
      chars: NO_BORDERS,
      style: { "padding-left": 0, "padding-right": 0, head: [], border: [], compact: true },
      colWidths: widths.map((width) => width + COLUMN_GAP),
    });
    for (const row of rows.slice(start, start + ROWS_PER_CHUNK)) table.push(row);
    for (const line of table.toString().split("\n")) lines.push(line);
  }
  return lines;
}

/** Returns the width of the widest cell of each column. */
export function measureColumns(rows: readonly (readonly string[])[], { measure }: TerminalPalette): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, measure(cell));
  return widths;
}
