/** Forwards a packet to another zone over a transit switch or transit router. */

import type { FaultKind } from "#core/model/diagnostics/faults";
import { createLagId } from "#core/model/diagnostics/faults";
import { findBoundChassis, isIcGateway } from "#core/model/gateways/chassis";
import type { RowRef } from "#core/model/index";
import {
  findRunningGracePeriod,
  icPortRef,
  isLocalChassis,
  routerPortRef,
  routerRef,
  switchPortRef,
  switchRef,
} from "#core/model/index";
import type { PortFault } from "#core/model/routing/router-link-faults";
import { findGatewayFault } from "#core/model/routing/router-link-faults";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { findPeerRouterPort, findPortSwitch } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import { findTunnelKeyFault, listOutdatedCopies } from "#deployment/gateways/port-copies";
import { describeMissingDatapath, findDatapathLocality } from "#deployment/ports/local-datapaths";
import { findSwitchLinkFault, isReachedDirectly, listPortFaults } from "#deployment/ports/port-faults";
import { findPortOwner } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import { findView, isLoaded, isPeer, listUnavailableDatabases } from "#deployment/state/deployment-state";
import { isColocated, locateGatewayPort } from "../state/chassis-dependencies.ts";
import { recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
import {
  addFaults,
  addObstacle,
  addSteps,
  enterZone,
  leaveZone,
  moveToChassis,
  updateTrace,
} from "../state/trace-state.ts";
import { getPortMac } from "../state/zone-segments.ts";
import { relyOnLimitation } from "./limitations.ts";
import { checkRemoteNeighbor } from "./remote-neighbors.ts";

/**
 * The trace state after the packet is sent to another zone, and the ingress port in that zone. The port is
 * null if the packet did not arrive.
 */
export interface ZoneCrossing {
  readonly trace: TraceState;
  readonly port: LogicalSwitchPort | null;
}

/**
 * Forwards a packet over a transit switch to the zone that owns a remote port.
 * @param port the remote port in the sending zone's NB
 */
export function crossTransitSwitch(
  deployment: DeploymentState,
  before: TraceState,
  ls: LogicalSwitch,
  from: LogicalSwitchPort,
  port: LogicalSwitchPort,
): ZoneCrossing {
  const trace = leaveZone(before, port.name);
  const { name: zone, view } = trace.zone;
  const { name } = port;
  recordLookup(trace, { kind: "crossing", port: `${from.name} ${name}`, chassis: trace.chassis });
  const owner = findPortOwner(deployment, name);
  const lost = (now: TraceState): ZoneCrossing => ({ trace: now, port: null });
  // After a reset of IC-SB, a port still carries traffic although its zone has not registered again.
  if (owner === undefined && (!deployment.isAvailable("icSb") || findRunningGracePeriod(view) !== null))
    return lost(reportUnavailableOwner(trace, switchPortRef(port)));
  if (owner === undefined)
    return lost(
      addObstacle(trace, {
        cause: "remote-port-missing",
        text: `remote port ${name} on ${ls.name} no longer belongs to any zone`,
        row: switchPortRef(port),
        causedBy: [createLagId(zone)],
      }),
    );
  const row = switchRef(ls);
  const entered = addSteps(trace, {
    kind: "transit",
    zone,
    row,
    from: from.name,
    port: name,
    to: owner.name,
  });
  const routerPort = findPeerRouterPort(view, from);
  const fault = routerPort === undefined ? null : findGatewayFault(trace.zone, routerPort);
  const canLeave =
    fault === null ||
    (fault.cause === "no-gateway-chassis" && isPortInEveryZone(view, from.name)) ||
    (trace.chassis === null ? isReachedDirectly(deployment, view, from.name) : isIcGateway(trace.chassis));
  const ready = canLeave ? entered : addFaults(entered, fault);
  const binding = view.sbIndexes.portByName.get(name);
  const gateway = findBoundChassis(view, name);
  const sent = gateway === undefined ? ready : moveToChassis(ready, gateway, binding, owner);
  if (!isLoaded(owner)) {
    if (gateway === undefined)
      return lost(endInUnreadZone(deployment, reportUnboundRemotePort(sent, owner, port), name));
    const [outdated] = listOutdatedCopies(trace.zone, owner, name);
    const checked = outdated === undefined ? checkTunnelKeys(sent, null, name) : addFaults(ready, outdated);
    return lost(endInUnreadZone(deployment, checked, name));
  }
  const there = owner.view.nbIndexes.switchPortByName.get(name);
  if (there === undefined || there.type === "remote")
    return lost(
      addObstacle(sent, {
        cause: "remote-port-missing",
        text: `zone ${zone} still sends traffic to port ${name}, which no longer exists in zone ${owner.name}`,
        row: switchPortRef(port),
        causedBy: [createLagId(owner.name)],
      }),
    );
  const outdated = listOutdatedCopies(trace.zone, owner, name);
  const findOutdated = (kind: FaultKind) => outdated.find(({ cause }) => cause === kind) ?? null;
  const own =
    gateway === undefined || sent.obstacles !== ready.obstacles
      ? listPortFaults(deployment, owner, there)
      : [];
  const misdirected =
    findOutdated("gateway-mismatch") ?? own.find(({ cause }) => cause === "gateway-not-interconn") ?? null;
  // If the packet was sent to an outdated or unusable gateway, discard the obstacles of the tunnel. They are
  // only effects of that fault.
  const tunneled = misdirected === null ? sent : updateTrace(sent, { obstacles: ready.obstacles });
  const arrived =
    gateway === undefined
      ? reportUnboundRemotePort(sent, owner, port, own)
      : addFaults(checkTunnelKeys(tunneled, owner, name), misdirected);
  const chassis = gateway && owner.view.sbIndexes.chassisByName.get(gateway.name);
  const unusable = findSwitchLinkFault(owner, there);
  const received =
    there.type === "switch" && unusable === null
      ? checkReceiverFlows(arrived, owner, findPortSwitch(owner.view, there), chassis, switchPortRef(there))
      : addFaults(arrived, unusable);
  const home = locateGatewayPort(owner.view, findPeerRouterPort(owner.view, there)?.name ?? "");
  const isHome = isColocated(received, "remote-port", { chassis: gateway ?? null, binding }, home);
  const moved = updateTrace(received, {
    zone: owner,
    chassis: chassis ?? null,
    binding: chassis && (isHome ? home.binding : binding),
  });
  const come = enterZone(moved, from.name, getPortMac(view, from), getPortMac(view, port));
  // The receiving zone drops a packet that has the wrong MAC.
  return { trace: addFaults(come, findOutdated("mac-mismatch")), port: there };
}

/** Ends a trace at a port of a zone that was not read. For a peer, this completes the visible part of the path. */
function endInUnreadZone(deployment: DeploymentState, trace: TraceState, port: string): TraceState {
  const owner = findPortOwner(deployment, port);
  const binding = deployment.ic.icSbIndexes.portByName.get(port);
  if (isPeer(owner) && binding !== undefined) return updateTrace(trace, { deliveredTo: icPortRef(binding) });
  const zone = owner?.name ?? null;
  const reason =
    listUnavailableDatabases(deployment).find((database) => database.zone === zone)?.reason ?? "";
  const text = `cannot read the databases of zone ${zone}: ${reason}`;
  return addObstacle(trace, { cause: "zone-unavailable", text, certain: false, zone });
}

/**
 * Moves the packet to the zone that owns a transit router port. `port` is undefined if the trace ends there.
 * @returns null if the port belongs to the current zone or to every zone, or if the port cannot be found in another zone's
 * databases.
 */
export function crossTransitRouter(
  deployment: DeploymentState,
  trace: TraceState,
  router: LogicalRouter,
  own: LogicalRouterPort,
  nexthop: Address,
): { readonly trace: TraceState; readonly port?: LogicalRouterPort } | null {
  const { name: zone, view } = trace.zone;
  const { name } = own;
  if (isPortInEveryZone(view, name)) return null;
  const owner = TRANSIT_ROUTER_OPTION.has(own) ? findPortOwner(deployment, name) : undefined;
  if (owner === undefined && TRANSIT_ROUTER_OPTION.has(own) && !deployment.isAvailable("icSb"))
    return { trace: reportUnavailableOwner(trace, routerPortRef(own)) };
  const gateway = findBoundChassis(view, name);
  const isRemote = gateway !== undefined && !isLocalChassis(view, gateway.name);
  // A CMS such as ovn-kubernetes binds router ports to remote chassis itself, so no database links the two ends.
  if (owner === undefined && isRemote && !view.icNbIndexes.transitRouterPortByName.has(name)) {
    const text = `port ${name} of router ${router.name} leads to remote chassis ${gateway.name}, and IC-NB does not declare the port`;
    return {
      trace: addObstacle(trace, { cause: "unsupported", text, row: routerPortRef(own), certain: false }),
    };
  }
  if (owner === undefined || owner.name === zone) return null;
  const port = findView(owner)?.nbIndexes.routerPortByName.get(name);
  if (port === undefined && isLoaded(owner)) return null;
  recordLookup(trace, { kind: "crossing", port: name, chassis: trace.chassis });
  const row = routerRef(router);
  const entered = addSteps(trace, { kind: "transit", zone, row, from: name, port: name, to: owner.name });
  const binding = view.sbIndexes.portByName.get(name);
  const text = `zone ${zone} has no chassis for port ${name} of zone ${owner.name}`;
  const tunneled =
    gateway === undefined
      ? addObstacle(entered, { cause: "port-not-bound", text, row, certain: false })
      : checkTunnelKeys(
          moveToChassis(entered, gateway, binding, owner),
          isLoaded(owner) ? owner : null,
          name,
        );
  // The ARP request takes the same tunnel, so a fault of the tunnel comes first.
  const sent =
    tunneled.obstacles === entered.obstacles
      ? checkRemoteNeighbor(deployment, tunneled, own, owner, nexthop)
      : tunneled;
  if (port === undefined || !isLoaded(owner))
    return { trace: endInUnreadZone(deployment, updateTrace(sent, { openSegment: null }), name) };
  const chassis = gateway && owner.view.sbIndexes.chassisByName.get(gateway.name);
  const copy = owner.view.nbIndexes.routerByPort.get(port._uuid);
  const arrived = checkReceiverFlows(sent, owner, copy, chassis, routerPortRef(port));
  // Do not record the path within the new zone for comparison with ovn-trace(8), because ovn-trace cannot
  // start a trace inside a router.
  return {
    trace: updateTrace(arrived, {
      zone: owner,
      chassis: chassis ?? null,
      binding: chassis && binding,
      openSegment: null,
    }),
    port,
  };
}

/** Records in the trace that the path continues in a zone that could not be identified or read. */
function reportUnavailableOwner(trace: TraceState, row: RowRef): TraceState {
  const text = `cannot find the other end of port ${row.name} in the readable databases`;
  return addObstacle(trace, { cause: "zone-unavailable", text, row, certain: false });
}

/**
 * Records why a remote port is not bound to a chassis.
 * @param faults the faults of the port in its own zone
 */
function reportUnboundRemotePort(
  trace: TraceState,
  owner: ZoneState,
  port: LogicalSwitchPort,
  faults: readonly PortFault[] = [],
): TraceState {
  const fault = faults.at(-1) ?? listOutdatedCopies(trace.zone, owner, port.name)[0];
  if (fault !== undefined) return addFaults(trace, fault);
  const known = trace.zone.view.icSbIndexes.portByName.get(port.name);
  const row: RowRef = known === undefined ? switchPortRef(port) : icPortRef(known);
  const text = `port ${port.name} is not bound to a gateway, as seen from zone ${trace.zone.name}`;
  return addObstacle(trace, {
    cause: "port-not-bound",
    zone: owner.name,
    text,
    row,
    causedBy: [createLagId(owner.name)],
  });
}

/**
 * Checks that the chassis to which a port is pinned has flows for the port's transit switch or transit router.
 * The result is uncertain if no chassis has them, because it then depends on where the first VM starts.
 */
function checkReceiverFlows(
  trace: TraceState,
  owner: LoadedZone,
  datapath: LogicalSwitch | LogicalRouter | undefined,
  chassis: Chassis | undefined,
  row: RowRef,
): TraceState {
  if (datapath === undefined || chassis === undefined) return trace;
  const locality = findDatapathLocality(owner.view, datapath, chassis.name);
  if (locality === "local") return trace;
  const text = describeMissingDatapath(chassis.name, datapath.name);
  const certain = locality === "elsewhere";
  const limited = relyOnLimitation(trace, "pinned-port-needs-local-datapath", row, owner);
  return addObstacle(limited, { cause: "datapath-not-local", text, row, certain, zone: owner.name });
}

/** @param owner the other zone; null if it was not read */
export function checkTunnelKeys(trace: TraceState, owner: LoadedZone | null, port: string): TraceState {
  const fault = findTunnelKeyFault(trace.zone, owner, port);
  return fault === null ? trace : addObstacle(trace, fault);
}
