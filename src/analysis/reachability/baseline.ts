/** Finds the paths that worked in an earlier state of a deployment, and that are lost now. */

import { DeploymentState, isPeer, withMemoization } from "#deployment/state/deployment-state";
import type { EarlierPaths } from "./lost-paths.ts";
import { assessLoss, listUsedAttachments } from "./lost-paths.ts";
import type { PathCause, PathVerdict, ReachabilityChange } from "./paths.ts";
import { compareReachability } from "./reachability.ts";
import { sortPathSets } from "./summary.ts";

/** Paths that have stopped, or may have stopped, since the baseline. */
export interface StoppedPaths extends EarlierPaths {
  /** The transit switches and routers that the traffic used. */
  readonly transits: readonly string[];
  readonly causes: readonly PathCause[];
}

/** The result of `compareWithBaseline`. */
export interface BaselineComparison {
  readonly baseline: DeploymentState;
  readonly lost: readonly StoppedPaths[];
  readonly unknown: readonly StoppedPaths[];
}

/** Compares two states with the same packets, and omits the paths that were removed on purpose. */
export function compareWithBaseline(
  earlier: DeploymentState,
  deployment: DeploymentState,
): BaselineComparison {
  const baseline = omitRowsOfPeers(earlier, deployment);
  const changes = sortPathSets(compareReachability(baseline, deployment).filter(mayBeLost));
  const [lost, unknown]: [StoppedPaths[], StoppedPaths[]] = [[], []];
  withMemoization(deployment, () => {
    for (const { sources, destinations, effect, causes, removedCrossings } of changes) {
      const attachments = listUsedAttachments(baseline, removedCrossings);
      const transits = [...new Set(removedCrossings.map(({ transit }) => transit))];
      const loss = assessLoss(deployment, { sources, destinations, attachments });
      for (const set of loss.lost)
        (effect === "lost" ? lost : unknown).push({ ...set, attachments, transits, causes });
      for (const set of loss.unknown) unknown.push({ ...set, attachments, transits, causes });
    }
  });
  return { baseline, lost, unknown };
}

/** A path that is unknown in both states has not changed, and one that is known to work now is not lost. */
function mayBeLost({ effect, before, after, removedCrossings }: ReachabilityChange): boolean {
  if (effect !== "unknown") return effect === "lost";
  const works = (verdict: PathVerdict | null) => verdict === "reachable" || verdict === "peer";
  // A blocked path can also have had working traffic, which then had crossings.
  const wasUsed = works(before) || before === "partly-broken" || removedCrossings.length > 0;
  return before !== after && !works(after) && (wasUsed || before === "unknown");
}

/** A zone that is a peer now must be a peer in both states, or else its networks could not be matched. */
function omitRowsOfPeers(baseline: DeploymentState, { zones }: DeploymentState): DeploymentState {
  const peers = [...zones.values()].filter(isPeer).map(({ name }) => baseline.getConfigIndex(name));
  if (peers.every((index) => index === -1)) return baseline;
  const isKept = (_: unknown, index: number) => !peers.includes(index);
  const { dumps, rows } = baseline;
  return new DeploymentState(
    // The results of the liveness analysis refer to zones by position.
    { ...dumps, zones: dumps.zones.filter(isKept), liveness: undefined },
    { ...rows, zones: rows.zones.filter(isKept) },
  );
}
