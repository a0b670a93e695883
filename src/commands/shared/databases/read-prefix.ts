import {
  collectStoredPrefixes,
  hasRouteLimit,
  PREFIX_TABLES,
  ROUTE_TABLES,
  selectTablesForNetwork,
} from "#core/explain/index";
import type { FleetState } from "#core/state/fleet-state";
import { filterFleetDumps } from "#core/state/fleet-state";
import type { TableSelection } from "#core/state/table-selection";
import type { FleetOptions } from "./read-fleet.ts";
import { buildFleetState, readDatabases } from "./read-fleet.ts";

export interface PrefixFleetState {
  /** The fleet, with at least the routes that concern the prefix. */
  readonly fleet: FleetState;
  /** All prefixes as they are stored, for when `fleet` has only some of the routes. */
  readonly knownPrefixes?: ReadonlySet<string>;
}

/**
 * Reads only the routes that concern one prefix, unless a route limit makes all routes relevant.
 *
 * @param text a prefix or an IP address
 * @throws CommandError like `readDatabases`
 */
export async function readFleetForPrefix(text: string, options: FleetOptions): Promise<PrefixFleetState> {
  const isStored = options.from !== undefined;
  const first = await readDatabases(options, process.env, isStored ? undefined : PREFIX_TABLES);
  const knownPrefixes = collectStoredPrefixes(first);
  const read = async (tables: TableSelection) =>
    buildFleetState(
      isStored ? filterFleetDumps(first, tables) : await readDatabases(options, process.env, tables, first),
    );
  const fleet = await read(selectTablesForNetwork(knownPrefixes, text));
  return { fleet: hasRouteLimit(fleet) ? await read(ROUTE_TABLES) : fleet, knownPrefixes };
}
