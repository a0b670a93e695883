// Rejects the option values that an unset shell variable leaves behind. Commander would take `--dry-run` as the value
// of `--tag $TAG`, and the command would write.

import type { Command, Option } from "commander";
import { findKeyMaterialError } from "ovsdb-client-ts/internal";
import { describeMissingValue } from "../shared/getopt.ts";

/** Reports a usage error for an empty value, for key material, and for a separate value that begins with `--`. */
export function requireOptionValues(program: Command, words: readonly string[]): void {
  let command = program;
  const options = [...program.options];
  const remaining = [...words];
  for (let word = remaining.shift(); word !== undefined && word !== "--"; word = remaining.shift()) {
    const subcommand = command.commands.find((child) => child.name() === word);
    if (subcommand !== undefined) {
      command = subcommand;
      for (const option of subcommand.options) options.push(option);
    }
    const [, flag = "argument", attached = word] = /^(--[\w-]+)=(.*)$/s.exec(word) ?? [];
    const keyError = findKeyMaterialError(attached, flag);
    if (keyError !== undefined) command.error(`error: ${keyError}`);
    const option = findOptionWithoutValue(options, word);
    if (option === undefined) continue;
    const value = word.endsWith("=") ? "" : remaining.shift();
    if (value === "") command.error(`error: the value of option '${option.long}' is empty`);
    if (value?.startsWith("--")) command.error(`error: ${describeMissingValue(`--${option.name()}`)}`);
  }
}

/** Returns the option that needs a value at the end of a word, as in `--tag`, `--tag=` and `-vC`. */
function findOptionWithoutValue(options: readonly Option[], word: string): Option | undefined {
  const candidates = options.filter(({ required }) => required);
  if (word.startsWith("--")) return candidates.find(({ long }) => word === long || word === `${long}=`);
  if (!word.startsWith("-")) return undefined;
  const group = [...word.slice(1)].map((letter) => candidates.find(({ short }) => short === `-${letter}`));
  return group.slice(0, -1).some((option) => option !== undefined) ? undefined : group.at(-1);
}
