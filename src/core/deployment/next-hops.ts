import type { ZoneView } from "../model/index.ts";
import { listRouterPorts } from "../model/index.ts";
import type { Address } from "../net/prefix.ts";
import { parseNexthop, parsePrefix, prefixContains } from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalRouterStaticRoute } from "../schema/nb.ts";

/**
 * Finds a static route's output port. Returns undefined if no port matches or the route's BFD session is
 * down. In both cases, ovn-northd ignores the route.
 */
export function findOutputPort(
  view: ZoneView,
  router: LogicalRouter,
  { nexthop, output_port: name, bfd }: LogicalRouterStaticRoute,
): LogicalRouterPort | undefined {
  if (bfd !== null && view.nb.BFD.get(bfd)?.status === "down") return undefined;
  const ports = listRouterPorts(view, router);
  if (name !== null) return ports.find((port) => port.name === name);
  const address = parseNexthop(nexthop);
  if (address === null) return undefined;
  return ports.find((port) => isOnPortNetwork(port, address));
}

/** Whether an address is in one of a router port's networks. */
export function isOnPortNetwork(port: LogicalRouterPort, address: Address): boolean {
  return findPortAddressFor(port, address) !== undefined;
}

/** Finds the router port's address in the same subnet as `address`. */
export function findPortAddressFor({ networks }: LogicalRouterPort, address: Address): Address | undefined {
  const prefixes = networks.flatMap((text) => parsePrefix(text) ?? []);
  const found = prefixes.find((prefix) => prefixContains(prefix, address));
  return found && { family: found.family, words: found.words };
}
