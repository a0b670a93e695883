/**
 * Decides which lost paths count as broken wherever findings are shown. Their traced verdict cannot show the outage if a
 * filter, a policy or an ACL stops them, or if they no longer exist.
 */

import { listSummarizedPaths } from "../doctor/assessment/broken-paths.ts";
import { isStopped } from "../doctor/checks/routes/path-lost.ts";
import type { DoctorFinding } from "../doctor/index.ts";
import { PathDivider } from "../paths/path-divider.ts";
import type { PathGroup } from "../paths/paths.ts";

/** Lists the paths that a finding reports as closed or removed, unless they are partly broken. */
export function listStoppedPaths(findings: readonly DoctorFinding[]): ReturnType<typeof listSummarizedPaths> {
  const stopped = findings.filter(isStopped);
  const sets = new Set(stopped.flatMap(({ paths }) => listSummarizedPaths(paths)));
  return [...sets].filter(({ after }) => after !== "partly-broken");
}

/** Gives the paths of `listStoppedPaths` the verdict `broken`. They keep their causes. */
export function markStoppedPaths(
  groups: readonly PathGroup[],
  findings: readonly DoctorFinding[],
): readonly PathGroup[] {
  const stopped = listStoppedPaths(findings).filter(({ after }) => after !== "broken");
  if (stopped.length === 0) return groups;
  const divider = new PathDivider(stopped);
  return groups.flatMap((group) => {
    const parts = divider.divide(group);
    // The monitor can have newer verdicts than losses.
    const isLost = ({ match }: (typeof parts)[number]) => match?.after === group.verdict;
    if (!parts.some(isLost)) return group;
    return parts.map((part): PathGroup => {
      const { sources, destinations } = part;
      return { ...group, sources, destinations, verdict: isLost(part) ? "broken" : group.verdict };
    });
  });
}
