// Reading all that a command looks at: live, or from a file.

import type { Command } from "commander";
import type { DatabaseName } from "#core/model/index";
import type { DumpResult } from "#core/state/database-dump";
import { dumpDatabase, isDatabaseDump } from "#core/state/database-dump";
import type { FleetDumps, ZoneDumps } from "#core/state/fleet-state";
import { FleetState, filterFleetDumps } from "#core/state/fleet-state";
import type { TableSelection } from "#core/state/table-selection";
import type { Environment } from "#core/util/default-remotes";
import { setUpV8 } from "#platform/v8";
import { CommandError } from "../index.ts";
import { parseSeconds, toTimeoutMs } from "../seconds.ts";
import type { DatabaseEndpoint } from "./config-file.ts";
import { readDumpFile } from "./dump-files.ts";
import type { EndpointOptions } from "./endpoints.ts";
import { addEndpointOptions, resolveFleetEndpoints } from "./endpoints.ts";

export interface FleetOptions extends EndpointOptions {
  readonly from?: string;
  readonly timeout: number;
}

/** Adds what says where to read. */
export function addFleetOptions(command: Command, live = false): Command {
  if (!live)
    command.option(
      "--from <FILE>",
      "a snapshot or a recording, or FILE@TIME of one, instead of live databases",
    );
  command.option(
    "--timeout <SECONDS>",
    "give up a server that doesn't answer for so long; 0: never",
    parseSeconds,
    30,
  );
  return addEndpointOptions(command);
}

/**
 * Reads all that can be read.
 *
 * @param tables what is needed. Default: all.
 * @param before what was read before: who did not answer then is not waited for again
 * @throws CommandError for what somebody typed or wrote into a config, and for a file that is no snapshot
 */
export async function readDatabases(
  options: FleetOptions,
  environment: Environment,
  tables?: TableSelection,
  before?: FleetDumps,
): Promise<FleetDumps> {
  setUpV8();
  if (options.from !== undefined) {
    const stored = await readDumpFile(options.from);
    return tables === undefined ? stored : filterFleetDumps(stored, tables);
  }
  const endpoints = resolveFleetEndpoints(options, environment);
  const read = async (
    database: DatabaseName,
    endpoint: DatabaseEndpoint | null,
    known: DumpResult | undefined,
  ): Promise<DumpResult> => {
    if (known !== undefined && !isDatabaseDump(known)) return known;
    if (endpoint === null) return { database, remote: null, reason: "nobody said where it is" };
    return dumpDatabase(database, endpoint.remotes, {
      tls: endpoint.tls,
      timeout: toTimeoutMs(options.timeout),
      ...(tables === undefined ? {} : { selection: tables[database] }),
      ...(options.maxMessageSize === undefined ? {} : { maxMessageSize: options.maxMessageSize }),
    });
  };
  const zones = endpoints.zones.map(async ({ name, nb, sb }, i): Promise<ZoneDumps> => {
    const known = before?.zones[i];
    const [nbDump, sbDump] = await Promise.all([read("nb", nb, known?.nb), read("sb", sb, known?.sb)]);
    return { name, nb: nbDump, sb: sbDump };
  });
  const [icNb, icSb, ...rest] = await Promise.all([
    read("icNb", endpoints.icNb, before?.icNb),
    read("icSb", endpoints.icSb, before?.icSb),
    ...zones,
  ]);
  return { icNb, icSb, zones: rest };
}

/**
 * The same, ready for questions. Its rows are there once only: what the servers said is let go.
 *
 * @throws CommandError as `readDatabases`, and for what is no database of OVN
 */
export async function readFleet(
  options: FleetOptions,
  environment: Environment,
  tables?: TableSelection,
): Promise<FleetState> {
  return buildFleetState(await readDatabases(options, environment, tables));
}

/** @throws CommandError */
export function buildFleetState(dumps: FleetDumps): FleetState {
  try {
    return new FleetState(dumps);
  } catch (error) {
    throw new CommandError(
      `what was read is no OVN database: ${error instanceof Error ? error.message : error}`,
    );
  }
}
