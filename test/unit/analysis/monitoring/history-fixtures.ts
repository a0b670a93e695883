/** Passes reports to an `IncidentHistory` on the test's clocks. */
import type { IncidentChange, MonitorReport, StoredHistory } from "#analysis/monitoring/index";
import { HISTORY_LIMITS, IncidentHistory } from "#analysis/monitoring/index";
import { TIMEOUT_MS } from "./follower.ts";

export const SETTLE_MS = 2 * TIMEOUT_MS;
export const MAX_SILENCE_MS = 3_600_000;

export function createHistory(stored: StoredHistory | null = null, limits = {}): IncidentHistory {
  const timing = { launchedAt: Date.now(), settleMs: SETTLE_MS, maxSilenceMs: MAX_SILENCE_MS };
  return new IncidentHistory(timing, stored, { ...HISTORY_LIMITS, ...limits });
}

/** Passes a report whose analysis is current. */
export function record(history: IncidentHistory, report: MonitorReport): IncidentChange[] {
  return history.update({ ...report, analyzedAt: { monotonic: performance.now(), epoch: Date.now() } });
}

/** Like `record`, but returns the changes as texts such as `open IC0412` and `repaired IC0412`. */
export function listChanges(history: IncidentHistory, report: MonitorReport): string[] {
  return record(history, report).map(({ reason, finding }) => `${reason ?? "open"} ${finding.code}`);
}
