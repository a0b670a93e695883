/** Compares the results of one probe in two states. */

import type { PathCause, PathCrossing, ReachabilityEffect } from "#analysis/paths/paths";
import { getCauseKey } from "#analysis/paths/paths";
import { joinKey } from "#core/model/index";
import type { ProbeResult } from "./probes.ts";
import { hasCertainFailure, isUnknown } from "./probes.ts";

type Crossings = ProbeResult["crossings"];

/** Returns null if nothing has changed for the traffic. */
export function compareProbe(old: ProbeResult, now: ProbeResult): ReachabilityEffect | null {
  const removed = subtractCrossings(old.crossings, now.crossings).length > 0;
  const added = subtractCrossings(now.crossings, old.crossings).length > 0;
  const failsMore = () => !hasCertainFailure(old) || losesBranch(old, now) || cutsOffMoreHosts(old, now);
  if (old.works && hasCertainFailure(now) && failsMore()) return old.isForbidden ? "isolated" : "lost";
  if (isUnknown(old) || isUnknown(now)) return "unknown";
  if (
    now.works &&
    (!old.works || (hasCertainFailure(old) && (hasExtraBranch(now, old) || !hasCertainFailure(now))))
  )
    return "gained";
  // Other routes can move a flow to a branch that has been failing all along.
  if (old.routes !== undefined && now.routes !== undefined && old.routes !== now.routes) return "unknown";
  if (added) return "moved";
  return removed ? "redundancy-lost" : null;
}

/**
 * Checks whether a probe that still works on some branches leaves more hosts without a working branch. If some hosts
 * already had none, that requires a new cause and the loss of a working branch. A new cause alone can be on a branch that
 * already failed, and a branch can be removed without a failure.
 */
export function cutsOffMoreHosts(old: ProbeResult, now: ProbeResult): boolean {
  if (!now.cutsOffHosts) return false;
  if (!old.cutsOffHosts) return true;
  return losesBranch(old, now) && listNewCauses(old, now).length > 0;
}

/**
 * Checks whether a probe that may have worked has more possible drops than before. Only their number is compared,
 * because platforms recreate rows.
 */
export function mayDropMore(old: ProbeResult, now: ProbeResult): boolean {
  return (old.works || isUnknown(old)) && (now.possibleDrops ?? 0) > (old.possibleDrops ?? 0);
}

/** Omits the causes that a probe already had, if a new cause is known to stop traffic. */
export function omitKnownCauses(old: ProbeResult, now: ProbeResult): ProbeResult {
  const reduced = { ...now, causes: listNewCauses(old, now) };
  return hasCertainFailure(reduced) ? reduced : now;
}

export function listNewCauses(old: ProbeResult, now: ProbeResult): PathCause[] {
  const known = new Set(old.causes.map(getCauseKey));
  return now.causes.filter((cause) => !known.has(getCauseKey(cause)));
}

function losesBranch(old: ProbeResult, now: ProbeResult): boolean {
  return hasExtraBranch(old, now) && !isUnknown(now);
}

/**
 * Checks whether `result` has a working crossing between zones that `other` lacks. A crossing does not count
 * if `other` has replaced it by one with the same ports and other gateways.
 */
function hasExtraBranch(result: ProbeResult, other: ProbeResult): boolean {
  const getPortsKey = ({ transit, from, to }: PathCrossing) =>
    joinKey(transit, from.zone, from.port, to.zone, to.port);
  const moved = new Set(subtractCrossings(other.crossings, result.crossings).map(getPortsKey));
  return subtractCrossings(result.crossings, other.crossings).some(
    (crossing) => !moved.has(getPortsKey(crossing)),
  );
}

export function collectCrossings(results: readonly ProbeResult[]): Crossings {
  return new Map(results.flatMap(({ crossings }) => [...crossings]));
}

export function subtractCrossings(from: Crossings, other: Crossings): PathCrossing[] {
  return [...from].flatMap(([key, crossing]) => (other.has(key) ? [] : crossing));
}
