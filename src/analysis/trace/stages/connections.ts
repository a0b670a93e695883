/**
 * Simulates connection tracking. Stateful NAT and load balancers translate the first packet of a connection
 * and store the result. A later packet is translated only if it is looked up in the same table on the same
 * chassis.
 */

import type { TracePacket } from "#analysis/routing/packet";
import { reversePacket } from "#analysis/routing/packet";
import type { RowRef } from "#core/model/index";
import { formatAddress, isSameAddress, parseAddress } from "#core/net/prefix";
import { getLocation, isColocated } from "../state/chassis-dependencies.ts";
import { recordLookup } from "../state/lookups.ts";
import type { TraceStep } from "../state/steps.ts";
import type { TraceState, TrackedConnection } from "../state/trace-state.ts";
import { addObstacle, addSteps, recirculate, updateTrace } from "../state/trace-state.ts";

/** The result of a NAT rule or load balancer. */
export interface Translation {
  readonly row: RowRef;
  readonly packet: TracePacket;
}

/**
 * Returns the name of a connection tracking table (a conntrack zone).
 * @param owner the UUID of the router or VM port that owns the table
 */
export function getConnectionTable({ zone }: TraceState, owner: string, kind: "snat" | "dnat"): string {
  return `${zone.name} ${owner} ${kind}`;
}

/** Finds the packet's connection on its current chassis, whether or not the packet is already translated. */
export function findConnection(trace: TraceState, table: string): TrackedConnection | undefined {
  const { connections, packet } = trace;
  return connections.find(
    (connection) =>
      connection.table === table &&
      [connection.original, connection.translated].some(
        (known) => isSameFlow(known, packet) || isSameFlow(reversePacket(known), packet),
      ) &&
      isColocated(trace, "connection", connection.location, trace),
  );
}

/** Whether the packet travels in the opposite direction to the first packet of its connection. */
export function isTrackedReply(trace: TraceState, table: string): boolean {
  return findConnection(trace, table)?.original.isReply === !trace.packet.isReply;
}

/** Applies the stored translation of the packet's connection. The packet is unchanged if there is none. */
export function applyConnection(before: TraceState, table: string): TraceState {
  const trace = recirculate(before);
  const connection = findConnection(trace, table);
  if (connection === undefined || connection.row === null) return trace;
  const { original, translated, row } = connection;
  const packet = original.isReply === trace.packet.isReply ? translated : reversePacket(original);
  return translatePacket(trace, { row, packet });
}

/**
 * Creates a connection for the packet and applies `translation`. If the connection already exists, its stored
 * translation applies instead.
 */
export function commitConnection(trace: TraceState, table: string, translation?: Translation): TraceState {
  recordLookup(trace, { kind: "protocol", isOnlyForReply: true });
  if (findConnection(trace, table) !== undefined || !trace.canCreateConnection)
    return applyConnection(trace, table);
  const { packet: original, connections } = trace;
  const created = {
    table,
    location: getLocation(trace),
    original,
    translated: translation?.packet ?? original,
    row: translation?.row ?? null,
  };
  return applyConnection(updateTrace(trace, { connections: [...connections, created] }), table);
}

/** Returns the rule that has created a translated connection between two states. */
export function findTranslatingRow(before: TraceState, { connections }: TraceState): RowRef | null {
  return connections.slice(before.connections.length).findLast(({ row }) => row !== null)?.row ?? null;
}

/**
 * Returns an extra branch in which a stateful translation does not apply. Only a trace of a set of packets
 * (see `TracePacket.header`) needs it: the set includes packets that cannot create a connection, such as a
 * TCP SYN-ACK, and these keep their addresses.
 *
 * @param row the stateful NAT rule or the load balancer that translates the other packets, if any
 */
export function bypassTranslation(before: TraceState, row: RowRef | null): TraceState[] {
  if (row === null || before.packet.header === undefined || !before.canCreateConnection) return [];
  const rule = `${row.table === "NAT" ? "NAT rule" : "load balancer"} ${row.name}`;
  const text = `${rule} does not translate packets that belong to no connection, such as a TCP SYN-ACK`;
  const untracked = updateTrace(before, { canCreateConnection: false });
  return [addObstacle(untracked, { cause: "not-translated", text, row, certain: false })];
}

/** Rewrites the packet and adds a step for each address that changes. */
export function translatePacket(trace: TraceState, { row, packet }: Translation): TraceState {
  const steps = (["source", "destination"] as const)
    .filter((side) => !isSameAddress(trace.packet[side], packet[side]))
    .map((side) => {
      const from = formatAddress(trace.packet[side]);
      const to = formatAddress(packet[side]);
      const step = { zone: trace.zone.name, row, from, to };
      const isVipSide = side === (packet.isReply ? "source" : "destination");
      return row.table === "Load_Balancer" && isVipSide
        ? ({ kind: "load-balancer", ...step } as const)
        : ({ kind: "nat", side, ...step } as const);
    });
  // Clear `addressee` if the destination changes. That port or router has only the original address, so it
  // cannot explain a missing route to the new one.
  const addressee = isSameAddress(trace.packet.destination, packet.destination) ? trace.addressee : null;
  return updateTrace(addSteps(trace, ...steps), { packet, addressee });
}

/** Returns the packet with the addresses that it had at an earlier step of its path. */
export function getPacketAtStep({ steps, packet }: TraceState, step: TraceStep): TracePacket {
  const earlier = { ...packet };
  const vipSide = packet.isReply ? "source" : "destination";
  for (const later of steps.slice(steps.indexOf(step) + 1).reverse()) {
    if (later.kind !== "nat" && later.kind !== "load-balancer") continue;
    const side = later.kind === "nat" ? later.side : vipSide;
    earlier[side] = parseAddress(later.from) ?? earlier[side];
  }
  return earlier;
}

function isSameFlow(a: TracePacket, b: TracePacket): boolean {
  return (
    a.isReply === b.isReply &&
    a.service?.port === b.service?.port &&
    isSameAddress(a.source, b.source) &&
    isSameAddress(a.destination, b.destination)
  );
}
