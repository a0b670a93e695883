import { toPrintable } from "#core/util/printable";
import type { TerminalPalette, TextStyle } from "../colours.ts";
import { PLAIN_PALETTE } from "../colours.ts";

const COLUMN_GAP = 2;

/** If less space remains for the last column, its text moves below the row. */
const MIN_WRAPPED_COLUMNS = 20;
const CONTINUATION_INDENT = 4;

/**
 * Formats a borderless table. Cells are escaped, and the last column wraps at the terminal width.
 *
 * @param styles the colour of each state label. Applies to all columns but the first and the last.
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
  const lines = cells.map((row) => {
    const padded = widths.map((width, i) => {
      const cell = row[i] ?? "";
      const style = i === 0 ? undefined : styles.get(cell);
      return (style?.(cell) ?? cell) + " ".repeat(width - palette.measure(cell) + COLUMN_GAP);
    });
    const [start, last] = [padded.join(""), row[widths.length] ?? ""];
    if (last === "" || palette.measure(last) <= available) return (start + last).trimEnd();
    if (available >= MIN_WRAPPED_COLUMNS) return start + palette.wrap(last, offset);
    return `${start.trimEnd()}\n${" ".repeat(CONTINUATION_INDENT)}${palette.wrap(last, CONTINUATION_INDENT)}`;
  });
  return `${lines.join("\n")}\n`;
}

/** Returns the width of the widest cell of each column. */
export function measureColumns(rows: readonly (readonly string[])[], { measure }: TerminalPalette): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, measure(cell));
  return widths;
}
