/** By which of a router's ports a static route leads. */
import type { ZoneView } from "../model/index.ts";
import type { Address } from "../net/prefix.ts";
import { parseNexthop, parsePrefix, prefixContains } from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalRouterStaticRoute } from "../schema/nb.ts";

/** undefined: by none. northd leaves such a route out, as it does one whose BFD session is down. */
export function findOutputPort(
  view: ZoneView,
  router: LogicalRouter,
  { nexthop, output_port: name, bfd }: LogicalRouterStaticRoute,
): LogicalRouterPort | undefined {
  if (bfd !== null && view.nb.BFD.get(bfd)?.status === "down") return undefined;
  const ports = router.ports.flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? []);
  if (name !== null) return ports.find((port) => port.name === name);
  const address = parseNexthop(nexthop);
  if (address === null) return undefined;
  return ports.find((port) => isOnPortNetwork(port, address));
}

/** Whether an address is in one of the networks of a router's port. */
export function isOnPortNetwork(port: LogicalRouterPort, address: Address): boolean {
  return findPortAddressFor(port, address) !== undefined;
}

/** The address of a router's port in the network of another address. */
export function findPortAddressFor({ networks }: LogicalRouterPort, address: Address): Address | undefined {
  const prefixes = networks.flatMap((text) => parsePrefix(text) ?? []);
  const found = prefixes.find((prefix) => prefixContains(prefix, address));
  return found && { family: found.family, words: found.words };
}
