/** Draws the mutation of each seed, and runs it. */

import { expect } from "vitest";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { expectSameInterconnection } from "#test/harness/analysis/interconnection";
import { listLossDisagreements } from "#test/harness/analysis/loss-agreement";
import { createRandom, pickRandom } from "#test/harness/random";
import { MUTATIONS } from "./catalog.ts";
import type { Judgement } from "./judge-mutation.ts";
import { judgeMutation } from "./judge-mutation.ts";
import type { Mutation, MutationContext } from "./mutation.ts";
import type { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationRecording } from "./record-mutation.ts";
import { recordMutation } from "./record-mutation.ts";

/** A seed determines the deployment, and the mutation among the candidates. */
export interface MutationCase {
  readonly seed: number;
  readonly candidates: readonly Mutation[];
}

interface DrawnCase {
  readonly seed: number;
  readonly setting: string;
  readonly description: string;
}

export interface RecordedCase extends DrawnCase {
  readonly recording: MutationRecording;
}

export interface MutationResult extends DrawnCase, Judgement {}

/** Consecutive seeds share a deployment, because a deployment costs as much as several mutations. */
const SEEDS_PER_DEPLOYMENT = 20;
/** The number of draws after which no candidate is considered to apply to a deployment. */
const MAX_DRAWS = 100;

/** Applies all judges to a case, and asserts that the analyses of its rows agree with each other. */
export function judgeCase({ recording, ...drawn }: RecordedCase): MutationResult {
  const label = `seed ${drawn.seed}: ${drawn.description}`;
  expectPathsOfEveryPair(recording.after);
  expectSameInterconnection(recording.after, label);
  expect(listLossDisagreements(recording.before, recording.after), label).toEqual([]);
  return { ...drawn, ...judgeMutation(recording) };
}

/** Records each case. A case is omitted only if none of its candidates applies to its deployment. */
export async function* recordCases(
  testbed: MutationTestbed,
  cases: readonly MutationCase[],
): AsyncGenerator<RecordedCase> {
  let deployed: number | undefined;
  for (const { seed, candidates } of cases) {
    const wanted = Math.floor(seed / SEEDS_PER_DEPLOYMENT);
    if (deployed !== wanted) await testbed.deploy(wanted);
    deployed = wanted;
    const drawn = drawMutation(testbed, seed, candidates);
    if (drawn === null) continue;
    const { description } = drawn.instance;
    const recording = await recordMutation(testbed, drawn.setting, drawn.instance).catch((cause: unknown) => {
      throw new Error(`cannot run mutation ${seed} on OVN ${testbed.release}: ${description}`, { cause });
    });
    yield { seed, setting: drawn.setting, description, recording };
  }
}

/** Returns null if no candidate applies to the deployment. */
export function drawMutation(
  { release, deployment, rows }: MutationTestbed,
  seed: number,
  candidates: readonly Mutation[],
) {
  const random = createRandom(seed);
  const context: MutationContext = {
    release,
    deployment,
    rows,
    pick: (values) => pickRandom(random, values),
  };
  for (let i = 0; i < MAX_DRAWS; i++) {
    const { setting, instantiate } = context.pick(candidates);
    const instance = instantiate(context);
    if (instance !== undefined) return { setting, instance };
  }
  return null;
}

/**
 * Lists the mutations of a setting. A name that ends with `*` is a prefix.
 *
 * @throws RangeError if the catalog has none
 */
export function selectMutations(name: string): Mutation[] {
  const selected = MUTATIONS.filter(({ setting }) =>
    name.endsWith("*") ? setting.startsWith(name.slice(0, -1)) : setting === name,
  );
  if (selected.length === 0) throw new RangeError(`no mutation has the setting "${name}": see catalog.ts`);
  return selected;
}

/** Returns the first mutation of each setting, so that later additions to the catalog do not change a sample. */
export function selectSample(...settings: readonly string[]): Mutation[] {
  return settings.flatMap((setting) => selectMutations(setting).slice(0, 1));
}
