/** Derives from the rows and the packets, without the analysis, how a baseline must report a lost flow. */
import type { LossGrade } from "#analysis/paths/paths";
import { listGrades } from "./judge.ts";
import type { WorkingFlow } from "./mutation-testbed.ts";
import type { MutationRecording } from "./record-mutation.ts";
import {
  hasDynamicEnd,
  hasIdleVip,
  hasLostLastBackend,
  hasRemovedAttachment,
  hasRemovedEnd,
  hasRetiredEnd,
} from "./removed-networks.ts";

/** From the least severe report to the most severe one. */
const GRADES: readonly LossGrade[] = ["retired", "narrowed", "removed", "closed"];

/** Returns the least severe grade that the path of a lost flow may have. */
export function getRequiredGrade(
  recording: MutationRecording,
  flow: WorkingFlow,
): Exclude<LossGrade, "unknown"> {
  const { before, after, narrowed } = recording;
  if (hasRetiredEnd(before, after, flow) || hasIdleVip(after, flow)) return "retired";
  if (narrowed.includes(flow)) return "narrowed";
  if (hasLostLastBackend(before, after, flow)) return "removed";
  // A routing protocol can withdraw a route without an operator, so that is not a removal.
  const isWithdrawn = hasDynamicEnd(before, flow) && !hasDynamicEnd(after, flow);
  return (hasRemovedEnd(before, after, flow) && !isWithdrawn) || hasRemovedAttachment(before, after)
    ? "removed"
    : "closed";
}

/** Checks whether no path of a lost flow has the required grade or a more severe one. */
export function isUnderrated(recording: MutationRecording, flow: WorkingFlow): boolean {
  const sufficient = GRADES.slice(GRADES.indexOf(getRequiredGrade(recording, flow)));
  return !listGrades(recording.before, recording.after, flow).some((grade) => sufficient.includes(grade));
}
