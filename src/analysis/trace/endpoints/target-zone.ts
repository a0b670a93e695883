import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import type { TraceStep } from "../state/steps.ts";
import type { TraceEndpoint } from "./endpoints.ts";

/**
 * Checks a target of the form `ZONE/ADDRESS` that no port has, such as a VIP. Only the paths show the zone of such an
 * address: it is the zone that first translates the destination, or else delivers the packet.
 *
 * @throws ProblemError if only other zones receive the packet
 */
export function requireTargetZone(
  text: string,
  { namedZone }: TraceEndpoint,
  paths: readonly { readonly steps: readonly TraceStep[] }[],
): void {
  const receivers = new Set(paths.flatMap(({ steps }) => steps.find(receivesPacket)?.zone ?? []));
  if (namedZone === undefined || receivers.size === 0 || receivers.has(namedZone)) return;
  throw new ProblemError(
    toPrintable(
      `cannot locate ${text}: packets for the address go to zone ${[...receivers].sort().join(", ")}`,
    ),
    { code: "not-found", hints: ["correct the zone, or omit it"] },
  );
}

function receivesPacket(step: TraceStep): boolean {
  return step.kind === "nat"
    ? step.side === "destination"
    : step.kind === "load-balancer" || step.kind === "delivery";
}
