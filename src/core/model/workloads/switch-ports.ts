/** Looks up switch ports, their peers and their addresses. */

import { setHas } from "ovsdb-client-ts/internal";
import { hostKey, hostKeys } from "../../net/port-addresses.ts";
import { BRIDGE_MAPPINGS_KEY, NETWORK_NAME_OPTION, ROUTER_PORT_OPTION } from "../../schema/keys/index.ts";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../../schema/nb.ts";
import type { Chassis } from "../../schema/sb.ts";
import { memoizeByIdentity, memoizePerPass } from "../tables/memoize.ts";
import type { ZoneView } from "../zone/zone-view.ts";

export function findPortSwitch({ nb }: ZoneView, { _uuid }: LogicalSwitchPort): LogicalSwitch | undefined {
  return nb.Logical_Switch.index("ports").get(_uuid);
}

/** Finds the router port that a switch port of type `router` is connected to. */
export function findPeerRouterPort(
  { nbIndexes }: ZoneView,
  port: LogicalSwitchPort,
): LogicalRouterPort | undefined {
  return port.type === "router" ? nbIndexes.routerPortByName.get(ROUTER_PORT_OPTION.get(port)) : undefined;
}

/** Checks whether a switch delivers the frames for a router port's MAC to the switch port that leads to it. */
export function receivesRouterMac({ addresses }: LogicalSwitchPort, { mac }: LogicalRouterPort): boolean {
  return (
    addresses.includes("router") ||
    addresses.includes("unknown") ||
    hostKeys(addresses).includes(hostKey(mac) ?? mac)
  );
}

/** Finds the port that a port of type `switch` is connected to. Each port must name the other in `peer`. */
export function findPeerSwitchPort(
  { nbIndexes }: ZoneView,
  { name, type, peer }: LogicalSwitchPort,
): LogicalSwitchPort | undefined {
  const other = type === "switch" && peer !== null ? nbIndexes.switchPortByName.get(peer) : undefined;
  return other?.type === "switch" && other.peer === name ? other : undefined;
}

/** Lists the static and dynamic addresses of a non-router port. */
export function listPortAddresses({ addresses, dynamic_addresses: dynamic }: LogicalSwitchPort): string[] {
  return hostKeys(dynamic === null ? addresses : [...addresses, dynamic]);
}

/** Checks whether a port lists an address. It caches the list, because many paths can have the same next hop. */
export function hasPortAddress(port: LogicalSwitchPort, key: string): boolean {
  return getPortAddresses(port).includes(key);
}

const getPortAddresses = memoizeByIdentity(listPortAddresses);

/** Finds the ports that have the given address, searching all switches. */
export function findPortsByAddressKey({ nb }: ZoneView, key: string): readonly LogicalSwitchPort[] {
  return nb.Logical_Switch_Port.indexBy("address", listPortAddresses).find(key);
}

export function listSwitchPorts({ nb }: ZoneView, { ports }: LogicalSwitch): LogicalSwitchPort[] {
  return nb.Logical_Switch_Port.follow(ports);
}

/** Checks whether a switch has a localnet port, which connects it to a physical network. */
export const hasLocalnetPort = memoizePerPass(
  ({ nb, nbIndexes }: ZoneView, { ports }: LogicalSwitch): boolean => {
    // Search the shorter list. Neutron has one uplink switch with a port for each tenant, and Incus has a
    // localnet port for each tenant.
    return ports.length <= nbIndexes.switchPortByType.count("localnet")
      ? ports.some((uuid) => nb.Logical_Switch_Port.get(uuid)?.type === "localnet")
      : nbIndexes.switchPortByType.find("localnet").some(({ _uuid }) => setHas(ports, _uuid));
  },
);

/** Lists the ports that connect a switch to physical networks. */
export const listLocalnetPorts = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  hasLocalnetPort(view, ls) ? listSwitchPorts(view, ls).filter(({ type }) => type === "localnet") : [],
);

/**
 * Checks whether a chassis has a bridge mapping for the network of a localnet port. A chassis that does not
 * publish its mappings is assumed to have the mapping.
 */
export function hasBridgeMapping(chassis: Chassis, port: LogicalSwitchPort): boolean {
  const prefix = `${NETWORK_NAME_OPTION.get(port) ?? ""}:`;
  return (
    BRIDGE_MAPPINGS_KEY.get(chassis)
      ?.split(",")
      .some((mapping) => mapping.startsWith(prefix)) ?? true
  );
}

/** Checks whether a switch has a port of a VM, whether or not the VM is running. */
export const hasVmPort = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).some(({ type }) => type === ""),
);
