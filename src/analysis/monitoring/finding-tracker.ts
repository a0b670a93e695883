import type { DoctorProblem } from "../doctor/index.ts";
import { compareProblems } from "../doctor/run-checks.ts";
import type { AttributedProblem } from "../status/attribution.ts";
import { attributeProblems } from "../status/attribution.ts";
import type { MonitorReport } from "./monitor-report.ts";

/** A finding that has appeared or has a new severity (`added`), or that is no longer reported (`removed`). */
export interface FindingChange extends Pick<AttributedProblem, "problem" | "transits" | "tenants"> {
  readonly change: "added" | "removed";
}

/** Follows some of the findings in a monitor's reports. */
export class FindingTracker {
  /** Keeps the tenants of each finding, because its rows may no longer exist when it clears. */
  readonly #known = new Map<string, FindingChange>();
  readonly #isFollowed: (problem: DoctorProblem) => boolean;

  constructor(isFollowed: (problem: DoctorProblem) => boolean) {
    this.#isFollowed = isFollowed;
  }

  /** Returns the differences from the previous report, starting with the most severe new finding. */
  takeChanges(report: MonitorReport): FindingChange[] {
    const { deployment, health } = report;
    const faults = health.problems.filter(this.#isFollowed);
    const isNew = ({ id, severity }: DoctorProblem) => this.#known.get(id)?.problem.severity !== severity;
    const added = attributeProblems(
      deployment.withOptionalIc(),
      faults.filter(isNew).sort(compareProblems),
    ).map(
      ({ problem, transits, tenants }): FindingChange => ({ change: "added", problem, transits, tenants }),
    );
    const ids = new Set(faults.map(({ id }) => id));
    const removed = [...this.#known.values()]
      .filter(({ problem }) => !ids.has(problem.id) && wasChecked(report, problem))
      .map((finding): FindingChange => ({ ...finding, change: "removed" }));
    for (const finding of added) this.#known.set(finding.problem.id, finding);
    for (const { problem } of removed) this.#known.delete(problem.id);
    return [...added, ...removed];
  }
}

/** Records when each finding in a monitor's reports appeared. A mute or an unreadable database does not reset the time. */
export class FindingOnsets {
  /** When the first analysis ended; null until then. */
  startedAt: Date | null = null;
  readonly #known = new Map<string, DoctorProblem>();

  update(report: MonitorReport): void {
    const now = new Date();
    const since = this.startedAt === null ? null : now.toISOString();
    if (!report.isStarting) this.startedAt ??= now;
    const findings = [...report.health.problems, ...report.health.mutedProblems];
    const ids = new Set(findings.map(({ id }) => id));
    for (const [id, finding] of this.#known)
      if (!ids.has(id) && wasChecked(report, finding)) this.#known.delete(id);
    for (const finding of findings)
      if (!this.#known.has(finding.id)) this.#known.set(finding.id, { ...finding, since });
  }

  /** Sets `since` in the findings of the last report. */
  addTimes(report: MonitorReport): MonitorReport {
    const problems = report.health.problems.map((finding) => ({
      ...finding,
      since: this.#known.get(finding.id)?.since ?? null,
    }));
    return { ...report, health: { ...report.health, problems } };
  }
}

/** Checks whether a report covers an earlier finding. A finding is also absent if its databases cannot be read. */
function wasChecked({ deployment, health, isComplete }: MonitorReport, problem: DoctorProblem): boolean {
  const zones = [problem.zone ?? [], problem.paths?.zones ?? []].flat();
  // Only IC-SB lists the peers.
  const hasMissingZone = zones.some((zone) => !deployment.zones.has(zone));
  const isSkipped = health.skipped.some(
    ({ failed, zone, checks }) =>
      failed && (zone === null ? hasMissingZone || checks.includes(problem.code) : zones.includes(zone)),
  );
  return isComplete && !isSkipped;
}
