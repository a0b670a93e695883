/**
 * Replicates from relays (ovsdb(7), "Relay Service Model") while locks and transactions go to the source
 * server.
 *
 * States:
 * - relay: the client replicates from a relay or is trying to connect to one. If all relays fail in a row,
 * the state changes to "source".
 * - source: the client replicates from the source and retries the relays about once a minute. When a relay is
 * usable again, the state changes to "relay".
 *
 * Invariant: replication runs only while both the read session and the write session are connected, and
 * starts only after the relay has caught up with the source. If a relay lags by more than one probe interval,
 * the client switches to the next relay. The client also rejects a server that is not a relay, serves another
 * database or does not show the client's own committed writes.
 */

import { watchSchemaChanges } from "../replica/empty-monitor.ts";
import type { OutstandingRequest } from "../replica/monitor.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import type { Log, SessionOptions, SessionState } from "../session/types.ts";
import { monotonicNow, startTimer } from "../support/clock.ts";
import { ConnectionError, ProtocolError, RequestError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { waitForRelayCatchUp } from "./catch-up.ts";
import type { CommittedRow, RelayComparison } from "./verify-relay.ts";
import { hasSameDatabase, showsCommittedRows } from "./verify-relay.ts";

/** Returns the maximum allowed relay lag: the probe interval, or 5 s if probes are disabled. */
function getMaxLagMs(probeInterval = 0): number {
  return probeInterval > 0 ? Math.max(probeInterval, 1000) : 5000;
}

/**
 * The minimum number of bytes that a relay must send between two checks. If the relay sends less, the
 * transfer is no longer considered to be in progress. The threshold is high because a relay still sends short
 * replies after losing the connection to its source server.
 */
const MIN_PROGRESS_BYTES = 256 * 1024;

/** The maximum number of rows to compare between the relay and the source for one committed transaction. */
const MAX_COMPARED_ROWS = 10;

const MISSING_WRITES_REASON = "relay is missing writes committed on its source";

/** Default for `ClientOptions.relayRetryInterval`. */
const RETRY_INTERVAL_MS = 64_000;

/**
 * Describes the server that sends updates to the replicas. For a relay, the description includes the
 * replication lag.
 */
export interface ReplicationSource {
  /**
   * The session's current server. If the session is disconnected, this is the server from the last connection
   * attempt.
   */
  readonly remote: string | null;
  /** Whether the server is a relay. False after the client has fallen back to the source server. */
  readonly isRelay: boolean;
  /**
   * Milliseconds that the server took to catch up with the source at the last check; null before the first
   * check.
   */
  readonly lagMs: number | null;
}

export interface RelayManagerOptions {
  readonly relays: readonly string[];
  readonly source: readonly string[];
  readonly timing: Pick<SessionOptions, "probeInterval"> & { readonly relayRetryInterval?: number };
  readonly log: Log;
  /** Session for transactions and locks. */
  readonly writeSession: Session;
  /** Session for replication. It initially connects to the relays. */
  readonly readSession: Session;
  /** Creates a session that makes one connection attempt per relay. */
  readonly createProbeSession: () => Session;
  /**
   * Returns the schemas of the server used for reads (`from`) and the server used for writes (`to`). Returns
   * null if either server is not ready.
   */
  readonly ready: () => { readonly from: DatabaseSchema; readonly to: DatabaseSchema } | null;
  /** Checks whether any replica is waiting for the reply to the given kind of request. */
  readonly isAwaiting: (what: OutstandingRequest) => boolean;
  /** Resumes or suspends replication. */
  readonly setReplicationEnabled: (enabled: boolean) => void;
}

export class RelayManager {
  readonly #options: RelayManagerOptions;
  /** Maximum allowed relay lag, and the interval between lag checks. */
  #maxLagMs: number;
  readonly #retryIntervalMs: number;
  #sourceRemotes: readonly string[];
  #usingRelay = true;
  /** The time at which `#usingRelay` was last set, as a `monotonicNow` timestamp. */
  #switchedAt = monotonicNow();
  /** The number of consecutive failed connection attempts. */
  #failures = 0;
  #previousState: SessionState = "void";
  #lagMs: number | null = null;
  /**
   * The rows written by the last verified commit. Replication from a relay starts only if the relay has these
   * rows.
   */
  #committedRows: readonly CommittedRow[] = [];
  /**
   * Whether to verify the next commit. To limit the load on the source server, the client verifies only one
   * commit per lag check.
   */
  #isVerificationDue = true;
  /**
   * The AbortController for the tasks that run during replication. The tasks are aborted when the relay or
   * the source server becomes unusable. This field is then null until both servers are usable again.
   */
  #run: AbortController | null = null;
  /** Timer for the next lag check; undefined during a check. */
  #timer: NodeJS.Timeout | undefined;

  constructor(options: RelayManagerOptions) {
    this.#options = options;
    this.#sourceRemotes = options.source;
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

  /**
   * Sets the probe interval of the session used for replication. The same value becomes the maximum allowed
   * relay lag, starting with the next lag check.
   */
  setProbeInterval(milliseconds: number): void {
    this.#options.readSession.setProbeInterval(milliseconds);
    const isSooner = getMaxLagMs(milliseconds) < this.#maxLagMs;
    this.#maxLagMs = getMaxLagMs(milliseconds);
    if (isSooner && this.#run !== null && this.#timer !== undefined) this.#scheduleLagCheck(this.#run.signal);
  }

  /** Replaces the remotes from which the client replicates while no relay is usable. */
  setSourceRemotes(remotes: readonly string[]): void {
    this.#sourceRemotes = remotes;
    if (!this.#usingRelay) this.#options.readSession.setRemotes(remotes);
  }

  /**
   * Waits until the server used for replication has caught up with the source server. This means that the
   * server has every transaction committed before this call. If the maximum lag is exceeded, the client
   * disconnects from the lagging server and the wait ends.
   *
   * @throws ConnectionError if either connection is lost; TimeoutError; `signal.reason`.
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
      // If the client cannot measure a server's lag, the server is unusable.
      if (error instanceof RequestError || error instanceof ProtocolError) disconnect(error.message);
      throw error;
    } finally {
      stop();
    }
  }

  /**
   * Like `waitForCatchUp`, but also disconnects from the relay if the relay does not have the committed rows.
   *
   * @throws ConnectionError if either connection is lost; TimeoutError; `signal.reason`.
   */
  async waitForCommit(rows: readonly CommittedRow[], options: WaitOptions): Promise<void> {
    const schema = this.#options.ready()?.to;
    if (!this.#usingRelay || !this.#isVerificationDue || rows.length === 0 || schema === undefined)
      return this.waitForCatchUp(options);
    this.#isVerificationDue = false;
    this.#committedRows = rows.slice(0, MAX_COMPARED_ROWS);
    const run = this.#run;
    const isShown = await showsCommittedRows(this.#compareReadSession(schema, options), this.#committedRows);
    if (!isShown && run === this.#run) this.#rejectServer(MISSING_WRITES_REASON);
  }

  #compareReadSession(schema: DatabaseSchema, options: WaitOptions): RelayComparison {
    const { writeSession: source, readSession: relay } = this.#options;
    const queryRelay: RelayComparison["queryRelay"] = (params) => {
      const reply = relay.request("transact", params, options);
      return reply.finally(this.#startLagTimer(() => relay.forceReconnect("server is not responding")));
    };
    return { source, relay, schema, options, queryRelay, catchUp: () => this.waitForCatchUp(options) };
  }

  /**
   * Waits for a server to catch up. Returns null if the server can be used as a relay. Otherwise, returns the
   * reason for rejecting the server.
   */
  async #findRejectionReason(comparison: RelayComparison): Promise<string | null> {
    const { model } = comparison.relay;
    if (model !== "relay") return `not a relay (service model: ${model ?? "unknown"})`;
    if (!(await hasSameDatabase(comparison))) return "relay and source serve different databases";
    return (await showsCommittedRows(comparison, this.#committedRows)) ? null : MISSING_WRITES_REASON;
  }

  #rejectServer(reason: string): void {
    const { readSession, log } = this.#options;
    log("warn", "ovsdb_cs", `${readSession.remote}: ${reason}; not reading from this server`);
    readSession.forceReconnect(reason);
  }

  /**
   * Calls `onTimeout` when the server used for replication exceeds the maximum lag. The deadline is extended
   * in three cases: the source server is unresponsive, replicas are loading their initial contents, or many
   * rows are arriving after a change of monitor conditions.
   *
   * @returns a function that cancels the timer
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

  /**
   * Starts or stops replication. Call this method whenever the readiness of the read session or the write
   * session may have changed.
   */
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
      // A relay receives the schema when it connects to the source server, and keeps using that schema
      // afterward.
      this.#options.readSession.forceReconnect(
        `schema version ${schemas.from.version} differs from the source's`,
      );
    } else if (this.#run === null) {
      this.#run = new AbortController();
      void this.#startReplication(schemas.to, this.#run.signal);
    }
  }

  /** @param source the source's current schema */
  async #startReplication(source: DatabaseSchema, signal: AbortSignal): Promise<void> {
    try {
      await watchSchemaChanges(this.#options.writeSession, source);
      signal.throwIfAborted();
      if (this.#usingRelay) {
        const reason = await this.#findRejectionReason(this.#compareReadSession(source, { signal }));
        if (reason !== null) return this.#rejectServer(reason);
      } else await this.waitForCatchUp({ signal });
    } catch {
      // The error can be ignored, because `update` tries to start replication again on the next connection.
      return;
    }
    this.#failures = 0;
    this.#isVerificationDue = true;
    this.#options.setReplicationEnabled(true);
    this.#scheduleLagCheck(signal);
  }

  /**
   * Periodically checks the relay's lag. If the client has fallen back to the source server, periodically
   * retries the relays instead.
   */
  #scheduleLagCheck(signal: AbortSignal): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      async () => {
        this.#timer = undefined;
        this.#isVerificationDue = true;
        try {
          if (this.#usingRelay) await this.waitForCatchUp({ signal });
          else if (monotonicNow() - this.#switchedAt >= this.#retryIntervalMs) await this.#tryRelays(signal);
          if (!signal.aborted) this.#scheduleLagCheck(signal);
        } catch {
          // The connection was lost. `update` restarts the lag checks after the session reconnects.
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
      // Switch back to the relay only after the relay has caught up with the source server.
      const limits = { timeout: this.#maxLagMs, signal };
      const comparison: RelayComparison = {
        source: to,
        relay: session,
        schema: source,
        options: limits,
        catchUp: () => waitForRelayCatchUp(to, session, source, limits),
        queryRelay: (params) => session.request("transact", params, limits),
      };
      if ((await this.#findRejectionReason(comparison)) === null) this.#switchSource(true);
    } catch {
      // No relay is usable yet.
    } finally {
      await session.close();
    }
  }

  #countFailures(state: SessionState): void {
    const failed = state === "backoff" && this.#previousState !== "void";
    this.#previousState = state;
    if (!failed) return;
    this.#failures++;
    // Defer the fallback to the source server with a microtask. The session is about to select its next
    // remote, and the list of remotes must not change before then.
    if (this.#usingRelay && this.#failures >= this.#options.relays.length)
      queueMicrotask(() => this.#usingRelay && this.#switchSource(false));
  }

  #switchSource(relayed: boolean): void {
    this.#usingRelay = relayed;
    this.#switchedAt = monotonicNow();
    this.#failures = 0;
    // Do not count the intentional disconnect as a failure.
    this.#previousState = "void";
    const { readSession: from, relays, log } = this.#options;
    const source = this.#sourceRemotes;
    if (!relayed)
      log("warn", "ovsdb_cs", `no usable relay in ${relays.join()}; reading from ${source.join()}`);
    from.setRemotes(relayed ? relays : source);
  }
}
