// Options shared by the commands that change the databases.

import type { Command } from "commander";
import { Option } from "commander";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { collectNames, collectValues } from "#commands/shared/names";
import { parseSeconds } from "#commands/shared/seconds";
import { addZoneEndpointOptions } from "../databases/zone-endpoint-options.ts";

export interface QueryOptions extends EndpointOptions {
  readonly json?: boolean;
  /** The time limit for each server response and for verification, in seconds. */
  readonly timeout: number;
}

export interface WriteOptions extends QueryOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly force?: boolean;
  readonly allow?: readonly string[];
  readonly comment?: string;
  readonly verbose?: boolean;
  readonly commands?: boolean;
  readonly out?: string;
  readonly overwrite?: boolean;
  readonly plan?: string;
  /** The files on which a dry run is planned. */
  readonly from?: readonly string[];
}

/** Adds the options of a command that changes rows through the pipeline. */
export function addWriteOptions(command: Command): Command {
  return addLiveWriteOptions(command).addOption(planSourceOption());
}

/** Creates `--from` for a command that writes. */
export function planSourceOption(): Option {
  const text = "With --dry-run, plan against a snapshot, OVSDB file or directory; repeatable";
  return new Option("--from <FILE>", text).argParser(collectValues);
}

/** Like `addWriteOptions`, for a command that needs the servers even for a dry run. */
export function addLiveWriteOptions(command: Command): Command {
  addConfirmOptions(command).option("-v, --verbose", "Show the changed rows, and all effects and findings");
  return addPlanOptions(command.optionsGroup("Plan options:"));
}

/** Adds `--dry-run`, `--yes`, `--comment` and the options of `QueryOptions`. */
export function addConfirmOptions(command: Command): Command {
  return addQueryOptions(addDryRunOptions(command), "connecting and for changes to take effect");
}

/** Adds `--dry-run`, `--yes` and `--comment`. */
export function addDryRunOptions(command: Command): Command {
  return command
    .option("--dry-run", "Print the planned changes without writing; exit 2 if there are any")
    .option("-y, --yes", "Do not ask for confirmation")
    .option("--comment <TEXT>", "Record TEXT in the databases' logs, such as a commit and its author");
}

/** Adds the options for reviewing, saving and force-applying a plan. */
export function addPlanOptions(command: Command): Command {
  return command
    .option(
      "--allow <REASON>",
      "Accept one reason for a refusal: a finding's identity or code, join-domains[:NAMES], replace-manifest=NAME, router-traffic=ZONE/ROUTER, closed-paths=ZONE[/ROUTER], cron-zone=NAME or unreachable-zone=NAME; repeatable",
      collectNames,
    )
    .option("--force", "Apply the changes even if validation fails")
    .option("--commands", "Show the planned changes as ovn-nbctl commands")
    .option("--out <FILE>", "With --dry-run, save the plan to FILE")
    .option("--overwrite", "With --out, replace an existing file")
    .addOption(new Option("--plan <FILE>", "Apply a saved plan, unless it is out of date").conflicts("out"));
}

export function addQueryOptions(command: Command, timeoutSubject = "each server response"): Command {
  return addZoneEndpointOptions(
    command
      .option("--json", "Print JSON")
      .option("--timeout <SECONDS>", `Time limit for ${timeoutSubject}; 0 disables it`, parseSeconds, 30),
  );
}
