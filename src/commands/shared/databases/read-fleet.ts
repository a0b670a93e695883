import type { Command } from "commander";
import { findSplitError } from "#core/deployment/liveness/cluster-guard";
import type { LivenessMode } from "#core/deployment/state/dump-fleet";
import { dumpFleet } from "#core/deployment/state/dump-fleet";
import type { FleetDumps } from "#core/deployment/state/fleet-state";
import { FleetState, filterFleetDumps, loadFleetRows } from "#core/deployment/state/fleet-state";
import { IncrementalLoader } from "#core/deployment/state/incremental-loader";
import type { TableSelection } from "#core/deployment/state/table-selection";
import type { Environment } from "#core/util/default-remotes";
import { setUpV8 } from "#platform/v8-tuning";
import { CommandError } from "../index.ts";
import { parseSeconds, toTimeoutMs } from "../seconds.ts";
import { readDumpFile } from "./dump-files.ts";
import type { EndpointOptions } from "./endpoints.ts";
import { addEndpointOptions, resolveFleetEndpoints } from "./endpoints.ts";

export interface FleetOptions extends EndpointOptions {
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
 * unreadable.
 *
 * @param tables the tables to read; default: all
 * @param before the result of an earlier call. Databases that were unreadable in that call are not retried.
 * @throws CommandError if an option, the config file or the snapshot is invalid
 * @throws ProblemError if the remotes of an IC database belong to different clusters
 */
export async function readDatabases(
  options: FleetOptions,
  environment: Environment,
  tables?: TableSelection,
  before?: FleetDumps,
): Promise<FleetDumps> {
  if (options.from !== undefined) return readStoredDumps(options.from, tables);
  setUpV8();
  const { maxMessageSize, liveness, complete } = options;
  const timeout = toTimeoutMs(options.timeout);
  const dumps = await dumpFleet(resolveFleetEndpoints(options, environment), {
    timeout,
    maxMessageSize,
    tables,
    complete,
    before,
    liveness,
  });
  for (const database of ["icSb", "icNb"] as const) {
    const split = findSplitError(database, dumps[database].probe?.servers ?? []);
    if (split !== null && options.diagnosesSplit !== true) throw split;
  }
  return dumps;
}

async function readStoredDumps(name: string, tables?: TableSelection, loader?: IncrementalLoader) {
  setUpV8();
  const stored = await readDumpFile(name, loader);
  return tables === undefined ? stored : filterFleetDumps(stored, tables);
}

/**
 * Like `readDatabases`, but returns an indexed `FleetState` and releases the raw rows.
 *
 * @throws CommandError in the same cases as `readDatabases`, or if a database does not have an OVN schema
 */
export async function readFleet(
  options: FleetOptions,
  environment: Environment,
  tables?: TableSelection,
): Promise<FleetState> {
  if (options.from === undefined) return buildFleetState(await readDatabases(options, environment, tables));
  const loader = new IncrementalLoader(tables);
  return buildFleetState(await readStoredDumps(options.from, tables, loader), loader);
}

/** @throws CommandError */
export function buildFleetState(dumps: FleetDumps, loader?: IncrementalLoader): FleetState {
  try {
    return new FleetState(dumps, loadFleetRows(dumps, loader));
  } catch (error) {
    throw new CommandError(`not a valid OVN database: ${error instanceof Error ? error.message : error}`);
  }
}
