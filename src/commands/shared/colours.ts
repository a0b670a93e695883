// The colours of what is printed on a terminal.

import type { WriteStream } from "node:tty";

/** Colours for what is printed, or none. */
export interface TerminalPalette {
  readonly heading: (text: string) => string;
  readonly insert: (text: string) => string;
  readonly update: (text: string) => string;
  readonly delete: (text: string) => string;
  readonly dim: (text: string) => string;
}

const plain = (text: string) => text;

export const PLAIN_PALETTE: TerminalPalette = {
  heading: plain,
  insert: plain,
  update: plain,
  delete: plain,
  dim: plain,
};

/**
 * The colours for an output: none unless it is a terminal, or if the environment says NO_COLOR
 * (no-color.org).
 */
export async function selectPalette(
  output: Pick<WriteStream, "isTTY">,
  env: NodeJS.ProcessEnv,
): Promise<TerminalPalette> {
  const wanted = output.isTTY === true && (env.NO_COLOR ?? "") === "" && env.TERM !== "dumb";
  if (!wanted) return PLAIN_PALETTE;
  const { Chalk } = await import("chalk");
  const chalk = new Chalk({ level: 1 });
  return {
    heading: chalk.bold,
    insert: chalk.green,
    update: chalk.yellow,
    delete: chalk.red,
    dim: chalk.dim,
  };
}
