/** Finds the changes that need a feature with which the release of a zone is incompatible. */
import {
  findIncompatibilities,
  isHarmful,
  subtractIncompatibilities,
} from "#core/analysis/compatibility/compatibility-table";
import type { Incompatibility } from "#core/analysis/compatibility/incompatibility";
import { detectReleaseMix } from "#core/analysis/compatibility/release-mix";
import type { FleetState, ZoneState } from "#core/deployment/state/fleet-state";
import { withMemoization } from "#core/deployment/state/fleet-state";
import { SCHEMAS } from "#core/model/index";
import type { Problem } from "#core/util/problem";
import type { ControllerWrite } from "./controller-writes.ts";

/**
 * Reports the incompatibilities that a change adds or uses. The releases are detected in `current`, because the
 * simulation runs this project's controller in every zone.
 *
 * @param writes the rows that the controllers must write because of the change
 */
export function findReleaseConflicts(
  { current, baseline, after }: Record<"current" | "baseline" | "after", FleetState>,
  writes: readonly ControllerWrite[],
): Record<"errors" | "warnings", Problem[]> {
  const mix = detectReleaseMix(current);
  const listIcSbWrites = ({ name }: ZoneState) =>
    writes.flatMap(({ zone, row }) => (zone === name && row.database === SCHEMAS.icSb.name ? row : []));
  const added = subtractIncompatibilities(
    withMemoization(after, () => findIncompatibilities({ fleet: after, mix, listIcSbWrites })),
    withMemoization(baseline, () => findIncompatibilities({ fleet: baseline, mix })),
  );
  const toProblem = ({ zone, text, hint }: Incompatibility) => ({
    zone,
    text,
    code: "IC0220",
    hints: [hint],
  });
  return {
    errors: added.filter(isHarmful).map(toProblem),
    warnings: added.filter(({ harm }) => harm === "possible").map(toProblem),
  };
}
