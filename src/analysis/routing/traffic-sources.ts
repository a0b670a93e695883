/** Selects the source addresses for which a router's decision must be evaluated. */

import { findRedirectBinding } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import { isOnRouterLink } from "#core/model/routing/next-hops";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import type { Address, Prefix } from "#core/net/prefix";
import {
  clearHostBits,
  formatPrefix,
  formatSupernet,
  isLinkLocal,
  isSameAddress,
  parseAddress,
  parsePrefix,
  prefixContains,
} from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { listProbeAddresses } from "./transit-routes.ts";

/** A host behind a router. */
export interface TrafficSource {
  readonly inport: LogicalRouterPort;
  readonly address: Address;
}

/**
 * A group of networks. The networks come either from one comparison in a policy or from similar src-ip
 * routes.
 */
export type PrefixGroup = readonly Prefix[];

const ADDRESS_COMPARISON = /\bip[46]\.(src|dst)\s*([=!]=)\s*(\{[^}]*\}|[^\s)&|]+)/g;

/** Lists the source or destination address comparisons in a match expression. Address sets are expanded. */
export function listAddressComparisons(
  { sbIndexes }: ZoneView,
  match: string,
  field: "src" | "dst",
): { readonly isEquality: boolean; readonly prefixes: PrefixGroup }[] {
  return [...match.matchAll(ADDRESS_COMPARISON)]
    .filter(([, name]) => name === field)
    .map(([, , relation, operand = ""]) => ({
      isEquality: relation === "==",
      prefixes: operand
        .split(/[\s{},]+/)
        .flatMap((text) =>
          text.startsWith("$") ? (sbIndexes.addressSetByName.get(text.slice(1))?.addresses ?? []) : [text],
        )
        .flatMap((text) => parsePrefix(text) ?? []),
    }));
}

/** Returns a match expression without the addresses that it compares. */
export function omitAddressOperands(match: string): string {
  return match.replace(ADDRESS_COMPARISON, "ip.$1 $2");
}

/** Returns a function that lists the positions of the groups that contain an address. */
export function indexPrefixGroups(groups: readonly PrefixGroup[]): (address: Address) => number[] {
  const groupsByNetwork = new Map<string, number[]>();
  const lengths = { 4: new Set<number>(), 6: new Set<number>() };
  for (const [i, group] of groups.entries())
    for (const prefix of group) {
      const network = formatPrefix(clearHostBits(prefix));
      getOrCreate(groupsByNetwork, network, () => []).push(i);
      lengths[prefix.family].add(prefix.length);
    }
  return (address) =>
    [...lengths[address.family]].flatMap(
      (length) => groupsByNetwork.get(formatSupernet(address, length)) ?? [],
    );
}

/**
 * Lists representative hosts on each of the router's networks. Hosts that belong to the same `groups` are
 * represented by a single host. Transit ports, uplinks and links between routers are omitted. If a network has no
 * known hosts, example addresses are used instead.
 */
export function listTrafficSources(
  view: ZoneView,
  router: LogicalRouter,
  groups: readonly PrefixGroup[],
): TrafficSource[] {
  const findGroups = indexPrefixGroups(groups);
  const ports = listRouterPorts(view, router);
  return ports
    .filter((port) => port.enabled !== false && !isOnTransitSwitch(view, port) && !isUplink(view, port))
    .filter((port) => !isOnRouterLink(view, port))
    .flatMap((inport) => {
      const hosts = listHostAddresses(view, inport);
      const networks = inport.networks.flatMap((text) => parsePrefix(text) ?? []);
      return networks.flatMap((network) => {
        if (isLinkLocal(network)) return [];
        const known = hosts.filter((host) => prefixContains(network, host));
        const addresses = known.length > 0 ? known : listExampleAddresses(network, groups);
        // Reverse the list, so that the map keeps the first address of each class.
        const byClass = new Map(
          addresses.toReversed().map((address) => [findGroups(address).join(), address]),
        );
        return [...byClass.values()].reverse().map((address) => ({ inport, address }));
      });
    });
}

function isUplink(view: ZoneView, { name }: LogicalRouterPort): boolean {
  return findRedirectBinding(view, name) !== undefined;
}

/** Lists the port addresses on the switch that is connected to a router port. The order is stable. */
function listHostAddresses(view: ZoneView, { name }: LogicalRouterPort): Address[] {
  const texts = view.nbIndexes.switchPortByRouterPort
    .find(name)
    .flatMap((port) => view.nb.Logical_Switch_Port.follow(findPortSwitch(view, port)?.ports ?? []))
    .filter(({ type }) => type === "")
    .flatMap(({ addresses, dynamic_addresses: dynamic }) => hostKeys([...addresses, dynamic ?? ""]));
  return texts.sort().flatMap((text) => parseAddress(text) ?? []);
}

/**
 * Returns example addresses for a router port's network, and for each prefix in `groups` that lies within
 * this network.
 */
function listExampleAddresses(network: Prefix, groups: readonly PrefixGroup[]): Address[] {
  const subnets = groups.flat().filter((prefix) => prefixContains(network, prefix));
  return [network, ...subnets]
    .flatMap(listProbeAddresses)
    .filter((address) => !isSameAddress(address, network));
}
