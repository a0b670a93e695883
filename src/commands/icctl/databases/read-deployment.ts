import type { Command } from "commander";
import { Option } from "commander";
import { applyTunnelMutes } from "#analysis/doctor/index";
import { inheritTunnelResults, listObservedFaults } from "#analysis/trace/index";
import { getReadLimits } from "#commands/shared/databases/connections";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { collectValues } from "#commands/shared/names";
import { showProgress } from "#commands/shared/progress";
import { parseSeconds } from "#commands/shared/seconds";
import type { DeploymentSource, LivenessMode, Need } from "#deployment/reader/index";
import { needInterconnection, readDeployment } from "#deployment/reader/index";
import type { DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import { lacksTransits } from "#deployment/state/deployment-state";
import { IncrementalLoader } from "#deployment/state/incremental-loader";
import { setUpV8 } from "#platform/v8-tuning";
import { readFilesOnce } from "../files/dump-files.ts";
import { getMuteFilePath, readMutes } from "../files/mute-file.ts";
import type { CtlTargets } from "./ctl-target.ts";
import { getCtlTargets } from "./ctl-target.ts";
import type { ScopeOptions } from "./scope-options.ts";
import { toDomainSelector } from "./scope-options.ts";
import { addZoneEndpointOptions } from "./zone-endpoint-options.ts";

export interface DeploymentOptions extends EndpointOptions, ScopeOptions {
  readonly from?: readonly string[];
  readonly timeout: number;
  readonly verbose?: boolean;
  /** Set by the command, not by an option. Default: `passive`. */
  readonly liveness?: LivenessMode;
  /** Set by a command that reports a split IC database as a finding. The database is then unreadable. */
  readonly diagnosesSplit?: boolean;
}

export interface DeploymentWithTargets {
  readonly deployment: DeploymentState;
  /** Undefined if the deployment was read from files. */
  readonly ctlTargets: CtlTargets | undefined;
}

/** Creates the option `--from`. */
export function fromOption(): Option {
  return new Option(
    "--from <FILE>",
    "Read a snapshot (- for standard input), OVSDB file or directory; repeatable",
  ).argParser(collectValues);
}

/**
 * Adds the options that select the data source. If `live` is true, the command reads only live databases and
 * has no `--from` option.
 */
export function addDeploymentOptions(command: Command, live = false): Command {
  if (!live) command.addOption(fromOption());
  command.addOption(
    new Option("--timeout <SECONDS>", "Time limit for each read; 0 disables it")
      .argParser(parseSeconds)
      .default(30, "30 s of silence"),
  );
  return addZoneEndpointOptions(command);
}

/**
 * Returns the servers or the contents of the files that the options select.
 *
 * @param loader takes rows from the files as they are parsed, which saves memory
 * @throws CommandError if an option, the config file or the snapshot is invalid
 */
export async function openSource(
  options: DeploymentOptions,
  loader?: IncrementalLoader,
): Promise<DeploymentSource> {
  setUpV8();
  showProgress("Reading the databases");
  const { from, liveness, diagnosesSplit, verbose = false } = options;
  if (from !== undefined) return readFilesOnce(from, verbose, loader);
  const endpoints = await selectDeployment(options, "read", getReadLimits(options));
  return { endpoints, ...getReadLimits(options), liveness, diagnosesSplit };
}

/**
 * Reads the deployment that the options select.
 *
 * @param need default: the routing domains of `--switch` and `--router`, or else the interconnection
 * @param before an earlier state. Its liveness is kept, and the databases that it lacks are not retried.
 * @throws CommandError in the same cases as `openSource`
 * @throws ProblemError in the same cases as `readDeployment`
 */
export async function readWithTargets(
  options: DeploymentOptions,
  need = getSelectedNeed(options) ?? needInterconnection(),
  before?: DeploymentDumps,
): Promise<DeploymentWithTargets> {
  const source = await openSource(options, new IncrementalLoader());
  const deployment = await readDeployment({ ...source, before }, need);
  const ctlTargets = "endpoints" in source ? getCtlTargets(source.endpoints, deployment) : undefined;
  showProgress("Analyzing the deployment");
  if (listObservedFaults(deployment).length === 0) return { deployment, ctlTargets };
  // The other tenants' tunnels and probes are evidence too.
  const judged = lacksTransits(deployment)
    ? inheritTunnelResults(deployment, await readSelected(options, needInterconnection(), deployment.dumps))
    : deployment;
  const mutes = readMutes(getMuteFilePath(options.config, process.env));
  return { deployment: applyTunnelMutes(judged, mutes), ctlTargets };
}

/** Like `readWithTargets`, for a command that prints no ctl commands. */
export async function readSelected(...args: Parameters<typeof readWithTargets>): Promise<DeploymentState> {
  return (await readWithTargets(...args)).deployment;
}

/**
 * Returns a request for the routing domains that `--switch` and `--router` select, or null without these
 * options.
 */
export function getSelectedNeed(options: ScopeOptions): Need | null {
  const domains = toDomainSelector(options);
  return domains && { domains };
}
