import type { DoctorFinding } from "#analysis/doctor/index";
import { listFindingZones } from "#analysis/doctor/model/doctor-finding";
import { compareFindings } from "#analysis/doctor/run/run-checks";
import type { AttributedFinding } from "#analysis/status/attribution";
import { attributeFindings } from "#analysis/status/attribution";
import type { MonitorReport } from "./monitor-report.ts";

/** A finding that has appeared or has a new severity (`added`), or that is no longer reported (`removed`). */
export interface FindingChange extends Pick<AttributedFinding, "finding" | "transits" | "tenants"> {
  readonly change: "added" | "removed";
}

/** Follows some of the findings in a monitor's reports. */
export class FindingTracker {
  /** Keeps the tenants of each finding, because its rows may no longer exist when it clears. */
  readonly #known = new Map<string, FindingChange>();
  readonly #isFollowed: (finding: DoctorFinding) => boolean;

  constructor(isFollowed: (finding: DoctorFinding) => boolean) {
    this.#isFollowed = isFollowed;
  }

  /** Returns the differences from the previous report, starting with the most severe new finding. */
  takeChanges(report: MonitorReport): FindingChange[] {
    const { deployment, health } = report;
    const faults = health.findings.filter(this.#isFollowed);
    const isNew = ({ id, severity }: DoctorFinding) => this.#known.get(id)?.finding.severity !== severity;
    const added = attributeFindings(
      deployment.withOptionalIc(),
      faults.filter(isNew).sort(compareFindings),
    ).map(
      ({ finding, transits, tenants }): FindingChange => ({ change: "added", finding, transits, tenants }),
    );
    const ids = new Set(faults.map(({ id }) => id));
    const removed = [...this.#known.values()]
      .filter(({ finding }) => !ids.has(finding.id) && wasChecked(report, finding))
      .map((finding): FindingChange => ({ ...finding, change: "removed" }));
    for (const entry of added) this.#known.set(entry.finding.id, entry);
    for (const { finding } of removed) this.#known.delete(finding.id);
    return [...added, ...removed];
  }
}

/** Records when each finding in a monitor's reports appeared. A mute or an unreadable database does not reset the time. */
export class FindingOnsets {
  /** When the first analysis ended; null until then. */
  startedAt: Date | null = null;
  readonly #known = new Map<string, DoctorFinding>();

  update(report: MonitorReport): void {
    const now = new Date();
    const since = this.startedAt === null ? null : now.toISOString();
    if (!report.isStarting) this.startedAt ??= now;
    const findings = [...report.health.findings, ...report.health.mutedFindings];
    const ids = new Set(findings.map(({ id }) => id));
    for (const [id, finding] of this.#known)
      if (!ids.has(id) && wasChecked(report, finding)) this.#known.delete(id);
    for (const finding of findings)
      if (!this.#known.has(finding.id)) this.#known.set(finding.id, { ...finding, since });
  }

  /** Sets `since` in the findings of the last report. */
  addTimes(report: MonitorReport): MonitorReport {
    const findings = report.health.findings.map((finding) => ({
      ...finding,
      since: this.#known.get(finding.id)?.since ?? null,
    }));
    return { ...report, health: { ...report.health, findings } };
  }
}

/** Checks whether a report covers an earlier finding. A finding is also absent if its databases cannot be read. */
function wasChecked({ deployment, health, isComplete }: MonitorReport, finding: DoctorFinding): boolean {
  const zones = [listFindingZones(finding), finding.paths?.zones ?? []].flat();
  // Only IC-SB lists the peers.
  const hasMissingZone = zones.some((zone) => !deployment.zones.has(zone));
  const isSkipped = health.skipped.some(
    ({ failed, zone, checks }) =>
      failed && (zone === null ? hasMissingZone || checks.includes(finding.code) : zones.includes(zone)),
  );
  return isComplete && !isSkipped;
}
