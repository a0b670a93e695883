import type { Command } from "commander";
import { findSplitError } from "#core/deployment/liveness/cluster-guard";
import { hasManyDomains, readDomains } from "#core/deployment/scope/read-domains";
import { selectDomains } from "#core/deployment/scope/select-domains";
import type { LivenessMode } from "#core/deployment/state/dump-fleet";
import { dumpFleet } from "#core/deployment/state/dump-fleet";
import type { DomainSelector } from "#core/deployment/state/fleet-scope";
import type { FleetDumps } from "#core/deployment/state/fleet-state";
import { FleetState, filterFleetDumps, loadFleetRows } from "#core/deployment/state/fleet-state";
import { IncrementalLoader } from "#core/deployment/state/incremental-loader";
import type { TableSelection } from "#core/deployment/state/table-selection";
import type { Environment } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";
import { setUpV8 } from "#platform/v8-tuning";
import { CommandError } from "../index.ts";
import { showReadProgress } from "../progress.ts";
import { parseSeconds, toTimeoutMs } from "../seconds.ts";
import { readDumpFile } from "./dump-files.ts";
import type { EndpointOptions } from "./endpoints.ts";
import { addEndpointOptions, resolveFleetEndpoints } from "./endpoints.ts";
import type { ScopeOptions } from "./scope-options.ts";
import { toDomainSelector } from "./scope-options.ts";

export interface FleetOptions extends EndpointOptions, ScopeOptions {
  readonly from?: string;
  readonly timeout: number;
  /** Reads every table and column of the live IC databases. Set by commands, not by an option. */
  readonly complete?: boolean;
  /** Set by the command, not by an option. The default is that of `dumpFleet`. */
  readonly liveness?: LivenessMode;
  /** Set by a command that reports a split IC database as a finding. The database is then unreadable. */
  readonly diagnosesSplit?: boolean;
}

/**
 * Adds the options that select the data source. If `live` is true, the command reads only live databases and
 * has no `--from` option.
 */
export function addFleetOptions(command: Command, live = false): Command {
  if (!live)
    command.option(
      "--from <FILE>",
      "Read a snapshot, a recording or FILE@TIME instead of the live databases",
    );
  command.option("--timeout <SECONDS>", "Connection timeout; 0 disables it", parseSeconds, 30);
  return addEndpointOptions(command);
}

/**
 * Reads all databases, either from the servers or from a file. The result indicates which databases were
 * unreadable. `--switch` and `--router` are not evaluated.
 *
 * @param tables the tables to read; default: all
 * @param before the result of an earlier call. Databases that were unreadable in that call are not retried.
 * @param loader takes rows from the result as they are read; see `buildFleetState`
 * @throws CommandError if an option, the config file or the snapshot is invalid
 * @throws ProblemError if the remotes of an IC database belong to different clusters
 */
export async function readDatabases(
  options: FleetOptions,
  environment: Environment,
  tables?: TableSelection,
  before?: FleetDumps,
  loader?: IncrementalLoader,
): Promise<FleetDumps> {
  if (options.from !== undefined) return readStoredDumps(options.from, tables, loader);
  setUpV8();
  const { maxMessageSize, liveness, complete } = options;
  const timeout = toTimeoutMs(options.timeout);
  const read = dumpFleet(resolveFleetEndpoints(options, environment), {
    timeout,
    maxMessageSize,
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

function rejectSplit(dumps: FleetDumps, { diagnosesSplit }: FleetOptions): void {
  for (const database of ["icSb", "icNb"] as const) {
    const split = findSplitError(database, dumps[database].probe?.servers ?? []);
    if (split !== null && diagnosesSplit !== true) throw split;
  }
}

async function readLiveDomains(
  selector: DomainSelector,
  options: FleetOptions,
  environment: Environment,
  before?: FleetDumps,
): Promise<FleetState> {
  setUpV8();
  const { maxMessageSize, liveness } = options;
  const settings = { timeout: toTimeoutMs(options.timeout), maxMessageSize, liveness, before };
  const fleet = await showReadProgress(
    readDomains(resolveFleetEndpoints(options, environment), selector, settings),
  );
  rejectSplit(fleet.dumps, options);
  return fleet;
}

/**
 * Reads only the routing domains that a question names, if that is faster and cannot change the answer.
 *
 * @returns null if the caller should use `readFleet` instead, which also reports unknown names
 */
export async function readNamedDomains(
  selector: DomainSelector,
  options: FleetOptions,
  environment: Environment,
): Promise<FleetState | null> {
  if (options.from !== undefined || toDomainSelector(options) !== null) return null;
  if (!(await hasManyDomains(resolveFleetEndpoints(options, environment).icNb))) return null;
  try {
    return await readLiveDomains(selector, options, environment);
  } catch (error) {
    if (error instanceof ProblemError) return null;
    throw error;
  }
}

async function readStoredDumps(name: string, tables?: TableSelection, loader?: IncrementalLoader) {
  setUpV8();
  const stored = await showReadProgress(readDumpFile(name, loader));
  return tables === undefined ? stored : filterFleetDumps(stored, tables);
}

/**
 * Like `readDatabases`, but returns an indexed `FleetState` and releases the raw rows. With `--switch` or
 * `--router`, the state contains only the selected routing domains, with all their tables.
 *
 * @param before an earlier state. Its liveness is kept, and the databases that it lacks are not retried.
 * @throws CommandError in the same cases as `readDatabases`, or if a database does not have an OVN schema
 * @throws ProblemError if a selected switch or router is unknown
 */
export async function readFleet(
  options: FleetOptions,
  environment: Environment,
  tables?: TableSelection,
  before?: FleetDumps,
): Promise<FleetState> {
  const selector = toDomainSelector(options);
  const wanted = selector === null ? tables : undefined;
  const loader = new IncrementalLoader(wanted);
  if (options.from !== undefined) {
    const fleet = buildFleetState(await readStoredDumps(options.from, wanted, loader), loader);
    return selector === null ? fleet : selectDomains(fleet, selector);
  }
  const live: FleetOptions = before === undefined ? options : { ...options, liveness: "none" };
  const fleet =
    selector === null
      ? buildFleetState(await readDatabases(live, environment, tables, before, loader), loader)
      : await readLiveDomains(selector, live, environment, before);
  return before === undefined
    ? fleet
    : new FleetState({ ...fleet.dumps, liveness: before.liveness }, fleet.rows);
}

/** @throws CommandError */
export function buildFleetState(dumps: FleetDumps, loader?: IncrementalLoader): FleetState {
  try {
    return new FleetState(dumps, loadFleetRows(dumps, loader));
  } catch (error) {
    throw new CommandError(`not a valid OVN database: ${error instanceof Error ? error.message : error}`);
  }
}
