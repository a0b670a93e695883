import type { WriteStream } from "node:tty";

/** A function that applies a color to a string. */
export type TextStyle = (text: string) => string;

/** The colors and the layout of an output stream. */
export interface TerminalPalette {
  readonly heading: TextStyle;
  readonly healthy: TextStyle;
  readonly warning: TextStyle;
  readonly failed: TextStyle;
  readonly insert: TextStyle;
  readonly update: TextStyle;
  readonly delete: TextStyle;
  readonly dim: TextStyle;
  /** The width in columns. Infinite for files and pipes. */
  readonly columns: number;
  /** Returns the display width of a string, in columns. */
  readonly measure: (text: string) => number;
  /** Wraps a line at word boundaries, and indents the continuation lines by `indent` columns. */
  readonly wrap: (text: string, indent?: number) => string;
}

const plain = (text: string) => text;

/** The palette for files and pipes: no colors and no wrapping. */
export const PLAIN_PALETTE: TerminalPalette = {
  heading: plain,
  healthy: plain,
  warning: plain,
  failed: plain,
  insert: plain,
  update: plain,
  delete: plain,
  dim: plain,
  columns: Number.POSITIVE_INFINITY,
  measure: (text) => text.length,
  wrap: plain,
};

/** Checks whether a string has only printable ASCII characters, which are all one column wide. */
export function isPrintableAscii(text: string): boolean {
  return /^[ -~]*$/.test(text);
}

/** The width to assume for terminals that report a width of 0, such as serial consoles. */
const DEFAULT_COLUMNS = 80;

/**
 * Returns the palette for an output stream. Wrapping and colors are enabled only for terminals. `NO_COLOR`
 * (no-color.org) and `TERM=dumb` disable the colors.
 */
export async function selectPalette(
  output: Partial<Pick<WriteStream, "isTTY" | "columns">>,
  env: NodeJS.ProcessEnv,
): Promise<TerminalPalette> {
  if (output.isTTY !== true) return PLAIN_PALETTE;
  const [{ Chalk }, { default: measureUnicode }, { wrapText }] = await Promise.all([
    import("chalk"),
    import("string-width"),
    import("./format/wrap.ts"),
  ]);
  const chalk = new Chalk({ level: (env.NO_COLOR ?? "") === "" && env.TERM !== "dumb" ? 1 : 0 });
  const columns = output.columns || DEFAULT_COLUMNS;
  return {
    heading: chalk.bold,
    healthy: chalk.green,
    warning: chalk.yellow,
    failed: chalk.red,
    insert: chalk.green,
    update: chalk.yellow,
    delete: chalk.red,
    dim: chalk.dim,
    columns,
    // string-width segments the text into graphemes, which is too slow for a table of 200,000 routes.
    measure: (text) => (isPrintableAscii(text) ? text.length : measureUnicode(text)),
    wrap: (text, indent) => wrapText(text, columns, indent),
  };
}
