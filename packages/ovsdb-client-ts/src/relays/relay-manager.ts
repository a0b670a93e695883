/**
 * Reading from relays (ovsdb(7), "Relay Service Model"), while locks and transactions are their source's.
 *
 * States, of who feeds the replicas:
 * - relay: one of the relays does, or they are being tried. All of them failed in a row → source.
 * - source: the servers that transactions go to do, for want of a relay. One can be used again (they are
 *   tried about each minute) → relay.
 *
 * Invariant: the replicas follow their feed only while the source is connected too, and from a moment on at
 * which they have all that the source had when both were. A relay that falls back by more than a probe
 * interval is left for the next one.
 */

import { watchSchemaChanges } from "../replica/empty-monitor.ts";
import type { OutstandingRequest } from "../replica/monitor.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import type { SessionOptions, SessionState } from "../session/types.ts";
import { monotonicNow, startTimer } from "../support/clock.ts";
import { ConnectionError, ProtocolError, RequestError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { hasSameDatabase, waitForRelayCatchUp } from "./catch-up.ts";

/** Milliseconds that a relay may be behind its source: a probe interval, if there are probes. */
function getMaxLagMs(probeInterval = 0): number {
  return probeInterval > 0 ? Math.max(probeInterval, 1000) : 5000;
}

/** Bytes that are more than short answers, which a relay without a source gives as well. */
const MIN_PROGRESS_BYTES = 256 * 1024;

/** Default for `ClientOptions.relayRetryInterval`. */
const RETRY_INTERVAL_MS = 64_000;

/** Who feeds replicas, and how far that is behind. */
export interface ReplicationSource {
  /** The server that is connected, or was tried last. */
  readonly remote: string | null;
  /** Whether that is a relay, and not the source itself. */
  readonly isRelay: boolean;
  /**
   * Milliseconds until it had all that the source had, when that was looked at last; null: it has not been.
   */
  readonly lagMs: number | null;
}

export interface RelayManagerOptions {
  readonly relays: readonly string[];
  readonly source: readonly string[];
  readonly timing: Pick<SessionOptions, "probeInterval"> & { readonly relayRetryInterval?: number };
  /** The session that transactions go to. */
  readonly writeSession: Session;
  /** The session that feeds the replicas: on relays, to begin with. */
  readonly readSession: Session;
  /** Makes a session on the relays that tries each once. */
  readonly createProbeSession: () => Session;
  /** What each of the two servers has, if both can be used now; else null. */
  readonly ready: () => { readonly from: DatabaseSchema; readonly to: DatabaseSchema } | null;
  /** Whether one of the replicas has asked the feeding server for something, and has no answer yet. */
  readonly isAwaiting: (what: OutstandingRequest) => boolean;
  /** Has the replicas follow the feeding server, or keeps them from it. */
  readonly setReplicationEnabled: (enabled: boolean) => void;
}

export class RelayManager {
  readonly #options: RelayManagerOptions;
  /** Milliseconds that a relay may be behind, and between two looks at how far it is. */
  #maxLagMs: number;
  readonly #retryIntervalMs: number;
  #usingRelay = true;
  /** When `#usingRelay` got its value, by `monotonicNow`. */
  #switchedAt = monotonicNow();
  /** Tries in a row that led to no relay. */
  #failures = 0;
  #previousState: SessionState = "void";
  #lagMs: number | null = null;
  /** Aborted when one of the two servers can't be used any more; null while that is so. */
  #run: AbortController | null = null;
  /** Of the next look; undefined during one. */
  #timer: NodeJS.Timeout | undefined;

  constructor(options: RelayManagerOptions) {
    this.#options = options;
    const { writeSession: to, readSession: from, timing } = options;
    this.#maxLagMs = getMaxLagMs(timing.probeInterval);
    this.#retryIntervalMs = timing.relayRetryInterval ?? RETRY_INTERVAL_MS;
    to.onStateChange(() => this.update());
    from.onStateChange((state) => {
      this.#countFailures(state);
      this.update();
    });
  }

  get replicationSource(): ReplicationSource {
    return { remote: this.#options.readSession.remote, isRelay: this.#usingRelay, lagMs: this.#lagMs };
  }

  /** As `Session.setProbeInterval`; from the next look on a relay may be as far behind. */
  setProbeInterval(milliseconds: number): void {
    this.#options.readSession.setProbeInterval(milliseconds);
    const isSooner = getMaxLagMs(milliseconds) < this.#maxLagMs;
    this.#maxLagMs = getMaxLagMs(milliseconds);
    if (isSooner && this.#run !== null && this.#timer !== undefined) this.#scheduleLagCheck(this.#run.signal);
  }

  /**
   * Resolves once the feeding server has all that the source had committed before. One that takes too long
   * for that is left, which ends the wait.
   *
   * @throws ConnectionError when a connection is lost; TimeoutError; `signal.reason`.
   */
  async waitForCatchUp(options: WaitOptions = {}): Promise<void> {
    const { writeSession: to, readSession: from, ready } = this.#options;
    const schemas = ready();
    if (schemas === null) {
      const { remote } = from;
      throw new ConnectionError(`${remote}: not connected`, { remote });
    }
    const run = this.#run;
    const disconnect = (reason: string) => {
      if (run === this.#run) from.forceReconnect(reason);
    };
    const stop = this.#startLagTimer(() =>
      disconnect(`more than ${this.#maxLagMs / 1000} s behind its source`),
    );
    const startedAt = monotonicNow();
    try {
      await waitForRelayCatchUp(to, from, schemas.from, options);
      this.#lagMs = monotonicNow() - startedAt;
    } catch (error) {
      // A server that can't be asked is of no more use.
      if (error instanceof RequestError || error instanceof ProtocolError) disconnect(error.message);
      throw error;
    } finally {
      stop();
    }
  }

  /**
   * Calls a function when the feeding server has had its time to catch up. It is no fault of its own if the
   * source says nothing, to us neither, if replicas have yet to get their first contents, or while many
   * rows arrive that they have asked for since.
   *
   * @returns what ends that
   */
  #startLagTimer(onTimeout: () => void): () => void {
    const { writeSession: to, readSession: from, isAwaiting: awaits } = this.#options;
    let received = from.connection?.bytesReceived ?? 0;
    const isLoading = () => {
      const before = received;
      received = from.connection?.bytesReceived ?? 0;
      return awaits("contents") || (awaits("change") && received - before >= MIN_PROGRESS_BYTES);
    };
    let cancelled = false;
    let cancel: () => void;
    const wait = () => {
      cancel = startTimer(this.#maxLagMs / 2, async () => {
        const answered = await to.request("echo", []).then(
          () => true,
          () => false,
        );
        if (cancelled || !answered) return;
        if (isLoading()) wait();
        else cancel = startTimer(this.#maxLagMs / 2, () => (isLoading() ? wait() : onTimeout()));
      });
    };
    wait();
    return () => {
      cancelled = true;
      cancel();
    };
  }

  /** To be called when it may have changed whether both servers can be used. */
  update(): void {
    const schemas = this.#options.ready();
    if (schemas === null) {
      if (this.#run === null) return;
      this.#run.abort();
      this.#run = null;
      this.#lagMs = null;
      clearTimeout(this.#timer);
      this.#timer = undefined;
      this.#options.setReplicationEnabled(false);
    } else if (schemas.from.version !== schemas.to.version) {
      // A relay keeps the schema that its source had when it connected there.
      this.#options.readSession.forceReconnect(`it has version ${schemas.from.version} of the schema`);
    } else if (this.#run === null) {
      this.#run = new AbortController();
      void this.#startReplication(schemas.to, this.#run.signal);
    }
  }

  /** @param source what the source has now */
  async #startReplication(source: DatabaseSchema, signal: AbortSignal): Promise<void> {
    try {
      await watchSchemaChanges(this.#options.writeSession, source);
      await this.waitForCatchUp({ signal });
      const { writeSession: to, readSession: from } = this.#options;
      if (!(await hasSameDatabase(to, from, source, { signal }))) {
        from.forceReconnect("it has another database than the source");
        return;
      }
    } catch {
      // The next connection leads here again.
      return;
    }
    this.#failures = 0;
    this.#options.setReplicationEnabled(true);
    this.#scheduleLagCheck(signal);
  }

  /** Looks now and then how far the relay is, or whether there is one again. */
  #scheduleLagCheck(signal: AbortSignal): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      async () => {
        this.#timer = undefined;
        try {
          if (this.#usingRelay) await this.waitForCatchUp({ signal });
          else if (monotonicNow() - this.#switchedAt >= this.#retryIntervalMs) await this.#tryRelays(signal);
          if (!signal.aborted) this.#scheduleLagCheck(signal);
        } catch {
          // The connection is lost.
        }
      },
      Math.min(this.#maxLagMs, this.#retryIntervalMs, RETRY_INTERVAL_MS),
    );
    this.#timer.unref();
  }

  async #tryRelays(signal: AbortSignal): Promise<void> {
    this.#switchedAt = monotonicNow();
    const { writeSession: to, createProbeSession: probe, ready } = this.#options;
    const session = probe();
    session.start();
    try {
      const source = ready()?.to;
      if (source === undefined) return;
      const options = { wait: true, timeout: this.#maxLagMs, signal };
      const schema = parseSchema(await session.request("get_schema", [source.name], options));
      if (schema.version !== source.version) return;
      // The replicas have a server that is up to date, and don't leave it for one that is not.
      await waitForRelayCatchUp(to, session, source, { timeout: this.#maxLagMs, signal });
      if (await hasSameDatabase(to, session, source, { signal })) this.#switchSource(true);
    } catch {
      // There is none yet.
    } finally {
      await session.close();
    }
  }

  #countFailures(state: SessionState): void {
    const failed = state === "backoff" && this.#previousState !== "void";
    this.#previousState = state;
    if (!failed) return;
    this.#failures++;
    // The session is about to choose the next remote itself.
    if (this.#usingRelay && this.#failures >= this.#options.relays.length)
      queueMicrotask(() => this.#usingRelay && this.#switchSource(false));
  }

  #switchSource(relayed: boolean): void {
    this.#usingRelay = relayed;
    this.#switchedAt = monotonicNow();
    this.#failures = 0;
    // That the present connection ends is no failure.
    this.#previousState = "void";
    const { readSession: from, relays, source } = this.#options;
    from.setRemotes(relayed ? relays : source);
  }
}
