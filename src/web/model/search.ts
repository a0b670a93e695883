/** Searches the topology by name, address or prefix. */

import { describePortRouter } from "#analysis/topology/model";
import type { Address, Prefix } from "#core/net/prefix";
import { formatPrefix, parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import { selectDistinct } from "#core/util/group-by";
import type { TopologyIndex } from "./topology-index.ts";
import { getPortLocation, getTransitLocation } from "./topology-index.ts";
import type { ViewLocation } from "./view-location.ts";

export interface SearchResult {
  readonly kind: string;
  readonly name: string;
  /**
   * Additional text for a search result. The text describes either where the resource is in the topology or
   * why the resource matches the query.
   */
  readonly detail: string;
  readonly target: ViewLocation;
}

interface SearchEntry extends SearchResult {
  /** The searchable text, in lower case. */
  readonly text: string;
}

interface SearchIndex {
  readonly entries: readonly SearchEntry[];
  readonly networks: readonly Prefix[];
}

const MAX_RESULTS = 12;

export class TopologySearch {
  readonly #topologyIndex: TopologyIndex;
  #index: SearchIndex | null = null;

  constructor(index: TopologyIndex) {
    this.#topologyIndex = index;
  }

  /** Builds the search index if necessary. Call this method early, so that the first query is fast. */
  ensureIndex(): SearchIndex {
    this.#index ??= {
      entries: [...generateEntries(this.#topologyIndex)],
      networks: [...this.#topologyIndex.networks].flatMap((network) => parsePrefix(network) ?? []),
    };
    return this.#index;
  }

  /** Returns the matches, best first. For an address, the best match is the longest matching prefix. */
  find(text: string): SearchResult[] {
    const query = text.trim().toLowerCase();
    if (query === "") return [];
    const covering = this.#findCoveringPrefixes(parsePrefix(query) ?? parseAddress(query));
    const named = this.ensureIndex().entries.flatMap((entry) => {
      const rank = rankMatch(entry, query);
      return rank === null ? [] : [{ entry, rank }];
    });
    const best = named.sort((a, b) => a.rank - b.rank).map(({ entry }) => entry);
    const shown = new Set(covering.map(({ name }) => name));
    return [...covering, ...best.filter(({ name }) => !shown.has(name))].slice(0, MAX_RESULTS);
  }

  #findCoveringPrefixes(query: Address | Prefix | null): SearchResult[] {
    if (query === null) return [];
    return this.ensureIndex()
      .networks.filter((network) => prefixContains(network, query))
      .sort((a, b) => b.length - a.length)
      .slice(0, MAX_RESULTS / 2)
      .map((network, i) => {
        const prefix = formatPrefix(network);
        const detail = i === 0 ? "longest prefix match" : "less specific match";
        return { kind: "route", name: prefix, detail, target: { view: "route", prefix } };
      });
  }
}

/**
 * Ranks a search entry against a query. Returns 0 for an exact match, 1 for a prefix match, 2 for a substring
 * match, or null for no match.
 */
function rankMatch({ text }: SearchEntry, query: string): number | null {
  const at = text.indexOf(query);
  if (at < 0) return null;
  if (at > 0) return 2;
  const isExact = text.length === query.length || text[query.length] === " ";
  return isExact ? 0 : 1;
}

function* generateEntries(index: TopologyIndex): Generator<SearchEntry> {
  const { zones, transits, tenants } = index.topology;
  for (const { name, gateways } of zones) {
    yield createEntry({ kind: "zone", name, detail: "", target: { view: "zone", zone: name } });
    for (const { name: chassis, hostname, tunnels } of gateways)
      yield createEntry(
        { kind: "gateway", name: chassis, detail: name, target: { view: "zone", zone: name } },
        [hostname, ...tunnels],
      );
    const routerPorts = index.getPorts(name).filter(({ port }) => port.router !== null);
    for (const attached of selectDistinct(routerPorts, ({ port }) => port.router ?? "")) {
      const target = getPortLocation(attached);
      yield createEntry({ kind: "router", name: describePortRouter(attached.port), detail: name, target });
    }
  }
  for (const transit of transits) {
    const kind = transit.kind === "switch" ? "switch" : "transit router";
    yield createEntry({ kind, name: transit.name, detail: "", target: getTransitLocation(transit) });
  }
  for (const tenant of tenants.filter(({ ports }) => ports !== undefined))
    yield createEntry({ kind: "tenant", name: tenant.name, detail: "", target: getTransitLocation(tenant) });
  for (const prefix of index.networks)
    yield createEntry({
      kind: "route",
      name: prefix,
      detail: formatOriginZones(index, prefix),
      target: { view: "route", prefix },
    });
  for (const attached of index.ports.values()) {
    const { name, zone, addresses } = attached.port;
    const detail = `${zone}, on ${attached.transit.name}`;
    yield createEntry({ kind: "port", name, detail, target: getPortLocation(attached) }, addresses);
  }
}

function formatOriginZones(index: TopologyIndex, network: string): string {
  return [...new Set(index.getRoutesToNetwork(network).map(({ zone }) => zone))].join(", ");
}

/** @param aliases further texts that find the entry, such as its addresses */
function createEntry(hit: SearchResult, aliases: readonly string[] = []): SearchEntry {
  return { ...hit, text: [hit.name, ...aliases].join(" ").toLowerCase() };
}
