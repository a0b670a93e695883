/** Finds the networks that have an address, and the paths that lead to a network. */

import type { HealthState, TenantNetwork, Topology, TopologyDestination } from "#analysis/topology/model";
import type { Prefix } from "#core/net/prefix";
import { formatSupernet, parsePrefix, prefixContains } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { VerdictCounts } from "./paths.ts";
import { countVerdicts } from "./paths.ts";
import { selectTenantPaths } from "./tenants.ts";
import type { ViewLocation } from "./view-location.ts";

/** The verdicts of the paths to a network or a prefix, and the worst state of its tenants. */
export interface PrefixHealth {
  readonly paths: VerdictCounts;
  readonly tenantState: HealthState;
}

type NetworkOwner = Pick<TenantNetwork, "zone" | "router" | "switch">;

/** The term for each kind of network. */
export const NETWORK_KIND_LABELS: Readonly<Record<TenantNetwork["kind"], string>> = {
  connected: "network",
  external: "external network",
  routed: "routed network",
  service: "VIP or NAT",
  host: "address",
};

/** The states that are not healthy, worst first. */
export const PROBLEM_STATES: readonly HealthState[] = ["failed", "degraded", "unknown"];

/** The lookup tables for the networks of a topology. */
export class NetworkIndex {
  readonly #byPrefix: ReadonlyMap<string, readonly TenantNetwork[]>;
  readonly #destinations: ReadonlyMap<string, readonly TopologyDestination[]>;
  readonly #tenantStates: ReadonlyMap<string, HealthState>;

  constructor({ networks, destinations, tenants }: Topology) {
    this.#byPrefix = groupByKeys(networks, ({ prefix }) => [prefix]);
    this.#destinations = groupByKeys(destinations, (destination) =>
      destination.prefixes.map((prefix) => getEndKey(destination, prefix)),
    );
    this.#tenantStates = new Map(tenants.map(({ name, verdict }) => [name, verdict.state]));
  }

  /** Returns the networks of all tenants that have exactly this canonical prefix. */
  getNetworks(prefix: string): readonly TenantNetwork[] {
    return this.#byPrefix.get(prefix) ?? [];
  }

  /** Lists the networks of all tenants that contain a prefix, longest first. */
  listCovering(prefix: Prefix): TenantNetwork[] {
    return Array.from({ length: prefix.length + 1 }, (_, i) => prefix.length - i).flatMap((length) =>
      this.getNetworks(formatSupernet(prefix, length)),
    );
  }

  /** Lists the networks of all tenants that are more specific than a prefix, and within it. */
  listContained(outer: Prefix): TenantNetwork[] {
    return [...this.#byPrefix].flatMap(([text, networks]) => {
      const inner = parsePrefix(text);
      return inner !== null && inner.length > outer.length && prefixContains(outer, inner) ? networks : [];
    });
  }

  /**
   * Finds the most specific networks of each tenant that contain a prefix, sorted by tenant. An address on a
   * stretched switch does not hide its subnet, because it has only the layer 2 paths.
   *
   * @param zone restricts the search to one zone
   */
  findLongestMatches(prefix: Prefix, zone?: string): TenantNetwork[] {
    const covering = this.listCovering(prefix).filter(
      (network) => zone === undefined || network.zone === zone,
    );
    const byTenant = groupByKeys(covering, (network) => (network.kind === "host" ? [] : network.tenants));
    return covering
      .filter(
        (network) =>
          network.kind === "host" ||
          network.tenants.some((key) => byTenant.get(key)?.[0]?.prefix === network.prefix),
      )
      .sort(compareTenants);
  }

  /** Selects the paths that end at a network. */
  selectPaths(network: TenantNetwork): TopologyDestination[] {
    const destinations = this.#destinations.get(getEndKey(network, network.prefix)) ?? [];
    // The routers of two tenants can have the same name and the same prefix.
    return selectTenantPaths(destinations, network.tenants).map((destination) => ({
      ...destination,
      prefixes: [network.prefix],
    }));
  }

  /** Summarizes some paths of the named tenants. A tenant that the monitor has not evaluated is unknown. */
  getHealth(tenants: readonly string[], paths: readonly TopologyDestination[]): PrefixHealth {
    const states = tenants.map((name) => this.#tenantStates.get(name) ?? "unknown");
    return {
      paths: countVerdicts(paths),
      tenantState: PROBLEM_STATES.find((state) => states.includes(state)) ?? "healthy",
    };
  }
}

function getEndKey(end: NetworkOwner, prefix: string): string {
  return JSON.stringify([end.zone, end.router, end.switch, prefix]);
}

/** Orders networks or routes by the names of their tenants. */
export function compareTenants(a: Pick<TenantNetwork, "tenants">, b: Pick<TenantNetwork, "tenants">): number {
  return compareNatural(a.tenants.join(), b.tenants.join());
}

/** Returns a sort key that puts broken paths first, then the tenants that are not healthy, then blocked paths. */
export function rankHealth({ paths, tenantState }: PrefixHealth): number {
  return [
    paths.has("broken"),
    paths.has("partly-broken"),
    ...PROBLEM_STATES.map((state) => state === tenantState),
    paths.has("one-way-leak"),
    paths.has("unknown"),
    paths.has("blocked") || paths.has("one-way"),
    true,
  ].indexOf(true);
}

/** Returns the router of a network, the switch of an address on a stretched switch, or "" if the zone was not read. */
export function getOwnerName(network: NetworkOwner): string {
  return network.router ?? network.switch ?? "";
}

/** Formats the place of a network, such as `az1/lr1`. */
export function formatOwner(network: NetworkOwner): string {
  return [network.zone, getOwnerName(network)].filter((name) => name !== "").join("/");
}

/** @param host a target of `trace` in the network, without its zone */
export function getNetworkLocation(network: TenantNetwork, host?: string): ViewLocation {
  const { prefix, tenants, zone } = network;
  const owner = getOwnerName(network);
  return { view: "network", prefix, tenant: tenants[0] ?? "", zone, owner, ...(host && { host }) };
}
