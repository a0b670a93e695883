import type { Command } from "commander";
import { Option } from "commander";
import { getReadLimits } from "#commands/shared/databases/connections";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { CommandError } from "#commands/shared/index";
import { collectValues } from "#commands/shared/names";
import { showProgress } from "#commands/shared/progress";
import { parseSeconds } from "#commands/shared/seconds";
import { findSplitError } from "#core/connection/cluster-guard";
import type { Environment } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";
import type { LivenessMode } from "#deployment/reader/dump-deployment";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import { readDomains } from "#deployment/reader/read-domains";
import { surveyDeployment } from "#deployment/reader/survey";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import { selectAttached, selectDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import {
  DeploymentState,
  filterDeploymentDumps,
  loadDeploymentRows,
} from "#deployment/state/deployment-state";
import { IncrementalLoader } from "#deployment/state/incremental-loader";
import type { TableSelection } from "#deployment/state/table-selection";
import { setUpV8 } from "#platform/v8-tuning";
import { readDumpFiles } from "./dump-files.ts";
import type { ScopeOptions } from "./scope-options.ts";
import { toDomainSelector } from "./scope-options.ts";
import { addZoneEndpointOptions } from "./zone-endpoint-options.ts";

export interface DeploymentOptions extends EndpointOptions, ScopeOptions {
  readonly from?: readonly string[];
  readonly timeout: number;
  /** Reads every table and column of the live IC databases. Set by commands, not by an option. */
  readonly complete?: boolean;
  /** Set by the command, not by an option. The default is that of `dumpDeployment`. */
  readonly liveness?: LivenessMode;
  /** Set by a command that reports a split IC database as a finding. The database is then unreadable. */
  readonly diagnosesSplit?: boolean;
  /** Set by the command. Returns the domains that are needed from a large zone even if they are not interconnected. */
  readonly getExtraDomains?: () => DomainSelector;
}

/**
 * Adds the options that select the data source. If `live` is true, the command reads only live databases and
 * has no `--from` option.
 */
export function addDeploymentOptions(command: Command, live = false): Command {
  if (!live)
    command.option(
      "--from <FILE>",
      "Read a snapshot instead of the live databases; repeatable",
      collectValues,
    );
  command.addOption(
    new Option("--timeout <SECONDS>", "Time limit for each read; 0 disables it")
      .argParser(parseSeconds)
      .default(30, "30 s of silence"),
  );
  return addZoneEndpointOptions(command);
}

/**
 * Reads all databases, either from the servers or from a file. The result indicates which databases were
 * unreadable. `--switch` and `--router` are not evaluated.
 *
 * @param tables the tables to read; default: all
 * @param before the result of an earlier call. Databases that were unreadable in that call are not retried.
 * @param loader takes rows from the result as they are read; see `buildDeploymentState`
 * @throws CommandError if an option, the config file or the snapshot is invalid
 * @throws ProblemError if the remotes of an IC database belong to different clusters
 */
export async function readDatabases(
  options: DeploymentOptions,
  environment: Environment,
  tables?: TableSelection,
  before?: DeploymentDumps,
  loader?: IncrementalLoader,
): Promise<DeploymentDumps> {
  setUpV8();
  if (options.from !== undefined) {
    const stored = await showReadProgress(readDumpFiles(options.from, loader));
    return tables === undefined ? stored : filterDeploymentDumps(stored, tables);
  }
  const { liveness, complete } = options;
  const read = dumpDeployment(resolveDeploymentEndpoints(options, environment), {
    ...getReadLimits(options),
    tables,
    complete,
    before,
    liveness,
    loader,
  });
  const dumps = await showReadProgress(read);
  rejectSplit(dumps, options);
  return dumps;
}

async function showReadProgress<T>(read: Promise<T>): Promise<T> {
  showProgress("Reading the databases");
  const result = await read;
  showProgress("Analyzing the deployment");
  return result;
}

function rejectSplit(dumps: DeploymentDumps, { diagnosesSplit }: DeploymentOptions): void {
  for (const database of ["icSb", "icNb"] as const) {
    const split = findSplitError(database, dumps[database].probe?.servers ?? []);
    if (split !== null && diagnosesSplit !== true) throw split;
  }
}

async function readLiveDomains(
  selector: DomainSelector,
  options: DeploymentOptions,
  environment: Environment,
  before?: DeploymentDumps,
  tables?: TableSelection,
): Promise<DeploymentState> {
  setUpV8();
  const settings = { ...getReadLimits(options), liveness: options.liveness, before, tables };
  const deployment = await showReadProgress(
    readDomains(resolveDeploymentEndpoints(options, environment), selector, settings),
  );
  rejectSplit(deployment.dumps, options);
  return deployment;
}

/**
 * Reads only the routing domains that a question names, if that is faster and cannot change the answer.
 *
 * @returns null if the caller should use `readDeployment` instead, which also reports unknown names
 */
export async function readNamedDomains(
  selector: DomainSelector,
  options: DeploymentOptions,
  environment: Environment,
): Promise<DeploymentState | null> {
  if (toDomainSelector(options) !== null || !(await survey(options, environment))?.hasManyDomains)
    return null;
  try {
    return await readLiveDomains(selector, options, environment);
  } catch (error) {
    if (error instanceof ProblemError) return null;
    throw error;
  }
}

/** Returns null for a snapshot. */
export async function survey(options: DeploymentOptions, environment: Environment) {
  if (options.from !== undefined) return null;
  showProgress("Reading the databases");
  return surveyDeployment(resolveDeploymentEndpoints(options, environment), getReadLimits(options));
}

/**
 * Like `readDatabases`, but returns an indexed `DeploymentState` and releases the raw rows. With `--switch` or
 * `--router`, the state contains only the selected routing domains, with all their tables. Otherwise, it lacks the
 * domains of large zones that are not interconnected.
 *
 * @param before an earlier state. Its liveness is kept, and the databases that it lacks are not retried.
 * @throws CommandError in the same cases as `readDatabases`, or if a database does not have an OVN schema
 * @throws ProblemError if a selected switch or router is unknown
 */
export async function readDeployment(
  options: DeploymentOptions,
  environment: Environment,
  tables?: TableSelection,
  before?: DeploymentDumps,
): Promise<DeploymentState> {
  const selector = toDomainSelector(options);
  const wanted = selector === null ? tables : undefined;
  const loader = new IncrementalLoader(wanted);
  const readAll = async (settings: DeploymentOptions) =>
    buildDeploymentState(await readDatabases(settings, environment, wanted, before, loader), loader);
  if (options.from !== undefined && selector !== null)
    return markIgnoredZones(selectDomains(await readAll(options), selector));
  const live: DeploymentOptions = before === undefined ? options : { ...options, liveness: "none" };
  const isLarge = selector === null && (await survey(options, environment))?.hasLargeZone;
  const domains = isLarge ? { ...options.getExtraDomains?.(), isInterconnection: true } : selector;
  const deployment =
    domains === null
      ? await readAll(live)
      : await readLiveDomains(domains, live, environment, before, wanted);
  return markIgnoredZones(
    before === undefined
      ? deployment
      : new DeploymentState({ ...deployment.dumps, liveness: before.liveness }, deployment.rows),
  );
}

/** Returns the options that read all domains, including the selected ones and those of an earlier state. */
export function omitScope(options: DeploymentOptions, earlier?: DeploymentState): DeploymentOptions {
  const { switch: switches, router: named = [], ...unscoped } = options;
  const getExtraDomains = () => {
    const { routers = [], datapaths } = earlier ? selectAttached(earlier) : {};
    return { switches, routers: [...named, ...routers], datapaths };
  };
  return { ...unscoped, getExtraDomains };
}

/** @throws CommandError */
export function buildDeploymentState(dumps: DeploymentDumps, loader?: IncrementalLoader): DeploymentState {
  try {
    return new DeploymentState(dumps, loadDeploymentRows(dumps, loader));
  } catch (error) {
    throw new CommandError(`not a valid OVN database: ${error instanceof Error ? error.message : error}`);
  }
}
