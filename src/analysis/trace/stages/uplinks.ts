/** Follows a packet as far as the localnet port that connects a switch to a physical network. */

import type { ZoneView } from "#core/model/index";
import { memoizePerPass, switchPortRef } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { hasBridgeMapping, listLocalnetPorts, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { ALWAYS_TUNNEL_OPTION, NETWORK_NAME_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import { createSwitchPortFault } from "#deployment/ports/port-faults";
import { recordChassisSettings } from "../state/chassis-dependencies.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addFaults, addObstacle, updateTrace } from "../state/trace-state.ts";
import { reportUnsupported } from "./unsupported-settings.ts";

/**
 * Finds the localnet port that receives all packets for addresses that no port of the switch has. Returns
 * undefined if the switch has no such port, or if another port may receive these packets too.
 */
export const findUplinkPort = memoizePerPass(
  (view: ZoneView, ls: LogicalSwitch): LogicalSwitchPort | undefined => {
    const [port, ...others] = listSwitchPorts(view, ls).filter(
      ({ type, addresses }) => type === "remote" || addresses.includes("unknown"),
    );
    return port?.type === "localnet" && others.length === 0 ? port : undefined;
  },
);

/** Checks that a chassis is connected to the physical network of a localnet port. The default is the packet's chassis. */
export function checkBridgeMapping(
  trace: TraceState,
  port: LogicalSwitchPort,
  chassis = trace.chassis,
): TraceState {
  recordChassisSettings(trace, "localnet");
  if (chassis === null || hasBridgeMapping(chassis, port)) return trace;
  const network = NETWORK_NAME_OPTION.get(port) ?? "";
  const text = `ovn-bridge-mappings of chassis ${chassis.name} lacks network "${network}" of localnet port ${port.name}`;
  // ovn-trace(8) does not take the packet's chassis into account.
  return addObstacle(updateTrace(trace, { openSegment: null }), {
    cause: "no-bridge-mapping",
    text,
    row: switchPortRef(port),
  });
}

/** Checks a packet for a host that has no port, and that can therefore only be on the switch's physical network. */
export function checkPhysicalHost(trace: TraceState, ls: LogicalSwitch): TraceState {
  const uplink = findUplinkPort(trace.zone.view, ls);
  return uplink === undefined ? trace : checkUplinksEnabled(trace, [uplink]);
}

/** Reports a packet that needs one of the localnet ports, if all of them are disabled. */
function checkUplinksEnabled(trace: TraceState, ports: readonly LogicalSwitchPort[]): TraceState {
  const [first] = ports;
  if (first === undefined || ports.some(({ enabled }) => enabled !== false)) return trace;
  // ovn-trace(8) does not send such a packet through the localnet port.
  return addFaults(updateTrace(trace, { openSegment: null }), createSwitchPortFault(trace.zone, first));
}

/**
 * Checks a packet that a switch sends to another chassis. A chassis that is connected to the switch's physical
 * network uses that network instead of a tunnel, so the receiver must be connected too (observed in 23.03.1).
 * The returned state is then already on the receiver.
 *
 * @param isRequired whether a tunnel cannot replace the physical network, as for a packet to a gateway port
 */
export function checkPhysicalCrossing(
  trace: TraceState,
  ls: LogicalSwitch,
  receiver: Chassis,
  isRequired = false,
): TraceState {
  const { chassis: sender, zone } = trace;
  const ports = listLocalnetPorts(zone.view, ls);
  const [first] = ports;
  if (sender === null || first === undefined) return trace;
  const isConnected = (chassis: Chassis) => ports.some((port) => hasBridgeMapping(chassis, port));
  if (!isRequired && alwaysTunnels(zone.view)) return trace;
  recordChassisSettings(trace, "localnet");
  if (sender._uuid === receiver._uuid) return trace;
  if (!isConnected(sender)) return isRequired ? checkBridgeMapping(trace, first) : trace;
  const sent = checkUplinksEnabled(
    trace,
    ports.filter((port) => hasBridgeMapping(sender, port)),
  );
  const checked = isConnected(receiver) ? sent : checkBridgeMapping(sent, first, receiver);
  return updateTrace(checked, { chassis: receiver });
}

/**
 * Checks a packet for another zone. A gateway that is connected to the physical network of a localnet port on the
 * transit switch sends the packet there instead of into the tunnel (observed in 26.03.1).
 */
export function checkTransitUplink(trace: TraceState, ls: LogicalSwitch): TraceState {
  const { chassis, zone } = trace;
  const ports = listLocalnetPorts(zone.view, ls);
  if (ports.length > 0) recordChassisSettings(trace, "localnet");
  const port = ports.find((candidate) => chassis === null || hasBridgeMapping(chassis, candidate));
  if (port === undefined || alwaysTunnels(zone.view)) return trace;
  const text = `transit switch ${ls.name} has localnet port ${port.name}, so a gateway with a bridge mapping for it sends packets to the physical network instead of the tunnel`;
  return reportUnsupported(updateTrace(trace, { openSegment: null }), switchPortRef(port), text);
}

function alwaysTunnels(view: ZoneView): boolean {
  return ALWAYS_TUNNEL_OPTION.get(view) && hasBehavior(view, "always-tunnel");
}
