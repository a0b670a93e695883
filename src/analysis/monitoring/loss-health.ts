/** Turns the losses of a `PathMemory` into findings and states. */

import { isDeepStrictEqual } from "node:util";
import type { Steps } from "#core/util/steps";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findLosses, pathLost } from "../doctor/checks/routes/path-lost.ts";
import { zoneCutOff } from "../doctor/checks/routes/zone-cut-off.ts";
import { toProblem } from "../doctor/framework/problem.ts";
import type { DoctorProblem } from "../doctor/index.ts";
import { isBroken, listEndZones } from "../reachability/paths.ts";
import type { HealthSummary } from "./health-summary.ts";
import { mergeHealth, summarizeHealth } from "./health-summary.ts";
import type { LostPaths } from "./path-memory.ts";
import { rateDelivery } from "./path-memory.ts";
import type { SharedInputs } from "./shared-inputs.ts";

/** Caches the states that the losses cause, because deriving them visits all routing domains. */
export class LossHealth {
  #last: { readonly inputs: unknown; readonly health: HealthSummary } | null = null;

  /** Returns the findings and states to merge with those of the shards. */
  *summarize(
    deployment: DeploymentState,
    lost: readonly LostPaths[],
    { key, mutes }: SharedInputs,
  ): Steps<HealthSummary | null> {
    if (lost.length === 0) {
      this.#last = null;
      return null;
    }
    if (this.#last !== null && isDeepStrictEqual(this.#last.inputs, [key, lost])) return this.#last.health;
    const problems = listLossProblems(deployment, lost);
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
        : yield* summarizeHealth(deployment, deployment, observation, mutes);
    this.#last = { inputs: [key, lost], health: { ...health, lostPaths: lost } };
    return this.#last.health;
  }
}

/** A loss is only a warning, because no operator has confirmed that the earlier state is the intended one. */
function listLossProblems(deployment: DeploymentState, lost: readonly LostPaths[]): DoctorProblem[] {
  // A broken path already has a finding, with its own severity and its own mute.
  const unreported = lost.filter(({ verdict }) => !isBroken(verdict));
  return findLosses(deployment, unreported).map((finding) => {
    const problem = toProblem(deployment, pathLost, finding);
    const argv = suggestArgv("doctor", "mute", "--for=24h", problem.id);
    const fix = [...problem.fix, { zone: null, argv, condition: "the loss is intended" }];
    return { ...problem, severity: "warning", degrades: "paths-lost", fix };
  });
}

/** Lists the zones that have lost all of their paths, unless the losses are muted or an error reports broken paths. */
export function listCutOffZones({ problems, paths }: HealthSummary): string[] {
  const zones = new Set(problems.flatMap((one) => (one.code === pathLost.code && one.paths?.zones) || []));
  // This finding needs no earlier state, so it also pages after a restart.
  for (const { code, zone } of problems) if (code === zoneCutOff.code && zone !== null) zones.add(zone);
  if (zones.size === 0) return [];
  // The paths of a zone that is cut off are not connected, so they raise no alert about broken paths.
  for (const { code, severity, paths: broken } of problems)
    if (severity === "error" && code !== zoneCutOff.code)
      for (const zone of broken?.zones ?? []) zones.delete(zone);
  for (const group of paths.flatMap(({ groups }) => groups))
    if (group.verdict === "unknown" || rateDelivery(group) > 0)
      for (const zone of listEndZones(group)) zones.delete(zone);
  return [...zones].sort();
}
