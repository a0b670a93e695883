// The options with which `status` and `doctor` print the results of a monitor.

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { collectValues } from "#commands/shared/names";
import { isMonitorUrl, MONITOR_OPTIONS } from "#core/util/suggested-commands";
import type { DeploymentOptions } from "../databases/read-deployment.ts";
import { addDeploymentOptions } from "../databases/read-deployment.ts";

export interface MonitorSourceOptions extends DeploymentOptions {
  readonly httpTokenFile?: string;
  readonly zone?: readonly string[];
}

/** Like `addDeploymentOptions`, but `--from` also accepts the URL of a monitor. */
export function addSourceOptions(command: Command): Command {
  command
    .option(
      "--from <FILE>",
      "Read a snapshot (- for standard input), OVSDB file or directory (repeatable), or a monitor at an HTTP URL",
      collectValues,
    )
    .option("--http-token-file <FILE>", "Send the token in FILE to the monitor")
    .hook("preAction", rejectConflicts);
  return addDeploymentOptions(command, true);
}

/** Checks whether `--from` names a monitor. */
export function asksMonitor({ from = [] }: DeploymentOptions): boolean {
  return from.some(isMonitorUrl);
}

const HOST_AND_PORT = /^([\w.-]+|\[[\da-f:]+\]):\d+\/?$/i;

function rejectConflicts(command: Command): void {
  const options = command.opts<MonitorSourceOptions>();
  if (!asksMonitor(options)) {
    const address = options.from?.find((source) => HOST_AND_PORT.test(source) && !existsSync(source));
    if (address)
      command.error(`error: ${address} is not a file; for a monitor, use --from http://${address}`);
    if (options.httpTokenFile !== undefined) command.error("error: --http-token-file requires --from URL");
    return;
  }
  if (options.from?.length !== 1) command.error("error: --from URL cannot be combined with another --from");
  for (const option of command.options)
    if (
      command.getOptionValueSource(option.attributeName()) === "cli" &&
      !MONITOR_OPTIONS.test(option.long ?? "")
    )
      command.error(
        `error: ${option.long} cannot be used with --from URL: a monitor serves only its current results`,
      );
}
