/** Lists the elements of a topology that the search finds by name. */

import type { TenantNetwork } from "#analysis/topology/model";
import { describePortRouter, getRouterReference } from "#analysis/topology/model";
import { selectDistinct } from "#core/util/group-by";
import type { NetworkIndex } from "./networks.ts";
import { getNetworkLocation, NETWORK_KIND_LABELS } from "./networks.ts";
import type { TopologyIndex } from "./topology-index.ts";
import { getPortLocation, getTransitLocation } from "./topology-index.ts";
import type { ViewLocation } from "./view-location.ts";

/** An element that the search can find. */
export interface SearchEntry {
  readonly kind: string;
  readonly name: string;
  /** The place of the element in the topology. */
  readonly detail?: string;
  readonly target: ViewLocation;
  /** The network whose tenant, place and paths the result shows. */
  readonly network?: TenantNetwork;
  /** The zone with which a query can qualify the name. */
  readonly zone?: string;
  /** Further names that find the element. */
  readonly aliases?: readonly string[];
  /** The element's own addresses, without a prefix length. */
  readonly addresses?: readonly string[];
}

/** Lists all entries, in the order in which equally good matches are shown. */
export function listSearchEntries(index: TopologyIndex, networks: NetworkIndex): SearchEntry[] {
  const routerPorts = selectDistinct([...generateRouterPorts(index)], ({ zone, name }) =>
    JSON.stringify([zone, name]),
  );
  return [
    ...generateZones(index),
    ...generateTenants(index),
    ...generatePrefixes(index, networks),
    ...generateTransitPorts(index),
    ...routerPorts,
  ];
}

/** @param host a target of `trace` in the network, without its zone */
export function createNetworkEntry(network: TenantNetwork, host?: string): SearchEntry {
  const { kind, prefix, zone } = network;
  return {
    kind: NETWORK_KIND_LABELS[kind],
    name: prefix,
    zone,
    network,
    target: getNetworkLocation(network, host),
  };
}

function* generateZones(index: TopologyIndex): Generator<SearchEntry> {
  for (const { name: zone, gateways } of index.topology.zones) {
    const target = { view: "zone", zone } as const;
    yield { kind: "zone", name: zone, target };
    for (const { name, hostname, tunnels } of gateways) {
      const addresses = tunnels.flatMap((tunnel) => tunnel.split(" ")[1] ?? []);
      yield { kind: "gateway", name, detail: zone, zone, target, aliases: [hostname], addresses };
    }
    const attached = index.getPorts(zone).filter(({ port }) => port.router !== null);
    for (const first of selectDistinct(attached, ({ port }) => getRouterReference(port) ?? ""))
      yield {
        kind: "router",
        name: describePortRouter(first.port),
        detail: zone,
        zone,
        target: getPortLocation(first),
        aliases: [first.port.router ?? "", first.port.routerId ?? "", first.port.neutronName ?? ""],
      };
  }
}

function* generateTenants({ topology }: TopologyIndex): Generator<SearchEntry> {
  for (const transit of topology.transits) {
    const kind = transit.kind === "switch" ? "switch" : "transit router";
    yield { kind, name: transit.name, target: getTransitLocation(transit) };
  }
  for (const tenant of topology.tenants.filter(({ ports }) => ports !== undefined))
    yield { kind: "tenant", name: tenant.name, target: getTransitLocation(tenant) };
}

function* generatePrefixes(index: TopologyIndex, networks: NetworkIndex): Generator<SearchEntry> {
  const attached = new Set(Array.from(index.ports.values(), ({ port }) => `${port.zone}/${port.router}`));
  for (const network of index.topology.networks) {
    // The name of a router without a transit port finds the router's networks.
    const { zone, router } = network;
    const aliases = router === null || attached.has(`${zone}/${router}`) ? [] : [router];
    yield { ...createNetworkEntry(network), aliases };
  }
  for (const prefix of index.networks) {
    if (networks.getNetworks(prefix).length > 0) continue;
    const zones = new Set(index.getRoutesToNetwork(prefix).map(({ zone }) => zone));
    yield { kind: "route", name: prefix, detail: [...zones].join(", "), target: { view: "route", prefix } };
  }
}

function* generateTransitPorts(index: TopologyIndex): Generator<SearchEntry> {
  for (const attached of index.ports.values()) {
    const { name, zone, addresses } = attached.port;
    yield {
      kind: "port",
      name,
      detail: `${zone}, on ${attached.transit.name}`,
      zone,
      target: getPortLocation(attached),
      addresses: addresses.map((address) => address.replace(/\/.*/, "")),
    };
  }
}

/** Yields the ports that lead to a transit switch or to a network, and then those that a finding names. */
function* generateRouterPorts(index: TopologyIndex): Generator<SearchEntry> {
  const kind = "router port";
  for (const attached of index.ports.values()) {
    const { routerPort: name, zone, router } = attached.port;
    const detail = `${zone}/${router}, to ${attached.transit.name}`;
    if (name !== null) yield { kind, name, detail, zone, target: getPortLocation(attached) };
  }
  for (const network of index.topology.networks)
    if (network.routerPort !== undefined && network.kind !== "routed")
      yield { ...createNetworkEntry(network), kind, name: network.routerPort };
  for (const { code, zone, rows } of index.topology.findings)
    for (const { table, name } of rows)
      if (table === "Logical_Router_Port" && zone)
        yield { kind, name, detail: `${zone}, in finding ${code}`, zone, target: { view: "findings", code } };
}
