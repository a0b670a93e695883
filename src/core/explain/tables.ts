/**
 * The tables that are read by the route commands. A query for one network takes two passes. The first pass
 * collects the prefixes exactly as they are stored in the databases, and the second pass reads only the
 * matching rows.
 */
import { networkKey } from "../model/index.ts";
import { parseAddress, parsePrefix, prefixContains } from "../net/prefix.ts";
import { ROUTE_QUOTA } from "../reconcilers/index.ts";
import { listColumnStrings } from "../state/database-dump.ts";
import type { FleetDumps, FleetState } from "../state/fleet-state.ts";
import { iterateDumps } from "../state/fleet-state.ts";
import type { RowSelection, TableSelection } from "../state/table-selection.ts";
import { findSubnets } from "./route-overrides.ts";

/** The tables needed to identify a zone and evaluate its routes. */
export const ROUTE_TABLES: TableSelection = {
  icNb: { Transit_Switch: ["name"] },
  icSb: { Availability_Zone: true, Gateway: true, Encap: true, Port_Binding: true, Route: true },
  nb: {
    NB_Global: true,
    Logical_Router: true,
    Logical_Router_Port: true,
    Logical_Router_Static_Route: true,
    Logical_Router_Policy: true,
    BFD: ["status"],
    Load_Balancer: true,
    Load_Balancer_Group: true,
    Logical_Switch: true,
    Logical_Switch_Port: ["name", "type", "options"],
  },
  sb: {
    Chassis: true,
    Encap: true,
    Datapath_Binding: true,
    Port_Binding: ["logical_port"],
    Learned_Route: true,
  },
};

/** The tables whose size is proportional to the number of routes in all zones. */
const LARGE_TABLES = { icSb: "Route", nb: "Logical_Router_Static_Route" } as const;

const DISTINCT_PREFIXES: RowSelection = { columns: ["ip_prefix"], distinct: true };

/** The tables to read in the first pass. Their contents are the input to `collectStoredPrefixes`. */
export const PREFIX_TABLES: TableSelection = {
  icNb: {},
  icSb: { [LARGE_TABLES.icSb]: DISTINCT_PREFIXES },
  nb: { [LARGE_TABLES.nb]: DISTINCT_PREFIXES },
  sb: {},
};

/** Collects the prefixes of all routes as stored, including any host bits. */
export function collectStoredPrefixes(dumps: FleetDumps): ReadonlySet<string> {
  const texts = new Set<string>();
  for (const [, dump] of iterateDumps(dumps))
    for (const table of Object.values(LARGE_TABLES))
      for (const text of listColumnStrings(dump, table, "ip_prefix")) texts.add(text);
  return texts;
}

/**
 * The maximum number of `select` operations for individual prefixes. If more operations would be needed, it
 * is faster to read the whole table.
 */
const MAX_PREFIX_SELECTS = 50;

/**
 * Selects the rows needed to explain one network or address.
 *
 * @param written the result of `collectStoredPrefixes`
 */
export function selectTablesForNetwork(written: ReadonlySet<string>, asked: string): TableSelection {
  const address = parseAddress(asked);
  const network = networkKey(asked);
  const isMeant = (text: string): boolean => {
    if (address === null) return networkKey(text) === network;
    const prefix = parsePrefix(text);
    return prefix !== null && prefixContains(prefix, address);
  };
  const parts = address === null ? findSubnets(written, network) : new Set<string>();
  const texts = [...written].filter((text) => isMeant(text) || parts.has(networkKey(text)));
  if (texts.length > MAX_PREFIX_SELECTS) return ROUTE_TABLES;
  const selection: RowSelection = { columns: true, where: { column: "ip_prefix", values: texts } };
  return {
    ...ROUTE_TABLES,
    icSb: { ...ROUTE_TABLES.icSb, [LARGE_TABLES.icSb]: selection },
    nb: { ...ROUTE_TABLES.nb, [LARGE_TABLES.nb]: selection },
  };
}

/**
 * Whether any zone has a limit on the number of learned routes. All routes must be read to evaluate such a
 * limit.
 */
export function hasRouteLimit({ zones }: FleetState): boolean {
  return [...zones.values()].some(({ view }) => view !== null && ROUTE_QUOTA.isSet(view));
}
