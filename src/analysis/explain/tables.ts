/**
 * A query for one network takes two reads. The first collects the prefixes exactly as they are stored in the databases,
 * and the second omits the routes to unrelated prefixes.
 */
import { isJsonObject } from "ovsdb-client-ts/internal";
import { networkKey } from "#core/model/index";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import { ADVERTISE_OPTION, LEARN_OPTION } from "#core/schema/keys/index";
import { ROUTE_QUOTA } from "#core/sync/reconcilers/index";
import { findSharedTransit } from "#deployment/domains/shared-transits";
import type { DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";
import type { RowSelection, TableSelection } from "#deployment/state/table-selection";
import type { RouteExplanation } from "./explain.ts";
import { findSubnets } from "./route-overrides.ts";

const DISTINCT_PREFIXES: RowSelection = { columns: ["ip_prefix"], distinct: true };

/** The tables to read in the first pass. Their contents are the input to `collectStoredPrefixes`. */
export const PREFIX_TABLES: TableSelection = {
  icNb: {},
  icSb: { Route: DISTINCT_PREFIXES },
  nb: { Logical_Router_Static_Route: { ...DISTINCT_PREFIXES, columns: ["ip_prefix", "policy"] } },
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
  const destinations = new Set<string>();
  const sources = new Set<string>();
  for (const [, { tables }] of iterateDumps(dumps))
    for (const row of tables.Route ?? tables.Logical_Router_Static_Route ?? []) {
      const { ip_prefix: text, policy } = isJsonObject(row) ? row : {};
      // OVSDB encodes an optional value either as an atom or as a set with one element.
      if (typeof text === "string") ([policy].flat(2).includes("src-ip") ? sources : destinations).add(text);
    }
  return { destinations, sources };
}

/** A query with more related prefixes needs all routes, which the reader can fetch in short requests. */
const MAX_RELATED_PREFIXES = 250;

/**
 * Selects the stored prefixes whose routes are needed to explain one network or address. Undefined stands for all.
 *
 * @param namesRouter whether the query names a router. It then needs the rows of all subnets, because only a row
 * shows to which routing domain a prefix belongs.
 */
export function selectRelatedPrefixes(
  { destinations, sources }: StoredPrefixes,
  asked: string,
  namesRouter = false,
): string[] | undefined {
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
  return texts.length > MAX_RELATED_PREFIXES ? undefined : texts;
}

/**
 * Checks whether the explanation of one network also needs the routes to all other networks. That is so in
 * three cases:
 *
 * - A zone limits the number of learned routes, so all routes must be counted.
 * - A zone has disabled advertising or learning. Its routes then show whether it uses static routes instead.
 * - A transit is shared. All routes then determine which tenants are meant to reach each other.
 */
export function needsAllRoutes(deployment: DeploymentState): boolean {
  return (
    [...deployment.loadedZones.values()].some(
      ({ view }) => ROUTE_QUOTA.isSet(view) || !ADVERTISE_OPTION.get(view) || !LEARN_OPTION.get(view),
    ) ||
    [...deployment.ic.icNb.Transit_Switch].some(({ name }) => findSharedTransit(deployment, name) !== null)
  );
}

/** Checks whether an explanation has assessed the change of a filter, which can also admit any other route. */
export function assessesFilter({ paths }: RouteExplanation): boolean {
  return paths
    .flatMap((path) => [path, ...path.learnResults])
    .some(({ checks }) => checks.some(({ fix, fixWithheld }) => (fix?.admits ?? fixWithheld) !== undefined));
}
