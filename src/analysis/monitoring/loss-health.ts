/** Turns the losses of a `PathMemory` into findings and states. */

import { createCutOffId } from "#core/model/diagnostics/faults";
import type { Steps } from "#core/util/steps";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findCutOffZones, isStopped, pathLost, reportLosses } from "../doctor/checks/routes/path-lost.ts";
import { zoneCutOff } from "../doctor/checks/routes/zone-cut-off.ts";
import { toProblem } from "../doctor/framework/problem.ts";
import type { DoctorProblem } from "../doctor/index.ts";
import { isLossCode } from "../doctor/index.ts";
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
    const key = JSON.stringify([inputs.key, cutOffZones]);
    if (this.#last?.lost === lost && this.#last.key === key) return this.#last.health;
    const problems = listLossProblems(deployment, lost, cutOffZones);
    const report = { problems, checks: [], skipped: [], peers: [], paths: null };
    const observation = {
      report,
      reportsPaths: false,
      groups: [],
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

/** A closed path is only a warning, because no operator has confirmed that the earlier state is the intended one. */
const SEVERITY_BY_GRADE = { closed: "warning", removed: "warning", narrowed: "info" } as const;

function listLossProblems(
  deployment: DeploymentState,
  lost: readonly LostPaths[],
  cutOffZones: readonly string[],
): DoctorProblem[] {
  // A broken path already has a finding, with its own severity and its own mute.
  const unreported = lost
    .filter(isStopped)
    .map((loss) => ({ ...loss, causes: loss.causes.filter(({ verdict }) => verdict !== "broken") }));
  const options = { cutOffZones, severities: SEVERITY_BY_GRADE, since: "" };
  return reportLosses(deployment, unreported, options).map((finding) => {
    const problem = toProblem(deployment, pathLost, finding);
    const argv = suggestArgv("doctor", "mute", "--for=24h", problem.id);
    return { ...problem, fix: [...problem.fix, { zone: null, argv, condition: "the loss is intended" }] };
  });
}

/**
 * Lists the zones that a finding reports as cut off. A zone is omitted if an error of another check breaks
 * its paths, because that error already raises an alert.
 */
export function listCutOffZones({ zones, problems }: HealthSummary): string[] {
  const reported = new Set(problems.flatMap(({ faults = [], causedBy = [] }) => [...faults, ...causedBy]));
  const broken = new Set(
    problems
      .filter(({ code, severity }) => severity === "error" && code !== zoneCutOff.code && !isLossCode(code))
      .flatMap(({ paths }) => paths?.zones ?? []),
  );
  return zones.flatMap(({ zone }) => (reported.has(createCutOffId(zone)) && !broken.has(zone) ? zone : []));
}
