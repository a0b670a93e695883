// Asking somebody at a terminal.

import { createInterface } from "node:readline/promises";
import { CommandError } from "./index.ts";

/**
 * Asks a question that is answered by yes or no; what is no clear yes is a no.
 *
 * @param noTerminalMessage what is said if there is nobody to answer
 * @throws CommandError then
 */
export async function promptConfirmation(question: string, noTerminalMessage: string): Promise<boolean> {
  if (!process.stdin.isTTY) throw new CommandError(noTerminalMessage);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(es)?$/i.test((await terminal.question(`${question} [y/N] `)).trim());
  } finally {
    terminal.close();
  }
}
