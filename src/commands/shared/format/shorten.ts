// Shortens the lists that grow with the number of tenants, so that the default output fits on a screen.

import type { TerminalPalette } from "../colors.ts";

/** The limits and the format of a list. */
interface ShortListSpec<T> {
  /** Shows all items. Default: false. */
  readonly verbose?: boolean | undefined;
  /** The number of items up to which the list is complete, however many lines it needs. */
  readonly maxItems: number;
  /** The number of lines for the items of a longer list. The first item is shown in any case. */
  readonly maxLines: number;
  /** Returns the lines of an item. */
  readonly format: (item: T) => readonly string[];
  /** Returns the last line of a shortened list, which counts the omitted items and explains how to list them. */
  readonly describeOmitted: (omitted: readonly T[]) => string;
}

/**
 * Formats all items of a short list, or the first items of a long one. Put the most important items first.
 *
 * @returns the lines of each item that is shown, followed by the line about the omitted items
 */
export function shortenList<T>(items: readonly T[], spec: ShortListSpec<T>): (readonly string[])[] {
  const { verbose, maxItems, maxLines, format, describeOmitted } = spec;
  const isComplete = verbose === true || items.length <= maxItems;
  const shown = isComplete
    ? items
    : takeFitting(items, maxLines, (item) => format(item).join("\n").split("\n").length);
  const blocks = shown.map((item) => format(item));
  return shown.length === items.length ? blocks : [...blocks, [describeOmitted(items.slice(shown.length))]];
}

/** Returns the first items that fit in `maxLines`, and at least one. */
export function takeFitting<T>(
  items: readonly T[],
  maxLines: number,
  countLines: (item: T) => number,
): readonly T[] {
  let total = 0;
  const end = items.findIndex((item) => {
    total += countLines(item);
    return total > maxLines;
  });
  return end < 0 ? items : items.slice(0, Math.max(end, 1));
}

/** The limit of a list whose items have one line each. */
export interface LineLimit extends Pick<ShortListSpec<unknown>, "verbose" | "maxItems"> {
  /** The plural noun for the items. */
  readonly noun: string;
  /** The options that show the omitted items. Default: "use -v". */
  readonly advice?: string;
}

/**
 * Shortens a list that has one line for each item.
 *
 * @example shortenLines(lines, { verbose, maxItems: 10, noun: "ports" }); // [..., "... and 990 more ports (use -v)"]
 */
export function shortenLines(lines: readonly string[], limit: LineLimit): string[] {
  const [shown, rest] = splitAtLimit(lines, limit);
  return [...shown, ...rest];
}

/** Returns the items to show, and the line that counts the others if there are any. */
export function splitAtLimit<T>(
  items: readonly T[],
  { verbose, maxItems, noun, advice = "use -v" }: LineLimit,
): [shown: readonly T[], rest: string[]] {
  const omitted = items.length - maxItems;
  // The line that counts the omitted items takes space too, so omitting two items would save only one line.
  if (verbose === true || omitted <= 2) return [items, []];
  return [items.slice(0, maxItems), [`... and ${omitted} more ${noun} (${advice})`]];
}

/** The number of rows that the output of `status` and `doctor` should not exceed. */
export const SCREEN_ROWS = 25;

/** The limits for the number of items in each list, in the order in which `formatFitting` should try them. */
export const ITEM_LIMITS = [20, 15, 10, 7, 5, 3, 2, 1] as const;

/**
 * Formats a report with the first layout that needs at most `maxRows` rows, including those of lines that the
 * terminal wraps. Returns undefined if no layout fits.
 */
export function formatFitting<Layout>(
  layouts: readonly Layout[],
  format: (layout: Layout) => string,
  maxRows: number,
  { columns, measure }: TerminalPalette,
): string | undefined {
  for (const layout of layouts) {
    const text = format(layout);
    const rows = text
      .trimEnd()
      .split("\n")
      .map((line) => Math.max(1, Math.ceil(measure(line) / columns)));
    if (rows.reduce((sum, count) => sum + count, 0) <= maxRows) return text;
  }
  return undefined;
}

/** The length of the longest text that is shown without `-v`: six rows of 80 columns. */
const MAX_TEXT_LENGTH = 480;

/** Cuts a text that is longer than `MAX_TEXT_LENGTH` at a word boundary. */
export function shortenText(text: string): string {
  if (text.length <= MAX_TEXT_LENGTH) return text;
  return `${text.slice(0, MAX_TEXT_LENGTH).replace(/ \S*$/, "")} ... (use -v)`;
}
