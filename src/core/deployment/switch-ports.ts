/** Looks up switch ports, their peers and their addresses. */

import type { FleetState } from "./state/fleet-state.ts";
import { findPortOwner } from "./transit-ports.ts";
import type { ZoneView } from "../model/index.ts";
import { listLoadBalancers } from "../model/index.ts";
import { hostKeys } from "../net/port-addresses.ts";
import type { Address } from "../net/prefix.ts";
import { formatAddress } from "../net/prefix.ts";
import { listVipPrefixes } from "../net/vips.ts";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";

export function findPortSwitch({ nb }: ZoneView, { _uuid }: LogicalSwitchPort): LogicalSwitch | undefined {
  return nb.Logical_Switch.index("ports").get(_uuid);
}

export function findPeerRouterPort(
  { nbIndexes }: ZoneView,
  { type, options }: LogicalSwitchPort,
): LogicalRouterPort | undefined {
  return type === "router" ? nbIndexes.routerPortByName.get(options.get("router-port") ?? "") : undefined;
}

/** Lists the static and dynamic addresses of a non-router port. */
export function listPortAddresses({ addresses, dynamic_addresses: dynamic }: LogicalSwitchPort): string[] {
  return hostKeys(dynamic === null ? addresses : [...addresses, dynamic]);
}

/** Finds the port that has the given address on a switch. */
export function findPortByAddress(
  fleet: FleetState,
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
): LogicalSwitchPort | undefined {
  const key = formatAddress(address);
  const routerPorts = view.nbIndexes.routerPortByAddress.find(key);
  const known = [
    ...findPortsByAddressKey(view, key),
    ...routerPorts
      .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name))
      .filter(({ type }) => type === "router"),
  ];
  const isHere = (port: LogicalSwitchPort) => findPortSwitch(view, port)?._uuid === ls._uuid;
  return (
    known.find(isHere) ??
    listSwitchPorts(view, ls).find((port) => listNatAndVipAddresses(fleet, view, port).includes(key))
  );
}

/** Finds the ports that have the given address, searching all switches. */
export function findPortsByAddressKey({ nb }: ZoneView, key: string): readonly LogicalSwitchPort[] {
  return nb.Logical_Switch_Port.indexBy("address", listPortAddresses).find(key);
}

export function listSwitchPorts({ nb }: ZoneView, { ports }: LogicalSwitch): LogicalSwitchPort[] {
  return ports.flatMap((uuid) => nb.Logical_Switch_Port.get(uuid) ?? []);
}

/** Lists the NAT addresses and VIPs of the router that is connected to a switch port. */
function listNatAndVipAddresses(fleet: FleetState, view: ZoneView, port: LogicalSwitchPort): string[] {
  if (port.type === "remote") {
    const owner = findPortOwner(fleet, port.name)?.view ?? null;
    const own = owner?.nbIndexes.switchPortByName.get(port.name);
    return owner === null || own === undefined || own.type === "remote"
      ? []
      : listNatAndVipAddresses(fleet, owner, own);
  }
  const routerPort = findPeerRouterPort(view, port);
  const router = routerPort && view.nbIndexes.routerByPort.get(routerPort._uuid);
  if (router === undefined) return [];
  return hostKeys([
    ...router.nat.flatMap((uuid) => view.nb.NAT.get(uuid)?.external_ip ?? []),
    ...listLoadBalancers(view, router).flatMap(listVipPrefixes),
  ]);
}

/** Finds a switch port that may use addresses that are not recorded in the databases. */
export function findPortWithUnknownAddresses(
  fleet: FleetState,
  view: ZoneView,
  ls: LogicalSwitch,
): LogicalSwitchPort | undefined {
  return listSwitchPorts(view, ls).find(({ name, type, addresses }) => {
    if (type === "remote") return (findPortOwner(fleet, name)?.view ?? null) === null;
    return type === "" ? addresses.includes("unknown") : type !== "router";
  });
}
