/** Decides why a report no longer has a finding. A finding is also absent if the monitor cannot check it. */

import { listSummarizedPaths } from "#analysis/doctor/assessment/broken-paths";
import type { DoctorFinding } from "#analysis/doctor/index";
import { isLossCode } from "#analysis/doctor/run/run-checks";
import { PathDivider } from "#analysis/paths/path-divider";
import type { PathGroup, PathSet } from "#analysis/paths/paths";
import { deliversAny } from "#analysis/paths/total-loss";
import { groupByKeys } from "#core/util/group-by";
import { isPeer } from "#deployment/state/deployment-state";
import type { MonitorReport } from "../reports/monitor-report.ts";
import type { HealthSummary, LostPaths } from "../shards/health-summary.ts";
import { listPathGroups } from "../shards/health-summary.ts";
import type { FaultEvidence } from "./incident-record.ts";
import { hasTenant, hasTransit } from "./incident-record.ts";

/**
 * - `incomplete`: the analysis has not covered all domains.
 * - `unread`: a database that the check needs cannot be read.
 * - `unknown`: the result of the check, or of the paths, is unknown.
 * - `continues`: the paths are still lost, although the finding has another identity now.
 * - `muted`, `retired`, `repaired`: see `IncidentEndReason`.
 */
export type Absence = "incomplete" | "unread" | "unknown" | "continues" | "muted" | "retired" | "repaired";

type Gap = HealthSummary["skipped"][number];

/** Judges the findings that are absent from one report. It builds each index only when a finding needs it. */
export class AbsenceJudge {
  readonly #report: MonitorReport;
  #failedGaps: readonly Gap[] | undefined;
  #gapsByTransit: ReadonlyMap<string | undefined, readonly Gap[]> | undefined;
  #mutedFaults: ReadonlySet<string> | undefined;
  #lost: PathDivider<LostPaths> | undefined;
  #current: PathDivider<PathGroup> | undefined;

  constructor(report: MonitorReport) {
    this.#report = report;
  }

  /** Returns why the report does not cover a check in these zones, or null if it does. */
  findGap({ code, zones }: Pick<FaultEvidence, "code" | "zones">): "incomplete" | "unread" | null {
    const { deployment, health, isComplete, isStarting } = this.#report;
    // Only IC-SB lists the peers.
    const hasMissingZone = zones.some((zone) => !deployment.zones.has(zone));
    this.#failedGaps ??= health.skipped.filter(({ failed }) => failed);
    // A finding without a zone can rest on the rows of any zone.
    const isUnread = this.#failedGaps.some((gap) =>
      gap.zone === null
        ? hasMissingZone || skips(gap, code)
        : zones.includes(gap.zone) || (zones.length === 0 && skips(gap, code)),
    );
    if (isUnread) return "unread";
    return isComplete && !isStarting ? null : "incomplete";
  }

  /** @param isListed whether the report still has the finding, although it no longer degrades a state */
  judge(id: string, fault: FaultEvidence, isListed: boolean): Absence {
    if (fault.causes.some((cause) => this.#isMuted(cause))) return "muted";
    const gap = this.findGap(fault);
    if (gap !== null) return gap;
    const isLoss = isLossCode(fault.code);
    const outcome = this.#report.lossOutcomes?.get(id);
    if (outcome === "lost")
      return this.#listLosses(fault.paths).some(({ grade }) => grade === "unknown") ? "unknown" : "continues";
    if (outcome !== undefined) return "retired";
    // Without the IC databases, a tenant or a path only appears to be gone, and the stored losses may not be read yet.
    const { hasIc } = this.#report.deployment;
    if (hasIc && this.#isSubjectGone(fault)) return "retired";
    if (!isLoss && fault.transits.some((name) => this.#listGaps(name).some((own) => skips(own, fault.code))))
      return "unknown";
    if (fault.paths.length === 0) return "repaired";
    this.#current ??= new PathDivider(listPathGroups(this.#report.health));
    const groups = listMatches(this.#current, fault.paths);
    // Another fault can still break the paths of a repaired one. A loss also has no outcome if its file was deleted.
    const isRepaired = isLoss || isListed ? groups.some(deliversAny) : groups.length > 0;
    if (isRepaired) return "repaired";
    return hasIc ? "retired" : "unread";
  }

  /** Lists the possible causes of a finding that are not muted. A mute of a cause also hides some of its effects. */
  listCauses({ causedBy = [] }: DoctorFinding): string[] {
    return causedBy.filter((id) => !this.#isMuted(id));
  }

  /** Returns when the paths of a finding about a loss were first lost, in milliseconds; otherwise `Infinity`. */
  findLossStart({ code, paths }: DoctorFinding): number {
    if (!isLossCode(code)) return Number.POSITIVE_INFINITY;
    return this.#listLosses(listSummarizedPaths(paths)).reduce(
      (first, { since }) => Math.min(first, Date.parse(since)),
      Number.POSITIVE_INFINITY,
    );
  }

  /** Lists the identities under which the lost paths of a finding have been reported. */
  listLossIds({ code, paths }: DoctorFinding): string[] {
    const losses = isLossCode(code) ? this.#listLosses(listSummarizedPaths(paths)) : [];
    return [...new Set(losses.flatMap(({ findings = [] }) => findings))];
  }

  #listLosses(paths: readonly PathSet[]): LostPaths[] {
    this.#lost ??= new PathDivider(this.#report.health.lostPaths);
    return listMatches(this.#lost, paths);
  }

  #isMuted(fault: string): boolean {
    this.#mutedFaults ??= new Set(this.#report.health.mutedFindings.flatMap(({ faults = [] }) => faults));
    return this.#mutedFaults.has(fault);
  }

  #listGaps(transit: string | undefined): readonly Gap[] {
    this.#gapsByTransit ??= groupByKeys(this.#report.health.skipped, (gap) => [gap.transit]);
    return this.#gapsByTransit.get(transit) ?? [];
  }

  /** Checks whether the tenant was offboarded, or a zone was deleted, decommissioned or removed from the config file. */
  #isSubjectGone({ code, zones, transits, tenants = [] }: FaultEvidence): boolean {
    const { deployment } = this.#report;
    const remains = (name: string) => {
      const own = tenants.filter(({ transit }) => transit === name);
      return (
        hasTransit(deployment, name) &&
        (own.length === 0 || own.some((tenant) => hasTenant(deployment, tenant)))
      );
    };
    if (transits.length > 0 && !transits.some(remains)) return true;
    const isUnmonitored = (name: string) =>
      isPeer(deployment.zones.get(name)) &&
      this.#listGaps(undefined).some((gap) => gap.zone === name && skips(gap, code));
    return (
      zones.some((name) => (deployment.zones.get(name)?.kind ?? "ignored") === "ignored") ||
      (zones.length > 0 && zones.every(isUnmonitored))
    );
  }
}

function skips({ checks }: Gap, code: string): boolean {
  return checks.some((own) => own === code);
}

function listMatches<T extends PathSet>(index: PathDivider<T>, sets: readonly PathSet[]): T[] {
  return sets.flatMap((set) => index.divide(set)).flatMap(({ match }) => match ?? []);
}
