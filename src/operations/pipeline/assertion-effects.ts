/** Compares the results of the assertions with and without a change. */

import { getAssertionCheck } from "#analysis/doctor/run-checks";
import {
  describeAssertionResult,
  evaluateAssertions,
  listAssertedZones,
} from "#analysis/reachability/assertions";
import type { Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";

/** Returns an error for each assertion that a change violates, and a warning for each that it makes unknown or invalid. */
export function predictAssertionEffects(
  baseline: DeploymentState,
  after: DeploymentState,
): { readonly errors: Problem[]; readonly warnings: Problem[] } {
  const [errors, warnings]: [Problem[], Problem[]] = [[], []];
  const unmet = evaluateAssertions(after).filter(
    ({ state }) => state !== "satisfied" && state !== "undecided",
  );
  const earlier = new Map(
    unmet.length === 0 ? [] : evaluateAssertions(baseline).map(({ key, state }) => [key, state]),
  );
  for (const result of unmet.filter(({ key, state }) => earlier.get(key) !== state)) {
    const { key, state, assertion } = result;
    const problem = { zone: null, text: describeAssertionResult(result) };
    // The first zone that applies a shared manifest cannot reach the others yet.
    const awaitsPeer =
      !earlier.has(key) && listAssertedZones(assertion).some((zone) => isPeer(after.zones.get(zone)));
    const { code } = getAssertionCheck(result);
    if (state === "violated" && !awaitsPeer) errors.push({ ...problem, code, waiver: code });
    else warnings.push(problem);
  }
  return { errors, warnings };
}
