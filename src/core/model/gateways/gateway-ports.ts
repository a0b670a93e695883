/** Determines how ovn-northd treats a router's gateway ports and NAT rules, using only NB. */
import { parseAddress, parsePrefix, prefixContains } from "../../net/prefix.ts";
import { ROUTER_CHASSIS_OPTION } from "../../schema/keys/index.ts";
import type { LogicalRouter, LogicalRouterPort, NAT } from "../../schema/nb.ts";
import { memoizePerPass } from "../tables/memoize.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/** A chassis that can host a gateway port. The chassis with the highest priority is active. */
export interface GatewayPriority {
  readonly chassis: string;
  readonly priority: number;
}

const REDIRECT_PORT_PREFIX = "cr-";

/** Returns the name of the `chassisredirect` port that ovn-northd creates in SB for a distributed gateway port. */
export function formatRedirectPortName(port: string): string {
  return REDIRECT_PORT_PREFIX + port;
}

/** Returns the port that a `chassisredirect` port is named after, or null if the name has another format. */
export function parseRedirectPortName(name: string): string | null {
  return name.startsWith(REDIRECT_PORT_PREFIX) ? name.slice(REDIRECT_PORT_PREFIX.length) : null;
}

/** Returns the ports of a router. */
export const listRouterPorts = memoizePerPass(
  ({ nb }: ZoneView, { ports }: LogicalRouter): readonly LogicalRouterPort[] =>
    nb.Logical_Router_Port.follow(ports),
);

/** Checks whether a router port has gateway chassis or an HA chassis group. */
export function hasGatewayChassis(port: LogicalRouterPort): boolean {
  return port.gateway_chassis.length > 0 || port.ha_chassis_group !== null;
}

/** Returns the ports of a router that have gateway chassis. */
export const listGatewayPorts = memoizePerPass(
  (view: ZoneView, router: LogicalRouter): readonly LogicalRouterPort[] =>
    listRouterPorts(view, router).filter(hasGatewayChassis),
);

/**
 * Returns the ports at which ovn-northd applies a NAT rule. The list is empty if ovn-northd ignores the rule.
 *
 * On a gateway router (`options:chassis`), a rule applies at every port. On other routers, it applies at one
 * distributed gateway port (ovn-nb(5), NAT table):
 * 1. If the rule has a `gateway_port`, that port is used.
 * 2. Otherwise, if the router has only one distributed gateway port, that port is used.
 * 3. Otherwise, the port whose network contains the rule's external address is used.
 *
 * @param ports all ports of the router
 */
export function listNatPorts(
  router: LogicalRouter,
  ports: readonly LogicalRouterPort[],
  rule: NAT,
): readonly LogicalRouterPort[] {
  if (ROUTER_CHASSIS_OPTION.has(router)) return ports;
  const gatewayPorts = ports.filter(hasGatewayChassis);
  if (rule.gateway_port !== null) return gatewayPorts.filter(({ _uuid }) => _uuid === rule.gateway_port);
  if (gatewayPorts.length <= 1) return gatewayPorts;
  const address = parseAddress(rule.external_ip);
  const containsAddress = (network: string) => {
    const prefix = parsePrefix(network);
    return prefix !== null && address !== null && prefixContains(prefix, address);
  };
  return gatewayPorts.filter(({ networks }) => networks.some(containsAddress)).slice(0, 1);
}
