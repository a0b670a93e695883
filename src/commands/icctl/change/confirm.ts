import { createInterface } from "node:readline/promises";
import { CommandError } from "#commands/shared/index";
import { hideProgress } from "#commands/shared/progress";

/**
 * Asks whether to apply the plan that has just been shown. Any answer other than "y" or "yes" means no.
 *
 * @throws CommandError if standard input is not a terminal
 */
export async function promptConfirmation(): Promise<boolean> {
  if (!process.stdin.isTTY) throw new CommandError("cannot prompt without a terminal; use --yes");
  hideProgress();
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(es)?$/i.test((await terminal.question("Apply these changes? [y/N] ")).trim());
  } finally {
    terminal.close();
  }
}
