/** Lists the gateways of all zones, and determines whether each transit port can fail over. */

import type { FleetState, ZoneState } from "#core/deployment/state/fleet-state";
import { getControllerRunning } from "#core/deployment/state/fleet-state";
import type { TableSelection } from "#core/deployment/state/table-selection";
import type { ZoneView } from "#core/model/index";
import {
  findTransitSwitchOfRouterPort,
  hasGatewayChassis,
  hasGatewayDrainRecord,
  isLocalChassis,
  listPortGateways,
} from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { findGatewayMisconfiguration } from "#core/sync/reconcilers/index";
import type { GatewayDrainState } from "../doctor/index.ts";
import {
  describeUnusableChassis,
  findActiveChassis,
  findBoundChassis,
  listAttachedZones,
  listGatewayDrains,
  listInterconnectionPorts,
} from "../doctor/index.ts";
import { listGatewayChassis } from "../fixes/fixes.ts";

/** The tables that `listGateways` needs. */
export const GATEWAY_TABLES: TableSelection = {
  icNb: { Transit_Router: true, Transit_Router_Port: true },
  icSb: { Availability_Zone: true, Gateway: true, Encap: true, Port_Binding: true },
  nb: {
    NB_Global: true,
    Logical_Router: ["name", "ports", "options", "enabled"],
    Logical_Router_Port: true,
    Gateway_Chassis: true,
    HA_Chassis_Group: true,
    HA_Chassis: true,
    Logical_Switch: ["name", "ports", "other_config"],
    Logical_Switch_Port: ["name", "type", "options"],
  },
  sb: { Chassis: true, Encap: true, Port_Binding: ["logical_port", "chassis"] },
};

/** A chassis that is an interconnection gateway, is assigned to a transit port, or is drained. */
export interface ListedGateway {
  readonly zone: string;
  readonly name: string;
  /** The value is null if neither IC-SB nor the zone's SB has a hostname for the chassis. */
  readonly hostname: string | null;
  readonly encaps: readonly { readonly type: string; readonly ip: string }[];
  /** Why the chassis cannot carry traffic between zones, such as "is not registered in IC-SB". */
  readonly problem: string | null;
  readonly drain: GatewayDrainState | "none" | "unknown";
}

/** A port through which a zone is connected to a transit switch or a transit router. */
export interface ListedTransitPort {
  /** The value is null for a transit router port that no zone has bound. */
  readonly zone: string | null;
  /**
   * The name of the corresponding router port, if there is one and NB was read. Otherwise, the port's name in
   * IC-SB.
   */
  readonly name: string;
  /** The name of the transit switch or transit router. */
  readonly transit: string;
  /** The chassis to which the port is bound. This is not always the chassis with the highest priority. */
  readonly active: string | null;
  /** The port's other chassis, highest priority first. The value is null if the zone's NB was not read. */
  readonly standby: readonly string[] | null;
  /**
   * `redundant` means that the port survives the loss of any one gateway, and `no-failover` means that it does
   * not survive the loss of its active gateway. `down` means that other zones cannot reach the port now.
   */
  readonly state: "redundant" | "no-failover" | "down" | "unknown";
  /** The reason for the state. For a redundant port, the text names the gateway that would take over. */
  readonly text: string;
}

/** The result of `listGateways`. Both lists are sorted by zone and name. */
export interface GatewayList {
  readonly gateways: readonly ListedGateway[];
  readonly ports: readonly ListedTransitPort[];
}

type PortVerdict = Pick<ListedTransitPort, "state" | "text">;

/** Lists the gateways and transit ports of all zones. Uses IC-SB for zones whose databases were not read. */
export function listGateways(fleet: FleetState): GatewayList {
  const zones = [...fleet.zones.values()].map((zone) => {
    const ports = [...listRouterTransitPorts(zone), ...listOtherTransitPorts(fleet, zone)].map((port) => ({
      ...port,
      ...judgeAttachedZones(fleet, zone, port),
    }));
    ports.sort((a, b) => (a.name < b.name ? -1 : 1));
    return { gateways: listZoneGateways(fleet, zone, ports), ports };
  });
  return {
    gateways: zones.flatMap(({ gateways }) => gateways),
    ports: [...zones.flatMap(({ ports }) => ports), ...listUnboundTransitRouterPorts(fleet)],
  };
}

/**
 * Checks whether the zones on a port's transit switch use the port's active gateway, and would switch to the
 * new gateway after a failover. Returns null if these zones do not affect the port's state.
 */
function judgeAttachedZones(
  fleet: FleetState,
  own: ZoneState,
  { name, active, state }: ListedTransitPort,
): PortVerdict | null {
  const switchPort = own.view?.nbIndexes.switchPortByRouterPort.get(name)?.name ?? name;
  const binding = fleet.ic.icSbIndexes.portByName.get(switchPort);
  if (binding === undefined || state === "down") return null;
  const zones = listAttachedZones(fleet, binding);
  for (const { name: zone, view } of zones) {
    const bound = zone === own.name || view === null ? undefined : findBoundChassis(view, switchPort);
    if (bound !== undefined && bound !== active)
      return { state: "down", text: `zone ${zone} still sends traffic to ${bound}` };
  }
  if (state !== "redundant") return null;
  const stopped = zones.find((zone) => getControllerRunning(zone) === false);
  if (stopped !== undefined)
    return { state: "no-failover", text: `zone ${stopped.name} has no running controller` };
  const unknown = zones.find((zone) => getControllerRunning(zone) === null);
  return unknown === undefined
    ? null
    : { state: "unknown", text: `the controller of zone ${unknown.name} was not checked` };
}

function listZoneGateways(
  fleet: FleetState,
  { name: zone, row, view }: ZoneState,
  ports: readonly ListedTransitPort[],
): ListedGateway[] {
  const { ic } = fleet;
  const registered = ic.icSbIndexes.gatewayByZone.find(row?._uuid ?? "");
  const drained = view === null ? [] : listGatewayDrains(fleet, view);
  const names = new Set([
    ...[...registered, ...drained, ...(view === null ? [] : listGatewayChassis({ view }))].map(
      ({ name }) => name,
    ),
    ...ports.flatMap(({ active, standby }) => [...(active === null ? [] : [active]), ...(standby ?? [])]),
  ]);
  return [...names].sort().map((name) => {
    const gateway = registered.find((one) => one.name === name);
    const chassis = view?.sbIndexes.chassisByName.get(name);
    const encaps =
      gateway?.encaps.flatMap((uuid) => ic.icSb.Encap.get(uuid) ?? []) ??
      chassis?.encaps.flatMap((uuid) => view?.sb.Encap.get(uuid) ?? []) ??
      [];
    return {
      zone,
      name,
      hostname: (gateway ?? chassis)?.hostname || null,
      encaps: encaps
        .map(({ type, ip }) => ({ type, ip }))
        .sort((a, b) => (`${a.type} ${a.ip}` < `${b.type} ${b.ip}` ? -1 : 1)),
      problem: view === null ? (gateway ? null : NOT_REGISTERED) : describeUnusableGateway(view, name),
      drain: view === null ? "unknown" : (drained.find((one) => one.name === name)?.state ?? "none"),
    };
  });
}

const NOT_REGISTERED = "is not registered in IC-SB";

/** Returns why other zones cannot send traffic to a chassis, or null if they can. */
function describeUnusableGateway(view: ZoneView, name: string): string | null {
  const gateway = view.icSbIndexes.gatewayByName.get(name);
  const isRegistered = gateway !== undefined && view.isOwnRow(gateway);
  return describeUnusableChassis(view, name) ?? (isRegistered ? null : NOT_REGISTERED);
}

/** Lists the transit ports of the routers in a zone's NB. */
function* listRouterTransitPorts({ name: zone, view }: ZoneState): Generator<ListedTransitPort> {
  if (view === null) return;
  for (const router of view.nb.Logical_Router)
    for (const port of listInterconnectionPorts(view, router)) {
      const isPinned = router.options.has("chassis");
      // The peer of a transit router port does not need a gateway of its own.
      if (port.peer !== null && !isPinned && !hasGatewayChassis(port)) continue;
      const peer = view.nbIndexes.routerPortByName.get(port.peer ?? "");
      const transitRouter = view.nbIndexes.routerByPort.get(peer?._uuid ?? "")?.options.get("interconn-tr");
      const active = findActiveChassis(view, port);
      const assigned = isPinned ? [] : listPortGateways(view, port).map(({ chassis }) => chassis);
      const outage = describeOutage(view, router, port, active);
      yield {
        zone,
        name: port.name,
        transit: findTransitSwitchOfRouterPort(view, port) ?? transitRouter ?? "?",
        active,
        standby: assigned.filter((chassis) => chassis !== active),
        ...(outage !== null
          ? { state: "down", text: outage }
          : isPinned
            ? { state: "no-failover", text: "the router is pinned with options:chassis" }
            : predictFailover(view, port, active)),
      };
    }
}

/** Returns why other zones cannot reach a router port through its gateway, or null if they can. */
function describeOutage(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
  active: string | null,
): string | null {
  if (router.enabled === false) return "the router is disabled";
  if (port.enabled === false) return "the port is disabled";
  const isOnSwitch = port.peer === null;
  const misconfiguration = isOnSwitch
    ? findGatewayMisconfiguration(view, port, view.sbIndexes.portByName.has(port.name))
    : null;
  if (misconfiguration !== null) return misconfiguration.text;
  if (active === null) return "not claimed by any gateway chassis";
  const problem = describeUnusableGateway(view, active);
  if (problem !== null) return `${active} ${problem}`;
  if (!isOnSwitch) return null;
  const binding = view.nbIndexes.switchPortByRouterPort
    .find(port.name)
    .map(({ name }) => view.icSbIndexes.portByName.get(name))
    .find((one) => one !== undefined && view.isOwnRow(one));
  if (binding === undefined) return "not registered in IC-SB";
  return binding.gateway === active
    ? null
    : `IC-SB has ${binding.gateway || "no gateway"} instead of ${active}`;
}

/**
 * Determines whether a port survives the loss of its active gateway. The local chassis with the next highest
 * priority claims the port, even if that chassis is not an interconnection gateway. A drained gateway does not
 * count as a standby, because it can be stopped at any time.
 */
function predictFailover(view: ZoneView, port: LogicalRouterPort, active: string | null): PortVerdict {
  const standby = listPortGateways(view, port)
    .filter(({ chassis }) => chassis !== active)
    .map((one) => ({
      ...one,
      problem:
        describeUnusableGateway(view, one.chassis) ??
        (hasGatewayDrainRecord(view, one.chassis) ? "is drained" : null),
    }));
  const next = standby.find(({ problem }) => problem === null);
  const obstacle =
    next === undefined
      ? standby[0]
      : standby.find(
          ({ chassis, priority }) =>
            priority >= next.priority &&
            isLocalChassis(view, chassis) &&
            describeUnusableGateway(view, chassis) !== null,
        );
  if (obstacle !== undefined)
    return { state: "no-failover", text: `${obstacle.chassis} ${obstacle.problem}` };
  return next === undefined
    ? { state: "no-failover", text: "no standby gateway" }
    : { state: "redundant", text: `can fail over to ${next.chassis}` };
}

/**
 * Lists a zone's ports in IC-SB that `listRouterTransitPorts` does not cover: transit router ports, switch
 * ports without a router, and all ports of a zone whose databases were not read.
 */
function* listOtherTransitPorts(fleet: FleetState, zone: ZoneState): Generator<ListedTransitPort> {
  const { ic } = fleet;
  for (const binding of ic.icSbIndexes.portByZone.find(zone.row?._uuid ?? "")) {
    const { logical_port: name, transit_switch: transit } = binding;
    const isRouterPort = binding.type === "transit-router-port";
    if (zone.view !== null && !isRouterPort) {
      const type = zone.view.nbIndexes.switchPortByName.get(name)?.type;
      if (type === undefined || type === "router") continue;
    }
    // The chassis of a transit router port is configured in IC-NB, and IC-SB does not repeat it.
    const declared = isRouterPort ? ic.icNbIndexes.transitRouterPortByName.get(name) : undefined;
    const active = declared?.chassis || binding.gateway || null;
    yield {
      zone: zone.name,
      name,
      transit: ic.icNbIndexes.transitRouterByPort.get(declared?._uuid ?? "")?.name ?? transit,
      active,
      standby: zone.view === null && !isRouterPort ? null : [],
      ...judgeBinding(fleet, zone, binding, active),
    };
  }
}

function judgeBinding(
  fleet: FleetState,
  { view }: ZoneState,
  binding: PortBinding,
  active: string | null,
): PortVerdict {
  if (!fleet.isAvailable("icNb")) return { state: "unknown", text: "IC-NB was not read" };
  if (active === null) return { state: "down", text: "not claimed by any gateway chassis" };
  if (fleet.ic.icSbIndexes.gatewayByName.get(active)?.availability_zone !== binding.availability_zone)
    return { state: "down", text: `${active} ${NOT_REGISTERED}` };
  if (view === null) return { state: "unknown", text: "the zone's NB or SB was not read" };
  const problem = describeUnusableChassis(view, active);
  return problem === null
    ? { state: "no-failover", text: "the port is pinned to one chassis" }
    : { state: "down", text: `${active} ${problem}` };
}

function listUnboundTransitRouterPorts(fleet: FleetState): ListedTransitPort[] {
  if (!fleet.isAvailable("icSb")) return [];
  const { icNb, icNbIndexes, icSbIndexes } = fleet.ic;
  return [...icNb.Transit_Router_Port]
    .filter(({ name }) => !icSbIndexes.portByName.has(name))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ _uuid, name }) => ({
      zone: null,
      name,
      transit: icNbIndexes.transitRouterByPort.get(_uuid)?.name ?? "?",
      active: null,
      standby: [],
      state: "down",
      text: "not bound in any zone",
    }));
}
