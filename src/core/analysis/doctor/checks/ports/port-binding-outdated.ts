import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { listUnregisteredGateways } from "#core/analysis/doctor/shared/gateways";
import { syncOnceFix } from "#core/analysis/fixes/fixes";
import { findRedirectChassis, isIcGateway } from "#core/deployment/chassis";
import { findConnectedRouterPort } from "#core/deployment/transit-ports";
import type { ZoneView } from "#core/model/index";
import { addressKey, icPortRef } from "#core/model/index";
import { hostKey, parsePortAddresses } from "#core/net/port-addresses";
import type { PortBinding } from "#core/schema/ic-sb";

/** The location and address of a transit port in one database. An empty value is unset or unknown. */
interface PortLocation {
  readonly gateway: string;
  readonly tunnelAddresses: readonly string[];
  readonly mac: string;
}

/**
 * A port's own zone copies the port's location from its SB to IC-SB, and every other zone copies the location
 * from IC-SB to its own SB. Traffic to the port is lost while either copy is outdated.
 */
export const portBindingOutdated: ZoneCheck = {
  code: "IC0416",
  name: "port-binding-outdated",
  severity: "error",
  awaits: "controller",
  title: "a controller has not propagated the new gateway or address of a transit port",
  *findIn(zone, { changes }) {
    const { name, view } = zone;
    // A zone that has not registered any gateway is reported by check IC0107.
    if (view.zone === null || listUnregisteredGateways(zone).length > 0) return;
    const isImportable = (gateway: string) =>
      view.sbIndexes.chassisByName.has(gateway) ||
      changes.some(
        (change) => change.action === "insert" && change.table === "Chassis" && change.name === gateway,
      );
    const switches = new Set(view.icSbIndexes.portByZone.find(view.zone).map((port) => port.transit_switch));
    for (const transitSwitch of switches) {
      const ports = view.icSbIndexes.portBySwitch.find(transitSwitch);
      if (ports.every((port) => port.availability_zone === view.zone)) continue;
      for (const port of ports) {
        const isOwn = port.availability_zone === view.zone;
        // Other checks report a port whose gateway is missing, invalid or filtered.
        if (!isOwn && !isImportable(port.gateway)) continue;
        const difference = isOwn ? describeOwnPort(view, port) : describeRemotePort(view, port, name);
        if (difference === null) continue;
        yield {
          zone: name,
          text: `port ${port.logical_port} on ${transitSwitch} ${difference}: traffic to the port is lost until the controller of zone ${name} catches up`,
          rows: [icPortRef(port)],
          fix: [syncOnceFix(name)],
        };
      }
    }
  },
};

function describeOwnPort(view: ZoneView, port: PortBinding): string | null {
  const routerPort = findConnectedRouterPort(view, port.logical_port)?.name;
  if (routerPort === undefined) return null;
  const chassis = findRedirectChassis(view, routerPort);
  // A port that is not bound to an interconnection gateway is reported by checks IC0404 and IC0405.
  if (chassis === undefined || !isIcGateway(chassis)) return null;
  const actual = readSbLocation(view, chassis._uuid, view.sbIndexes.portByName.get(routerPort)?.mac[0]);
  return describeDifference(actual, readIcLocation(view, port), "IC-SB");
}

function describeRemotePort(view: ZoneView, port: PortBinding, zone: string): string | null {
  const binding = view.sbIndexes.portByName.get(port.logical_port);
  if (binding?.type !== "remote") return null;
  const copy = readSbLocation(view, binding.chassis, binding.mac[0]);
  return describeDifference(readIcLocation(view, port), copy, `zone ${zone}`);
}

function readSbLocation({ sb }: ZoneView, chassisUuid: string | null, address = ""): PortLocation {
  const chassis = sb.Chassis.get(chassisUuid ?? "");
  const tunnelAddresses = chassis?.encaps.flatMap((uuid) => sb.Encap.get(uuid)?.ip ?? []) ?? [];
  return { gateway: chassis?.name ?? "", tunnelAddresses, mac: parseMac(address) };
}

function readIcLocation({ icSb, icSbIndexes }: ZoneView, { gateway, address }: PortBinding): PortLocation {
  const encaps = icSbIndexes.gatewayByName.get(gateway)?.encaps ?? [];
  return {
    gateway,
    tunnelAddresses: encaps.flatMap((uuid) => icSb.Encap.get(uuid)?.ip ?? []),
    mac: parseMac(address),
  };
}

function parseMac(address: string): string {
  return hostKey(parsePortAddresses(address)?.mac ?? "") ?? "";
}

/**
 * Describes how the port location recorded in the database `place` differs from the actual location. Returns
 * null if there is no difference to report.
 */
function describeDifference(actual: PortLocation, copy: PortLocation, place: string): string | null {
  if (actual.gateway !== copy.gateway)
    return `is on gateway ${actual.gateway}, but ${place} has ${copy.gateway || "no gateway"}`;
  if (actual.mac !== "" && copy.mac !== "" && actual.mac !== copy.mac)
    return `has MAC address ${actual.mac}, but ${place} has ${copy.mac}`;
  const current = actual.tunnelAddresses.map((ip) => addressKey(ip));
  const [copied] = copy.tunnelAddresses;
  if (current.length === 0 || copied === undefined) return null;
  return copy.tunnelAddresses.some((ip) => current.includes(addressKey(ip)))
    ? null
    : `is on gateway ${actual.gateway} with encap IP ${current[0]}, but ${place} has ${copied}`;
}
