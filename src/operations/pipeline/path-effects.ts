/** Summarizes the effect of a change on the paths between zones. */

import { summarizeReachabilityChanges } from "#analysis/reachability/index";
import type { PathSet, ReachabilityEffect } from "#analysis/reachability/paths";
import type { PathPrediction } from "#analysis/reachability/reachability";
import { compareNatural } from "#core/util/natural-order";

/** The paths on which a change has the same effect for the same reason. */
export interface PathImpact {
  readonly effect: ReachabilityEffect;
  /** The number of paths, the effect and its reason: `2 paths moved from az1/gw1 on ts1 to az1/gw2 on ts1`. */
  readonly text: string;
  readonly sets: readonly PathSet[];
  /** For `gained`, the pairs of routers between which no traffic worked before. Each is `ZONE/ROUTER`, or a peer's zone. */
  readonly connectedRouters?: readonly (readonly string[])[];
}

/** Groups the paths that a change affects by effect and reason. */
export function summarizePathEffects({ changes, connected }: PathPrediction): PathImpact[] {
  const connectedRouters = connected
    .filter(({ before }) => before !== "connected")
    .map(({ routers }) => routers.map(({ label }) => label))
    .sort((a, b) => compareNatural(a.join(), b.join()))
    // All routers of a peer have the same label.
    .filter((pair, index, sorted) => pair.join() !== sorted[index - 1]?.join());
  return summarizeReachabilityChanges(changes).map(({ effect, text, changes: own }) => ({
    effect,
    text,
    sets: own.map(({ sources, destinations }) => ({ sources, destinations })),
    ...(effect === "gained" && { connectedRouters }),
  }));
}
