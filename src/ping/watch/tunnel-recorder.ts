// Decides when the watcher's results are written to SB. Writes are rare, because each one makes ovn-northd
// 23.03 recompute all logical flows.

import { OvsdbError } from "ovsdb-client-ts";
import type { RecordedTunnel, TunnelRecord } from "#core/model/gateways/tunnel-record";
import { formatTunnelRecord, isCutOffFromHypervisors } from "#core/model/gateways/tunnel-record";
import { ProblemError } from "#core/util/problem";
import type { RecordStore } from "./record-store.ts";

/** How long a failure must last before it is recorded. A failover causes shorter ones. */
const MIN_FAILURE_MS = 6000;
/** The minimum time between writes, unless a failure starts or ends. */
const CHANGE_INTERVAL_MS = 30_000;
/** The interval at which an unchanged record is written, so that readers can detect a dead watcher. */
const REFRESH_INTERVAL_MS = 300_000;
const RETRY_INTERVAL_MS = 10_000;

/** The current results of an active gateway. */
export interface WatchResults {
  readonly tunnels: readonly Omit<RecordedTunnel, "since">[];
  readonly bfd: TunnelRecord["bfd"];
}

type RecordContents = Omit<TunnelRecord, "time">;

/** The history of an active gateway. All times are those of the monotonic clock. */
interface ActivePeriod {
  readonly startedAt: number;
  /** The latest result of each tunnel, and the time at which its state began. */
  observed: ReadonlyMap<string, { readonly tunnel: RecordedTunnel; readonly changedAt: number }>;
  /** The time since which all BFD sessions with hypervisors are down, or null. */
  cutOffAt: number | null;
  /** The results without the failures that are too recent. */
  contents: RecordContents;
  written: { readonly contents: RecordContents; readonly at: number } | null;
}

/** Maintains the record of a gateway. A failed write is retried, and never interrupts the probes. */
export class TunnelRecorder {
  /** The reason why the last write failed, or null. */
  failure: string | null = null;
  readonly #store: RecordStore;
  #period: ActivePeriod | null = null;
  #pendingWrite: Promise<void> | null = null;
  #retryAt = 0;

  constructor(store: RecordStore) {
    this.#store = store;
  }

  /**
   * Takes the results of a round, and starts a write if one is due. Resolves when no write is pending.
   *
   * @param results null on a standby
   * @param now the time of a monotonic clock, in milliseconds
   */
  async update(results: WatchResults | null, now: number): Promise<void> {
    if (results === null) this.#period = null;
    else {
      this.#period ??= startPeriod(now);
      applyResults(this.#period, results, now);
    }
    const { hasRecord } = this.#store;
    const isDue = this.#period === null ? hasRecord : isWriteDue(this.#period, hasRecord, now);
    if (isDue && now >= this.#retryAt)
      this.#pendingWrite ??= this.#write(this.#period, now).finally(() => {
        this.#pendingWrite = null;
      });
    await this.#pendingWrite;
  }

  /** Removes the record, because it is no longer maintained. */
  async close(): Promise<void> {
    await this.#pendingWrite;
    if (this.#store.hasRecord) await this.#write(null, 0);
  }

  async #write(period: ActivePeriod | null, now: number): Promise<void> {
    const written = period && { contents: period.contents, at: now };
    try {
      await this.#store.write(written && formatTunnelRecord({ ...written.contents, time: Date.now() }));
      if (period !== null) period.written = written;
      this.failure = null;
    } catch (error) {
      if (!(error instanceof OvsdbError || error instanceof ProblemError)) throw error;
      this.failure = error.message;
      this.#retryAt = now + RETRY_INTERVAL_MS;
    }
  }
}

function startPeriod(now: number): ActivePeriod {
  const contents = { tunnels: [], bfd: { sessions: 0, up: 0 } };
  return { startedAt: now, observed: new Map(), cutOffAt: null, contents, written: null };
}

/** Updates the contents of the record. Until a failure has lasted long enough, the previous result stays. */
function applyResults(period: ActivePeriod, { tunnels, bfd }: WatchResults, now: number): void {
  period.observed = new Map(
    tunnels.map((result) => {
      const last = period.observed.get(result.gateway);
      const isSame = last?.tunnel.state === result.state;
      const tunnel = { ...result, since: isSame ? last.tunnel.since : Date.now() };
      return [result.gateway, { tunnel, changedAt: isSame ? last.changedAt : now }];
    }),
  );
  period.cutOffAt = isCutOffFromHypervisors(bfd) ? (period.cutOffAt ?? now) : null;
  const isRecent = (time: number | null) => time !== null && now - time < MIN_FAILURE_MS;
  const previous = new Map(period.contents.tunnels.map((tunnel) => [tunnel.gateway, tunnel]));
  period.contents = {
    tunnels: [...period.observed.values()].map(({ tunnel, changedAt }): RecordedTunnel => {
      const last = previous.get(tunnel.gateway);
      if (tunnel.state === "down" && isRecent(changedAt))
        return last ?? { ...tunnel, state: "unknown", cause: null };
      // A failure that was too short to be recorded does not restart the state.
      return last?.state === tunnel.state ? { ...tunnel, since: last.since } : tunnel;
    }),
    bfd: isRecent(period.cutOffAt) ? period.contents.bfd : bfd,
  };
}

function isWriteDue(
  { contents, written, startedAt }: ActivePeriod,
  hasRecord: boolean,
  now: number,
): boolean {
  // The first write waits for the first results, which would otherwise be delayed as a change.
  if (written === null)
    return contents.tunnels.every(({ state }) => state !== "unknown") || now - startedAt >= MIN_FAILURE_MS;
  if (formatFailures(contents) !== formatFailures(written.contents)) return true;
  const format = (record: RecordContents) => formatTunnelRecord({ ...record, time: 0 });
  const isUnchanged = hasRecord && format(contents) === format(written.contents);
  return now - written.at >= (isUnchanged ? REFRESH_INTERVAL_MS : CHANGE_INTERVAL_MS);
}

function formatFailures({ tunnels, bfd }: RecordContents): string {
  const down = tunnels.filter(({ state }) => state === "down").map(({ gateway }) => gateway);
  return JSON.stringify([down.sort(), isCutOffFromHypervisors(bfd)]);
}
