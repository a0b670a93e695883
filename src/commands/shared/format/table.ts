import Table from "cli-table3";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette, TextStyle } from "../colors.ts";
import { isPrintableAscii, PLAIN_PALETTE } from "../colors.ts";
import type { LineLimit } from "./shorten.ts";
import { splitAtLimit } from "./shorten.ts";

const COLUMN_GAP = 2;

const BORDERS =
  "top top-mid top-left top-right bottom bottom-mid bottom-left bottom-right left left-mid mid mid-mid right right-mid middle";
const NO_BORDERS = Object.fromEntries(BORDERS.split(" ").map((name) => [name, ""]));

/**
 * The maximum number of rows that cli-table3 lays out together. In longer tables, `padAsciiRow` aligns the rows
 * without wide characters. For 10,000 rows, it takes 45 ms; cli-table3 takes 4 s, or 1 s if called for each row.
 */
const MAX_LIBRARY_ROWS = 50;

/**
 * Minimum width of a table's last column. If less space is available, the text of that column is printed
 * below the row.
 */
const MIN_WRAPPED_COLUMNS = 20;
const CONTINUATION_INDENT = 4;

/**
 * Formats a borderless table. Cells are escaped, and the last column wraps at the terminal width.
 *
 * @param styles the color of each state label. Colors are not applied in the first and last columns.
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
  const style = (cell: string, column: number) => (column === 0 ? cell : (styles.get(cell)?.(cell) ?? cell));
  // Append the last column without using cli-table3, because that library truncates words that are wider than
  // the column.
  const lines = alignColumns(cells, widths, style).map((start, i) => {
    const last = cells[i]?.[widths.length] ?? "";
    if (last === "" || palette.measure(last) <= available) return (start + last).trimEnd();
    if (available >= MIN_WRAPPED_COLUMNS) return start + palette.wrap(last, offset);
    return `${start.trimEnd()}\n${" ".repeat(CONTINUATION_INDENT)}${palette.wrap(last, CONTINUATION_INDENT)}`;
  });
  return `${lines.join("\n")}\n`;
}

/** Like `formatTextTable`, but replaces the rows beyond the limit with their number. */
export function formatShortTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  limit: LineLimit,
  palette: TerminalPalette,
  styles?: ReadonlyMap<string, TextStyle>,
): string {
  const [shown, rest] = splitAtLimit(rows, limit);
  return formatTextTable(head, shown, palette, styles) + rest.map((line) => `${line}\n`).join("");
}

type CellStyle = (cell: string, column: number) => string;

/**
 * Returns one line per row, without the last column. Each cell is padded to the column width plus the gap
 * between columns.
 */
function alignColumns(rows: readonly string[][], widths: readonly number[], style: CellStyle): string[] {
  if (widths.length === 0) return rows.map(() => "");
  if (rows.length <= MAX_LIBRARY_ROWS) return alignWithLibrary(rows, widths, style);
  return rows.map((row) =>
    row.every(isPrintableAscii)
      ? padAsciiRow(row, widths, style)
      : alignWithLibrary([row], widths, style).join(""),
  );
}

function padAsciiRow(row: readonly string[], widths: readonly number[], style: CellStyle): string {
  const padded = widths.map((width, column) => {
    const cell = row[column] ?? "";
    return style(cell, column) + " ".repeat(width + COLUMN_GAP - cell.length);
  });
  return padded.join("");
}

function alignWithLibrary(rows: readonly string[][], widths: readonly number[], style: CellStyle): string[] {
  const table = new Table({
    chars: NO_BORDERS,
    style: { "padding-left": 0, "padding-right": 0, head: [], border: [], compact: true },
    colWidths: widths.map((width) => width + COLUMN_GAP),
  });
  for (const row of rows) table.push(widths.map((_, column) => style(row[column] ?? "", column)));
  return table.toString().split("\n");
}

/** Returns the width of the widest cell of each column. */
export function measureColumns(rows: readonly (readonly string[])[], { measure }: TerminalPalette): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, measure(cell));
  return widths;
}
