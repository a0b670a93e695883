// Reads the arguments without the parser, because a start also fails if they are invalid.

import type { Command } from "commander";
import { formatFailedStart } from "#sandbox/index";

/** The zones of a sandbox without `--zone`. */
export const DEFAULT_ZONES: readonly string[] = ["az1", "az2"];

/**
 * Returns the shell code to print if the command fails, or undefined if a success would print no shell code.
 *
 * @param words the arguments after `sandbox`, without `--json`
 */
export function formatFailureCode(command: Command, words: readonly string[]): string | undefined {
  const end = words.includes("--") ? words.indexOf("--") : words.length;
  const options = words.slice(0, end).flatMap((word) => /^(--[\w-]+)=(.*)$/s.exec(word)?.slice(1) ?? word);
  const flags = command.options.filter(({ required, optional }) => !required && !optional);
  // An unknown option may have a value too.
  const mayHaveValue = (word = "") => word.startsWith("-") && !flags.some(({ long }) => long === word);
  const hasCommand =
    end < words.length - 1 ||
    options.some((word, i) => !word.startsWith("-") && !mayHaveValue(options[i - 1]));
  // Next to one of these options, a COMMAND is a mistake, as in `--keep --zone az1 az2`.
  const isForEval = options.includes("--keep") || options.includes("--env");
  if (!isForEval && (hasCommand || options.includes("--stop"))) return undefined;
  const zones = options.filter((_, i) => options[i - 1] === "--zone").flatMap((list) => list.split(","));
  return formatFailedStart([...DEFAULT_ZONES, ...zones], process.env);
}
