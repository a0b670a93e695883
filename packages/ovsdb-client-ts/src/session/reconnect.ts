/**
 * A pure state machine that decides when to connect, probe and disconnect. It is modeled on Open vSwitch's
 * reconnect library. The caller reports each event together with the current time, in milliseconds from any
 * origin. The caller also performs the actions that `run` returns.
 *
 * States:
 * - void: disabled. `enable` → backoff with no delay.
 * - backoff: waiting for the next attempt. At the deadline, `run` returns "connect".
 * - connecting: `connected` → active. At the deadline, the attempt continues, and the next one is scheduled
 *   in parallel → backoff. Therefore `connected` can also follow backoff.
 * - listening: waiting for a server to connect. `connected` → active.
 * - active: connected. After one probe interval of inactivity, `run` returns "probe" → idle.
 * - idle: probe sent. `activity` → active. After another probe interval, `run` returns "disconnect".
 * - reconnect: `forceReconnect` was called. `run` returns "disconnect" immediately.
 *
 * From any state, `disconnected` → backoff, and `disable` → void.
 *
 * Backoff: each remote is tried once without delay. After all remotes have been tried, there is a delay that
 * starts at `min` and doubles up to `max`. The delay is reset in two cases:
 * - A connection to a suitable server (see `approve`) stays active for as long as the current delay.
 * - The client deliberately closes a connection that is in use. The next attempt then starts immediately.
 */

import type { RemoteQueue } from "./remote-queue.ts";

export type ReconnectState =
  "void" | "backoff" | "connecting" | "listening" | "active" | "idle" | "reconnect";

/**
 * An action that the caller must perform:
 * - "connect": start connecting or listening, and then call `connecting` or `listening`.
 * - "probe": send an echo request.
 * - "disconnect": close the connection.
 */
export type ReconnectAction = "connect" | "probe" | "disconnect";

export interface ReconnectOptions {
  /** See `SessionOptions.backoff`. */
  backoff?: { readonly min: number; readonly max: number; readonly jitter?: number };
  /** Milliseconds of inactivity before a probe; 0 disables probes. Default 5000. */
  probeInterval?: number;
  /** The remotes to try in turn. */
  queue: Pick<RemoteQueue, "isEmpty" | "restart">;
  /** See `SessionOptions.attemptDelay`. */
  attemptDelay?: number;
  /**
   * Whether the client listens for connections from servers. If so, there is no backoff after a disconnect.
   */
  passive?: boolean;
}

/**
 * Minimum inactivity probe interval, the same as in Open vSwitch. Shorter intervals cause spurious
 * disconnects under load.
 */
const MIN_PROBE_INTERVAL_MS = 1000;

/** Raises a probe interval to the minimum, unless it disables probes. */
export function clampProbeInterval(milliseconds: number): number {
  return milliseconds > 0 ? Math.max(MIN_PROBE_INTERVAL_MS, milliseconds) : 0;
}

/** The "Connection Attempt Delay" that RFC 8305 §5 recommends. */
const DEFAULT_ATTEMPT_DELAY_MS = 250;

/** How long the attempt to the last remote can postpone the backoff before the next pass. */
const LAST_ATTEMPT_WAIT_MS = 1000;

/**
 * Maximum number of times that the client may reconnect without a backoff delay in one period. A period is as
 * long as the maximum backoff. This limit prevents a tight reconnect loop when a server keeps sending
 * unusable data.
 */
const MAX_IMMEDIATE_RECONNECTS = 3;

/**
 * The state machine that controls how a session reconnects.
 * @example
 *   const reconnect = new Reconnect({ queue });
 *   reconnect.enable(performance.now());
 *   if (reconnect.run(performance.now()) === "connect") reconnect.connecting(performance.now());
 */
export class Reconnect {
  readonly #minBackoffMs: number;
  readonly #maxBackoffMs: number;
  readonly #jitter: number;
  readonly #queue: ReconnectOptions["queue"];
  readonly #attemptDelayMs: number;
  #passive: boolean;
  #probeInterval = 0;
  #state: ReconnectState = "void";
  #stateEnteredAt = 0;
  #lastActivity = 0;
  /** The time at which the current connection was established, or null while disconnected. */
  #connectedAt: number | null = null;
  /** Duration of the current backoff. */
  #backoffMs = 0;
  /** The most recent backoff, without jitter. It is initially 0, and doubles after each pass through all remotes. */
  #baseBackoffMs = 0;
  /** Whether the connected server passed the suitability check. */
  #approved = false;
  #inUse = false;
  /**
   * Whether to skip the next backoff delay. This flag is set when the client deliberately closes a connection
   * that is in use.
   */
  #skipBackoff = false;
  #immediateReconnects = 0;
  /** The start time of the current period in which `#immediateReconnects` is counted. */
  #immediateReconnectsSince = 0;

  constructor(options: ReconnectOptions) {
    this.#minBackoffMs = options.backoff?.min ?? 1000;
    this.#maxBackoffMs = Math.max(this.#minBackoffMs, options.backoff?.max ?? 8000);
    this.#jitter = options.backoff?.jitter ?? 0;
    this.#queue = options.queue;
    this.#attemptDelayMs = options.attemptDelay ?? DEFAULT_ATTEMPT_DELAY_MS;
    this.#passive = options.passive ?? false;
    this.setProbeInterval(options.probeInterval ?? 5000);
  }

  get state(): ReconnectState {
    return this.#state;
  }

  get probeInterval(): number {
    return this.#probeInterval;
  }

  /** Total duration of the current backoff; 0 in other states. */
  get backoffMs(): number {
    return this.#state === "backoff" ? this.#backoffMs : 0;
  }

  /** Whether the backoff has reached its maximum. */
  get isAtMaxBackoff(): boolean {
    return this.#baseBackoffMs >= this.#maxBackoffMs;
  }

  /**
   * Sets the probe interval in milliseconds. A value of 0 disables probes. Other values below 1000 are raised
   * to 1000.
   */
  setProbeInterval(milliseconds: number): void {
    this.#probeInterval = clampProbeInterval(milliseconds);
  }

  /** Resets the backoff for a new list of remotes, so that the next attempt starts immediately. */
  setRemotes(passive: boolean, now: number): void {
    this.#passive = passive;
    this.#baseBackoffMs = 0;
    if (this.#state !== "backoff" && this.#state !== "listening") return;
    this.#backoffMs = 0;
    this.#enter("backoff", now);
  }

  /** Enables connection attempts. */
  enable(now: number): void {
    if (this.#state !== "void") return;
    this.#backoffMs = 0;
    this.#enter("backoff", now);
  }

  /** Disables connection attempts. The caller must close any open connection. */
  disable(now: number): void {
    this.#enter("void", now);
  }

  /**
   * Marks the connected server as suitable. A long-lived connection resets the backoff only if the server was
   * marked as suitable.
   */
  approve(): void {
    this.#approved = true;
  }

  /** Marks the connection as "in use", which means that it has done useful work. */
  inUse(): void {
    this.#inUse = true;
  }

  /**
   * Skips the next backoff if the connection is in use, because a deliberate disconnect is not a server
   * failure.
   */
  allowImmediateReconnect(now: number): void {
    if (!this.#inUse) return;
    if (now - this.#immediateReconnectsSince >= this.#maxBackoffMs) {
      this.#immediateReconnects = 0;
      this.#immediateReconnectsSince = now;
    }
    this.#immediateReconnects++;
    this.#skipBackoff = this.#immediateReconnects <= MAX_IMMEDIATE_RECONNECTS;
  }

  /** Aborts any current connection or connection attempt, and starts a new attempt. */
  forceReconnect(now: number): void {
    this.allowImmediateReconnect(now);
    if (this.#state === "connecting" || this.#state === "active" || this.#state === "idle") {
      this.#enter("reconnect", now);
    }
  }

  /** Reports that a connection attempt has started. */
  connecting(now: number): void {
    this.#enter("connecting", now);
  }

  /** Reports that listening has started. */
  listening(now: number): void {
    this.#enter("listening", now);
  }

  /** Reports an established connection. */
  connected(now: number): void {
    this.#connectedAt = now;
    this.#lastActivity = now;
    this.#approved = false;
    this.#inUse = false;
    this.#skipBackoff = false;
    this.#enter("active", now);
  }

  /** Reports received data. */
  activity(now: number): void {
    this.#lastActivity = now;
    if (this.#state === "idle") this.#enter("active", now);
  }

  /** Reports the end of a connection or attempt. */
  disconnected(now: number): void {
    if (this.#state === "void" || this.#state === "backoff") return;
    const connectedAt = this.#connectedAt;
    const skipBackoff = this.#skipBackoff;
    this.#connectedAt = null;
    this.#inUse = false;
    this.#skipBackoff = false;
    const useful =
      this.#approved &&
      connectedAt !== null &&
      this.#lastActivity - connectedAt >= Math.max(this.#baseBackoffMs, this.#minBackoffMs);
    if (useful || skipBackoff) {
      this.#baseBackoffMs = 0;
      this.#queue.restart({ includeCurrent: skipBackoff });
    }
    this.#backoffMs = skipBackoff || (this.#passive && connectedAt !== null) ? 0 : this.#nextBackoffMs();
    this.#enter("backoff", now);
  }

  /** Returns the time at which `run` must next be called, or null if no timer is needed. */
  deadline(): number | null {
    switch (this.#state) {
      case "void":
      case "listening":
        return null;
      case "backoff":
        return this.#stateEnteredAt + this.#backoffMs;
      case "connecting":
        return this.#stateEnteredAt + (this.#queue.isEmpty ? LAST_ATTEMPT_WAIT_MS : this.#attemptDelayMs);
      case "active":
        return this.#probeInterval === 0
          ? null
          : Math.max(this.#lastActivity, this.#stateEnteredAt) + this.#probeInterval;
      case "idle":
        return this.#probeInterval === 0 ? null : this.#stateEnteredAt + this.#probeInterval;
      case "reconnect":
        return this.#stateEnteredAt;
    }
  }

  /**
   * Returns the action that the caller must perform now, or null if there is none. When the action is
   * "probe", the state changes to idle automatically. After "connect" or "disconnect", the caller must report
   * the result to the state machine.
   */
  run(now: number): ReconnectAction | null {
    const deadline = this.deadline();
    if (deadline === null || now < deadline) return null;
    switch (this.#state) {
      case "backoff":
        return "connect";
      case "connecting":
        this.disconnected(now);
        return this.run(now);
      case "active":
        this.#enter("idle", now);
        return "probe";
      default:
        return "disconnect";
    }
  }

  #enter(state: ReconnectState, now: number): void {
    this.#state = state;
    this.#stateEnteredAt = now;
  }

  #nextBackoffMs(): number {
    if (!this.#queue.isEmpty) return 0;
    this.#baseBackoffMs = Math.min(Math.max(this.#baseBackoffMs * 2, this.#minBackoffMs), this.#maxBackoffMs);
    return Math.round(this.#baseBackoffMs * (1 - this.#jitter * Math.random()));
  }
}
