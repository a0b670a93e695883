/** Address translation by NAT and load balancers, including the reverse translation of replies. */
import type { RowRef } from "../model/index.ts";
import { formatAddress, isSameAddress } from "../net/prefix.ts";
import type { LoadBalancer } from "../schema/nb.ts";
import { findMatchingVip } from "./load-balancers.ts";
import type { AddressRewrite, TraceState } from "./trace-state.ts";
import { addObstacle, addSteps } from "./trace-state.ts";

/** Rewrites an address and records the change, so that the change can be reversed for the reply. */
export function rewriteAddress(trail: TraceState, change: Omit<AddressRewrite, "from">): TraceState {
  const { packet, zone } = trail;
  const { row, side, to } = change;
  const from = packet[side];
  if (isSameAddress(from, to)) return trail;
  const texts = { from: formatAddress(from), to: formatAddress(to) };
  const step =
    row.table === "Load_Balancer"
      ? ({ kind: "load-balancer", zone: zone.name, row, ...texts } as const)
      : ({ kind: "nat", zone: zone.name, row, side, ...texts } as const);
  return {
    ...addSteps(trail, step),
    packet: { ...packet, [side]: to },
    rewritten: [...trail.rewritten, { ...change, from }],
  };
}

/**
 * Reverses the request's address translations in a reply. `place` is the UUID of the router or switch that
 * translated the request.
 */
export function reverseRewrites(trail: TraceState, place: string): TraceState {
  let now = trail;
  for (const { row, side, from, to } of trail.requestRewrites
    .filter((one) => one.place === place)
    .reverse()) {
    const other = side === "source" ? "destination" : "source";
    if (isSameAddress(now.packet[other], to))
      now = rewriteAddress(now, { place, row, side: other, to: from });
  }
  return now;
}

/**
 * Applies load balancing to a packet. Returns one trace state for each backend of the matching VIP. If no VIP
 * matches, the result contains only the original state.
 */
export function applyLoadBalancers(
  trail: TraceState,
  place: string,
  loadBalancers: readonly LoadBalancer[],
): TraceState[] {
  const found = trail.packet.isReply ? null : findMatchingVip(loadBalancers, trail.packet);
  if (found === null) return [trail];
  const { loadBalancer, backends } = found;
  const row: RowRef = {
    database: "nb",
    table: "Load_Balancer",
    uuid: loadBalancer._uuid,
    name: loadBalancer.name,
  };
  if (backends.length === 0)
    return [
      addObstacle(trail, { cause: "no-backend", text: `load balancer ${row.name} has no backends`, row }),
    ];
  return backends.map(({ address, port }) => {
    const sent = rewriteAddress(trail, { place, row, side: "destination", to: address });
    const { service } = sent.packet;
    if (service === null || port === null) return sent;
    return { ...sent, packet: { ...sent.packet, service: { ...service, port } } };
  });
}
