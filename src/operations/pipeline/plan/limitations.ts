/**
 * Keeps the refusals that rest on a limitation of OVN in a release that is newer than the release table. A diagnosis
 * reports such a failure as unknown, but a plan must not assume that the limitation is gone.
 */

import { NEWEST_KNOWN_RELEASE } from "#core/model/releases/release-table";
import { isNewerThanTable } from "#core/model/releases/releases";
import type { Problem } from "#core/util/problem";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangePlan } from "./change.ts";

const HINT = `this rests on a limitation of OVN ${NEWEST_KNOWN_RELEASE}, which the zone's newer release may not have`;

/**
 * Plans a change, and adds the errors and warnings that it has only if the limitations still apply. The other parts of
 * the plan come from the state as it is, because the verification of the change compares them with a diagnosis.
 */
export async function planWithLimitations(
  deployment: DeploymentState,
  plan: (state: DeploymentState) => Promise<ChangePlan>,
): Promise<ChangePlan> {
  if (![...deployment.loadedZones.values()].some(({ view }) => isNewerThanTable(view)))
    return plan(deployment);
  let isAssumed = false;
  const onAssumedLimitation = () => {
    isAssumed = true;
  };
  const limited = await plan(
    new DeploymentState({ ...deployment.dumps, onAssumedLimitation }, deployment.rows),
  );
  // Most plans meet no limitation, and are then the same without the assumption.
  if (!isAssumed) return limited;
  const actual = await plan(deployment);
  return {
    ...actual,
    errors: mergeProblems(actual.errors, limited.errors),
    warnings: mergeProblems(actual.warnings, limited.warnings),
  };
}

function mergeProblems(actual: readonly Problem[], limited: readonly Problem[]): Problem[] {
  const identify = ({ waiver, zone, text }: Problem) => waiver ?? `${zone} ${text}`;
  const known = new Set(actual.map(identify));
  const added = limited.filter((problem) => !known.has(identify(problem)));
  // A problem whose cause is unknown has no fix, so it takes the one that applies if the limitation remains.
  const fixes = new Map(limited.flatMap((own) => (own.hints?.length ? [[identify(own), own.hints]] : [])));
  const addFix = (problem: Problem): Problem => {
    const hints = problem.hints?.length ? undefined : fixes.get(identify(problem));
    return hints === undefined ? problem : { ...problem, hints };
  };
  return [
    ...actual.map(addFix),
    ...added.map((problem) => ({ ...problem, hints: [...(problem.hints ?? []), HINT] })),
  ];
}
