/**
 * The state of a packet along one path. The state is immutable, so that several paths can continue from the
 * same state.
 */

import type { EdgeNetwork } from "#analysis/routing/edge-networks";
import type { TracePacket } from "#analysis/routing/packet";
import {
  describeUnknownColumn,
  findUnknownColumn,
  hasUnknownColumns,
} from "#analysis/routing/unknown-columns";
import { FAULT_KINDS, isInCategory } from "#core/model/diagnostics/fault-kinds";
import { listGatewayChassis } from "#core/model/gateways/chassis";
import type { RowRef } from "#core/model/index";
import { chassisRef } from "#core/model/index";
import type { PortFault } from "#core/model/routing/router-link-faults";
import type { Address } from "#core/net/prefix";
import { DATAPATH_TYPE_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis, PortBinding } from "#core/schema/sb";
import { toTunnelFault } from "#deployment/gateways/tunnel-faults";
import type { TunnelProblem } from "#deployment/gateways/tunnels";
import { getTunnelKeys, isKnownEncapType, resolveTunnelBetween } from "#deployment/gateways/tunnels";
import type { ZoneState } from "#deployment/state/deployment-state";
import { recordChassisSettings, recordTunnel } from "./chassis-dependencies.ts";
import type { ChassisLocation } from "./dependency-kinds.ts";
import type { LookupContext } from "./lookups.ts";
import { isIsolated } from "./lookups.ts";
import type { TraceObstacle, TraceStep } from "./steps.ts";
import type { OpenZoneSegment, ZoneSegment } from "./zone-segments.ts";
import { closeSegment } from "./zone-segments.ts";

/** An entry in a connection tracking table. */
export interface TrackedConnection {
  readonly table: string;
  /** Each chassis has its own copy of a table. */
  readonly location: ChassisLocation;
  /** The packet that created the entry, before and after translation. */
  readonly original: TracePacket;
  readonly translated: TracePacket;
  /** The NAT rule or load balancer; null if the connection is not translated. */
  readonly row: RowRef | null;
}

/** An address that stands for any host on a network. */
export interface NetworkTarget {
  readonly zone: string;
  readonly address: Address;
  readonly router: LogicalRouter;
  /** null if the address is on no edge network of the router. */
  readonly network: EdgeNetwork | null;
  /** For a reply, the chassis that can have sent its request. Absent if these are all chassis of the network. */
  readonly hostChassis?: readonly (Chassis | null)[];
}

/** A router policy or a QoS rule that sets `pkt.mark`, and its relation to the traced packet. */
interface PacketMark {
  readonly rule: RowRef;
  /**
   * - `own`: the rule has marked, or for QoS may have marked, this packet
   * - `other`: the rule can mark other packets that take the same path, which has no effect on this packet yet
   * - `shared`: this packet may share a datapath flow with those packets (see `recirculate`)
   */
  readonly kind: "own" | "other" | "shared";
}

export interface TraceState extends LookupContext, ChassisLocation {
  readonly steps: readonly TraceStep[];
  /**
   * The connections that this packet created. For a reply, the list also includes the connections that the
   * request created.
   */
  readonly connections: readonly TrackedConnection[];
  /**
   * False for a TCP SYN-ACK and an ICMP echo reply. Connection tracking does not create an entry for these
   * packets, so stateful NAT leaves them unchanged unless an entry exists.
   */
  readonly canCreateConnection: boolean;
  /** Whether the path so far depends on a setting that the simulation does not cover. */
  readonly isGuess: boolean;
  /** The first unknown column of a row that the packet has used. No stage depends on it. */
  readonly unknownColumn: TraceObstacle | null;
  /** Whether this is the reply to a request that was not delivered, so that `connections` is incomplete. */
  readonly isHypothetical: boolean;
  /** For a reply, the steps of its request. */
  readonly requestSteps: readonly TraceStep[];
  /** Whether port security and the ACLs for specific ports are ignored at VM ports. */
  readonly isAnyHost: boolean;
  /** Whether a typical packet at a network is subject to the ACLs for the port that has its address. */
  readonly usesHostAcls: boolean;
  /** The mark on the current chassis. A tunnel does not carry it. */
  readonly mark: PacketMark | null;
  /** The completed per-zone segments of the path. */
  readonly segments: readonly ZoneSegment[];
  readonly openSegment: OpenZoneSegment | null;
  /** The routers visited so far, for loop detection. */
  readonly visited: readonly string[];
  /** The port or router that received the packet, the switch of a network, or the IC-SB row of a peer's port. */
  readonly deliveredTo: RowRef | null;
  /**
   * The ingress port of a request packet whose destination is the router itself. The router converts the
   * request into the reply, so policies and route tables also treat this port as the ingress port of the
   * reply. For a packet that starts or ends at a network, this is the router port of that network.
   */
  readonly requestPort: LogicalRouterPort | null;
  /** The network at which the trace ends; null if it continues to a port. */
  readonly target: NetworkTarget | null;
  /** The port or router to which the packet is addressed; null if it is unknown, and for a network. */
  readonly addressee: RowRef | null;
}

/** Where a packet goes next. */
export type NextStage =
  | {
      readonly to: "switch";
      readonly trace: TraceState;
      readonly ls: LogicalSwitch;
      /** The ingress port. */
      readonly port: LogicalSwitchPort;
      readonly nexthop: Address;
    }
  | {
      readonly to: "router";
      readonly trace: TraceState;
      readonly port: LogicalRouterPort;
      /** Whether the router sent the packet back to itself. */
      readonly isHairpin?: boolean;
    }
  | { readonly to: "end"; readonly trace: TraceState };

/**
 * Returns a copy of a state with some properties changed. The properties are listed because V8 copies an object with
 * spread syntax slowly once it has seen several copies of copies, and a trace consists mostly of such copies.
 */
export function updateTrace(trace: TraceState, changes: Partial<TraceState>): TraceState {
  const copy: TraceState = {
    zone: trace.zone,
    packet: trace.packet,
    lookups: trace.lookups,
    chassis: trace.chassis,
    binding: trace.binding,
    steps: trace.steps,
    obstacles: trace.obstacles,
    connections: trace.connections,
    canCreateConnection: trace.canCreateConnection,
    isGuess: trace.isGuess,
    unknownColumn: trace.unknownColumn,
    isHypothetical: trace.isHypothetical,
    requestSteps: trace.requestSteps,
    isAnyHost: trace.isAnyHost,
    usesHostAcls: trace.usesHostAcls,
    mark: trace.mark,
    segments: trace.segments,
    openSegment: trace.openSegment,
    visited: trace.visited,
    deliveredTo: trace.deliveredTo,
    requestPort: trace.requestPort,
    target: trace.target,
    addressee: trace.addressee,
  };
  return Object.assign(copy, changes);
}

export function endTrace(trace: TraceState): NextStage[] {
  return [{ to: "end", trace }];
}

export function addSteps(trace: TraceState, ...steps: readonly TraceStep[]): TraceState {
  const added = updateTrace(trace, { steps: [...trace.steps, ...steps] });
  if (!hasUnknownColumns(trace.zone.view)) return added;
  const rows = [...steps.map(({ row }) => row), ...(trace.chassis ? [chassisRef(trace.chassis)] : [])];
  return rows.reduce(recordRowUse, added);
}

/** Records that the packet uses a row of the current zone, in case the row sets an unknown column. */
export function recordRowUse(trace: TraceState, row: RowRef | undefined): TraceState {
  const found = row && trace.unknownColumn === null && findUnknownColumn(trace.zone.view, row);
  if (!found || isIsolated(trace)) return trace;
  const fault = describeUnknownColumn(trace.zone.name, found);
  return updateTrace(trace, { unknownColumn: { ...fault, certain: false, after: trace.steps.length } });
}

/** Lists the steps in which NAT or a load balancer changed an address. */
export function listTranslationSteps({ steps }: TraceState): TraceStep[] {
  return steps.filter(({ kind }) => kind === "nat" || kind === "load-balancer");
}

/**
 * Records a problem that may prevent delivery of the packet. By default, the problem is attributed to the
 * current zone. Recording a problem does not end the trace.
 */
export function addObstacle(
  trace: TraceState,
  obstacle: Omit<TraceObstacle, "certain" | "zone" | "after"> &
    Partial<Pick<TraceObstacle, "certain" | "zone">>,
): TraceState {
  const { openSegment, obstacles, steps } = trace;
  const isDecisive = trace.packet.header === undefined || FAULT_KINDS[obstacle.cause].isolates;
  const certain = obstacle.certain !== false && !trace.isGuess && isDecisive;
  const met = { zone: trace.zone.name, ...obstacle, after: steps.length, certain };
  const isKnown = obstacles.some(({ cause, row }) => cause === met.cause && row?.uuid === met.row?.uuid);
  return {
    ...recordRowUse(trace, obstacle.row),
    obstacles: isKnown ? obstacles : [...obstacles, met],
    openSegment: openSegment && { ...openSegment, obstacles: [...openSegment.obstacles, met] },
  };
}

/** Records the faults that a detector in `src/deployment` has returned. */
export function addFaults(trace: TraceState, ...faults: readonly (PortFault | null)[]): TraceState {
  return faults
    .filter((fault) => fault !== null)
    .reduce((now, { reason: _reason, ...fault }) => addObstacle(now, fault), trace);
}

/**
 * Starts recording the packet's path through one zone. The recording begins at a switch port.
 * @param from the source MAC address, if it is known
 */
export function enterZone(
  trace: TraceState,
  port: string,
  from: string | undefined,
  to: string | undefined,
): TraceState {
  if (from === undefined || to === undefined) return trace;
  const entry = { packet: trace.packet, inport: port, sourceMac: from, destinationMac: to };
  const rewritten = listTranslationSteps(trace).length;
  return updateTrace(trace, { openSegment: { zone: trace.zone.name, entry, obstacles: [], rewritten } });
}

/**
 * Stops recording the part of the path that lies within the current zone.
 * @param port the egress port; null if the packet does not reach an egress port
 */
export function leaveZone(trace: TraceState, port: string | null): TraceState {
  const { openSegment, segments } = trace;
  if (openSegment === null) return trace;
  const ended = closeSegment(openSegment, listTranslationSteps(trace).length, port);
  return updateTrace(trace, { openSegment: null, segments: [...segments, ended] });
}

/**
 * Moves the packet to a chassis. If the packet is on a different chassis, adds a tunnel step, or the reason why
 * there is no tunnel.
 *
 * @param chassis a row in the SB of the current zone
 * @param binding the port to which the packet is sent, for the tunnel keys
 * @param receiver the zone of `chassis`; default: the current zone
 * @param selector the binding that has selected `chassis`; default: `binding`
 */
export function moveToChassis(
  trace: TraceState,
  chassis: Chassis,
  binding: PortBinding | undefined,
  receiver: ZoneState = trace.zone,
  selector = binding,
): TraceState {
  const { zone, chassis: from } = trace;
  const location = { chassis, binding: selector };
  const there = updateTrace(trace, location);
  recordTunnel(trace, location, receiver);
  if (trace.mark !== null) recordChassisSettings(trace, "packet-mark");
  if (from === null ? receiver.name === zone.name : from._uuid === chassis._uuid) return there;
  const row = chassisRef(chassis);
  const keys = getTunnelKeys(zone.view, binding);
  const resolveFrom = ({ name }: Chassis) =>
    resolveTunnelBetween(zone.view, receiver, {
      zone: zone.name,
      from: name,
      to: chassis.name,
      ...(keys.datapathKey !== null && { datapathKey: keys.datapathKey }),
    });
  const report = (sender: Chassis, problem: TunnelProblem, isCertain = true) => {
    if (problem.reason === "not-gateway" && hasGatewayObstacle(trace)) return there;
    const fault = toTunnelFault(zone.view, { zone, chassis: sender }, { zone: receiver, chassis }, problem);
    // IPsec has an effect only on a chassis that runs ovs-monitor-ipsec, which no database shows.
    return addObstacle(there, { ...fault, certain: isCertain && problem.reason !== "ipsec-mismatch" });
  };
  if (from === null) {
    if (hasGatewayObstacle(trace)) return there;
    const gateways = listGatewayChassis(zone.view);
    const text = `zone ${zone.name} has no interconnection gateway with a tunnel to ${chassis.name}`;
    if (gateways.length === 0) return addObstacle(there, { cause: "no-tunnel", text, row });
    const failed = gateways.flatMap((sender) => {
      const result = resolveFrom(sender);
      return result.state === "unusable" ? { sender, problem: result.problem } : [];
    });
    // A packet from an unknown chassis is certainly lost only if no gateway has a tunnel to the receiver.
    return failed[0] ? report(failed[0].sender, failed[0].problem, failed.length === gateways.length) : there;
  }
  const result = resolveFrom(from);
  if (result.state === "unusable") return report(from, result.problem);
  const { type, ipsec, endpoints } = result.tunnel;
  const listAddresses = (end: "from" | "to") => [...new Set(endpoints.map((pair) => pair[end]))];
  const text = `trace does not simulate tunnels of type ${type}`;
  const sent = isKnownEncapType(type)
    ? there
    : addObstacle(there, { cause: "unsupported", text, row, certain: false });
  return addSteps(checkPacketMark(sent, from), {
    kind: "tunnel",
    zone: zone.name,
    row,
    type,
    ipsec,
    from: { chassis: from.name, addresses: listAddresses("from") },
    to: { chassis: chassis.name, addresses: listAddresses("to") },
    overhead: endpoints.reduce((largest, { overhead }) => Math.max(largest, overhead), 0),
    ...keys,
  });
}

/**
 * Records a pass through connection tracking. The datapath flow for the rest of the pipeline matches neither the
 * mark nor the fields that a rule has tested, so a cached drop of a marked packet also applies to unmarked packets.
 */
export function recirculate(trace: TraceState): TraceState {
  const { mark } = trace;
  return mark?.kind === "other" ? updateTrace(trace, { mark: { ...mark, kind: "shared" } }) : trace;
}

/**
 * Checks a marked packet that enters a tunnel. The userspace datapath uses only the underlay routes that have the
 * same mark (ovs-vswitchd(8), `ovs/route/add`), and no database lists these routes.
 */
function checkPacketMark(trace: TraceState, sender: Chassis): TraceState {
  const { mark } = trace;
  if (mark === null) return trace;
  const cleared = updateTrace(trace, { mark: null });
  if (mark.kind === "other" || !usesUserspaceDatapath(sender)) return cleared;
  const datapath = `the userspace datapath on chassis ${sender.name}`;
  const setter = mark.rule.table === "QoS" ? "a QoS rule may set a mark" : "a policy sets pkt_mark";
  const text =
    mark.kind === "own"
      ? `${setter}, and ${datapath} drops the packet unless it has a tunnel route for that mark`
      : `a policy sets pkt_mark on other packets, and after NAT ${datapath} may drop this packet too, unless it has a tunnel route for that mark`;
  return addObstacle(cleared, { cause: "no-tunnel", text, row: mark.rule, certain: false });
}

/** Checks whether a chassis forwards packets in ovs-vswitchd, as with DPDK, instead of in the kernel. */
export function usesUserspaceDatapath(chassis: Chassis): boolean {
  return ["netdev", "dummy"].includes(DATAPATH_TYPE_KEY.get(chassis) ?? "");
}

/** Checks whether an obstacle explains why a packet tries to leave its zone from a chassis that is not a gateway. */
function hasGatewayObstacle({ obstacles, zone }: TraceState): boolean {
  return obstacles.some(
    (obstacle) => obstacle.zone === zone.name && isInCategory(obstacle.cause, "no-gateway"),
  );
}
