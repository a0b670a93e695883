import { createInterface } from "node:readline/promises";
import { CommandError } from "#commands/shared/index";
import { hideProgress } from "#commands/shared/progress";

/**
 * Asks a yes/no question on the terminal. Any answer other than "y" or "yes" means no.
 *
 * @throws CommandError with `noTerminalMessage` if standard input is not a terminal
 */
export async function promptConfirmation(question: string, noTerminalMessage: string): Promise<boolean> {
  if (!process.stdin.isTTY) throw new CommandError(noTerminalMessage);
  hideProgress();
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(es)?$/i.test((await terminal.question(`${question} [y/N] `)).trim());
  } finally {
    terminal.close();
  }
}
