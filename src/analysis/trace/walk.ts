/** Follows a packet through switches and routers along every possible path. */

import { findBoundChassis, getPinnedChassis } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { switchPortRef, switchRef } from "#core/model/index";
import { findPortAddressFor, isOnPortNetwork } from "#core/model/routing/next-hops";
import type { PortFault } from "#core/model/routing/router-link-faults";
import { findPeerRouterPort, findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, isMulticast, parseNexthop } from "#core/net/prefix";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { resolveNeighbor } from "#deployment/ports/neighbors";
import { findIncompleteLinkFault } from "#deployment/ports/port-faults";
import { findOriginalPort, findUnregisteredVmPort, walkLinkedSwitches } from "#deployment/ports/switch-links";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { reversePacket } from "../routing/packet.ts";
import { ANY_HOST_PORT, listHostChassis } from "./endpoints/network-endpoints.ts";
import type { PeerOrigin } from "./peers.ts";
import { startFromPeer } from "./peers.ts";
import { listFilteringStages } from "./stages/acls.ts";
import { selectHostPorts } from "./stages/host-ports.ts";
import { routePacket, traverseRouter } from "./stages/router-pipeline.ts";
import { applyPortFilters, reportUnboundPort, traverseSwitch } from "./stages/switch-pipeline.ts";
import { checkProxySettings } from "./stages/unsupported-settings.ts";
import { isIsolated } from "./state/lookups.ts";
import type { NextStage, TraceState } from "./state/trace-state.ts";
import {
  addFaults,
  addObstacle,
  addSteps,
  endTrace,
  enterZone,
  leaveZone,
  updateTrace,
} from "./state/trace-state.ts";
import { getPortMac } from "./state/zone-segments.ts";

/**
 * The maximum number of paths to trace. A limit is needed because each router with ECMP routes multiplies the
 * number of paths.
 */
const MAX_PATHS = 500;

/** The port at which a packet is injected into a switch, without passing the port's VM or router. */
type SwitchIngress = Pick<Extract<NextStage, { to: "switch" }>, "ls" | "port">;

/** The start of a trace. `zone` is a readable zone: for a packet from a peer, that of its destination. */
export interface TraceOrigin {
  readonly zone: string;
  readonly row: RowRef | PeerOrigin | SwitchIngress;
  readonly requestPort?: LogicalRouterPort | undefined;
}

/** Follows a packet along every possible path, and returns the final state of each path. */
export function traceFrom(
  deployment: DeploymentState,
  from: TraceOrigin | null,
  start: Pick<TraceState, "packet" | "lookups"> & Partial<TraceState>,
): TraceState[] {
  const zone = deployment.zones.get(from?.zone);
  if (from === null || !isLoaded(zone)) return [];
  const trace: TraceState = {
    zone,
    chassis: null,
    binding: undefined,
    steps: [],
    obstacles: [],
    connections: [],
    canCreateConnection: false,
    isGuess: false,
    unknownColumn: null,
    isHypothetical: false,
    requestSteps: [],
    isAnyHost: false,
    usesHostAcls: false,
    mark: null,
    segments: [],
    openSegment: null,
    visited: [],
    deliveredTo: null,
    requestPort: from.requestPort ?? null,
    target: null,
    addressee: null,
    packet: start.packet,
    lookups: start.lookups,
  };
  return walkPaths(deployment, updateTrace(trace, start), from.row);
}

/**
 * Follows the reply to a request. The result is empty if the request was not delivered.
 * @param peer the peer that has received the request
 */
export function traceReply(
  deployment: DeploymentState,
  request: TraceState,
  changes: Partial<TraceState> = {},
  peer: PeerOrigin | null = null,
): TraceState[] {
  const { zone, deliveredTo: row, chassis, connections, isGuess, isAnyHost, requestPort } = request;
  return traceFrom(deployment, row && { zone: zone.name, row: peer ?? row }, {
    packet: reversePacket(request.packet),
    lookups: request.lookups,
    requestSteps: request.steps,
    chassis,
    binding: request.binding,
    connections,
    isGuess,
    isAnyHost,
    usesHostAcls: request.usesHostAcls,
    requestPort,
    ...changes,
  });
}

/** @param origin a peer, or the source port, router or switch in `trace.zone` */
function walkPaths(deployment: DeploymentState, trace: TraceState, origin: TraceOrigin["row"]): TraceState[] {
  const { destination, header } = trace.packet;
  // A set of packets (`header`) is traced even for a multicast IP address, because it stands only for unicast
  // Ethernet frames.
  if (header === undefined && isMulticast(destination)) {
    const text = `trace does not simulate multicast, and ${formatAddress(destination)} is a group address`;
    return [{ ...addObstacle(trace, { cause: "unsupported", text, certain: false }), isGuess: true }];
  }
  const stages =
    "ports" in origin ? startFromPeer(deployment, trace, origin) : startWalk(deployment, trace, origin);
  return followStages(deployment, stages).map((last) => leaveZone(last.trace, getDeliveryPort(last.trace)));
}

/** Runs the pipeline until each branch ends, and returns the last stages. */
function followStages(deployment: DeploymentState, first: readonly NextStage[]): NextStage[] {
  const ended: NextStage[] = [];
  const open = first.toReversed();
  for (let current = open.pop(); current !== undefined; current = open.pop()) {
    if (current.to === "end" || isIsolated(current.trace)) ended.push(current);
    else if (ended.length >= MAX_PATHS) {
      const text = `more than ${MAX_PATHS} paths: the rest were not traced`;
      const cut = updateTrace(current.trace, { openSegment: null });
      return [...ended, ...endTrace(addObstacle(cut, { cause: "too-many-paths", text, certain: false }))];
    } else {
      const stages =
        current.to === "switch" ? traverseSwitch(deployment, current) : traverseRouter(deployment, current);
      for (const stage of stages.reverse()) open.push(stage);
    }
  }
  return ended;
}

/**
 * Returns the switch port that received the packet. Returns null if a router received the packet. In that
 * case, ovn-trace(8) goes on to trace the router's reply, so the output port from ovn-trace cannot be used
 * for comparison.
 */
function getDeliveryPort({ deliveredTo }: TraceState): string | null {
  return deliveredTo?.table === "Logical_Switch_Port" ? deliveredTo.name : null;
}

/** Returns the first stages of a packet that a port, a switch or a router sends. */
function startWalk(
  deployment: DeploymentState,
  trace: TraceState,
  origin: RowRef | SwitchIngress,
): NextStage[] {
  if ("ls" in origin) return [{ to: "switch", trace, ...origin, nexthop: trace.packet.destination }];
  const { table, uuid } = origin;
  const { nb, nbIndexes, sbIndexes } = trace.zone.view;
  const port = table === "Logical_Switch_Port" ? nb.Logical_Switch_Port.get(uuid) : undefined;
  if (port !== undefined) return startFromVm(deployment, trace, port);
  const ls = table === "Logical_Switch" ? nb.Logical_Switch.get(uuid) : undefined;
  if (ls !== undefined && trace.requestPort !== null) return startFromNetwork(trace, ls, trace.requestPort);
  const router = nb.Logical_Router.get(uuid) ?? nbIndexes.routerByPort.get(uuid);
  if (router === undefined) return [];
  const home = sbIndexes.chassisByName.get(getPinnedChassis(router));
  return routePacket(
    deployment,
    home === undefined ? trace : updateTrace(trace, { chassis: home, binding: undefined }),
    router,
    trace.requestPort,
  );
}

/** Sends the packet from a host on a switch to its router, once from each class of chassis. */
function startFromNetwork(trace: TraceState, ls: LogicalSwitch, gateway: LogicalRouterPort): NextStage[] {
  const { view, name: zone } = trace.zone;
  const [first] = gateway.networks.flatMap((text) => parseNexthop(text) ?? []);
  const nexthop = findPortAddressFor(gateway, trace.packet.source) ?? first;
  const hosts = trace.chassis === null ? listHostChassis(view, ls) : [trace.chassis];
  return hosts.flatMap((chassis): NextStage[] => {
    const step = {
      kind: "port",
      zone,
      row: switchRef(ls),
      switch: ls.name,
      chassis: chassis?.name ?? null,
    } as const;
    const begun = checkArp(addSteps(updateTrace(trace, { chassis }), step), ls, ANY_HOST_PORT);
    if (nexthop === undefined) return [{ to: "router", trace: begun, port: gateway }];
    const senders = selectHostPorts(
      begun,
      { kind: "hosts", ls, gateway, side: "source" },
      trace.packet.source,
    );
    return senders.map((sender) => ({ to: "switch", ...sender, ls, nexthop }));
  });
}

function startFromVm(deployment: DeploymentState, trace: TraceState, port: LogicalSwitchPort): NextStage[] {
  const { view, name: zone } = trace.zone;
  const ls = findPortSwitch(view, port);
  if (ls === undefined) return [];
  const chassis = findBoundChassis(view, port.name) ?? null;
  const row = switchPortRef(port);
  const step = { kind: "port", zone, row, switch: ls.name, chassis: chassis?.name ?? null } as const;
  const begun = addSteps(updateTrace(trace, { chassis, binding: undefined }), step);
  const ready = chassis === null ? reportUnboundPort(begun, port) : begun;
  const hops = findFirstHops(deployment, ready, ls);
  if (hops.length > 0)
    return hops.map((nexthop) => {
      const receiver = resolveNeighbor(deployment, view, ls, nexthop);
      const mac = receiver.state === "found" ? getPortMac(view, receiver.port) : undefined;
      const entered = enterZone(ready, port.name, getPortMac(view, port), mac);
      return { to: "switch", trace: checkArp(entered, ls, port), ls, port, nexthop };
    });
  const link = findIncompleteLinkFault(trace.zone, ls) ?? findAddresseeLinkFault(deployment, trace);
  if (link !== null) return endTrace(addFaults(ready, link));
  const text = `no router on switch ${ls.name} has a port in the subnet of ${port.name}, and the destination is not on that switch or a linked one`;
  return endTrace(addObstacle(checkProxySettings(ready, ls), { cause: "no-router", text, row }));
}

function findAddresseeLinkFault(
  { loadedZones }: DeploymentState,
  { addressee }: TraceState,
): PortFault | null {
  for (const { name, view } of loadedZones.values()) {
    const port = view.nb.Logical_Switch_Port.get(addressee?.uuid);
    if (port === undefined) continue;
    const ls = findPortSwitch(view, port);
    if (ls !== undefined) return findIncompleteLinkFault({ name, view }, ls);
  }
  return null;
}

/** Checks that ACLs allow the ARP request and reply. IPv6 neighbor discovery is always allowed. */
function checkArp(trace: TraceState, ls: LogicalSwitch, port: LogicalSwitchPort): TraceState {
  const { packet } = trace;
  if (packet.source.family === 6) return trace;
  // Any other port can also have port security.
  if (port === ANY_HOST_PORT && listFilteringStages(trace.zone.view, ls, port.name).length === 0)
    return trace;
  const arpRequest = { ...packet, isArp: true };
  const afterRequest = applyPortFilters(updateTrace(trace, { packet: arpRequest }), ls, "from-lport", port);
  const afterReply = applyPortFilters(
    updateTrace(afterRequest, { packet: reversePacket(arpRequest) }),
    ls,
    "to-lport",
    port,
  );
  return updateTrace(afterReply, { packet });
}

/**
 * Finds the first hops for a packet that a host sends. If the destination is on-link, the first hop is the
 * destination itself. Otherwise, the first hops are the routers in the host's subnet.
 */
function findFirstHops(
  deployment: DeploymentState,
  { zone: { view }, packet }: TraceState,
  ls: LogicalSwitch,
): Address[] {
  const { source, destination } = packet;
  const near = findSubnetRouterPorts(deployment, view, ls, source);
  const isNear =
    near.length === 0 &&
    (resolveNeighbor(deployment, view, ls, destination).state === "found" ||
      findUnregisteredVmPort(deployment, view, ls, destination) !== undefined);
  if (isNear || near.some((port) => isOnPortNetwork(port, destination))) return [destination];
  return near.flatMap((port) => findPortAddressFor(port, source) ?? []);
}

/** Finds the router ports in a host's subnet, on the nearest linked switch that has any. */
function findSubnetRouterPorts(
  deployment: DeploymentState,
  view: ZoneView,
  ls: LogicalSwitch,
  host: Address,
): LogicalRouterPort[] {
  for (const linked of walkLinkedSwitches(deployment, view, ls)) {
    const ports = listSwitchPorts(linked.view, linked.ls)
      .flatMap((port) => findOriginalPort(deployment, linked.view, port) ?? [])
      .flatMap((own) => findPeerRouterPort(own.view, own.port) ?? [])
      .filter((port) => isOnPortNetwork(port, host));
    if (ports.length > 0) return ports;
  }
  return [];
}
