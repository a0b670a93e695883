/** Summarizes the effect of a change on paths, and on the pairs of routers that reach each other. */

import { summarizeReachabilityChanges } from "#analysis/paths/descriptions";
import type { LossGrade, PathSet, ReachabilityEffect } from "#analysis/paths/paths";
import type { PathPrediction } from "#analysis/reachability/index";
import { joinKey } from "#core/model/index";
import { compareNatural } from "#core/util/natural-order";

/** The paths on which a change has the same effect for the same reason. */
export interface PathImpact {
  readonly effect: ReachabilityEffect;
  /** See `ReachabilityChange.grade`. */
  readonly grade?: LossGrade;
  /** The number of paths, the effect and its reason: `2 paths moved from az1/gw1 on ts1 to az1/gw2 on ts1`. */
  readonly text: string;
  readonly sets: readonly PathSet[];
}

/** Groups the paths that a change affects by effect and reason. */
export function summarizePathEffects({ changes }: PathPrediction): PathImpact[] {
  return summarizeReachabilityChanges(changes).map(({ effect, grade, text, changes: own }) => ({
    effect,
    ...(grade && { grade }),
    text,
    sets: own.map(({ sources, destinations }) => ({ sources, destinations })),
  }));
}

/** Two routers between which a change starts to deliver requests, with or without a reply. */
export interface RouterConnection {
  /** `ZONE/ROUTER`, or only the zone for the routers of a peer. */
  readonly from: string;
  readonly to: string;
  /** Whether the requests from `to` to `from` are also newly delivered. */
  readonly isMutual: boolean;
}

/** Lists the newly connected routers, sorted by name. A mutual connection is listed once. */
export function listConnections({ routed }: PathPrediction): RouterConnection[] {
  const pairs = new Map(
    routed
      .filter(({ isDelivered, wasDelivered }) => isDelivered && !wasDelivered)
      .map(({ from, to }) => [joinKey(from.label, to.label), { from: from.label, to: to.label }]),
  );
  return [...pairs.values()]
    .map(({ from, to }) => ({ from, to, isMutual: pairs.has(joinKey(to, from)) }))
    .filter(({ from, to, isMutual }) => !isMutual || compareNatural(from, to) <= 0)
    .sort((a, b) => compareNatural(a.from, b.from) || compareNatural(a.to, b.to));
}
