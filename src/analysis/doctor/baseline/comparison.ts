/** Finds the paths that deliver less than in an earlier state, and the changes that explain it. */

import type { ReportedGrade } from "#analysis/fixes/finding";
import type { LossGrade, PathCause, PathSet, PathVerdict } from "#analysis/paths/paths";
import { listEndZones } from "#analysis/paths/paths";
import { sortPathSets } from "#analysis/paths/summary";
import type { ComparedStates, UsedAttachment } from "#analysis/reachability/index";
import {
  compareReachabilityInSteps,
  listUsedAttachments,
  withMemoizationInBoth,
} from "#analysis/reachability/index";
import { omitObservedFaults } from "#analysis/trace/index";
import type { Steps } from "#core/util/steps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listDrainedZones } from "#deployment/state/deployment-state";
import type { ChangedRow } from "./changed-rows.ts";
import { findChangedRow } from "./changed-rows.ts";

export function isReportedGrade(grade: LossGrade): grade is ReportedGrade {
  return grade !== "retired" && grade !== "unknown";
}

/** An obstacle of a lost path, and the change that explains it, if one was found. */
export interface LossCause extends PathCause {
  readonly changed?: ChangedRow | undefined;
}

/** Paths between two routers that have one grade. A loss refers to no state, so the monitor can keep it. */
export interface PathLoss extends PathSet {
  readonly grade: LossGrade;
  /** The current verdict; null if the paths no longer exist. */
  readonly after: PathVerdict | null;
  readonly hasDrainedEnd: boolean;
  /** The transit switches and routers that the traffic used. */
  readonly transits: readonly string[];
  readonly attachments: readonly UsedAttachment[];
  readonly causes: readonly LossCause[];
  /** When the monitor first saw the loss. Losses with different times can have different baselines. */
  readonly startedAt?: number;
}

/** An earlier state, and the losses since then. */
export interface BaselineComparison {
  readonly baseline: DeploymentState;
  readonly losses: readonly PathLoss[];
}

/** Also returns the paths whose lost traffic an assertion forbids, which is not a loss. */
export function* compareWithBaseline(
  ...[earlier, current]: ComparedStates
): Steps<BaselineComparison & { readonly isolated: readonly PathSet[] }> {
  const states = [omitObservedFaults(earlier), omitObservedFaults(current)] as const;
  const [baseline] = states;
  const drained = listDrainedZones(states[1]);
  const changes = yield* compareReachabilityInSteps(...states);
  const graded = changes.filter(({ grade }) => grade !== undefined);
  const losses = withMemoizationInBoth(states, () =>
    sortPathSets(graded).map(
      ({ sources, destinations, grade = "unknown", after, causes, removedCrossings }) => {
        const attachments = listUsedAttachments(baseline, removedCrossings);
        const transits = [...new Set(removedCrossings.map(({ transit }) => transit))];
        const paths = { sources, destinations, grade, transits, attachments };
        const explain = (cause: PathCause) => ({ ...cause, changed: findChangedRow(states, paths, cause) });
        const hasDrainedEnd = listEndZones(paths).some((zone) => drained.includes(zone));
        return {
          ...paths,
          after,
          hasDrainedEnd,
          causes: isReportedGrade(grade) ? causes.map(explain) : causes,
        };
      },
    ),
  );
  const isolated = changes
    .filter(({ effect }) => effect === "isolated")
    .map(({ sources, destinations }) => ({ sources, destinations }));
  return { baseline, losses, isolated };
}
