/** Turns the losses of a `PathMemory` into findings and states. */

import type { LossCause } from "#analysis/doctor/baseline/comparison";
import { findCutOffZones, pathLost, reportLosses } from "#analysis/doctor/checks/routes/path-lost";
import type { DoctorFinding } from "#analysis/doctor/index";
import { annotateFinding, toDoctorFinding } from "#analysis/doctor/model/doctor-finding";
import { muteFix } from "#analysis/fixes/mute";
import { getCauseKey, isFaultCause, listFaultIds } from "#analysis/paths/paths";
import type { FaultId } from "#core/model/diagnostics/faults";
import type { Severity } from "#core/util/severity";
import type { Steps } from "#core/util/steps";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { HealthSummary, LostPaths } from "../shards/health-summary.ts";
import { isValidForMutes, listPathGroups, mergeHealth, summarizeHealth } from "../shards/health-summary.ts";
import type { SharedInputs } from "../shards/shared-inputs.ts";

/** Caches the states that the losses cause, because deriving them visits all routing domains. */
export class LossHealth {
  #last: {
    readonly lost: readonly LostPaths[];
    readonly key: string;
    readonly health: HealthSummary;
    readonly current: HealthSummary | null;
    readonly inputsKey: string;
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
    const last = this.#last;
    const isValid = last?.lost === lost && isValidForMutes(last.health, inputs.mutes);
    if (isValid && last.current === current && last.inputsKey === inputs.key) return last.health;
    const groups = current && listPathGroups(current);
    const cutOffZones = groups ? findCutOffZones(deployment, lost, groups) : [];
    const reporters = current?.findings.filter(({ paths }) => paths !== undefined) ?? [];
    const reported = new Map(
      reporters.flatMap(({ faults = [], severity }) => faults.map((id) => [id, severity] as const)),
    );
    const shown = lost.map((loss) => ({
      ...loss,
      causes: loss.causes.filter((cause) => isShown(cause, reported)),
    }));
    const key = JSON.stringify([shown.map(({ causes }) => causes.map(getCauseKey)), inputs.key, cutOffZones]);
    if (isValid && last.key === key) {
      this.#last = { ...last, current };
      return last.health;
    }
    const findings = listLossFindings(deployment, shown, cutOffZones);
    const report = { findings, checks: [], skipped: [], peers: [], paths: null };
    const observation = {
      report,
      reportsPaths: false,
      groups: [],
      assertions: [],
      pathsByFinding: new Map(),
      overdue: new Map(),
    };
    const health =
      findings.length === 0
        ? mergeHealth([])
        : yield* summarizeHealth(deployment, deployment, observation, inputs.mutes);
    this.#last = { lost, key, current, inputsKey: inputs.key, health: { ...health, lostPaths: lost } };
    return this.#last.health;
  }
}

/**
 * Checks whether to report a cause of a loss. A broken path already has a finding, so its loss is reported only if it
 * adds to that finding: it raises a warning to an error, or names the change and its undo.
 *
 * @param reported the severity of each fault that breaks paths. It omits muted faults, so no loss overrides a mute.
 */
function isShown(cause: LossCause, reported: ReadonlyMap<FaultId, Severity>): boolean {
  const namesChange = cause.changed !== undefined;
  if (cause.verdict !== "broken" || !isFaultCause(cause)) return true;
  const [severity] = listFaultIds(cause).flatMap((id) => reported.get(id) ?? []);
  return severity === "warning" || (severity !== undefined && namesChange);
}

function listLossFindings(
  deployment: DeploymentState,
  shown: readonly LostPaths[],
  cutOffZones: readonly string[],
): DoctorFinding[] {
  const annotate = createNameAnnotator(deployment);
  return reportLosses(deployment, shown, { cutOffZones, since: "" }).map((loss) => {
    const finding = annotateFinding(toDoctorFinding(deployment, pathLost, loss), annotate);
    return { ...finding, fix: [...finding.fix, muteFix(finding.id)] };
  });
}
