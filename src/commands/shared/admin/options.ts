// The options that all commands have in common which write.

import type { Command } from "commander";
import { parseSeconds } from "../seconds.ts";

export function addWriteOptions(command: Command): Command {
  return addQueryOptions(
    command
      .option("--dry-run", "say what is to be done, and end with status 2 if there is anything")
      .option("-y, --yes", "don't ask"),
  );
}

/** Those of commands, too, that only ask. */
export function addQueryOptions(command: Command): Command {
  return command
    .option("--json", "print JSON")
    .option(
      "--timeout <SECONDS>",
      "give up what doesn't answer, or doesn't happen, for so long; 0: never",
      parseSeconds,
      30,
    );
}
