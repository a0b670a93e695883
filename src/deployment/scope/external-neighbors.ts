/** Finds the routers on an external network that own an address which the selected rows use. */

import { isLearnedRoute, networkKey } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { hostKeys } from "#core/net/port-addresses";
import { formatAddress, parseAddress } from "#core/net/prefix";
import { listVipPrefixes, parseVip, splitBackends } from "#core/net/vips";
import type { LoadBalancer, LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { selectDistinct } from "#core/util/group-by";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { ExternalNetwork } from "./external-network.ts";
import type { ScopedZone } from "./scoped-zone.ts";

/**
 * Lists the unselected router ports on a zone's external networks whose router owns an address that the
 * selected rows use. The address can be that of the port, a NAT address or a VIP.
 */
export function* listExternalNeighbors(
  zone: ScopedZone,
  externalNetworks: readonly ExternalNetwork[],
  allZones: readonly ScopedZone[],
  { endpoints = [], isInterconnection }: DomainSelector,
): Generator<LogicalRouterPort> {
  const networks = externalNetworks.flatMap((network) => {
    const selected = network.listSelectedRouterPorts(zone);
    return selected === null ? [] : { network, selected };
  });
  if (networks.length === 0) return;
  const keys = hostKeys([
    ...endpoints.map((text) => text.replace(/^[^/]+\//, "")),
    ...listUsedAddresses(zone),
    ...allZones.flatMap(listBackendAddresses),
  ]);
  // A server cannot search the keys of `vips`, so that requires the whole table. Other searches use the load
  // balancers that were already read, which in the `monitor` command are those of the search for the interconnection.
  if (isInterconnection || endpoints.length > 0) zone.nb.listAll("Load_Balancer");
  for (const { network, selected } of networks) {
    const subnetPorts = selectDistinct(selected, (port) => port.networks.map(networkKey).join());
    for (const key of keys) {
      const address = parseAddress(key);
      if (address === null || !subnetPorts.some((port) => isOnPortNetwork(port, address))) continue;
      const owners = [...findNatOwners(zone, key), ...findVipOwners(zone, key)];
      yield* [key, ...owners.flatMap((router) => router.ports)]
        .flatMap((lookupKey) => network.findRouterPorts(lookupKey))
        .filter((port) => !zone.nb.isSelected("Logical_Router_Port", port));
    }
  }
}

function listUsedAddresses({ nb }: ScopedZone): string[] {
  const routes = nb.listSelectedIn("Logical_Router_Static_Route").filter((row) => !isLearnedRoute(row));
  return [
    ...nb.listSelectedIn("Logical_Router_Port").flatMap((row) => row.networks),
    ...nb.listSelectedIn("NAT").flatMap((row) => [row.external_ip, row.logical_ip]),
    ...nb.listSelectedIn("Logical_Router_Policy").flatMap((row) => [...row.nexthops, row.nexthop ?? ""]),
    ...routes.map((row) => row.nexthop),
  ];
}

function listBackendAddresses({ nb }: ScopedZone): string[] {
  const lists = nb.listSelectedIn("Load_Balancer").flatMap(({ vips }) => [...vips.values()]);
  const backends = lists.flatMap(splitBackends).flatMap((text) => parseVip(text) ?? []);
  return backends.map(formatAddress);
}

function findNatOwners({ nb }: ScopedZone, address: string): LogicalRouter[] {
  const rules = nb.list("NAT", "external_ip", address).filter((row) => !nb.isSelected("NAT", row));
  return rules.flatMap(({ _uuid }) => nb.list("Logical_Router", "nat", _uuid));
}

function listVipKeys(row: LoadBalancer): string[] {
  return hostKeys(listVipPrefixes(row));
}

function findVipOwners({ nb }: ScopedZone, address: string): LogicalRouter[] {
  return nb
    .findFetched("Load_Balancer", "address of a VIP", listVipKeys, address)
    .flatMap(({ _uuid }) => [
      ...nb.list("Logical_Router", "load_balancer", _uuid),
      ...nb
        .list("Load_Balancer_Group", "load_balancer", _uuid)
        .flatMap((group) => nb.list("Logical_Router", "load_balancer_group", group._uuid)),
    ]);
}
