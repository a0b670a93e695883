import type { Connection } from "../jsonrpc/connection.ts";
import { monotonicNow } from "../support/clock.ts";

/** The longest time that Open vSwitch allows for opening a connection. */
const DEFAULT_CONNECT_TIMEOUT_MS = 8000;

/** The default time to wait for the status of a server that has accepted the connection. */
const SERVER_CHECK_TIMEOUT_MS = 30_000;

/** The age at which an attempt is suspected of hanging. */
const SLOW_ATTEMPT_MS = 2000;

/** An attempt to connect to one remote, and the resulting connection. */
export class Attempt {
  readonly remote: string;
  /** Whether the attempt is logged only at debug level, because it follows repeated failures. */
  isQuiet: boolean;
  /** Whether the session gives up on the remote when the attempt or its connection ends. */
  isLast: boolean;
  /** While a command waits for a start slot: resolves when the wait has ended. That time is not limited. */
  queued: Promise<void> | null = null;
  readonly #abort = new AbortController();
  #startedAt = monotonicNow();
  #connection: Connection | null = null;
  #connectedAt = 0;
  #lastActivity = 0;

  constructor(remote: string, { isQuiet, isLast }: Pick<Attempt, "isQuiet" | "isLast">) {
    this.remote = remote;
    this.isQuiet = isQuiet;
    this.isLast = isLast;
  }

  get connection(): Connection | null {
    return this.#connection;
  }

  /** Aborts if the attempt is cancelled before it has a connection. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get isSlow(): boolean {
    return this.queued === null && monotonicNow() - this.#startedAt >= SLOW_ATTEMPT_MS;
  }

  connected(connection: Connection): void {
    this.#connection = connection;
    this.#connectedAt = monotonicNow();
    if (this.queued !== null) this.#startedAt = this.#connectedAt;
    this.queued = null;
    this.activity();
  }

  activity(): void {
    this.#lastActivity = monotonicNow();
  }

  /** Returns the time at which the attempt fails; see `SessionOptions.connectTimeout`. */
  deadline(connectTimeout: number | undefined, probeInterval: number): number {
    if (this.queued !== null) return Infinity;
    if (this.#connection === null) return this.#startedAt + (connectTimeout ?? DEFAULT_CONNECT_TIMEOUT_MS);
    // The pending handshake serves as the inactivity probe.
    const silentAt = probeInterval > 0 ? this.#lastActivity + 2 * probeInterval : Infinity;
    const byDefault = Math.min(silentAt, this.#connectedAt + SERVER_CHECK_TIMEOUT_MS);
    return Math.max(byDefault, this.#connectedAt + (connectTimeout ?? 0));
  }

  cancel(): void {
    if (this.#connection === null) this.#abort.abort();
    else this.#connection.close();
  }
}
