/** Compares the reachability with and without a change. */

import { brokenPath } from "#analysis/doctor/registry";
import { getFaultCode } from "#analysis/faults/catalog";
import { gateFixes } from "#analysis/fixes/fix-gate";
import {
  describeCause,
  describePathSet,
  predictReachability,
  summarizeReachability,
  summarizeReachabilityChanges,
} from "#analysis/reachability/index";
import type { PathCause, PathSet, ReachabilityEffect } from "#analysis/reachability/paths";
import { isFaultCause } from "#analysis/reachability/paths";
import type { RouterPair } from "#analysis/reachability/router-pairs";
import type { CausePaths } from "#analysis/reachability/summary";
import { isKubeOvnGatewayPolicy } from "#analysis/routing/kube-ovn-policies";
import type { ForwardingDiff } from "#core/sync/impact/forwarding-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { compareNatural } from "#core/util/natural-order";
import type { Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** The paths on which a change has the same effect for the same reason. */
export interface PathImpact {
  readonly effect: ReachabilityEffect;
  /** The number of paths, the effect and its reason: `2 paths moved from az1/gw1 on ts1 to az1/gw2 on ts1`. */
  readonly text: string;
  readonly sets: readonly PathSet[];
  /** For `gained`, the pairs of routers between which no traffic worked before. Each is `ZONE/ROUTER`, or a peer's zone. */
  readonly connectedRouters?: readonly (readonly string[])[];
}

/** The difference in reachability, and one problem for each cause of the paths that a change leaves broken. */
interface PathEffects {
  readonly paths: readonly PathImpact[];
  readonly connected: readonly RouterPair[];
  readonly errors: readonly Problem[];
  /** Whether traffic that works is lost, or is no longer known to work. */
  readonly losesPaths: boolean;
}

/** The effects of a change that is not evaluated. */
export const NO_PATH_EFFECTS: PathEffects = { paths: [], connected: [], errors: [], losesPaths: false };

/**
 * Lists the paths that a change affects, and reports those that it breaks. A removed or blocked path is not broken.
 * A path that carried no traffic counts only if its fault is in a zone that gets a new transit port. Any other
 * fault of such a path existed before the change.
 *
 * @param baseline the simulated state without the change
 * @param after the simulated state with the change
 * @param diff the difference between the forwarding entries of the two states
 * @param recovering the zones whose ports the change only restores, so that their faults are not new
 */
export function predictPathEffects(
  baseline: DeploymentState,
  after: DeploymentState,
  diff: ForwardingDiff,
  recovering: readonly string[],
  changesOnlyPriorities = false,
): PathEffects {
  // The analysis matches networks by the name of their zone, and a name does not affect traffic.
  if (isZoneRenamed(baseline, after)) return NO_PATH_EFFECTS;
  const onlyMovesPorts =
    changesOnlyPriorities &&
    [...diff.added.values(), ...diff.removed.values()].every(({ kind }) => kind === "gateway");
  const { changes, broken, connected } = predictReachability(baseline, after, onlyMovesPorts);
  const attached = new Set(
    [...diff.added.values()].flatMap(({ kind, zone }) =>
      kind === "port" && !recovering.includes(zone) ? zone : [],
    ),
  );
  const isOwnFault = (cause: PathCause) => attached.has(cause.zone ?? "") && !awaitsKubeOvn(after, cause);
  // A path to a zone that has not registered again is unknown, and therefore counts as used.
  const mayBeNew = ({ zone }: PathCause) => !recovering.includes(zone ?? "");
  const groups = broken.filter(({ wasUsed, causes }) => causes.some(wasUsed ? mayBeNew : isOwnFault));
  const connectedRouters = connected
    .filter(({ before }) => before !== "connected")
    .map(({ routers }) => routers.map(({ label }) => label))
    .sort((a, b) => compareNatural(a.join(), b.join()))
    // All routers of a peer have the same label.
    .filter((pair, index, sorted) => pair.join() !== sorted[index - 1]?.join());
  return {
    connected,
    losesPaths: changes.some(
      ({ effect, before }) => effect === "lost" || (effect === "unknown" && before === "reachable"),
    ),
    paths: summarizeReachabilityChanges(changes).map(({ effect, text, changes: own }) => ({
      effect,
      text,
      sets: own.map(({ sources, destinations }) => ({ sources, destinations })),
      ...(effect === "gained" && { connectedRouters }),
    })),
    errors: summarizeReachability({ groups }).causes.map((cause) => describeBrokenPaths(after, cause)),
  };
}

/** Checks whether the cause is a policy from which kube-ovn exempts a new route. The simulation omits kube-ovn. */
function awaitsKubeOvn({ loadedZones }: DeploymentState, { zone, row }: PathCause): boolean {
  const nb = loadedZones.get(zone)?.view.nb;
  const policy = nb?.Logical_Router_Policy.get(row?.uuid);
  if (nb === undefined || policy === undefined) return false;
  return [...nb.Logical_Router].some(
    (router) => router.policies.includes(policy._uuid) && isKubeOvnGatewayPolicy(router, policy),
  );
}

function isZoneRenamed(before: DeploymentState, after: DeploymentState): boolean {
  return [...after.loadedZones.keys()].some(
    (name) => before.getConfigIndex(name) !== after.getConfigIndex(name),
  );
}

/** Omits the `trace` command and most fixes, because their rows may exist only in the simulated state. */
function describeBrokenPaths(after: DeploymentState, cause: CausePaths): Problem {
  const { pathCount, paths } = cause;
  const example = paths.slice(0, 1).map(describePathSet).join();
  const count = `${formatCountedNoun(pathCount, "path")} (${example}${paths.length > 1 ? ", ..." : ""})`;
  const text = `${count} would be broken: ${describeCause(cause)}`;
  const code = isFaultCause(cause) ? getFaultCode(cause.cause) : null;
  const problem = { zone: null, text, waiver: code ?? brokenPath.code };
  if (!cause.fix?.argv.some((word) => word.startsWith("options:"))) return problem;
  const { fix } = cause;
  const hints = gateFixes(after, { severity: "error", fix: [fix] }).map((step) => ({
    text: `if you proceed, then ${step === fix ? "repair" : "examine"} the paths in ${fix.zone}`,
    argv: step.argv,
  }));
  return { ...problem, hints };
}
