/** Finds the points at which a traced path changes its zone. */

import type { PathCrossing } from "#analysis/paths/paths";
import type { TraceStep } from "#analysis/trace/index";
import { joinKey } from "#core/model/index";

/** A crossing with a key that identifies it. */
type KeyedCrossing = readonly [key: string, crossing: PathCrossing];

export function listCrossings(steps: readonly TraceStep[]): KeyedCrossing[] {
  return steps.flatMap((step, i): KeyedCrossing[] => {
    if (step.kind !== "transit") return [];
    const next = steps[i + 1];
    const tunnel = next?.kind === "tunnel" ? next : undefined;
    const crossing = {
      transit: step.row.name,
      from: { zone: step.zone, port: step.from, gateway: tunnel?.from.chassis ?? null },
      to: { zone: step.to, port: step.port, gateway: tunnel?.to.chassis ?? null },
    };
    return [[getCrossingKey(crossing), crossing]];
  });
}

/** Returns the key of a crossing in `ProbeResult.crossings`. */
export function getCrossingKey({ transit, from, to }: PathCrossing): string {
  return joinKey(transit, from.zone, from.port, from.gateway ?? "", to.zone, to.port, to.gateway ?? "");
}
