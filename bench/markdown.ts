/** Formats the Markdown tables that the benchmarks print, and that RESULTS.md collects. */

/** Formats one row of a table. Numbers get thousands separators. */
export function formatRow(cells: readonly (string | number)[]): string {
  return `| ${cells.map((cell) => cell.toLocaleString("en-US")).join(" | ")} |`;
}

/** Formats the head of a table, in which the columns of `labels` precede the right-aligned ones of `values`. */
export function formatHead(labels: readonly string[], values: readonly string[]): string {
  return `${formatRow([...labels, ...values])}\n|${"---|".repeat(labels.length)}${"--:|".repeat(values.length)}`;
}

/** Prints the head of a table; see `formatHead`. */
export function printHead(labels: readonly string[], values: readonly string[]): void {
  console.log(formatHead(labels, values));
}

/** Prints one row of a table. */
export function printRow(...cells: readonly (string | number)[]): void {
  console.log(formatRow(cells));
}
