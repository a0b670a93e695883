/** The command that accepts a loss that the monitor reports. */

import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";

const MUTE_COMMAND = ["doctor", "mute"];

/** Builds the command that hides the finding with the given identity for a day. */
export function muteFix(id: string): Fix {
  const argv = suggestArgv(...MUTE_COMMAND, "--for=24h", id);
  return { zone: null, host: "the host of the monitor", argv, condition: "the loss is intended" };
}

/** Checks whether a command mutes a finding. The fix can come from the JSON results of a monitor. */
export function isMuteFix({ argv: [program, ...words] }: Fix): boolean {
  return program === "ovn-icctl" && MUTE_COMMAND.every((word, i) => words[i] === word);
}
