/** Selects the addresses that each end of an assertion stands for. */

import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import { hasTransitPort } from "#analysis/routing/transit-routes";
import { joinKey, listRouterPorts, memoizeByIdentity } from "#core/model/index";
import { isExternalPort } from "#core/model/routing/next-hops";
import { isConnectedOrigin } from "#core/model/tables/southbound-enumerations";
import type { Assertion } from "#core/model/transit/assertions";
import type { Prefix } from "#core/net/prefix";
import {
  isHostPrefix,
  isLinkLocal,
  isLoopback,
  isMulticast,
  parseNetwork,
  prefixContains,
} from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import { ALL_ADDRESSES, UNROUTABLE_PREFIXES } from "../ends/address-space.ts";
import type { DomainRouter, DomainState } from "../ends/domains.ts";
import { getOfferTest, isConnected, listOwnNetworks } from "../ends/networks.ts";
import { encodePrefix } from "../packets/encoding.ts";
import { Partition } from "../packets/partition.ts";
import type { AddressBlock, RouterLocation } from "./router-addresses.ts";
import { createUnassignedBlock, divideAddresses } from "./router-addresses.ts";

/** Returns the addresses of one end: all of its prefix, or else the router's connected and advertised networks. */
export function selectAddresses(
  assertion: Assertion,
  side: "from" | "to",
  end: RouterLocation,
  other: RouterLocation,
): AddressBlock[] {
  const prefix = parseNetwork(assertion[`${side}_prefix`] ?? "");
  // No packet has a VIP as its source, but a VM can have the same address.
  const isUsable = ({ network }: AddressBlock) => side === "to" || network.kind !== "service";
  if (prefix === null) return selectRouterNetworks(assertion, end, other).filter(isUsable);
  // A router answers only pings, so its own addresses are usually omitted. They count if the prefix is
  // exactly such an address, or if the prefix is the destination of an `unreachable` assertion.
  const includesRouter = isHostPrefix(prefix) || (side === "to" && assertion.expect === "unreachable");
  const blocks = listBlocks(end, other, [prefix])
    .filter((block) => isUsable(block) && (block.role !== "router" || includesRouter))
    .map((block) => (isDefaultRouteBlock(block) ? omitForeignAddresses(block, end, other) : block))
    .filter(({ addresses }) => addresses.length > 0);
  return blocks.length > 0 ? blocks : [createUnassignedBlock(end, prefix, [encodePrefix(prefix)])];
}

export function isDefaultRouteBlock({ role, network }: AddressBlock): boolean {
  return role === "hosts" && network.prefix.length === 0;
}

/**
 * Divides the prefixes of an end into address blocks, following its routes to the routers behind it.
 *
 * A route is never followed to the router of the other end. If the next router has a transit port of its own,
 * the route is followed only if other zones are meant to reach its prefix (see `getOfferTest`).
 *
 * @param minLength the shortest prefix of a route that is followed to another router
 */
function listBlocks(
  end: RouterLocation,
  other: RouterLocation,
  prefixes: readonly Prefix[],
  minLength = 0,
): AddressBlock[] {
  // A router without a transit port advertises nothing, even if its next hop advertises the same prefix.
  const canAdvertise = end.owner !== null && hasTransitPort(end.owner.view, end.owner.router);
  const isBehind = ({ zone, view, router }: DomainRouter, prefix: Prefix) =>
    router !== other.owner?.router &&
    prefix.length >= minLength &&
    (!hasTransitPort(view, router) ||
      (canAdvertise && prefix.length > 0 && getOfferTest(end.domain)({ zone, prefix })));
  return prefixes.flatMap((prefix) => divideAddresses(end, prefix, isBehind));
}

/**
 * Removes the networks of the other end and the unroutable addresses from a block. A default route does not
 * lead to them.
 */
function omitForeignAddresses(block: AddressBlock, end: RouterLocation, other: RouterLocation): AddressBlock {
  const { family } = block.network.prefix;
  const ports = other.owner === null ? [] : listRouterPorts(other.owner.view, other.owner.router);
  const foreign = [
    ...[...UNROUTABLE_PREFIXES, ...ports.flatMap(({ networks }) => networks)].flatMap(
      (text) => parseNetwork(text) ?? [],
    ),
    ...listBlocks(other, end, ALL_ADDRESSES)
      .filter(({ role, network }) => role === "hosts" && isConnected(network))
      .map(({ network }) => network.prefix),
  ].filter((prefix) => prefix.family === family);
  const isForeign = new Partition(
    foreign.map((prefix) => ({ ...encodePrefix(prefix), label: true })),
    false,
  );
  const parts = block.addresses.flatMap((range) => isForeign.divide(range));
  return { ...block, addresses: parts.filter(({ label }) => !label) };
}

function selectRouterNetworks({ expect }: Assertion, end: RouterLocation, other: RouterLocation) {
  const all = listBlocks(end, other, ALL_ADDRESSES, 1).filter(
    ({ role, network: { prefix } }) =>
      role !== "router" &&
      prefix.length > 0 &&
      ![isLinkLocal, isLoopback, isMulticast].some((isSpecial) => isSpecial(prefix)),
  );
  const ofOther = groupByKeys(listBlocks(other, end, ALL_ADDRESSES), ({ role, network }) =>
    role === "hosts" ? [network.key] : [],
  );
  const isOffered = ({ network }: AddressBlock) => getOfferTest(end.domain)(network);
  const isCovered = (block: AddressBlock): boolean => {
    const { role, network, port } = block;
    const { owner, kind, key, prefix } = network;
    if (owner === null) return kind === "connected" || !ofOther.has(key);
    if (kind === "external" && isSharedUplink(block, other, ofOther.get(key) ?? [])) return false;
    // The addresses of a route for which no network exists are omitted if the route also covers some hosts.
    // If it covers none, they are kept, because all traffic to that route is lost.
    if (role === "unassigned")
      return (
        isOffered(block) && !all.some((network) => network.role === "hosts" && isWithin(network, prefix))
      );
    if (kind === "service") return !network.isIdle && isOffered(block) && !isOnOmittedUplink(block);
    if (isOffered(block)) return true;
    // Other zones have no route to this network. A `reachable` assertion omits it if it is only for local
    // use: an uplink, or a prefix that both ends have, such as a join network.
    if (owner === end.owner && isConnected(network))
      return expect === "unreachable" || !(ofOther.has(key) || isUplink(block));
    const isOutside = port !== undefined && isExternalPort(owner.view, port);
    return expect === "unreachable" && !isOutside && !ofOther.has(key);
  };
  const omittedUplinks = all.filter((block) => block.network.kind === "external" && !isCovered(block));
  // A floating IP or a VIP is reached through its uplink, unless it has a route of its own.
  function isOnOmittedUplink(service: AddressBlock): boolean {
    const isOnUplink = omittedUplinks.some(({ network }) => isWithin(service, network.prefix));
    return isOnUplink && service.port === undefined;
  }
  return all.filter(isCovered);
}

function isWithin({ network }: AddressBlock, prefix: Prefix): boolean {
  return network.prefix.length >= prefix.length && prefixContains(prefix, network.prefix);
}

/** Distinguishes an uplink, which has a next hop or a NAT address of its router, from a physical network of VMs. */
function isUplink({ network: { owner, kind, prefix }, port }: AddressBlock): boolean {
  if (owner === null || kind !== "external") return false;
  const { view, router } = owner;
  return (
    [...getEdgeNetworks(view, router).values()].some(
      (network) => network.kind === "routed" && network.port === port,
    ) ||
    view.nb.NAT.follow(router.nat)
      .flatMap(({ external_ip }) => parseNetwork(external_ip) ?? [])
      .some((address) => prefixContains(prefix, address))
  );
}

/**
 * Checks whether the physical network `block` is shared with the other end of the assertion. That is so in
 * two cases:
 *
 * - The other end has the same prefix as a physical network or, in a peer, as a connected network.
 * - The network is an uplink, and another router in the other end's zone is on a physical network with that
 *   prefix.
 *
 * @param namesakes the networks of the other end that have the same prefix
 */
function isSharedUplink(
  block: AddressBlock,
  { domain, zone }: RouterLocation,
  namesakes: readonly AddressBlock[],
): boolean {
  if (namesakes.some(({ network }) => network.kind === "external" || isConnectedOrigin(network.peer?.origin)))
    return true;
  const sharing = groupExternalNetworks(domain).get(joinKey(zone, block.network.key)) ?? [];
  return isUplink(block) && sharing.some(({ owner }) => owner?.router !== block.network.owner?.router);
}

const groupExternalNetworks = memoizeByIdentity((domain: DomainState) =>
  groupByKeys(
    domain.routers.flatMap((owner) => listOwnNetworks(domain, owner)),
    ({ kind, zone, key }) => (kind === "external" ? [joinKey(zone, key)] : []),
  ),
);
