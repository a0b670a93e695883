// The checks that `gateway drain` and `gateway undrain` run before and after their transaction.

import { findBoundChassis } from "#core/analysis/doctor/index";
import { listGatewayChassis } from "#core/analysis/fixes/fixes";
import { addGatewayFix, translatesAddresses } from "#core/analysis/fixes/gateway-fixes";
import type { FleetState, LoadedZone } from "#core/deployment/state/fleet-state";
import type { ZoneView } from "#core/model/index";
import {
  findTransitSwitchOfRouterPort,
  hasGatewayDrainRecord,
  isLocalChassis,
  listPortGatewayRows,
  listPortGateways,
  listRouterPorts,
} from "#core/model/index";
import type { GatewayChassis, HAChassis, LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { shellQuote } from "#core/util/printable";
import { summarizeNames } from "#core/util/summarize-names";
import type { ChangeProblem } from "../pipeline/index.ts";
import { getConfiguredPriority, isPriorityOverwritten } from "./gateway-drain.ts";

/** A router port that has a given gateway among its gateway chassis. */
interface AssignedPort {
  readonly name: string;
  readonly row: LogicalRouterPort;
  readonly router: LogicalRouter;
  readonly isTransit: boolean;
  /** The row of the given gateway. */
  readonly own: GatewayChassis | HAChassis;
  /** The rows of the port's other gateways. */
  readonly others: readonly (GatewayChassis | HAChassis)[];
  /** The gateway that takes over from the given gateway; undefined if there is none. */
  readonly standby: string | undefined;
  /** The chassis that has claimed the port in SB; undefined if the port is not claimed. */
  readonly active: string | undefined;
}

/**
 * Returns the router ports that a gateway can host, sorted by name. The ports of a router with
 * `options:chassis` are omitted, because ovn-northd ignores their gateway chassis.
 */
function listAssignedPorts(view: ZoneView, chassis: string): AssignedPort[] {
  return [...view.nb.Logical_Router]
    .filter(({ options }) => !options.has("chassis"))
    .flatMap((router) =>
      listRouterPorts(view, router).flatMap((port) => {
        const rows = listPortGatewayRows(view, port);
        const own = rows.find(({ chassis_name }) => chassis_name === chassis);
        if (own === undefined) return [];
        return {
          name: port.name,
          row: port,
          router,
          isTransit: findTransitSwitchOfRouterPort(view, port) !== undefined,
          own,
          others: rows.filter(({ chassis_name }) => chassis_name !== chassis),
          standby: listPortGateways(view, port).find(
            (other) =>
              other.chassis !== chassis &&
              isLocalChassis(view, other.chassis) &&
              !hasGatewayDrainRecord(view, other.chassis),
          )?.chassis,
          active: findBoundChassis(view, `cr-${port.name}`),
        };
      }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function listAssignedTransitPorts(view: ZoneView, chassis: string): AssignedPort[] {
  return listAssignedPorts(view, chassis).filter(({ isTransit }) => isTransit);
}

/** Describes the transit ports that are bound to a gateway by a setting other than priorities. */
function findPinnedPorts({ name: zone, view }: LoadedZone, chassis: string): ChangeProblem[] {
  const routers = [...view.nb.Logical_Router].filter(
    (router) =>
      router.options.get("chassis") === chassis &&
      listRouterPorts(view, router).some((port) => findTransitSwitchOfRouterPort(view, port) !== undefined),
  );
  const declared = (["Transit_Router_Port", "Transit_Switch_Port"] as const).flatMap((table) =>
    [...view.icNb[table]].flatMap((port) => (port.chassis === chassis ? { table, port: port.name } : [])),
  );
  return [
    ...routers.map(({ name }) => ({
      zone,
      text: `router ${name} is pinned to ${chassis} by options:chassis and cannot fail over`,
      hint: `${shellQuote(["ovn-nbctl", "set", "Logical_Router", name])} options:chassis=CHASSIS`,
    })),
    ...declared.map(({ table, port }) => ({
      zone,
      text: `${table} ${port} is bound to ${chassis} in IC-NB and cannot fail over`,
      hint: `${shellQuote(["ovn-ic-nbctl", "set", table, port])} chassis=CHASSIS`,
    })),
  ];
}

/** Reports the transit ports that no other gateway can take over. */
export function findDrainErrors(zone: LoadedZone, chassis: string): ChangeProblem[] {
  const { view } = zone;
  const usable = new Set(
    listGatewayChassis(zone)
      .map(({ name }) => name)
      .filter((name) => view.icSbIndexes.gatewayByName.has(name) && !hasGatewayDrainRecord(view, name)),
  );
  const stranded = listAssignedTransitPorts(view, chassis)
    .filter(({ others }) => !others.some(({ chassis_name }) => usable.has(chassis_name)))
    .map(({ name, row, others }) => {
      const drained = others.find(({ chassis_name }) => hasGatewayDrainRecord(view, chassis_name));
      return {
        zone: zone.name,
        text: `port ${name} has no usable standby gateway: a standby must be registered in IC-SB and must not be drained`,
        hint:
          drained === undefined
            ? `add a standby gateway first: ${shellQuote(addGatewayFix(zone, row).argv)}`
            : shellQuote(["ovn-icctl", "gateway", "undrain", drained.chassis_name]),
      };
    });
  return [...stranded, ...findPinnedPorts(zone, chassis)];
}

/** Checks whether a gateway, once undrained, should take over a port from the port's active gateway. */
function outranksActive(view: ZoneView, { own, others, active }: AssignedPort): boolean {
  if (active === own.chassis_name) return false;
  const current = others.find(({ chassis_name }) => chassis_name === active);
  if (current === undefined || hasGatewayDrainRecord(view, current.chassis_name)) return true;
  // If priorities are equal, ovn-controller prefers the chassis whose name sorts last.
  const lead = getConfiguredPriority(own) - getConfiguredPriority(current);
  return lead > 0 || (lead === 0 && own.chassis_name > current.chassis_name);
}

/** Returns the gateways to which a drain or undrain moves a transit port. */
export function listReceivingGateways({ view }: LoadedZone, chassis: string, isDrain: boolean): string[] {
  const ports = listAssignedTransitPorts(view, chassis);
  if (isDrain)
    return [...new Set(ports.flatMap(({ active, standby }) => (active === chassis && standby) || []))];
  return hasGatewayDrainRecord(view, chassis) && ports.some((port) => outranksActive(view, port))
    ? [chassis]
    : [];
}

/**
 * Reports the side effects of a drain or undrain: other ports that move or remain on the gateway, and lost
 * connection state.
 */
export function findMoveWarnings(
  { name: zone, view }: LoadedZone,
  chassis: string,
  isDrain: boolean,
): ChangeProblem[] {
  const ports = listAssignedPorts(view, chassis);
  const transitRows = new Set(ports.flatMap(({ isTransit, own }) => (isTransit ? own._uuid : [])));
  const willReturn = (port: AssignedPort) =>
    hasGatewayDrainRecord(view, chassis) && outranksActive(view, port);
  const staying = ports.flatMap(({ name, own, active }) =>
    isDrain && active === chassis && !transitRows.has(own._uuid) ? name : [],
  );
  const moving = ports.filter(
    (port) => transitRows.has(port.own._uuid) && (isDrain ? port.active === chassis : willReturn(port)),
  );
  const sharing = moving.flatMap(({ isTransit, name }) => (isTransit ? [] : name));
  const stateful = new Set(moving.flatMap(({ router }) => (translatesAddresses(router) ? router.name : [])));
  return [
    ...summarizeNames("port", sharing).map(
      (names) => `${names} will also move, because a transit port uses the same HA chassis group`,
    ),
    ...summarizeNames("port", staying).map(
      (names) => `${names} will stay active on ${chassis}, because a drain moves only transit ports`,
    ),
    ...summarizeNames("router", [...stateful]).map(
      (names) =>
        `NAT and load balancer connections may be reset when the ports of ${names} move, because gateways do not share connection state`,
    ),
  ].map((text) => ({ zone, text }));
}

/**
 * Checks whether a drained gateway's priority is equal to or higher than that of a gateway that is not
 * drained.
 */
function isPreferred(view: ZoneView, { own, others }: AssignedPort): boolean {
  return others.some(
    (other) => !hasGatewayDrainRecord(view, other.chassis_name) && other.priority <= own.priority,
  );
}

/**
 * Reports the ports whose priorities another client has set since a gateway was drained.
 *
 * @param consequence how the command treats these priorities
 */
export function findResetWarnings(
  { name: zone, view }: LoadedZone,
  chassis: string,
  consequence: string,
): ChangeProblem[] {
  if (!hasGatewayDrainRecord(view, chassis)) return [];
  const ports = listAssignedTransitPorts(view, chassis)
    .filter((port) => isPreferred(view, port) || [port.own, ...port.others].some(isPriorityOverwritten))
    .map(({ name }) => name);
  return summarizeNames("port", ports).map((names) => ({
    zone,
    text: `another client set the gateway priorities of ${names} after ${chassis} was drained; ${consequence}`,
  }));
}

/** Returns a problem if another client has raised the priority of a drained gateway again. */
export function findDrainRevert({ zones }: FleetState, zone: string, chassis: string): ChangeProblem | null {
  const view = zones.get(zone)?.view;
  if (view == null || !hasGatewayDrainRecord(view, chassis)) return null;
  const ports = listAssignedTransitPorts(view, chassis).filter((port) => isPreferred(view, port));
  const [names] = summarizeNames(
    "port",
    ports.map(({ name }) => name),
  );
  if (names === undefined) return null;
  return {
    zone,
    text: `${chassis} is not drained: another client reset the gateway priorities of ${names}`,
    hint: "remove the gateway in the platform that manages these ports, such as kube-ovn or Neutron",
  };
}

/** Returns the reason why a drained gateway may still carry traffic between zones, or null if it does not. */
export function describePendingDrain(fleet: FleetState, name: string, chassis: string): string | null {
  const zone = fleet.zones.get(name);
  if (zone?.view == null) return describeUnreadableZone(name);
  const { view } = zone;
  if (!hasGatewayDrainRecord(view, chassis))
    return `${chassis} is not marked as drained in the NB of ${name}`;
  const [pinned] = findPinnedPorts({ ...zone, view }, chassis);
  if (pinned !== undefined) return pinned.text;
  for (const { name: port, router, active, standby } of listAssignedTransitPorts(view, chassis)) {
    if (router.enabled === false) continue;
    if (active === undefined)
      return `no standby gateway has claimed port ${port}; to move the port back, run ${shellQuote(["ovn-icctl", "gateway", "undrain", chassis])}`;
    if (hasGatewayDrainRecord(view, active))
      return `port ${port} is still active on drained gateway ${active}; ${standby === undefined ? "the port has no standby gateway" : `check that ${standby} is up and runs ovn-controller`}`;
  }
  const pending = describePendingMove(fleet, name, chassis);
  if (pending !== null) return pending;
  // A port can still be bound to the gateway after the gateway was removed from the port's list.
  const published = [...fleet.ic.icSb.Port_Binding].find(({ gateway }) => gateway === chassis);
  if (published !== undefined) return `IC-SB still binds port ${published.logical_port} to ${chassis}`;
  for (const { name: other, view: remote } of fleet.zones.values()) {
    const uuid = other === name ? undefined : remote?.sbIndexes.chassisByName.get(chassis)?._uuid;
    const [binding] = (uuid && remote?.sbIndexes.portByChassis.find(uuid)) ?? [];
    if (binding !== undefined) return `${other} still binds port ${binding.logical_port} to ${chassis}`;
  }
  return null;
}

/** Returns the reason why an undrained gateway does not carry its transit ports yet, or null if it does. */
export function describePendingUndrain(fleet: FleetState, name: string, chassis: string): string | null {
  const view = fleet.zones.get(name)?.view;
  if (view == null) return describeUnreadableZone(name);
  if (hasGatewayDrainRecord(view, chassis)) return `${chassis} is marked as drained in the NB of ${name}`;
  const port = listAssignedTransitPorts(view, chassis).find(
    (one) => one.router.enabled !== false && outranksActive(view, one),
  );
  if (port === undefined) return describePendingMove(fleet, name, chassis);
  const state = port.active === undefined ? "has no active gateway" : `is still active on ${port.active}`;
  return `${chassis} has not taken back port ${port.name}, which ${state}; check that ${chassis} is up and runs ovn-controller`;
}

/**
 * Traces the binding of each transit port of a gateway from the zone's SB through IC-SB to the SB of every
 * other zone. Describes the first database that does not show the port's current chassis, or returns null if
 * all databases agree.
 */
function describePendingMove({ zones, ic }: FleetState, name: string, chassis: string): string | null {
  const view = zones.get(name)?.view;
  if (view == null) return describeUnreadableZone(name);
  for (const { name: routerPort, router, active } of listAssignedTransitPorts(view, chassis)) {
    if (router.enabled === false) continue;
    if (active === undefined) return `port ${routerPort} is not claimed by any gateway`;
    const port = view.nbIndexes.switchPortByRouterPort.get(routerPort)?.name ?? "";
    const binding = ic.icSbIndexes.portByName.get(port);
    if (binding?.gateway !== active)
      return `${name} has not published gateway ${active} of port ${port} in IC-SB`;
    const attached = ic.icSbIndexes.portBySwitch.find(binding.transit_switch);
    for (const { name: other, row, view: remote } of zones.values()) {
      if (other === name || remote === null) continue;
      const bound = findBoundChassis(remote, port);
      // A zone without a port on the transit switch does not need the binding.
      if (bound === undefined && !attached.some((peer) => peer.availability_zone === row?._uuid)) continue;
      if (bound !== active) return `${other} has not bound port ${port} to ${active}`;
    }
  }
  const unreadable = [...zones.values()].find((zone) => zone.view === null);
  return unreadable === undefined ? null : describeUnreadableZone(unreadable.name);
}

function describeUnreadableZone(zone: string): string {
  return `the port bindings in ${zone} are unknown, because its databases are unreachable or not configured`;
}
