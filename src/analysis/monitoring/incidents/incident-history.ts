/** Follows the findings in a monitor's reports, and records an incident for each that fails or degrades a state. */

import type { DoctorFinding } from "#analysis/doctor/index";
import { getFindingState } from "#analysis/doctor/index";
import { compareFindings } from "#analysis/doctor/run/run-checks";
import type { AttributedFinding } from "#analysis/status/attribution";
import { attributeFindings } from "#analysis/status/attribution";
import type { IncidentEndReason } from "#analysis/topology/incidents";
import type { MonitorReport } from "../reports/monitor-report.ts";
import type { Absence } from "./absence-judge.ts";
import { AbsenceJudge } from "./absence-judge.ts";
import type { HistoryTiming, Instant } from "./coverage.ts";
import { Coverage } from "./coverage.ts";
import type { FaultEvidence, IncidentRecord, Occurrence, StoredHistory } from "./incident-record.ts";
import { collectEvidence, describeFinding, listConcernedZones } from "./incident-record.ts";
import { HISTORY_LIMITS, IncidentStore, toTime } from "./incident-store.ts";

/** A fault that returns within this time continues its incident. */
const RECURRENCE_MS = 5 * 60_000;
/** An end is exact if the monitor could verify it within this time. */
const MAX_EXACT_DELAY_MS = 2000;

/** An incident that has opened or whose finding has a new severity (`reason` is null), or that has ended. */
export interface IncidentChange extends Pick<AttributedFinding, "transits" | "tenants"> {
  readonly finding: IncidentRecord["finding"];
  readonly zone: string | null;
  readonly reason: IncidentEndReason | null;
}

/** A fault that the monitor has reported or muted, and that is not known to have ended. */
interface Fault {
  occurrence: Occurrence;
  /** When the occurrence started. */
  readonly onset: Pick<IncidentRecord, "start" | "startedAfter">;
  /** Whether the fault has an open incident, one that a mute has ended, or none because it has always been muted. */
  state: "open" | "muted" | "unrecorded";
  /**
   * The finding as it was last described. It keeps the tenants, whose rows may no longer exist when the fault ends.
   * `pathCount` is null if the finding was described by an earlier process, or under another identity.
   */
  described: (Omit<IncidentChange, "reason"> & { readonly pathCount: number | null }) | null;
  absence: PendingEnd | null;
}

/** The progress of deciding why a fault is no longer reported. */
interface PendingEnd {
  /** When the finding was first absent; `-Infinity` if the monitor may have been stopped then. */
  readonly missedAt: number;
  readonly wasUnread: boolean;
  /** When the finding was first absent although it could be checked. */
  readonly verified: Instant | null;
}

/** A finding that changes no state. Only its onset is recorded. */
interface Remark extends Pick<FaultEvidence, "code" | "zones"> {
  readonly since: string | null;
}

/** The history of one monitor. It has no timers and no files; `update` gets the time from its caller. */
export class IncidentHistory {
  readonly #timing: HistoryTiming;
  readonly #store: IncidentStore;
  readonly #coverage: Coverage;
  readonly #faults = new Map<string, Fault>();
  readonly #remarks = new Map<string, Remark>();
  #judged: Pick<MonitorReport, "health" | "isComplete" | "isStarting"> | null = null;
  /** The earliest analysis time, on the monotonic clock, at which unchanged results end an incident. */
  #dueAt = Number.POSITIVE_INFINITY;

  /** @param stored the history of an earlier process */
  constructor(timing: HistoryTiming, stored: StoredHistory | null = null, limits = HISTORY_LIMITS) {
    this.#timing = timing;
    this.#store = new IncidentStore(limits, stored);
    this.#coverage = new Coverage(timing, stored && Date.parse(stored.savedAt));
    for (const { finding, zone, occurrence, start, startedAfter, end } of stored?.incidents ?? []) {
      if (occurrence === undefined) continue;
      this.#faults.set(finding.id, {
        occurrence,
        onset: { start, ...(startedAfter !== undefined && { startedAfter }) },
        state: end === null ? "open" : "muted",
        described: { finding, zone, transits: occurrence.transits, tenants: [], pathCount: null },
        absence: null,
      });
    }
  }

  /** When the first analysis ended, in milliseconds since the Unix epoch; null until then. */
  get startedAt(): number | null {
    return this.#coverage.startedAt;
  }

  /** Increases whenever an incident or a gap changes. */
  get revision(): number {
    return this.#store.revision;
  }

  /** Returns the incidents and the gaps, for a client or for the constructor in a later process. */
  list(now = new Date()): StoredHistory {
    return this.#store.list(now.getTime());
  }

  /**
   * Must be called with each report, while its rows are valid. If the results have not changed, it visits no finding.
   *
   * @returns the changes, starting with the most severe new finding
   */
  update(
    report: MonitorReport,
    now: Instant = { monotonic: performance.now(), epoch: Date.now() },
  ): IncidentChange[] {
    const { health, isComplete, isStarting, analyzedAt } = report;
    const [coverage, judged] = [this.#coverage, this.#judged];
    if (coverage.begin(report, now)) this.#store.addGap(coverage.aliveAt, now.epoch);
    const isSame =
      judged?.health === health && judged.isComplete === isComplete && judged.isStarting === isStarting;
    const changes = isSame && analyzedAt.monotonic < this.#dueAt ? [] : this.#judge(report, now);
    coverage.finish(report, now);
    this.#store.prune(now.epoch);
    return changes;
  }

  /** Sets `since` in the findings of the last report, and adds when its unreadable databases were lost. */
  addTimes(report: MonitorReport): MonitorReport {
    const addTime = (finding: DoctorFinding) => {
      const known = isFault(finding)
        ? this.#faults.get(finding.id)?.occurrence
        : this.#remarks.get(finding.id);
      return { ...finding, since: known?.since ?? null };
    };
    const { findings, mutedFindings } = report.health;
    const unread = this.#coverage.listUnread();
    return {
      ...report,
      health: {
        ...report.health,
        findings: findings.map(addTime),
        mutedFindings: mutedFindings.map(addTime),
      },
      unreadSince: new Map(unread.map(([zone, since]) => [zone, since === null ? null : toTime(since)])),
    };
  }

  #judge(report: MonitorReport, now: Instant): IncidentChange[] {
    const { health, isComplete, isStarting } = report;
    this.#judged = { health, isComplete, isStarting };
    this.#dueAt = Number.POSITIVE_INFINITY;
    this.#coverage.followOutages(report, now);
    const judge = new AbsenceJudge(report);
    const index = (findings: readonly DoctorFinding[]) => new Map(findings.map((own) => [own.id, own]));
    const [shown, muted] = [
      index(health.findings.filter(isFault)),
      index(health.mutedFindings.filter(isFault)),
    ];
    const remarks = index([...health.findings, ...health.mutedFindings].filter((own) => !isFault(own)));
    this.#followRemarks(remarks, judge, now);
    this.#followIdentities(new Map([...shown, ...muted]), judge);
    const changes = this.#followShown([...shown.values()], report, judge, now);
    for (const finding of muted.values())
      if (!this.#faults.has(finding.id)) this.#faults.set(finding.id, this.#createFault(finding, judge, now));
    for (const [id, fault] of this.#faults) {
      if (shown.has(id)) continue;
      const change = muted.has(id)
        ? this.#mute(id, fault, now)
        : this.#followAbsent(id, fault, judge.judge(id, fault.occurrence, remarks.has(id)), report, now);
      if (change !== null) changes.push(change);
    }
    return changes;
  }

  #followRemarks(findings: ReadonlyMap<string, DoctorFinding>, judge: AbsenceJudge, now: Instant): void {
    for (const [id, remark] of this.#remarks)
      if (!findings.has(id) && judge.findGap(remark) === null) this.#remarks.delete(id);
    for (const [id, finding] of findings)
      if (!this.#remarks.has(id)) this.#remarks.set(id, this.#createFault(finding, judge, now).occurrence);
  }

  /** Continues the incident of a loss under the finding that reports it now, because its cause is part of its identity. */
  #followIdentities(findings: ReadonlyMap<string, DoctorFinding>, judge: AbsenceJudge): void {
    for (const [id, finding] of findings)
      for (const formerId of judge.listLossIds(finding)) {
        const [former, own] = [this.#faults.get(formerId), this.#faults.get(id)];
        if (findings.has(formerId) || former?.state !== "open" || former.described === null) continue;
        // One finding can also explain several outages, each of which keeps its incident.
        if (own !== undefined && (own.state !== "open" || own.onset.start !== former.onset.start)) continue;
        if (judge.judge(formerId, former.occurrence, false) !== "continues") continue;
        this.#store.transfer(formerId, id, own !== undefined);
        this.#faults.delete(formerId);
        const described = {
          ...former.described,
          finding: { ...former.described.finding, id },
          pathCount: null,
        };
        this.#faults.set(id, { ...former, described });
      }
  }

  #followShown(
    findings: readonly DoctorFinding[],
    report: MonitorReport,
    judge: AbsenceJudge,
    now: Instant,
  ): IncidentChange[] {
    const changed = findings.filter((finding) => {
      const fault = this.#faults.get(finding.id);
      if (fault?.state !== "open" || fault.described?.finding.severity !== finding.severity) return true;
      if (fault.described.pathCount !== (finding.paths?.count ?? 0)) return true;
      this.#confirm(finding.id, fault, judge.listCauses(finding));
      return false;
    });
    if (changed.length === 0) return [];
    const ofTenants = new Set(report.health.owners.flatMap(({ id, kind }) => (kind === "tenant" ? id : [])));
    return attributeFindings(report.deployment.withOptionalIc(), changed.sort(compareFindings)).flatMap(
      (attributed) => {
        const { finding, transits, tenants } = attributed;
        const fault = this.#faults.get(finding.id) ?? this.#createFault(finding, judge, now);
        const { state, described } = fault;
        const isNews =
          state !== "open" ||
          described?.pathCount === null ||
          described?.finding.severity !== finding.severity;
        const description = { ...describeFinding(attributed), isTenantFault: ofTenants.has(finding.id) };
        const evidence = collectEvidence(report.deployment, attributed);
        fault.occurrence = { ...evidence, causes: judge.listCauses(finding), since: fault.occurrence.since };
        this.#open(fault, description);
        const change = { finding: description.finding, zone: finding.zone, transits, tenants };
        fault.described = { ...change, pathCount: finding.paths?.count ?? 0 };
        this.#faults.set(finding.id, fault);
        return isNews ? { ...change, reason: null } : [];
      },
    );
  }

  /** Dates a finding that has appeared. A loss has started before its confirmation, or in an earlier process. */
  #createFault(finding: DoctorFinding, judge: AbsenceJudge, now: Instant): Fault {
    const zones = listConcernedZones(finding);
    const lostAt = judge.findLossStart(finding);
    const start = Math.min(lostAt, now.epoch);
    const isRestored = lostAt < this.#timing.launchedAt;
    const earliest = isRestored ? undefined : this.#coverage.findEarliestStart(zones, start);
    const since = this.#coverage.isInStart(start) && !isRestored ? null : toTime(start);
    return {
      occurrence: { code: finding.code, zones, transits: [], paths: [], causes: [], since },
      onset: {
        start: toTime(start),
        ...(earliest !== undefined && { startedAfter: earliest === null ? null : toTime(earliest) }),
      },
      state: "unrecorded",
      described: null,
      absence: null,
    };
  }

  /** Opens, continues or updates the incident of a fault. */
  #open(fault: Fault, description: ReturnType<typeof describeFinding> & { isTenantFault: boolean }): void {
    const { occurrence, onset, state } = fault;
    const latest = this.#store.findLatest(description.finding.id);
    const isContinued = latest !== undefined && (state !== "unrecorded" || isNear(latest, onset.start));
    const open = { ...description, occurrence, end: null, reason: null };
    fault.state = "open";
    fault.absence = null;
    if (!isContinued) {
      this.#store.put({ ...open, ...onset, count: 1 });
      return;
    }
    const { endedAfter: _, ...earlier } = latest;
    const wasWorse = earlier.finding.severity === "error" && description.finding.severity !== "error";
    const shared = new Set([earlier, description].flatMap(({ sharedTransits = [] }) => sharedTransits));
    const record = {
      ...earlier,
      ...open,
      ...(wasWorse && { finding: earlier.finding }),
      zones: [...new Set([...(earlier.zones ?? []), ...description.zones])].sort(),
      tenants: [...new Set([...earlier.tenants, ...description.tenants])],
      ...(shared.size > 0 && { sharedTransits: [...shared] }),
      isTenantFault: earlier.isTenantFault && description.isTenantFault,
      count: earlier.count + Number(state === "unrecorded"),
    };
    this.#store.put(record, true);
  }

  /** Notes that a fault still exists. */
  #confirm(id: string, fault: Fault, causes = fault.occurrence.causes): void {
    const { lastSeenAt, ...occurrence } = fault.occurrence;
    fault.absence = null;
    if (lastSeenAt !== undefined || causes.join() !== occurrence.causes.join())
      this.#setOccurrence(id, fault, { ...occurrence, causes });
  }

  #setOccurrence(id: string, fault: Fault, occurrence: Occurrence): void {
    fault.occurrence = occurrence;
    this.#amend(id, fault, { occurrence });
  }

  #amend(id: string, { state }: Fault, members: Partial<IncidentRecord>): void {
    const latest = state === "unrecorded" ? undefined : this.#store.findLatest(id);
    if (latest !== undefined) this.#store.put({ ...latest, ...members }, true);
  }

  /** Ends the incident, but keeps the fault, so that the incident reopens with its start if the mute is removed. */
  #mute(id: string, fault: Fault, now: Instant): IncidentChange | null {
    if (fault.state === "open") this.#noteAbsence(id, fault, now);
    const change = this.#close(id, fault, "muted", now.epoch);
    if (change !== null) fault.state = "muted";
    this.#confirm(id, fault);
    return change;
  }

  #noteAbsence(id: string, fault: Fault, now: Instant): PendingEnd {
    if (fault.absence !== null) return fault.absence;
    const { stoppedAt, aliveAt } = this.#coverage;
    const isUnseen = fault.occurrence.lastSeenAt !== undefined || typeof stoppedAt === "number";
    const missedAt = isUnseen ? Number.NEGATIVE_INFINITY : now.epoch;
    const lastSeenAt = fault.occurrence.lastSeenAt ?? toTime(stoppedAt ?? aliveAt ?? now.epoch);
    this.#setOccurrence(id, fault, { ...fault.occurrence, lastSeenAt });
    fault.absence = { missedAt, wasUnread: false, verified: null };
    return fault.absence;
  }

  #followAbsent(
    id: string,
    fault: Fault,
    absence: Absence,
    { analyzedAt }: MonitorReport,
    now: Instant,
  ): IncidentChange | null {
    if (absence === "muted") return this.#mute(id, fault, now);
    if (absence === "continues") {
      this.#confirm(id, fault);
      return null;
    }
    const pending = this.#noteAbsence(id, fault, now);
    if (absence !== "repaired" && absence !== "retired") {
      fault.absence = { ...pending, wasUnread: pending.wasUnread || absence === "unread", verified: null };
      return null;
    }
    const verified = pending.verified ?? now;
    fault.absence = { ...pending, verified };
    // After an outage, a component is unknown until its next probe. And the paths can appear to be gone only because
    // their domain has not been evaluated since the repair.
    if (pending.wasUnread || absence === "retired") {
      const dueAt = verified.monotonic + (pending.wasUnread ? this.#timing.settleMs : 0);
      if (analyzedAt.monotonic < dueAt) {
        this.#dueAt = Math.min(this.#dueAt, dueAt);
        return null;
      }
    }
    const change = this.#close(id, fault, absence, verified.epoch);
    this.#amend(id, fault, { occurrence: undefined });
    this.#faults.delete(id);
    return change;
  }

  /** Ends the incident of a fault, if it is open. */
  #close(id: string, fault: Fault, reason: IncidentEndReason, time: number): IncidentChange | null {
    const { state, described, absence, occurrence } = fault;
    const latest = this.#store.findLatest(id);
    if (state !== "open" || described === null || latest === undefined) return null;
    // The clock may have been set back.
    const start = Date.parse(latest.start);
    const end = Math.max(time, start);
    const isExact = time - (absence?.missedAt ?? time) <= MAX_EXACT_DELAY_MS;
    const lastSeenAt = Math.min(Math.max(Date.parse(occurrence.lastSeenAt ?? latest.start), start), end);
    this.#amend(id, fault, { end: toTime(end), ...(!isExact && { endedAfter: toTime(lastSeenAt) }), reason });
    const { finding, zone, transits, tenants } = described;
    return { finding, zone, transits, tenants, reason };
  }
}

/** Checks whether a time is within minutes of a closed incident. It can be earlier if the clock has been set back. */
function isNear({ start, end }: IncidentRecord, time: string): boolean {
  const epoch = Date.parse(time);
  return epoch >= Date.parse(start) - RECURRENCE_MS && epoch <= Date.parse(end ?? time) + RECURRENCE_MS;
}

function isFault(finding: DoctorFinding): boolean {
  return getFindingState(finding) !== "healthy";
}
