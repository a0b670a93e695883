/** Compares the reachability with and without a change. */
import type { CausePaths, PathCause } from "#core/analysis/reachability/index";
import {
  describeCause,
  describePathSet,
  listNewlyBrokenPaths,
  summarizeReachability,
} from "#core/analysis/reachability/index";
import { isKubeOvnGatewayPolicy } from "#core/analysis/routing/kube-ovn-policies";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Problem } from "#core/util/problem";
import type { ForwardingDiff } from "./forwarding-state.ts";

/**
 * Reports the paths that a change breaks, grouped by cause. A removed or blocked path is not broken.
 * A path that carried no traffic counts only if its fault is in a zone that gets a new transit port. Any other
 * fault of such a path existed before the change.
 *
 * @param baseline the simulated state without the change
 * @param after the simulated state with the change
 * @param diff the difference between the forwarding entries of the two states
 */
export function assessPaths(baseline: FleetState, after: FleetState, diff: ForwardingDiff): Problem[] {
  // The analysis matches networks by the name of their zone, and a name does not affect traffic.
  if (isZoneRenamed(baseline, after)) return [];
  const broken = listNewlyBrokenPaths(baseline, after);
  const attached = new Set(
    [...diff.added.values()].flatMap(({ kind, zone }) => (kind === "port" ? zone : [])),
  );
  const isOwnFault = (cause: PathCause) => attached.has(cause.zone ?? "") && !awaitsKubeOvn(after, cause);
  const groups = broken.filter(({ wasUsed, causes }) => wasUsed || causes.some(isOwnFault));
  return summarizeReachability({ groups }).causes.map(describeBrokenPaths);
}

/** Checks whether the cause is a policy from which kube-ovn exempts a new route. The simulation omits kube-ovn. */
function awaitsKubeOvn({ zones }: FleetState, { zone, row }: PathCause): boolean {
  const nb = zones.get(zone ?? "")?.view?.nb;
  const policy = nb?.Logical_Router_Policy.get(row?.uuid ?? "");
  if (nb === undefined || policy === undefined) return false;
  return [...nb.Logical_Router].some(
    (router) => router.policies.includes(policy._uuid) && isKubeOvnGatewayPolicy(router, policy),
  );
}

function isZoneRenamed(before: FleetState, after: FleetState): boolean {
  return [...after.zones.values()].some(
    ({ name, view }) => view !== null && before.getConfigIndex(name) !== after.getConfigIndex(name),
  );
}

/** Omits the fix and the `trace` command of the cause, because they apply only to the simulated state. */
function describeBrokenPaths(cause: CausePaths): Problem {
  const { pathCount, paths } = cause;
  const example = paths.slice(0, 1).map(describePathSet).join();
  const count = `${formatCountedNoun(pathCount, "path")} (${example}${paths.length > 1 ? ", ..." : ""})`;
  return { zone: null, text: `${count} would be broken: ${describeCause(cause)}` };
}
