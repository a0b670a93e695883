/** Asserts that the `route` subcommand agrees with the databases of a lab. */
import { expect } from "vitest";
import { shellQuote } from "#core/util/printable";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { Lab } from "#test/harness/lab/lab";
import { createRandom, pickRandom } from "#test/harness/random";
import {
  collectRouteEvaluations,
  findFixableEvaluations,
  findInconsistentEvaluations,
  getCurrentStops,
  predictStopsAfterFix,
} from "../route-evaluations.ts";

/** Checks all evaluations, then applies one suggested fix and checks that it has the predicted effect. */
export async function expectAccurateExplanations(
  lab: Lab,
  zones: readonly string[],
  seed: number,
): Promise<void> {
  const evaluations = collectRouteEvaluations(await readLabState(lab));
  expect(findInconsistentEvaluations(evaluations)).toEqual([]);
  // Skip suggested fixes for renamed zones, because the test harness addresses each zone by its original
  // name.
  const choices = findFixableEvaluations(evaluations).filter(({ evaluation }) =>
    zones.includes(evaluation.zone),
  );
  if (choices.length === 0) return;
  const { evaluation, stop } = pickRandom(createRandom(seed), choices);
  const [, ...words] = stop.fix?.command ?? [];
  await lab.run([`${evaluation.zone} ${shellQuote(words)}`]);
  await lab.settle();
  const expected = predictStopsAfterFix(evaluations, evaluation, stop);
  const found = getCurrentStops(collectRouteEvaluations(await readLabState(lab)), expected.keys());
  expect(found, `${evaluation.zone}: ${shellQuote(words)}`).toEqual(expected);
}
