/** The command that accepts a loss that the monitor reports. */

import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";

const MUTE_COMMAND = ["doctor", "mute"];

/**
 * Builds the command that hides the finding with the given identity for a day, so that a command that is run during an
 * outage cannot hide it forever. The loss can outlast that day, so the condition also names the lasting mute. The
 * command is an alternative to every repair.
 */
export function muteFix(id: string): Fix {
  const argv = suggestArgv(...MUTE_COMMAND, "--for=24h", id);
  const condition = "the loss is intended (omit --for to mute it permanently)";
  return { zone: null, host: "the host of the monitor", argv, condition, isAlternative: true };
}

/** Checks whether a command mutes a finding. The fix can come from the JSON results of a monitor. */
export function isMuteFix({ argv: [program, ...words] }: Fix): boolean {
  return program === "ovn-icctl" && MUTE_COMMAND.every((word, i) => words[i] === word);
}
