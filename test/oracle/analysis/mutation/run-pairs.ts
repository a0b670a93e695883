/** Finds mutations that lose real packets, and applies those that break different paths in pairs. */

import type { PathSet } from "#analysis/paths/paths";
import { analyzeReachability, compareReachability } from "#analysis/reachability/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { formatPath, hasFlow, listNewlyBrokenPaths } from "./judge.ts";
import type { LimitName } from "./limits.ts";
import { evaluateLimits, listViolations } from "./limits.ts";
import type { Mutation, MutationInstance } from "./mutation.ts";
import type { MutationTestbed, WorkingFlow } from "./mutation-testbed.ts";
import { drawMutation } from "./run-mutations.ts";
import { UUID_PATTERN } from "./saved-rows.ts";

export interface PairMember {
  readonly description: string;
  /** The state with only this mutation. */
  readonly alone: DeploymentState;
  /** The paths that this mutation breaks, and that the other one does not affect. */
  readonly ownPaths: readonly string[];
}

export interface MutationPair {
  readonly members: readonly [PairMember, PairMember];
  /** The state with both mutations. */
  readonly together: DeploymentState;
}

interface BreakingMutation extends MutationInstance {
  readonly alone: DeploymentState;
  readonly brokenPaths: readonly string[];
  /** The paths that work with this mutation, and that it does not move. */
  readonly intactPaths: ReadonlySet<string>;
  readonly lostFlows: readonly WorkingFlow[];
}

const MAX_DRAWS_PER_DEPLOYMENT = 100;
const MAX_PAIRS_PER_DEPLOYMENT = 25;
/** The number of flows that are sent to confirm a loss. The test of single mutations sends all flows. */
const MAX_CONFIRMING_FLOWS = 3;

/** The input of `runPairs`, and the list to which it adds the excuses for skipped mutations and deployments. */
export interface PairRun {
  readonly firstSeed: number;
  readonly count: number;
  readonly candidates: readonly Mutation[];
  readonly excuses: LimitName[];
}

/** Yields `count` pairs from the deployments of consecutive seeds. Ends early if the excuses exceed a limit. */
export async function* runPairs(testbed: MutationTestbed, run: PairRun): AsyncGenerator<MutationPair> {
  const { firstSeed, count, excuses } = run;
  for (let seed = firstSeed, done = 0; done < count; seed++) {
    if (listViolations(evaluateLimits(excuses, { pairs: count })).length > 0) return;
    const [start, limit] = [done, Math.min(count, done + MAX_PAIRS_PER_DEPLOYMENT)];
    for await (const pair of runDeploymentPairs(testbed, seed, run)) {
      yield pair;
      if (++done === limit) break;
    }
    if (done === start) excuses.push("pair-none");
  }
}

/** Pairs each breaking mutation with the earlier ones. Ends early if an undo does not restore the lost flows. */
async function* runDeploymentPairs(
  testbed: MutationTestbed,
  seed: number,
  { candidates, excuses }: PairRun,
): AsyncGenerator<MutationPair> {
  await testbed.deploy(seed);
  const baseline = await testbed.readBaseline();
  const found: BreakingMutation[] = [];
  const tried = new Set<string>();
  for (let i = 0; i < MAX_DRAWS_PER_DEPLOYMENT; i++) {
    const drawn = drawMutation(testbed, seed * MAX_DRAWS_PER_DEPLOYMENT + i, candidates);
    if (drawn === null) return;
    const { setting, instance } = drawn;
    // Undoing a change to IC-NB replaces all rows, to which the earlier mutations refer.
    if (instance.kind !== "fault" || setting.startsWith("icNb.") || instance.preparation) continue;
    if (tried.has(instance.description)) continue;
    tried.add(instance.description);
    const second = await applyAlone(testbed, baseline, instance);
    if (second === null) continue;
    if (second.lostFlows.length === 0) {
      excuses.push("pair-unconfirmed");
      continue;
    }
    for (const first of found) {
      const members = [toMember(first, second), toMember(second, first)] as const;
      if (members.some(({ ownPaths }) => ownPaths.length === 0) || !canCombine(testbed, first, second))
        continue;
      if ((await testbed.findLost([...first.lostFlows, ...second.lostFlows])).length > 0) {
        excuses.push("pair-abandoned");
        return;
      }
      await testbed.apply(first, second);
      const together = await testbed.readDeploymentState();
      await testbed.undo(first, second);
      yield { members, together };
    }
    found.push(second);
  }
}

/** Applies and undoes a mutation. Returns null if it breaks no path. */
async function applyAlone(
  testbed: MutationTestbed,
  baseline: DeploymentState,
  mutation: MutationInstance,
): Promise<BreakingMutation | null> {
  await testbed.apply(mutation);
  const alone = await testbed.readDeploymentState();
  const broken = listNewlyBrokenPaths(baseline, alone);
  const flows = testbed.flows.filter((flow) =>
    broken.some(({ source, destination }) =>
      hasFlow({ sources: [source], destinations: [destination] }, flow),
    ),
  );
  const lostFlows = await testbed.findLostAfterArp(flows.slice(0, MAX_CONFIRMING_FLOWS));
  await testbed.undo(mutation);
  if (broken.length === 0) return null;
  const brokenPaths = broken.map(formatPath);
  const changedPaths = compareReachability(baseline, alone).flatMap(formatPaths);
  const working = analyzeReachability(alone).groups.filter(({ verdict }) => verdict === "reachable");
  const intactPaths = new Set(working.flatMap(formatPaths));
  for (const path of [...brokenPaths, ...changedPaths]) intactPaths.delete(path);
  return { ...mutation, alone, brokenPaths, intactPaths, lostFlows };
}

function toMember(
  { description, alone, brokenPaths }: BreakingMutation,
  other: BreakingMutation,
): PairMember {
  return { description, alone, ownPaths: brokenPaths.filter((path) => other.intactPaths.has(path)) };
}

/** Checks that the rows of two mutations still exist, and that neither mutation can overwrite the other. */
function canCombine({ rows }: MutationTestbed, a: MutationInstance, b: MutationInstance): boolean {
  const listUuids = ({ commands }: MutationInstance) => commands.join().match(UUID_PATTERN) ?? [];
  const listTargets = (mutation: MutationInstance) => [
    ...listUuids(mutation),
    ...Object.keys(mutation.chassisSettings ?? {}),
    // Some tables require unique names.
    ...(mutation.commands.join().match(/\bname=\w+/g) ?? []),
  ];
  return (
    [a, b].flatMap(listUuids).every((uuid) => rows.some((row) => row.uuid === uuid)) &&
    !listTargets(a).some((target) => listTargets(b).includes(target))
  );
}

export function formatPaths({ sources, destinations }: PathSet): string[] {
  return sources.flatMap((source) => destinations.map((destination) => formatPath({ source, destination })));
}
