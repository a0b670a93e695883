// Options shared by the commands that change the databases.

import type { Command } from "commander";
import { parseSeconds } from "../seconds.ts";

export function addWriteOptions(command: Command): Command {
  return addQueryOptions(
    command
      .option("--dry-run", "Print the planned changes without writing; exit 2 if there are any")
      .option("-y, --yes", "Do not ask for confirmation"),
  );
}

/** Adds the options that read-only commands share with the commands that write. */
export function addQueryOptions(command: Command): Command {
  return command
    .option("--json", "Print JSON")
    .option(
      "--timeout <SECONDS>",
      "Time limit for connecting and for changes to take effect; 0 disables it",
      parseSeconds,
      30,
    );
}
