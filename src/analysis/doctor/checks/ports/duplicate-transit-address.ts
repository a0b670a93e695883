import { extraSwitchPortFixes } from "#analysis/doctor/facts/ports/extra-switch-ports";
import {
  buildAddressFix,
  buildNetworkWrites,
  listOtherPorts,
  suggestFreeAddress,
} from "#analysis/doctor/facts/ports/transit-addresses";
import { defineCheck } from "#analysis/doctor/model/check";
import { setColumn } from "#analysis/fixes/nb-writes";
import type { ZoneView } from "#core/model/index";
import { groupByKeys, icPortRef, listIncusAllocations, listReservations } from "#core/model/index";
import { hostKey, hostKeys, isMacKey } from "#core/net/port-addresses";
import { parsePrefix } from "#core/net/prefix";
import type { PortBinding } from "#core/schema/ic-sb";
import { getOrCreate } from "#core/util/maps";
import type { Fix } from "#core/util/problem";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** Two ports and the addresses they share. */
interface AddressConflict {
  readonly first: PortBinding;
  readonly second: PortBinding;
  readonly addresses: string[];
}

export const duplicateTransitAddress = defineCheck({
  code: "IC0408",
  name: "duplicate-transit-address",
  subject: "interconnection",
  severity: "error",
  title: "two ports on a transit switch have the same address",
  requires: ["icSb"],
  *find(deployment) {
    const { icSb, icSbIndexes } = deployment.ic;
    const nameOf = (port: PortBinding) => icSb.Availability_Zone.follow(port.availability_zone)?.name ?? "?";
    const conflicts = new Map<string, AddressConflict>();
    for (const address of icSbIndexes.portByAddress.keys()) {
      // Transit switches can use the same addresses, so sort only the ports that conflict on one switch.
      const groups = groupByKeys(icSbIndexes.portByAddress.find(address), (port) => [port.transit_switch]);
      const conflicting = [...groups.values()].filter((ports) => ports.length > 1).flat();
      const bySwitch = new Map<string, PortBinding>();
      for (const port of sortByReservation(deployment, conflicting, nameOf)) {
        const first = getOrCreate(bySwitch, port.transit_switch, () => port);
        if (first === port) continue;
        const key = `${first._uuid} ${port._uuid}`;
        const conflict = getOrCreate(conflicts, key, () => ({ first, second: port, addresses: [] }));
        conflict.addresses.push(String(address));
      }
    }
    for (const { first, second, addresses } of conflicts.values()) {
      const view = deployment.loadedZones.get(nameOf(second))?.view;
      const shared = view && findSharedRouterPort(view, first, second);
      yield {
        zone: nameOf(second),
        text:
          `ports ${first.logical_port} of zone ${nameOf(first)} and ${second.logical_port} of zone ${nameOf(second)} ` +
          `on ${second.transit_switch} both have ${addresses.join(" and ")}` +
          (shared === undefined ? "" : ", because they are connected to the same router port"),
        rows: [first, second].map(icPortRef),
        key: [[first, second].map(icPortRef), ...addresses.toSorted()],
        isShared: true,
        fix:
          view === undefined || shared === undefined
            ? [changeAddressFix(deployment, second, nameOf(second), addresses)]
            : extraSwitchPortFixes(nameOf(second), view, shared),
      };
    }
  },
});

/** Returns the name of the router port to which both ports are connected, if there is one. */
function findSharedRouterPort(view: ZoneView, ...ports: readonly PortBinding[]): string | undefined {
  const [routerPort, other] = ports.map((port) => findConnectedRouterPort(view, port.logical_port)?.name);
  return routerPort === other ? routerPort : undefined;
}

/**
 * Sorts ports that have the same address. The first port in the result should keep the address. If a port's
 * zone reserved the address, or Incus allocated it to the port, that port comes first. The remaining ports are
 * sorted by zone and name.
 */
function sortByReservation(
  { ic }: DeploymentState,
  ports: readonly PortBinding[],
  zoneOf: (port: PortBinding) => string,
): PortBinding[] {
  const rank = (port: PortBinding): string => {
    const ts = ic.icNbIndexes.transitSwitchByName.get(port.transit_switch);
    const own = hostKeys([port.address]);
    const records =
      ts === undefined
        ? []
        : [
            ...listReservations(ts.external_ids).filter(({ owner }) => owner.startsWith(`${zoneOf(port)}/`)),
            ...listIncusAllocations(ts).filter(({ owner }) => owner === port.logical_port),
          ];
    const isReserved = records.some(({ address }) => own.includes(hostKey(address) ?? ""));
    return `${isReserved ? 0 : 1} ${zoneOf(port)} ${port.logical_port}`;
  };
  return ports.toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1));
}

/**
 * Builds a command that replaces a port's conflicting addresses with free addresses. If the databases of the
 * port's zone were not read, the command contains placeholders instead.
 */
function changeAddressFix(
  deployment: DeploymentState,
  port: PortBinding,
  zone: string,
  addresses: readonly string[],
): Fix {
  const view = deployment.loadedZones.get(zone)?.view;
  const routerPort = view && findConnectedRouterPort(view, port.logical_port);
  const record = routerPort?.name ?? "PORT";
  const networks = routerPort?.networks ?? [];
  const writes = addresses.flatMap((address) => {
    if (isMacKey(address)) {
      const mac = view === undefined ? "MAC" : suggestFreeMac(view, port.transit_switch, port.logical_port);
      return setColumn("Logical_Router_Port", record, "mac", mac);
    }
    const old = networks.find((network) => hostKey(network) === address);
    const network = parsePrefix(old ?? "");
    const free = view && network && suggestFreeAddress(view, port, network);
    return buildNetworkWrites(record, free ?? "ADDRESS", old ?? "OLD_ADDRESS");
  });
  return buildAddressFix(zone, writes);
}

/** Suggests an unused MAC address by changing the last byte of another port's MAC address. */
function suggestFreeMac(view: ZoneView, transitSwitch: string, port: string): string {
  const used = hostKeys(listOtherPorts(view, transitSwitch, port).map(({ address }) => address)).filter(
    isMacKey,
  );
  // If no other port has a MAC address, use a locally administered MAC prefix.
  const head = used[0]?.slice(0, -2) ?? "02:00:00:00:01:";
  for (let last = 1; last < 256; last++) {
    const mac = head + last.toString(16).padStart(2, "0");
    if (!used.includes(mac)) return mac;
  }
  return "MAC";
}
