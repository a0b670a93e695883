/** Turns the losses of a `PathMemory` into findings and states. */

import type { FaultId } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import type { Steps } from "#core/util/steps";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findCutOffZones, pathLost, reportLosses } from "../doctor/checks/routes/path-lost.ts";
import type { LossCause } from "../doctor/framework/baseline/comparison.ts";
import { listSummarizedPaths } from "../doctor/framework/broken-paths.ts";
import { toProblem } from "../doctor/framework/problem.ts";
import type { DoctorProblem } from "../doctor/index.ts";
import { createPathMatcher } from "../doctor/problem-tracker.ts";
import { isFaultCause } from "../paths/paths.ts";
import type { HealthSummary, LostPaths } from "./health-summary.ts";
import { mergeHealth, summarizeHealth } from "./health-summary.ts";
import type { SharedInputs } from "./shared-inputs.ts";

/** Caches the states that the losses cause, because deriving them visits all routing domains. */
export class LossHealth {
  #last: {
    readonly lost: readonly LostPaths[];
    readonly key: string;
    readonly health: HealthSummary;
  } | null = null;

  /**
   * Returns the findings and states to merge with those of the shards.
   *
   * @param current the health of all routing domains; null while some have no result
   */
  *summarize(
    deployment: DeploymentState,
    lost: readonly LostPaths[],
    current: HealthSummary | null,
    inputs: SharedInputs,
  ): Steps<HealthSummary | null> {
    if (lost.length === 0) {
      this.#last = null;
      return null;
    }
    const groups = current?.paths.flatMap((domain) => domain.groups);
    const cutOffZones = groups ? findCutOffZones(deployment, lost, groups) : [];
    const warnings = current?.problems.filter(({ severity, paths }) => severity === "warning" && paths) ?? [];
    const reported = new Set(current?.problems.flatMap(({ faults = [] }) => faults));
    const key = JSON.stringify([
      [...reported],
      inputs.key,
      cutOffZones,
      warnings.map(({ id, paths }) => [id, paths?.count]),
    ]);
    if (this.#last?.lost === lost && this.#last.key === key) return this.#last.health;
    const problems = listLossProblems(deployment, lost, reported, cutOffZones, warnings);
    const report = { problems, checks: [], skipped: [], peers: [], paths: null };
    const observation = {
      report,
      reportsPaths: false,
      groups: [],
      assertions: [],
      pathsByProblem: new Map(),
      overdue: new Map(),
    };
    const health =
      problems.length === 0
        ? mergeHealth([])
        : yield* summarizeHealth(deployment, deployment, observation, inputs.mutes);
    this.#last = { lost, key, health: { ...health, lostPaths: lost } };
    return this.#last.health;
  }
}

function listLossProblems(
  deployment: DeploymentState,
  lost: readonly LostPaths[],
  reported: ReadonlySet<FaultId>,
  cutOffZones: readonly string[],
  warnings: readonly DoctorProblem[],
): DoctorProblem[] {
  // A broken path already has a finding. The loss raises a warning to an error, as with a baseline, but must
  // not override a mute.
  const hasWarning = createPathMatcher(warnings.flatMap(({ paths }) => listSummarizedPaths(paths)));
  // A loss that names a change is listed under the finding for its fault, to which it adds the values and the undo.
  const isShown = (cause: LossCause) =>
    cause.verdict !== "broken" ||
    (cause.changed !== undefined && isFaultCause(cause) && reported.has(getFaultId(cause)));
  const unreported = lost.map((loss) =>
    hasWarning(loss) ? loss : { ...loss, causes: loss.causes.filter(isShown) },
  );
  return reportLosses(deployment, unreported, { cutOffZones, since: "" }).map((finding) => {
    const problem = toProblem(deployment, pathLost, finding);
    const argv = suggestArgv("doctor", "mute", "--for=24h", problem.id);
    return { ...problem, fix: [...problem.fix, { zone: null, argv, condition: "the loss is intended" }] };
  });
}
