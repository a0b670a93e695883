// Reading what has to do with one network: of 100,000 routes, a few.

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
  /** With all that is to be known of the network. */
  readonly fleet: FleetState;
  /** How all networks are written, if the world has not all routes. */
  readonly knownPrefixes?: ReadonlySet<string>;
}

/**
 * @param text a prefix or an address
 * @throws CommandError as `readDatabases`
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
