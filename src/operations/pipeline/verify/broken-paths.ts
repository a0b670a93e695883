/** Traces the live rows, so that a mistake in the simulation of ovn-northd cannot pass as verified. */

import { describeCause, describePathCount, describePathSet } from "#analysis/paths/descriptions";
import type { PathCause, ReachabilityChange } from "#analysis/paths/paths";
import { getCauseKey, listEndZones } from "#analysis/paths/paths";
import { countAllPaths, sortPathSets } from "#analysis/paths/summary";
import type { DomainFilter } from "#analysis/reachability/index";
import { analyzeReachability, getProbedPairs, predictReachability } from "#analysis/reachability/index";
import { groupByKeys } from "#core/util/group-by";
import type { Problem } from "#core/util/problem";
import { runSteps } from "#core/util/steps";
import { suggestArgv } from "#core/util/suggested-commands";
import { listTransits } from "#deployment/domains/routing-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { PredictedOutcome } from "../plan/change.ts";
import type { Probed } from "../plan/probe-components.ts";
import { ChangeFootprint } from "./own-effects.ts";

/**
 * Lists the zones whose rows are known not to follow a change in time: a port is unclaimed, the controller runs from
 * cron, or the controller or ovn-northd is not working. The verification already reports each of these.
 */
export function listLaggingZones(
  faults: readonly Probed[],
  unclaimed: readonly Problem[],
): Set<string | null> {
  const stalled = faults.filter(
    ({ kind, liveness, runsFromCron }) =>
      kind !== "gateway" && (runsFromCron || liveness.state === "not-working"),
  );
  return new Set([...stalled, ...unclaimed].map(({ zone }) => zone));
}

/**
 * Returns one error for each row or port of a change that breaks paths which work in the plan.
 *
 * @param lagging the zones whose paths are not judged; see `listLaggingZones`
 */
export function findBrokenPaths(
  { dumps, rows }: DeploymentState,
  outcome: PredictedOutcome,
  lagging: ReadonlySet<string | null>,
): Problem[] {
  const { traced: planned, retiredZones } = outcome;
  if (planned === undefined) return [];
  const live = new DeploymentState(dumps, rows, new Set(retiredZones));
  const used = new Set(
    analyzeReachability(planned).groups.flatMap(({ crossings }) => crossings.map(({ transit }) => transit)),
  );
  if (used.size === 0) return [];
  const isUsed: DomainFilter = ({ domain }) => listTransits(domain).some((name) => used.has(name));
  const footprint = new ChangeFootprint(live, outcome);
  const isOwn = ({ verdict, zone, row }: PathCause) =>
    verdict === "broken" && row !== undefined && footprint.includesProblem({ zone, rows: [row] });
  // A comparison traces both states, which doubles the cost of the usual case without a fault.
  const hasOwnFault = runSteps(getProbedPairs(live.withOptionalIc(), isUsed))
    .flatMap(({ paths }) => paths)
    .some(({ results: [results] }) => results?.some(({ causes }) => causes.some(isOwn)));
  if (!hasOwnFault) return [];
  const broken = predictReachability(planned, live, isUsed)
    .changes.filter(
      (change) => change.effect === "lost" && !listZones(change).some((zone) => lagging.has(zone)),
    )
    .flatMap((change) => change.causes.filter(isOwn).map((cause) => ({ ...change, cause })));
  const byCause = groupByKeys(sortPathSets(broken), ({ cause }) => [getCauseKey(cause)]);
  return [...byCause.values()].flatMap((sets) => {
    const [first] = sets;
    if (first === undefined) return [];
    const { cause } = first;
    const paths = describePathCount(countAllPaths(sets), describePathSet(first));
    return {
      zone: null,
      text: `the change breaks ${paths}: ${describeCause(cause)}`,
      ...(cause.trace && { hints: [{ argv: suggestArgv("trace", ...cause.trace) }] }),
    };
  });
}

/** Lists the zones through which some lost paths were planned to lead. */
function listZones(change: ReachabilityChange): string[] {
  return [
    ...listEndZones(change),
    ...change.removedCrossings.flatMap(({ from, to }) => [from.zone, to.zone]),
  ];
}
