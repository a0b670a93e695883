/**
 * Simulates connection tracking. Stateful NAT and load balancers translate the first packet of a connection
 * and store the result. A later packet is translated only if it is looked up in the same table on the same
 * chassis.
 */
import type { RowRef } from "#core/model/index";
import { formatAddress, isSameAddress } from "#core/net/prefix";
import type { TracePacket } from "../routing/packet.ts";
import { reversePacket } from "../routing/packet.ts";
import { recordLookup } from "./lookups.ts";
import type { TraceState, TrackedConnection } from "./trace-state.ts";
import { addSteps, recirculate, updateTrace } from "./trace-state.ts";

/** The result of a NAT rule or load balancer. */
export interface Translation {
  readonly row: RowRef;
  readonly packet: TracePacket;
}

/**
 * Returns the name of a connection tracking table (a conntrack zone) on the packet's current chassis.
 * @param owner the UUID of the router or VM port that owns the table
 */
export function getConnectionTable(
  { zone, chassis }: TraceState,
  owner: string,
  kind: "snat" | "dnat",
): string {
  return `${zone.name} ${chassis?.name} ${owner} ${kind}`;
}

/** Finds the packet's connection, whether or not the packet is already translated. */
export function findConnection(
  { connections, packet }: TraceState,
  table: string,
): TrackedConnection | undefined {
  return connections.find(
    (one) =>
      one.table === table &&
      [one.original, one.translated].some(
        (known) => isSameFlow(known, packet) || isSameFlow(reversePacket(known), packet),
      ),
  );
}

/** Whether the packet travels in the opposite direction to the first packet of its connection. */
export function isTrackedReply(trail: TraceState, table: string): boolean {
  return findConnection(trail, table)?.original.isReply === !trail.packet.isReply;
}

/** Applies the stored translation of the packet's connection. The packet is unchanged if there is none. */
export function applyConnection(before: TraceState, table: string): TraceState {
  const trail = recirculate(before);
  const connection = findConnection(trail, table);
  if (connection === undefined || connection.row === null) return trail;
  const { original, translated, row } = connection;
  const packet = original.isReply === trail.packet.isReply ? translated : reversePacket(original);
  return translatePacket(trail, { row, packet });
}

/**
 * Creates a connection for the packet and applies `translation`. If the connection already exists, its stored
 * translation applies instead.
 */
export function commitConnection(trail: TraceState, table: string, translation?: Translation): TraceState {
  recordLookup(trail, { kind: "protocol" });
  if (findConnection(trail, table) !== undefined || !trail.canCreateConnection)
    return applyConnection(trail, table);
  const { packet: original, connections } = trail;
  const created = {
    table,
    original,
    translated: translation?.packet ?? original,
    row: translation?.row ?? null,
  };
  return applyConnection(updateTrace(trail, { connections: [...connections, created] }), table);
}

/** Rewrites the packet and adds a step for each address that changes. */
export function translatePacket(trail: TraceState, { row, packet }: Translation): TraceState {
  const steps = (["source", "destination"] as const)
    .filter((side) => !isSameAddress(trail.packet[side], packet[side]))
    .map((side) => {
      const [from, to] = [formatAddress(trail.packet[side]), formatAddress(packet[side])];
      const step = { zone: trail.zone.name, row, from, to };
      const isVipSide = side === (packet.isReply ? "source" : "destination");
      return row.table === "Load_Balancer" && isVipSide
        ? ({ kind: "load-balancer", ...step } as const)
        : ({ kind: "nat", side, ...step } as const);
    });
  return updateTrace(addSteps(trail, ...steps), { packet });
}

function isSameFlow(a: TracePacket, b: TracePacket): boolean {
  return (
    a.isReply === b.isReply &&
    a.service?.port === b.service?.port &&
    isSameAddress(a.source, b.source) &&
    isSameAddress(a.destination, b.destination)
  );
}
