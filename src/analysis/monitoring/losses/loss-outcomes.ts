/** Records what has become of the paths of each loss finding, because an absent finding does not prove a repair. */

import { listSummarizedPaths } from "#analysis/doctor/assessment/broken-paths";
import { PathDivider } from "#analysis/paths/path-divider";
import type { PathSet } from "#analysis/paths/paths";
import type { HealthSummary, LossOutcome } from "../shards/health-summary.ts";
import type { TrackedLoss } from "./tracked-loss.ts";
import { isOpen } from "./tracked-loss.ts";

const MAX_OUTCOMES = 20_000;
/** Each edit of a filter can give the finding of a loss another identity. */
const MAX_FINDINGS_PER_LOSS = 16;

/** The outcomes of the current and recent loss findings. */
export class LossOutcomes {
  /** By the identity of the finding, oldest first. A repaired finding has no entry. */
  readonly byFinding = new Map<string, LossOutcome>();

  /** Adds the identities of the findings in `health` to the losses that they report. */
  assignFindings(losses: readonly TrackedLoss[], { findings, mutedFindings }: HealthSummary): void {
    const index = new PathDivider(losses);
    for (const { id, paths } of [...findings, ...mutedFindings]) {
      this.byFinding.set(id, "lost");
      for (const { match } of listSummarizedPaths(paths).flatMap((set) => index.divide(set)))
        if (match && !match.findings.includes(id)) {
          const ids = [...match.findings, id];
          // No later update could change the outcome of an identity that its loss no longer has.
          for (const dropped of ids.slice(0, -MAX_FINDINGS_PER_LOSS)) this.byFinding.delete(dropped);
          match.findings = ids.slice(-MAX_FINDINGS_PER_LOSS);
        }
    }
  }

  /** @param isolated the paths whose lost traffic an assertion forbids */
  update(
    earlier: readonly TrackedLoss[],
    current: readonly TrackedLoss[],
    isolated: readonly PathSet[],
  ): void {
    const record = ({ findings }: TrackedLoss, outcome: LossOutcome) => {
      for (const id of findings) this.byFinding.set(id, outcome);
    };
    for (const id of earlier.flatMap(({ findings }) => findings)) this.byFinding.delete(id);
    const forbidden = new PathDivider(isolated);
    if (isolated.length > 0)
      for (const loss of earlier) if (forbidden.divide(loss)[0]?.match) record(loss, "retired");
    for (const loss of current) if (!isOpen(loss)) record(loss, loss.isExpired ? "expired" : "retired");
    for (const loss of current) if (isOpen(loss)) record(loss, "lost");
    for (const id of this.byFinding.keys()) {
      if (this.byFinding.size <= MAX_OUTCOMES) break;
      this.byFinding.delete(id);
    }
  }
}
