/** Keeps the incidents and the gaps of a history within its limits. */

import type { MonitorGap } from "#analysis/topology/incidents";
import { memoizeByIdentity } from "#core/model/index";
import type { IncidentRecord, StoredHistory } from "./incident-record.ts";

/** The limits of a history. */
export interface HistoryLimits {
  /** How long a closed incident and a gap are kept after their end. */
  readonly ageMs: number;
  readonly incidents: number;
  /** The length of all incidents as JSON. One incident can name a thousand tenants. */
  readonly chars: number;
  readonly gaps: number;
}

export const HISTORY_LIMITS: HistoryLimits = {
  ageMs: 30 * 86_400_000,
  incidents: 5000,
  chars: 8 * 2 ** 20,
  gaps: 1000,
};

/** The position of an incident in the order of recording. Unlike a time, it never decreases. */
type IncidentKey = number;

const measure = memoizeByIdentity((record: IncidentRecord) => ({ chars: JSON.stringify(record).length + 1 }));
const countChars = (record: IncidentRecord) => measure(record).chars;

/** All times are in milliseconds since the Unix epoch. */
export class IncidentStore {
  /** Increases with each change. */
  revision = 0;
  readonly #limits: HistoryLimits;
  /** Includes the open incidents that exceed the limits, so that they are listed as soon as there is room. */
  readonly #records = new Map<IncidentKey, IncidentRecord>();
  /** The closed incidents, in the order in which they have ended. */
  #closed = new Set<IncidentKey>();
  /** The newest incident of each finding. */
  readonly #latest = new Map<string, IncidentKey>();
  #gaps: readonly MonitorGap[] = [];
  #nextKey = 0;
  #chars = 0;
  #completeSince: number | null = null;

  constructor(limits: HistoryLimits, stored: StoredHistory | null) {
    this.#limits = limits;
    if (stored === null) return;
    this.#gaps = stored.gaps;
    this.#completeSince = Date.parse(stored.completeSince);
    for (const record of stored.incidents) this.put(record);
    // After `transfer`, the incident of a current fault can precede a closed one with the same identity.
    for (const [key, { finding, occurrence }] of this.#records)
      if (occurrence) this.#latest.set(finding.id, key);
    const byEnd = [...this.#closed].sort((left, right) => this.#getEnd(left) - this.#getEnd(right));
    this.#closed = new Set(byEnd);
  }

  /** Returns the newest incident of a finding, unless it was dropped. */
  findLatest(id: string): IncidentRecord | undefined {
    return this.#records.get(this.#latest.get(id) ?? -1);
  }

  /** Adds an incident. With `replacesLatest`, it takes the place of the newest incident of its finding, if there is one. */
  put(record: IncidentRecord, replacesLatest = false): void {
    const { id } = record.finding;
    const key = (replacesLatest ? this.#latest.get(id) : undefined) ?? this.#nextKey++;
    const earlier = this.#records.get(key);
    this.#chars += countChars(record) - (earlier === undefined ? 0 : countChars(earlier));
    this.#records.set(key, record);
    this.#latest.set(id, key);
    if (record.end === null) this.#closed.delete(key);
    else this.#closed.add(key);
    this.revision++;
  }

  /**
   * Gives the open incident of one finding to another.
   *
   * @param isDuplicate whether the other finding has an open incident for the same outage. Only the older one remains.
   */
  transfer(from: string, to: string, isDuplicate: boolean): void {
    const keys = (isDuplicate ? [from, to] : [from]).flatMap((id) => this.#latest.get(id) ?? []);
    const [key = -1, newer] = keys.sort((left, right) => left - right);
    const record = this.#records.get(key);
    if (record === undefined) return;
    if (newer !== undefined) this.#delete(newer);
    this.#latest.delete(from);
    this.#latest.set(to, key);
    this.put({ ...record, finding: { ...record.finding, id: to } }, true);
  }

  /** Records a period without a monitor. Without a start, the history begins at `end`. */
  addGap(start: number | null, end: number): void {
    if (start === null) this.#completeSince = end;
    else this.#gaps = [...this.#gaps, { start: toTime(Math.min(start, end)), end: toTime(end) }];
    this.revision++;
  }

  /** Drops the oldest closed incidents and gaps that exceed a limit. Its cost depends only on their number. */
  prune(now: number): void {
    const expiry = now - this.#limits.ageMs;
    for (const key of this.#closed) {
      const end = this.#getEnd(key);
      if (end >= expiry && this.#fits(this.#records.size, this.#chars)) break;
      this.#delete(key);
      this.#noteDrop(Math.min(end, now));
    }
    for (const { end } of this.#gaps) {
      if (Date.parse(end) >= expiry && this.#gaps.length <= this.#limits.gaps) break;
      this.#gaps = this.#gaps.slice(1);
      this.#noteDrop(Math.min(Date.parse(end), now));
    }
  }

  /** Returns the history within its limits. If the open incidents alone exceed them, errors and older ones are preferred. */
  list(now: number): StoredHistory {
    let incidents = [...this.#records.values()];
    const isWhole = this.#fits(incidents.length, this.#chars);
    if (!isWhole) {
      const getRank = ({ finding }: IncidentRecord) => Number(finding.severity !== "error");
      const kept = new Set<IncidentRecord>();
      let chars = 0;
      for (const record of incidents.toSorted((left, right) => getRank(left) - getRank(right))) {
        chars += countChars(record);
        if (!this.#fits(kept.size + 1, chars)) break;
        kept.add(record);
      }
      incidents = incidents.filter((record) => kept.has(record));
    }
    return {
      savedAt: toTime(now),
      completeSince: toTime(isWhole ? Math.min(this.#completeSince ?? now, now) : now),
      gaps: this.#gaps,
      incidents,
    };
  }

  #delete(key: IncidentKey): void {
    const record = this.#records.get(key);
    if (record === undefined) return;
    this.#records.delete(key);
    this.#closed.delete(key);
    if (this.#latest.get(record.finding.id) === key) this.#latest.delete(record.finding.id);
    this.#chars -= countChars(record);
  }

  #fits(incidents: number, chars: number): boolean {
    return incidents <= this.#limits.incidents && chars <= this.#limits.chars;
  }

  #getEnd(key: IncidentKey): number {
    return Date.parse(this.#records.get(key)?.end ?? "");
  }

  #noteDrop(end: number): void {
    this.#completeSince = Math.max(this.#completeSince ?? end, end);
    this.revision++;
  }
}

/** Formats milliseconds since the Unix epoch in ISO 8601. */
export function toTime(epoch: number): string {
  return new Date(epoch).toISOString();
}
