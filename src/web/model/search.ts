/** Searches the topology by name, address or prefix. */

import type { Topology, VmPort } from "#analysis/topology/model";
import { EXACT_RANK, rankNames } from "#analysis/topology/name-match";
import { formatAddress, formatSupernet, isHostPrefix, parsePrefix } from "#core/net/prefix";
import type { PrefixHealth } from "./networks.ts";
import { NetworkIndex, rankHealth } from "./networks.ts";
import type { SearchEntry } from "./search-entries.ts";
import { createNetworkEntry, listSearchEntries } from "./search-entries.ts";
import type { AddressQuery } from "./search-query.ts";
import { parseAddressQuery } from "./search-query.ts";
import type { TopologyIndex } from "./topology-index.ts";

/** A match of a query. */
export interface SearchResult extends SearchEntry {
  /** Set if the result has a network. */
  readonly health?: PrefixHealth;
}

interface SearchIndex {
  readonly entries: readonly SearchEntry[];
  readonly networks: NetworkIndex;
}

/** The search in one topology. */
export class TopologySearch {
  readonly #topologyIndex: TopologyIndex;
  #index: SearchIndex | null = null;

  constructor(index: TopologyIndex) {
    this.#topologyIndex = index;
  }

  /** The topology that is searched. */
  get topology(): Topology {
    return this.#topologyIndex.topology;
  }

  /** Builds the search index if necessary. Call this method early, so that the first query is fast. */
  ensureIndex(): SearchIndex {
    if (this.#index !== null) return this.#index;
    const networks = new NetworkIndex(this.#topologyIndex.topology);
    this.#index = { networks, entries: listSearchEntries(this.#topologyIndex, networks) };
    return this.#index;
  }

  /** Returns the address or prefix of a query, or null if the query is a name. */
  parseAddress(text: string): AddressQuery | null {
    return parseAddressQuery(text.trim().toLowerCase(), this.#topologyIndex.zones.keys());
  }

  /**
   * Returns all matches: exact ones first, and failures first among equals. An address matches the most specific
   * network of each tenant, and never a default route or an aggregate. A prefix also matches the networks within it.
   *
   * @param vms the VM ports that the monitor has found for the query
   */
  find(text: string, vms: readonly VmPort[] = []): SearchResult[] {
    const query = text.trim().toLowerCase();
    if (query === "") return [];
    const address = this.parseAddress(query);
    if (address !== null) return this.#findAddress(address);
    const entries = [...this.ensureIndex().entries, ...vms.flatMap((vm) => this.#createVmEntries(vm))];
    return this.#sort(
      entries.flatMap((entry) => {
        const { name, aliases = [], addresses = [], zone } = entry;
        const rank = rankNames(query, [name, ...aliases, ...addresses], zone);
        return rank === null ? [] : { entry, rank };
      }),
    );
  }

  #findAddress({ prefix, zone }: AddressQuery): SearchResult[] {
    const { entries, networks } = this.ensureIndex();
    const host = isHostPrefix(prefix) ? formatAddress(prefix) : undefined;
    const text = host ?? formatSupernet(prefix, prefix.length);
    const exact = entries.filter(
      ({ name, addresses, network }) => network === undefined && (name === text || addresses?.includes(text)),
    );
    const covering = networks
      .findLongestMatches(prefix, zone)
      .map((network) => createNetworkEntry(network, host));
    const contained = host === undefined ? networks.listContained(prefix) : [];
    return this.#sort([
      ...exact.map((entry) => ({ entry, rank: EXACT_RANK })),
      ...covering.map((entry) => ({ entry, rank: EXACT_RANK + 1 })),
      ...contained.map((network) => ({ entry: createNetworkEntry(network), rank: EXACT_RANK + 2 })),
    ]).filter((result) => zone === undefined || result.zone === zone);
  }

  /** Returns an entry for each network of a VM, or one without a verdict if it has no known network. */
  #createVmEntries({
    name,
    neutronName,
    zone,
    switch: vmSwitch,
    addresses,
    routerPorts,
  }: VmPort): SearchEntry[] {
    const { networks } = this.ensureIndex();
    const vm = {
      kind: "VM port",
      name: neutronName ? `${name} (${neutronName})` : name,
      aliases: [name, neutronName ?? ""],
      zone,
    };
    const entries = addresses.flatMap((address) => {
      const prefix = parsePrefix(address);
      return (prefix === null ? [] : networks.listCovering(prefix))
        .filter((network) => network.zone === zone && network.kind !== "routed")
        .filter((network) => network.switch === vmSwitch || routerPorts.includes(network.routerPort ?? ""))
        .map((network) => ({ ...createNetworkEntry(network, `${address}%${name}`), ...vm, detail: address }));
    });
    const detail = `${zone}, not in an interconnected network`;
    return entries.length > 0 ? entries : [{ ...vm, detail, target: { view: "zone", zone } }];
  }

  #sort(matches: readonly { readonly entry: SearchEntry; readonly rank: number }[]): SearchResult[] {
    const { networks } = this.ensureIndex();
    return matches
      .map(({ entry, rank }) => {
        const { network } = entry;
        const health = network && networks.getHealth(network.tenants, networks.selectPaths(network));
        // Zones, routers and switches have no paths, and precede the networks and VMs that match equally well.
        return {
          result: { ...entry, ...(health && { health }) },
          rank,
          order: health ? rankHealth(health) : -1,
        };
      })
      .sort((a, b) => a.rank - b.rank || a.order - b.order)
      .map(({ result }) => result);
  }
}
