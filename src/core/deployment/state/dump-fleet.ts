import type { DatabaseName } from "#core/model/index";
import { isControllerRunning } from "./controller-lock.ts";
import type { DumpResult } from "./database-dump.ts";
import { dumpDatabase, isDatabaseDump } from "./database-dump.ts";
import type { DatabaseEndpoint, FleetEndpoints } from "./endpoints.ts";
import type { FleetDumps, ZoneDumps } from "./fleet-state.ts";
import type { TableSelection } from "./table-selection.ts";

/** The options of `dumpFleet`. */
export interface DumpFleetOptions {
  /** The time limit for each server response, in milliseconds. */
  readonly timeout: number;
  /** The size limit for a message from a server, in bytes. */
  readonly maxMessageSize?: number | undefined;
  /** The tables to read. Default: all. */
  readonly tables?: TableSelection | undefined;
  /** The result of an earlier call. Databases that were unreadable in that call are not retried. */
  readonly before?: FleetDumps | undefined;
}

/** Reads the IC databases and the databases of all zones concurrently. Unreadable ones are marked as such. */
export async function dumpFleet(
  endpoints: FleetEndpoints,
  { timeout, maxMessageSize, tables, before }: DumpFleetOptions,
): Promise<FleetDumps> {
  const read = async (
    database: DatabaseName,
    endpoint: DatabaseEndpoint | null,
    known: DumpResult | undefined,
  ): Promise<DumpResult> => {
    if (known !== undefined && !isDatabaseDump(known)) return known;
    if (endpoint === null) return { database, remote: null, reason: "no remote is configured" };
    return dumpDatabase(database, endpoint.remotes, {
      tls: endpoint.tls,
      timeout,
      ...(tables === undefined ? {} : { selection: tables[database] }),
      ...(maxMessageSize === undefined ? {} : { maxMessageSize }),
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
 * Records in each zone's SB dump whether a controller is active. A dump of selected tables does not include this.
 *
 * @param timeout the time limit for each server response, in milliseconds
 */
export async function probeControllers(
  endpoints: FleetEndpoints,
  dumps: FleetDumps,
  timeout: number,
): Promise<FleetDumps> {
  const zones = dumps.zones.map(async (zone, i) => {
    const sb = endpoints.zones[i]?.sb;
    if (sb == null || !isDatabaseDump(zone.sb)) return zone;
    const controllerRunning = await isControllerRunning({ ...sb, timeout });
    return controllerRunning === null ? zone : { ...zone, sb: { ...zone.sb, controllerRunning } };
  });
  return { ...dumps, zones: await Promise.all(zones) };
}
