/** The command that accepts a loss that the monitor reports. */

import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";

const MUTE_CONDITION = "the loss is intended";

/** Builds the command that hides the finding with the given identity for a day. */
export function muteFix(id: string): Fix {
  const argv = suggestArgv("doctor", "mute", "--for=24h", id);
  return { zone: null, host: "the host of the monitor", argv, condition: MUTE_CONDITION };
}

export function isMuteFix({ condition }: Fix): boolean {
  return condition === MUTE_CONDITION;
}
