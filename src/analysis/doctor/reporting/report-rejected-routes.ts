import { createFaultId } from "#core/model/diagnostics/faults";
import type { PrefixFilter, ReasonCode } from "#core/model/index";
import { toRowRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Fix } from "#core/util/problem";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { RejectionGroup, ZoneDryRun } from "../dry-run/zone-dry-run.ts";
import type { ZoneCheck } from "../model/check.ts";

interface RejectionReportSpec {
  /** The rejection reasons that are reported by this check. */
  readonly reasons: readonly ReasonCode[];
  /** Selects the rejections to report. Default: all. */
  readonly shouldReport?: (dropped: RejectionGroup, zone: LoadedZone, deployment: DeploymentState) => boolean;
  /**
   * Returns text that explains why the routes were rejected. The text is appended to the finding's message.
   */
  readonly because: (dropped: RejectionGroup, zone: LoadedZone) => string;
  /**
   * Describes the harm that the rejections cause. If this function is given, harmful rejections are always reported,
   * and the others are notes.
   */
  readonly findImpact?: (
    dropped: RejectionGroup,
    zone: LoadedZone,
    deployment: DeploymentState,
  ) => string | null;
  /** See `Finding.family`. */
  readonly getFamily?: (dropped: RejectionGroup) => 4 | 6;
  readonly fix: (dropped: RejectionGroup, zone: LoadedZone) => readonly Fix[];
}

/** Builds the `findIn` of a check that reports one finding for each row or option that rejects routes. */
export function reportRejectedRoutes({
  reasons,
  shouldReport,
  because,
  findImpact,
  getFamily,
  fix,
}: RejectionReportSpec): ZoneCheck["findIn"] {
  return function* (zone, { rejections }, deployment) {
    for (const rejection of rejections) {
      const { reason, decidedBy, example, count: all } = rejection;
      if (!reasons.includes(reason)) continue;
      const impact = findImpact?.(rejection, zone, deployment);
      if (!impact && shouldReport?.(rejection, zone, deployment) === false) continue;
      const more = all === 1 ? "" : ` (and ${formatCountedNoun(all - 1, "more route", "more routes")})`;
      const row = toRowRef(decidedBy ?? example.subject);
      yield {
        zone: zone.name,
        text: `${example.text}${more}: ${because(rejection, zone)}${impact ? `, so ${impact}` : ""}`,
        ...(impact === null && { severity: "note" }),
        rows: [row],
        example,
        causedBy: [createFaultId(reason, zone.name, `${row.uuid} ${decidedBy?.option}`)],
        family: getFamily?.(rejection),
        key: [row, decidedBy?.option ?? reason],
        fix: fix(rejection, zone),
      };
    }
  };
}

/** Returns one of the routes that a filter rejects. */
export function findRejectedRoute({ rejections }: ZoneDryRun, { subject, option }: PrefixFilter) {
  return rejections.find(({ decidedBy }) => decidedBy?.uuid === subject.uuid && decidedBy.option === option)
    ?.example;
}
