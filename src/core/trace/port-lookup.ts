/** What is behind the ports of switches. */
import type { Uuid } from "ovsdb-client-ts";
import type { ZoneView } from "../model/index.ts";
import { listLoadBalancers } from "../model/index.ts";
import { hostKeys } from "../net/port-addresses.ts";
import type { Address } from "../net/prefix.ts";
import { formatAddress } from "../net/prefix.ts";
import { listVipPrefixes } from "../net/vips.ts";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { FleetState, ZoneState } from "../state/fleet-state.ts";
import { listNatAddresses } from "./nat.ts";

export function findPortSwitch({ nb }: ZoneView, { _uuid }: LogicalSwitchPort): LogicalSwitch | undefined {
  return nb.Logical_Switch.index("ports").get(_uuid);
}

export function findPeerRouterPort(
  { nbIndexes }: ZoneView,
  { type, options }: LogicalSwitchPort,
): LogicalRouterPort | undefined {
  return type === "router" ? nbIndexes.routerPortByName.get(options.get("router-port") ?? "") : undefined;
}

/** The zone that a row of the global database belongs to. */
export function findZoneByUuid({ zones }: FleetState, uuid: Uuid | undefined): ZoneState | undefined {
  return uuid === undefined ? undefined : [...zones.values()].find(({ row }) => row?._uuid === uuid);
}

/** The zone whose port another zone sees as a remote one. */
export function findPortOwner(fleet: FleetState, name: string): ZoneState | undefined {
  return findZoneByUuid(fleet, fleet.ic.icSbIndexes.portByName.get(name)?.availability_zone);
}

/** The addresses of a port that is no router's, as its row and northd say them. */
export function listPortAddresses({ addresses, dynamic_addresses: dynamic }: LogicalSwitchPort): string[] {
  return hostKeys(dynamic === null ? addresses : [...addresses, dynamic]);
}

/** The port of a switch that has an address; undefined if none is known to have it. */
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

/** The ports of all switches whose rows have an address. */
export function findPortsByAddressKey({ nb }: ZoneView, key: string): readonly LogicalSwitchPort[] {
  return nb.Logical_Switch_Port.indexBy("address", listPortAddresses).find(key);
}

export function listSwitchPorts({ nb }: ZoneView, { ports }: LogicalSwitch): LogicalSwitchPort[] {
  return ports.flatMap((uuid) => nb.Logical_Switch_Port.get(uuid) ?? []);
}

/** The addresses besides its own for which a router behind a port says that it has them. */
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
    ...listNatAddresses(view, router),
    ...listLoadBalancers(view, router).flatMap(listVipPrefixes),
  ]);
}

/** A port of a switch behind which there may be addresses that nobody knows of. */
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
