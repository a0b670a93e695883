/**
 * Finds the working traffic that a change interrupts until a zone's next run from cron. A plan describes only the
 * state in which all controllers have run, so the states in between are simulated here.
 */

import type { PathCrossing, PathNetwork, PathSet, ReachabilityChange } from "#analysis/paths/paths";
import { isBroken } from "#analysis/paths/paths";
import { analyzeReachability, predictReachability, selectChangedDomains } from "#analysis/reachability/index";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Problem } from "#core/util/problem";
import { restrictToDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "../simulate/simulated-deployment.ts";
import { listAddressChanges } from "./address-changes.ts";
import type { ChangePlan, ChangeRequest } from "./change.ts";
import type { PathImpact } from "./path-effects.ts";
import { listPortMoves } from "./port-moves.ts";
import type { Probed } from "./probe-components.ts";
import { getCronWaiver } from "./waivers.ts";

type Loss = PathSet & Pick<ReachabilityChange, "effect" | "grade">;

const SYNC_HINT =
  "run ovn-icctl sync right after the change: first in the changed zone, and then in the others";

/**
 * Reports each zone for whose next run working paths would have to wait. The report is only a warning for a
 * request that does not need the zone's controller, and for the removal of a redundant connection.
 *
 * @param scope the routing domains for which the plan was made
 * @param faults the components of the plan that are not known to work, which include the jobs that run from cron
 */
export async function findCronInterruptions(
  deployment: DeploymentState,
  scope: DomainSelector | null,
  { steps, paths, outcome }: ChangePlan,
  { isOptional, gatewayDrain, retiredZones }: ChangeRequest,
  faults: readonly Probed[],
): Promise<{ errors: Problem[]; warnings: Problem[] }> {
  const errors: Problem[] = [];
  const warnings: Problem[] = [];
  const zones = faults.flatMap(({ zone, runsFromCron }) => (runsFromCron ? zone : []));
  if (outcome === null || zones.length === 0 || gatewayDrain) return { errors, warnings };
  const restrict = (state: DeploymentState) => (scope === null ? state : restrictToDomains(state, scope));
  const editing = new SimulatedDeployment(deployment, retiredZones);
  for (const { edit } of steps) await editing.apply(edit);
  const [current, edited] = [restrict(deployment), restrict(editing.getState())];
  const moved = listPortMoves(deployment, outcome.diff).map(({ port }) => port);
  const renumbered = listAddressChanges(current, edited).flatMap(({ port, kind }) =>
    kind === "ip" ? port.name : [],
  );
  const redundant = paths.filter(({ effect }) => effect === "redundancy-lost");

  const report = async (lagging: readonly string[]) => {
    const simulate = async ({ rows }: DeploymentState) => {
      const simulation = new SimulatedDeployment(current, retiredZones, rows);
      await simulation.converge(RECONCILERS, lagging);
      return simulation.getState();
    };
    const losses = listLosses(await simulate(current), await simulate(edited), {
      lagging,
      moved,
      renumbered,
    });
    const count = (exempt: readonly PathImpact[]) =>
      losses.reduce(
        (sum, loss) => sum + countOtherPaths(loss, [...exempt, ...selectLasting(paths, loss)]),
        0,
      );
    const total = count([]);
    if (total === 0) return;
    const isExempt = count(redundant) === 0;
    const text = `the zone runs from cron, so the change can interrupt ${formatCountedNoun(total, "working path")} until the next runs of sync`;
    for (const zone of lagging) {
      const problem = { zone, text, hints: [SYNC_HINT] };
      if (isExempt || isOptional?.({ zone, kind: "controller" })) warnings.push(problem);
      else errors.push({ ...problem, waiver: getCronWaiver(zone) });
    }
  };
  // The jobs run in any order, so each zone can be the last one.
  for (const zone of zones) await report([zone]);
  // An interruption can also end with the first run in any of the zones.
  if (zones.length > 1 && errors.length + warnings.length === 0) await report(zones);
  return { errors, warnings };
}

/** Lists the paths that work without the change, but may not work with it while the `lagging` zones have not run. */
function listLosses(
  before: DeploymentState,
  meanwhile: DeploymentState,
  { lagging, moved, renumbered }: Readonly<Record<"lagging" | "moved" | "renumbered", readonly string[]>>,
): Loss[] {
  const { changes } = predictReachability(before, meanwhile, selectChangedDomains(before, meanwhile));
  const usesPort = (ports: readonly string[], { from, to }: PathCrossing) =>
    ports.includes(from.port) || ports.includes(to.port);
  // A trace still delivers to a previous next hop through the outdated copy of its port. Do not rely on that
  // copy, because the router no longer owns the address, and another port may get it.
  const isOutdated = (crossing: PathCrossing) =>
    usesPort(renumbered, crossing) && [crossing.from, crossing.to].some(({ zone }) => lagging.includes(zone));
  const outdated = analyzeReachability(before)
    .groups.filter(({ verdict, crossings }) => !isBroken(verdict) && crossings.some(isOutdated))
    .map(({ sources, destinations }): Loss => ({ sources, destinations, effect: "lost" }));
  // `MoveGuard` judges the paths of a moved port, because only a probe shows whether its gateway still works.
  const traced = changes.filter(
    (change) =>
      (change.effect === "lost" || (change.effect === "unknown" && change.before === "reachable")) &&
      !change.removedCrossings.some((crossing) => usesPort(moved, crossing) || isOutdated(crossing)),
  );
  return [...outdated, ...traced];
}

/** Selects the effects of the plan that are at least as severe as a loss, so that no run ends that loss. */
function selectLasting(paths: readonly PathImpact[], loss: Loss): PathImpact[] {
  return paths.filter(
    ({ effect, grade }) =>
      (effect === "lost" && grade !== "narrowed") || (effect === loss.effect && grade === loss.grade),
  );
}

/** Counts the paths of a set that none of the effects includes. */
function countOtherPaths({ sources, destinations }: PathSet, effects: readonly PathImpact[]): number {
  const sets = effects.flatMap((effect) => effect.sets);
  const targets = destinations.map(getNetworkKey);
  return sources.map(getNetworkKey).reduce((sum, source) => {
    const own = sets.filter((set) => getNetworkKeys(set.sources).has(source));
    const others = targets.filter(
      (target) => !own.some((set) => getNetworkKeys(set.destinations).has(target)),
    );
    return sum + others.length;
  }, 0);
}

const getNetworkKeys = memoizeByIdentity(
  (networks: readonly PathNetwork[]) => new Set(networks.map(getNetworkKey)),
);

function getNetworkKey({ zone, router, prefix }: PathNetwork): string {
  return joinKey(zone, router ?? "", prefix);
}
