/** Reads only the selected routing domains from live databases. */
import type { DatabaseName } from "#core/model/index";
import type { DatabaseDump, DumpResult } from "../state/database-dump.ts";
import { dumpDatabase, isDatabaseDump } from "../state/database-dump.ts";
import type { DumpFleetOptions } from "../state/dump-fleet.ts";
import { dumpFleet } from "../state/dump-fleet.ts";
import type { DatabaseEndpoint, FleetEndpoints } from "../state/endpoints.ts";
import type { DomainSelector } from "../state/fleet-scope.ts";
import type { FleetDumps } from "../state/fleet-state.ts";
import { FleetState } from "../state/fleet-state.ts";
import { createRequestedRows } from "./scoped-database.ts";
import { buildScopedState, collectRows } from "./select-domains.ts";

/** With fewer transit switches and routers, reading everything at once is faster than searching for one domain. */
const MIN_TRANSITS_TO_SCOPE = 16;
/** The time limit for counting them. A slow IC-NB is reported by the read that follows. */
const COUNT_TIMEOUT_MS = 1000;

/** Checks whether a deployment is large enough that a command about one routing domain should read only that domain. */
export async function hasManyDomains({ remotes, tls }: DatabaseEndpoint): Promise<boolean> {
  const selection = { Transit_Switch: [], Transit_Router: [] };
  const dump = await dumpDatabase("icNb", remotes, { tls, selection, timeout: COUNT_TIMEOUT_MS });
  return isDatabaseDump(dump) && Object.values(dump.tables).flat().length >= MIN_TRANSITS_TO_SCOPE;
}

/**
 * Reads the selected routing domains. The result equals that of `selectDomains` on the whole deployment.
 *
 * Each round reads the databases from which more rows are needed, until no link leads to an unread row. A database
 * that was read in parts is then read once more, so that its rows come from a single transaction.
 *
 * @throws ProblemError in the same cases as `selectDomains`
 * @example const fleet = await readDomains(endpoints, { switches: ["ts-blue"] }, { timeout: 30_000 });
 */
export async function readDomains(
  endpoints: FleetEndpoints,
  selector: DomainSelector,
  options: Pick<DumpFleetOptions, "timeout" | "maxMessageSize" | "liveness" | "before">,
): Promise<FleetState> {
  const requested = createRequestedRows();
  const lookups = (database: DatabaseName, zone: number | null) => requested(database, zone).lookups;
  let dumps = await dumpFleet(endpoints, { ...options, lookups });
  /** The dumps whose rows come from several transactions. */
  const merged = new Set<DumpResult>();
  for (;;) {
    const fleet = new FleetState(dumps);
    const { rows, missing, error } = collectRows(fleet, selector, requested);
    if (missing.length === 0 && merged.size === 0) {
      if (error !== null) throw error;
      return buildScopedState(fleet, selector, rows);
    }
    const reread = async (dump: DumpResult, zone: number | null): Promise<DumpResult> => {
      const { database } = dump;
      const endpoint =
        database === "icNb" || database === "icSb"
          ? endpoints[database]
          : endpoints.zones[zone ?? -1]?.[database];
      const own = missing.find((one) => one.source.name === database && one.zone === zone)?.source.missing;
      const added = requested(database, zone).add(own ?? []);
      const isNeeded = missing.length === 0 ? merged.has(dump) : own !== undefined;
      if (!isNeeded || !isDatabaseDump(dump) || !endpoint) return dump;
      merged.delete(dump);
      const { timeout, maxMessageSize } = options;
      const settings = {
        tls: endpoint.tls,
        timeout,
        lookups: lookups(database, zone),
        ...(maxMessageSize && { maxMessageSize }),
      };
      // The server scans a table for each lookup, and NB takes about ten rounds.
      const partial = database === "nb" && own !== undefined ? added : null;
      // The server of the last round is known to work, so the other servers need not be probed again.
      const again = await dumpDatabase(database, dump.remote, {
        ...settings,
        lookups: partial ?? settings.lookups,
        selection: Object.fromEntries(
          Object.keys(partial ?? dump.tables).map((name) => [name, true] as const),
        ),
      });
      if (!isDatabaseDump(again))
        return endpoint.remotes === dump.remote ? again : dumpDatabase(database, endpoint.remotes, settings);
      if (partial === null) return { ...dump, timestamp: again.timestamp, tables: again.tables };
      const extended = appendRows(dump, again);
      merged.add(extended);
      return extended;
    };
    dumps = await mapDumps(dumps, reread);
  }
}

function appendRows(dump: DatabaseDump, { tables: more }: DatabaseDump): DatabaseDump {
  const tables = Object.entries(dump.tables).map(([name, rows]) => [name, rows.concat(more[name] ?? [])]);
  return { ...dump, tables: Object.fromEntries(tables) };
}

async function mapDumps(
  dumps: FleetDumps,
  map: (dump: DumpResult, zone: number | null) => Promise<DumpResult>,
): Promise<FleetDumps> {
  const [icNb, icSb, ...zones] = await Promise.all([
    map(dumps.icNb, null),
    map(dumps.icSb, null),
    ...dumps.zones.map(async (zone, i) => {
      const [nb, sb] = await Promise.all([map(zone.nb, i), map(zone.sb, i)]);
      return { ...zone, nb, sb };
    }),
  ]);
  return { ...dumps, icNb, icSb, zones };
}
