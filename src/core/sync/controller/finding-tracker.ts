/**
 * Tracks findings (likely configuration mistakes) for each work item. Each time a work item is planned, its
 * new findings replace its previous findings.
 *
 * A new finding is reported only if it persists for a few seconds. This hides the intermediate states of a
 * multi-step change. The same finding is reported again only if it disappears and then recurs, and at most
 * once a minute. If the rate limit suppresses a finding, the finding is reported later, provided that it
 * still exists.
 */
import type { Diagnostic } from "#core/model/index";
import type { PlanObserver, Reconciler, WorkItem } from "../plan/index.ts";

const REPORT_DELAY_MS = 5000;
const RATE_LIMIT_WINDOW_MS = 60_000;
const MAX_REPORTS_PER_WINDOW = 20;

interface TrackedFinding {
  readonly diagnostic: Diagnostic;
  readonly reportAt: number;
}

type FindingsByText = Map<string, TrackedFinding>;

export class FindingTracker implements PlanObserver {
  readonly #report: (diagnostic: Diagnostic) => void;
  readonly #findingsByItem = new Map<Reconciler, Map<string, FindingsByText>>();
  /** Findings that have not been reported yet. */
  readonly #pending = new Set<TrackedFinding>();
  /**
   * The time at which each finding was reported, keyed by the finding's text. The oldest entry comes first.
   * The map covers only the current rate limit window.
   */
  readonly #reportedAt = new Map<string, number>();
  #previous: FindingsByText | undefined;
  #current: FindingsByText | null = null;
  #timer: NodeJS.Timeout | null = null;

  /** @param report called for each finding that persists */
  constructor(report: (diagnostic: Diagnostic) => void = () => {}) {
    this.#report = report;
  }

  /** Records a finding for the work item that is being planned. */
  readonly finding = (diagnostic: Diagnostic): void => {
    if (this.#current?.has(diagnostic.text) === true) return;
    const known = this.#previous?.get(diagnostic.text);
    const finding = known ?? { diagnostic, reportAt: this.#computeReportTime(diagnostic) };
    this.#current ??= new Map();
    this.#current.set(diagnostic.text, finding);
    if (known !== undefined) return;
    this.#pending.add(finding);
    this.#timer ??= this.#scheduleReport(REPORT_DELAY_MS);
  };

  #computeReportTime({ text }: Diagnostic): number {
    return Math.max(
      performance.now() + REPORT_DELAY_MS,
      (this.#reportedAt.get(text) ?? Number.NEGATIVE_INFINITY) + RATE_LIMIT_WINDOW_MS,
    );
  }

  /** Sets the current work item. Subsequent findings are recorded for that work item. */
  readonly beforePlan = ({ reconciler, key }: WorkItem): void => {
    this.#previous = this.#findingsByItem.get(reconciler)?.get(key);
    this.#current = null;
  };

  readonly afterPlan = ({ reconciler, key }: WorkItem): void => {
    const [before, now] = [this.#previous, this.#current];
    if (now === null && before === undefined) return;
    const items = this.#findingsByItem.get(reconciler) ?? new Map<string, FindingsByText>();
    this.#findingsByItem.set(reconciler, items);
    if (now === null) items.delete(key);
    else items.set(key, now);
    for (const [text, finding] of before ?? []) if (now?.has(text) !== true) this.#pending.delete(finding);
  };

  /** All current findings. */
  get diagnostics(): Diagnostic[] {
    const found = [...this.#findingsByItem.values()].flatMap((items) => [...items.values()]);
    return found.flatMap((diagnostics) => [...diagnostics.values()].map(({ diagnostic }) => diagnostic));
  }

  /** The number of current findings by reason. */
  get counts(): Map<string, number> {
    const counts = new Map<string, number>();
    for (const { reason } of this.diagnostics) counts.set(reason, (counts.get(reason) ?? 0) + 1);
    return counts;
  }

  /** Drops all findings, e.g. when the controller becomes a standby. */
  clear(): void {
    for (const items of this.#findingsByItem.values()) items.clear();
    this.#pending.clear();
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #scheduleReport(milliseconds: number): NodeJS.Timeout {
    return setTimeout(() => this.#reportPending(), Math.max(1, milliseconds)).unref();
  }

  #reportPending(): void {
    this.#timer = null;
    const now = performance.now();
    for (const [text, time] of this.#reportedAt)
      if (time + RATE_LIMIT_WINDOW_MS <= now) this.#reportedAt.delete(text);
    for (const finding of this.#pending) {
      if (finding.reportAt > now || this.#reportedAt.size >= MAX_REPORTS_PER_WINDOW) continue;
      this.#pending.delete(finding);
      this.#reportedAt.delete(finding.diagnostic.text);
      this.#reportedAt.set(finding.diagnostic.text, now);
      this.#report(finding.diagnostic);
    }
    if (this.#pending.size > 0) this.#timer = this.#scheduleReport(this.#nextReportTime(now) - now);
  }

  #nextReportTime(now: number): number {
    let due = Number.POSITIVE_INFINITY;
    for (const finding of this.#pending) due = Math.min(due, finding.reportAt);
    const [oldest = now] = this.#reportedAt.values();
    return this.#reportedAt.size >= MAX_REPORTS_PER_WINDOW
      ? Math.max(due, oldest + RATE_LIMIT_WINDOW_MS)
      : due;
  }
}
