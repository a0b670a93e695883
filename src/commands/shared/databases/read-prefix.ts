import {
  collectStoredPrefixes,
  hasRouteLimit,
  isWithinConfiguredAggregate,
  PREFIX_TABLES,
  ROUTE_TABLES,
  selectTablesForNetwork,
} from "#core/analysis/explain/index";
import { getAllDomainRows } from "#core/deployment/domain-rows";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { filterFleetDumps } from "#core/deployment/state/fleet-state";
import type { TableSelection } from "#core/deployment/state/table-selection";
import type { FleetOptions } from "./read-fleet.ts";
import { buildFleetState, readDatabases, readFleet } from "./read-fleet.ts";
import { toDomainSelector } from "./scope-options.ts";

export interface PrefixFleetState {
  /**
   * The state of all zones. The state includes the routes related to the requested prefix, but may omit other
   * routes.
   */
  readonly fleet: FleetState;
  /**
   * The prefixes of all routes, exactly as stored in the databases. Needed when `fleet` contains only some of
   * the routes.
   */
  readonly knownPrefixes?: ReadonlySet<string>;
}

/**
 * Reads the databases, but skips the routes that are unrelated to the given prefix. If a route limit is
 * configured, all routes are read, because they all count towards the limit. All routes are also read if the
 * prefix is within an aggregate, because the aggregate depends on its contributors.
 *
 * @param text a prefix or an IP address
 * @param namesRouter whether the query is about one router
 * @throws CommandError in the same cases as `readDatabases`
 */
export async function readFleetForPrefix(
  text: string,
  options: FleetOptions,
  namesRouter: boolean,
): Promise<PrefixFleetState> {
  if (toDomainSelector(options) !== null) return { fleet: await readFleet(options, process.env) };
  const isStored = options.from !== undefined;
  const first = await readDatabases(options, process.env, isStored ? undefined : PREFIX_TABLES);
  const stored = collectStoredPrefixes(first);
  // Only the first read runs the liveness analysis.
  const reread = async (tables: TableSelection) => ({
    ...(await readDatabases({ ...options, liveness: "none" }, process.env, tables, first)),
    liveness: first.liveness,
  });
  const read = async (tables: TableSelection) =>
    buildFleetState(isStored ? filterFleetDumps(first, tables) : await reread(tables));
  const fleet = await read(selectTablesForNetwork(stored, text, namesRouter));
  return {
    fleet:
      hasRouteLimit(fleet) || isWithinConfiguredAggregate(getAllDomainRows(fleet), text)
        ? await read(ROUTE_TABLES)
        : fleet,
    knownPrefixes: stored.destinations,
  };
}
