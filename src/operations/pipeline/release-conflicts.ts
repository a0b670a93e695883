/** Finds the changes that need a feature with which the release of a zone is incompatible. */

import {
  findIncompatibilities,
  isHarmful,
  subtractIncompatibilities,
} from "#analysis/compatibility/compatibility-table";
import type { Incompatibility } from "#analysis/compatibility/incompatibility";
import { detectReleaseMix } from "#analysis/compatibility/release-mix";
import { formatIdentity } from "#analysis/doctor/index";
import { releaseIncompatible } from "#analysis/doctor/registry";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { Problem } from "#core/util/problem";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import type { ChangeRequest } from "./change.ts";
import type { ControllerWrite } from "./controller-writes.ts";

/**
 * Reports the incompatibilities that a change adds or uses. The releases are detected in `current`, because the
 * simulation runs this project's controller in every zone.
 *
 * @param writes the rows that the controllers must write because of the change
 */
export function findReleaseConflicts(
  { current, baseline, after }: Record<"current" | "baseline" | "after", DeploymentState>,
  writes: readonly ControllerWrite[],
  { isOptional }: ChangeRequest,
): Record<"errors" | "warnings", Problem[]> {
  const mix = detectReleaseMix(current);
  const listWrites = ({ name }: ZoneState, database: DatabaseName) =>
    writes.flatMap(({ zone, row }) => (zone === name && row.database === SCHEMAS[database].name ? row : []));
  const added = subtractIncompatibilities(
    withMemoization(after, () => findIncompatibilities({ deployment: after, mix, listWrites })),
    withMemoization(baseline, () => findIncompatibilities({ deployment: baseline, mix })),
  );
  const toProblem = ({ zone, text, hint }: Incompatibility) => ({
    zone,
    text,
    code: releaseIncompatible.code,
    hints: [hint],
  });
  // A change that proceeds without a zone's controller, such as a repair, also proceeds with an incompatible one.
  const isError = (one: Incompatibility) =>
    isHarmful(one) && isOptional?.({ zone: one.zone, kind: "controller" }) !== true;
  return {
    errors: added
      .filter(isError)
      .map((one) => ({
        ...toProblem(one),
        waiver: formatIdentity(releaseIncompatible.code, [one.zone, one.name]),
      })),
    warnings: added.filter((one) => one.harm !== "none" && !isError(one)).map(toProblem),
  };
}
