/**
 * The tables that are read by the route commands. A query for one network takes two passes. The first pass
 * collects the prefixes exactly as they are stored in the databases, and the second pass reads only the
 * matching rows.
 */
import { isJsonObject } from "ovsdb-client-ts/internal";
import { networkKey } from "#core/model/index";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import { ADVERTISE_OPTION, LEARN_OPTION } from "#core/schema/keys/index";
import { ROUTE_QUOTA } from "#core/sync/reconcilers/index";
import type { DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";
import type { RowSelection, TableSelection } from "#deployment/state/table-selection";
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
    BFD: ["dst_ip", "status"],
    Load_Balancer: true,
    Load_Balancer_Group: true,
    Logical_Switch: true,
    Logical_Switch_Port: ["name", "type", "options", "peer", "addresses", "dynamic_addresses", "enabled"],
  },
  sb: {
    Chassis: true,
    Encap: true,
    Datapath_Binding: true,
    Port_Binding: ["logical_port"],
    Learned_Route: true,
    Address_Set: ["name", "addresses"],
  },
};

/** The tables whose size is proportional to the number of routes in all zones. */
const LARGE_TABLES = { icSb: "Route", nb: "Logical_Router_Static_Route" } as const;

const DISTINCT_PREFIXES: RowSelection = { columns: ["ip_prefix"], distinct: true };

/** The tables to read in the first pass. Their contents are the input to `collectStoredPrefixes`. */
export const PREFIX_TABLES: TableSelection = {
  icNb: {},
  icSb: { [LARGE_TABLES.icSb]: DISTINCT_PREFIXES },
  nb: { [LARGE_TABLES.nb]: { ...DISTINCT_PREFIXES, columns: ["ip_prefix", "policy"] } },
  sb: {},
};

/** The prefixes of all routes as stored, including any host bits. */
interface StoredPrefixes {
  readonly destinations: ReadonlySet<string>;
  /** The prefixes of src-ip routes. Such a route can apply to any destination. */
  readonly sources: ReadonlySet<string>;
}

/** Collects the prefixes of all routes. */
export function collectStoredPrefixes(dumps: DeploymentDumps): StoredPrefixes {
  const [destinations, sources] = [new Set<string>(), new Set<string>()];
  for (const [, { tables }] of iterateDumps(dumps))
    for (const row of Object.values(LARGE_TABLES).flatMap((table) => tables[table] ?? [])) {
      const { ip_prefix: text, policy } = isJsonObject(row) ? row : {};
      // OVSDB encodes an optional value either as an atom or as a set with one element.
      if (typeof text === "string") ([policy].flat(2).includes("src-ip") ? sources : destinations).add(text);
    }
  return { destinations, sources };
}

/**
 * The maximum number of `select` operations for individual prefixes. If more operations would be needed, it
 * is faster to read the whole table.
 */
const MAX_PREFIX_SELECTS = 50;

/**
 * Selects the rows needed to explain one network or address.
 *
 * @param namesRouter whether the query names a router. It then needs the rows of all subnets, because only a row
 * shows to which routing domain a prefix belongs.
 */
export function selectTablesForNetwork(
  { destinations, sources }: StoredPrefixes,
  asked: string,
  namesRouter = false,
): TableSelection {
  const address = parseAddress(asked);
  const network = networkKey(asked);
  const target = address ?? parsePrefix(network);
  const isMeant = (text: string): boolean => {
    const prefix = parsePrefix(text);
    return (
      networkKey(text) === network || (prefix !== null && target !== null && prefixContains(prefix, target))
    );
  };
  const parts = address === null ? findSubnets(destinations, network) : new Set<string>();
  const isPart = (text: string): boolean => {
    const [outer, inner] = namesRouter && address === null ? [parsePrefix(network), parsePrefix(text)] : [];
    return outer && inner ? prefixContains(outer, inner) : parts.has(networkKey(text));
  };
  const related = [...destinations].filter((text) => isMeant(text) || isPart(text));
  const texts = [...new Set([...related, ...sources])];
  if (texts.length > MAX_PREFIX_SELECTS) return ROUTE_TABLES;
  const selection: RowSelection = { columns: true, where: { column: "ip_prefix", values: texts } };
  return {
    ...ROUTE_TABLES,
    icSb: { ...ROUTE_TABLES.icSb, [LARGE_TABLES.icSb]: selection },
    nb: { ...ROUTE_TABLES.nb, [LARGE_TABLES.nb]: selection },
  };
}

/**
 * Checks whether an explanation needs the routes to other networks. A limit on the number of learned routes counts
 * them, and they show whether a zone that exchanges no routes uses static routes instead.
 */
export function needsAllRoutes({ loadedZones }: DeploymentState): boolean {
  return [...loadedZones.values()].some(
    ({ view }) => ROUTE_QUOTA.isSet(view) || !ADVERTISE_OPTION.get(view) || !LEARN_OPTION.get(view),
  );
}
