/**
 * Maintains a JSON-RPC connection to one of several remotes. The `Reconnect` state machine decides when to
 * connect, probe and disconnect, and this class performs those actions.
 *
 * Attempts overlap as in RFC 8305: a slow attempt continues while the next remote is tried. The caller checks each
 * new connection, and calls `select` or `reject`.
 *
 * Invariants: no attempt is pending while a connection is selected. `ended` is called for each failed attempt and
 * for the selected connection, but not for cancelled attempts. Once `ended` has been called with `final` set, no
 * handler is called again.
 */
import { setImmediate } from "node:timers";
import { checkEchoReply } from "../jsonrpc/check-reply.ts";
import type { ConnectionHandlers } from "../jsonrpc/connection.ts";
import { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { monotonicNow, startTimer } from "../support/clock.ts";
import type { OvsdbError } from "../support/errors.ts";
import {
  asConnectionError,
  ConnectionError,
  combineErrorKinds,
  UnsuitableServerError,
} from "../support/errors.ts";
import type { ByteStream } from "../transport/byte-stream.ts";
import { closeStream, waitForClosingStreams } from "../transport/byte-stream.ts";
import { connect } from "../transport/connect.ts";
import type { Listener } from "../transport/listen.ts";
import { listen } from "../transport/listen.ts";
import type { ActiveRemote, PassiveRemote, Remote } from "../transport/remote.ts";
import { formatRemote, isPassive, parseRemotes } from "../transport/remote.ts";
import { END_OF_FILE } from "../transport/socket-errors.ts";
import { Attempt } from "./attempt.ts";
import { createMessageLogger } from "./message-logger.ts";
import { clampProbeInterval, Reconnect } from "./reconnect.ts";
import { RemoteQueue } from "./remote-queue.ts";
import type { ServerRejection } from "./server-check.ts";
import type { Log, LogModule, SessionOptions } from "./types.ts";

/** Default inactivity probe interval. Unix sockets need no probe because the kernel detects a dead peer. */
const DEFAULT_PROBE_INTERVAL_MS = 5000;

/** Called in stream order for each notification on a connection. */
export type NotificationHandler = (method: string, params: readonly JsonValue[]) => void;

export interface JsonrpcSessionHandlers {
  /** Called when the session starts or resumes waiting for a server. */
  waiting(state: "connecting" | "listening" | "checking"): void;
  /** Called with a new connection before anything is sent on it. */
  connected(connection: Connection): NotificationHandler;
  /** Called when a connection or connection attempt ends. If `final` is true, the session will not retry. */
  ended(error: OvsdbError, final: boolean): void;
}

export type JsonrpcSessionOptions = Omit<
  SessionOptions,
  "database" | "leaderOnly" | "clusterId" | "checkServer"
>;

export class JsonrpcSession {
  readonly #options: JsonrpcSessionOptions;
  readonly #handlers: JsonrpcSessionHandlers;
  readonly #log: Log;
  #remotes: ReadonlyMap<string, Remote>;
  readonly #queue = new RemoteQueue();
  readonly #reconnect: Reconnect;
  /** Without `retry`, the last error of each remote since a server was approved. */
  readonly #failures = new Map<string, ConnectionError>();
  /** The remotes whose last attempt has ended. */
  readonly #exhausted = new Set<string>();
  readonly #pending = new Set<Attempt>();
  #selected: Attempt | null = null;
  #retry: boolean;
  #probeInterval: number | null;
  #remote: string | null = null;
  #listener: Listener | null = null;
  #closed = false;
  #forceReconnectReason = "";
  /** Whether new attempts are logged only at debug level, because the backoff has reached its maximum. */
  #isQuiet = false;
  #cancelTimer: (() => void) | undefined;

  /** @throws ConnectionError for an invalid remote. */
  constructor(options: JsonrpcSessionOptions, handlers: JsonrpcSessionHandlers) {
    this.#options = options;
    this.#handlers = handlers;
    this.#log = options.log ?? (() => {});
    this.#retry = options.retry ?? true;
    this.#remotes = this.#parseAndShuffleRemotes(options.remotes);
    this.#probeInterval = options.probeInterval ?? null;
    this.#reconnect = new Reconnect({
      backoff: options.backoff,
      queue: this.#queue,
      attemptDelay: options.attemptDelay,
      passive: [...this.#remotes.values()].some(isPassive),
    });
    this.#queue.reset([...this.#remotes.keys()]);
  }

  /**
   * The current remote or, while disconnected, the remote of the last connection attempt. For a passive
   * remote, this is the peer that connected.
   */
  get remote(): string | null {
    return this.#remote;
  }

  /** See `Session.whenCommandsStarted`. */
  async whenCommandsStarted(): Promise<void> {
    await Promise.all([...this.#pending].map(({ queued }) => queued));
  }

  start(): void {
    this.#reconnect.enable(monotonicNow());
    this.#step();
  }

  /** Makes a new connection the current one, and cancels the other attempts. */
  select(connection: Connection): void {
    const attempt = this.#findAttempt(connection);
    if (attempt === undefined || !this.#pending.has(attempt)) return;
    this.#pending.delete(attempt);
    const others = [...this.#pending];
    this.#cancel(others);
    this.#queue.select(
      attempt.remote,
      others.map(({ remote }) => remote),
    );
    this.#selected = attempt;
    this.#remote = connection.remote;
    this.#reconnect.setProbeInterval(this.#getProbeInterval(attempt));
    this.#reconnect.connected(monotonicNow());
    this.#step();
  }

  /**
   * Marks the connected server as suitable for this session, and clears the errors recorded for earlier
   * connection attempts.
   */
  approve(): void {
    this.#failures.clear();
    this.#reconnect.approve();
    if (this.#selected?.isQuiet !== true) return;
    this.#log("info", "reconnect", `${this.#remote}: connected`);
    this.#selected.isQuiet = false;
  }

  /**
   * Marks the connection as "in use". If the client later closes such a connection deliberately, the client
   * reconnects without a backoff delay.
   */
  inUse(): void {
    this.#reconnect.inUse();
  }

  /** Closes the connection to an unsuitable server and moves to the next remote. */
  reject(connection: Connection, { reason, kind }: ServerRejection): void {
    const attempt = this.#findAttempt(connection);
    if (attempt === undefined) return;
    const { remote } = connection;
    this.#logAttempt(attempt, "ovsdb_cs", `${reason}; trying another server`);
    this.#reconnect.allowImmediateReconnect(monotonicNow());
    connection.close(new UnsuitableServerError(`${remote}: ${reason}`, { remote, reason, kind }));
  }

  get #attempts(): Attempt[] {
    return this.#selected === null ? [...this.#pending] : [this.#selected];
  }

  #findAttempt(connection: Connection): Attempt | undefined {
    return this.#attempts.find((attempt) => attempt.connection === connection);
  }

  #logAttempt({ isQuiet, connection, remote }: Attempt, module: LogModule, text: string): void {
    this.#log(isQuiet ? "debug" : "info", module, `${connection?.remote ?? remote}: ${text}`);
  }

  /** Aborts any current connection or connection attempt, and moves to the next remote. */
  forceReconnect(reason: string): void {
    if (this.#selected === null) {
      for (const attempt of [...this.#pending]) this.#abort(attempt, reason);
      return;
    }
    this.#forceReconnectReason = reason;
    this.#reconnect.forceReconnect(monotonicNow());
    this.#step();
  }

  /**
   * Sets the retry policy. If `retry` is true, the session retries indefinitely. Otherwise, the session tries
   * each remote one more time.
   */
  setRetry(retry: boolean): void {
    this.#retry = retry;
    this.#failures.clear();
    this.#exhausted.clear();
    for (const attempt of this.#attempts) attempt.isLast = false;
  }

  /**
   * Replaces the list of remotes. The session stays connected only if the current remote is in the new list.
   */
  setRemotes(texts: string | readonly string[]): void {
    const remotes = this.#parseAndShuffleRemotes(texts);
    const names = [...remotes.keys()];
    if (remotes.size === this.#remotes.size && names.every((name) => this.#remotes.has(name))) return;
    this.#remotes = remotes;
    this.#queue.reset(names);
    this.#isQuiet = false;
    this.setRetry(this.#retry);
    void this.#listener?.close();
    this.#listener = null;
    this.#reconnect.setRemotes([...remotes.values()].some(isPassive), monotonicNow());
    const [removed, ...alsoRemoved] = this.#attempts.filter(({ remote }) => !remotes.has(remote));
    this.#cancel(alsoRemoved);
    if (removed !== undefined) this.#abort(removed, "remotes changed");
    this.#step();
  }

  /**
   * @throws ConnectionError if a remote is invalid, or if a passive remote is combined with other remotes.
   */
  #parseAndShuffleRemotes(texts: string | readonly string[]): ReadonlyMap<string, Remote> {
    const remotes = parseRemotes(texts);
    const passive = remotes.find(isPassive);
    if (passive !== undefined && remotes.length > 1) {
      const text = formatRemote(passive);
      throw new ConnectionError(`remote "${text}": a passive remote cannot be combined with other remotes`, {
        remote: text,
      });
    }
    const ordered = (this.#options.shuffle ?? true) ? shuffled(remotes) : remotes;
    return new Map(ordered.map((remote) => [formatRemote(remote), remote]));
  }

  setProbeInterval(milliseconds: number): void {
    this.#probeInterval = milliseconds;
    this.#reconnect.setProbeInterval(milliseconds);
    this.#step();
  }

  /** Closes the session permanently and calls `ended` once with `error`. */
  async close(error: OvsdbError): Promise<void> {
    if (this.#closed) return waitForClosingStreams();
    this.#reconnect.disable(monotonicNow());
    if (this.#selected === null) this.#finish(error);
    else this.#selected.connection?.close(error);
    await Promise.all([this.#listener?.close(), waitForClosingStreams()]);
  }

  /**
   * Performs the actions that the reconnect state machine requests, and sets a timer for the state machine's
   * next deadline.
   */
  #step(): void {
    for (const attempt of [...this.#pending]) {
      if (monotonicNow() < this.#getDeadline(attempt)) continue;
      this.#abort(attempt, attempt.connection === null ? "Connection timed out" : "server is not responding");
    }
    for (;;) {
      const action = this.#reconnect.run(monotonicNow());
      if (action === null) break;
      if (action === "connect") this.#startAttempt();
      else if (action === "probe") this.#probe();
      else this.#disconnect();
    }
    this.#cancelTimer?.();
    let deadline = this.#reconnect.deadline() ?? Infinity;
    for (const attempt of this.#pending) deadline = Math.min(deadline, this.#getDeadline(attempt));
    if (deadline === Infinity) return;
    // If the event loop was blocked, unread input may be waiting. Use setImmediate so that the input is read
    // before the inactivity check runs.
    const onTimer = () => setImmediate(() => this.#step());
    this.#cancelTimer = startTimer(Math.max(0, deadline - monotonicNow()), onTimer);
  }

  #getDeadline(attempt: Attempt): number {
    return attempt.deadline(this.#options.connectTimeout, this.#getProbeInterval(attempt));
  }

  #getProbeInterval({ remote }: Attempt): number {
    const method = this.#remotes.get(remote)?.method;
    const isUnix = method === "unix" || method === "punix";
    return clampProbeInterval(this.#probeInterval ?? (isUnix ? 0 : DEFAULT_PROBE_INTERVAL_MS));
  }

  #startAttempt(): void {
    const name = this.#queue.take((remote) => this.#needsAttempt(remote)) ?? "";
    const remote = this.#remotes.get(name);
    this.#reconnect.connecting(monotonicNow());
    if (remote === undefined) return;
    this.#remote = name;
    if (isPassive(remote)) this.#listen(remote, name);
    else this.#connect(remote, name);
  }

  #needsAttempt(remote: string): boolean {
    const pending = [...this.#pending];
    const [first, second] = pending.filter((attempt) => attempt.remote === remote);
    // TCP retransmits at growing intervals, so a second attempt detects a repaired network sooner.
    if (first !== undefined)
      return this.#retry && second === undefined && first.connection === null && first.isSlow;
    if (!this.#exhausted.has(remote)) return true;
    // Retry an unsuitable server, such as a follower, while another attempt hangs. The unresponsive server
    // may be a failed leader, in which case a follower is about to be elected.
    return (
      this.#failures.get(remote) instanceof UnsuitableServerError && pending.some(({ isSlow }) => isSlow)
    );
  }

  #addAttempt(remote: string): Attempt {
    const attempt = new Attempt(remote, { isQuiet: this.#isQuiet, isLast: !this.#retry });
    this.#pending.add(attempt);
    return attempt;
  }

  #connect(remote: ActiveRemote, name: string): void {
    const attempt = this.#addAttempt(name);
    this.#logAttempt(attempt, "reconnect", "connecting...");
    const notice = (text: string) => this.#log("info", "stream_ssl", text);
    const { tls, commands } = this.#options;
    const opened = connect(remote, { tls, commands, signal: attempt.signal, notice }).then(
      (stream) => {
        if (attempt.signal.aborted) closeStream(stream);
        else this.#onConnected(attempt, stream, name);
      },
      (error) => this.#onFailure(attempt, error, "connection attempt failed"),
    );
    if (remote.method === "command") attempt.queued = opened;
    this.#handlers.waiting("connecting");
  }

  #listen(remote: PassiveRemote, name: string): void {
    this.#reconnect.listening(monotonicNow());
    this.#handlers.waiting("listening");
    if (this.#listener !== null || this.#closed) return;
    this.#log("info", "reconnect", `${name}: listening...`);
    const handlers = {
      accepted: (stream: ByteStream, peer: string) => this.#onAccepted(name, stream, peer),
      refused: (error: ConnectionError) => this.#log("warn", "stream_ssl", error.message),
    };
    listen(remote, { tls: this.#options.tls }, handlers).then(
      (listener) => {
        if (this.#closed || this.#remotes.get(name) !== remote) void listener.close();
        else this.#listener = listener;
      },
      (error) => {
        if (this.#closed || this.#remotes.get(name) !== remote) return;
        this.#onFailure(this.#addAttempt(name), error, "error listening for connections");
      },
    );
  }

  #onAccepted(remote: string, stream: ByteStream, peer: string): void {
    for (const { connection } of this.#attempts) {
      this.#log("info", "reconnect", `${peer}: new connection replacing active connection`);
      connection?.close(new ConnectionError(`${peer}: replaced by a new connection`, { remote: peer }));
    }
    if (this.#closed) closeStream(stream);
    else this.select(this.#onConnected(this.#addAttempt(remote), stream, peer));
  }

  #onConnected(attempt: Attempt, stream: ByteStream, remote: string): Connection {
    const handlers: ConnectionHandlers = {
      notification: (method, params) => onNotification(method, params),
      received: () =>
        attempt === this.#selected ? this.#reconnect.activity(monotonicNow()) : attempt.activity(),
      closed: (error) => {
        const cause = error ?? new ConnectionError(`${remote}: connection closed`, { remote });
        this.#onFailure(attempt, cause, "connection dropped");
      },
      ...createMessageLogger(this.#log, remote),
    };
    const { maxMessageSize, maxNodes } = this.#options;
    const connection = new Connection(stream, handlers, { remote, maxMessageSize, maxNodes });
    attempt.connected(connection);
    this.#remote = remote;
    this.#logAttempt(attempt, "reconnect", "connected");
    const onNotification = this.#handlers.connected(connection);
    this.#handlers.waiting("checking");
    this.#step();
    return connection;
  }

  #probe(): void {
    this.#log("debug", "reconnect", `${this.#remote}: idle, sending inactivity probe`);
    // Errors are ignored here. Even an error reply shows that the server is alive, and a lost connection is
    // handled elsewhere.
    this.#selected?.connection?.request("echo", [], { onResult: checkEchoReply }).catch(() => {});
  }

  /** Disconnects after an unanswered probe or `forceReconnect`. */
  #disconnect(): void {
    const { state, probeInterval } = this.#reconnect;
    const silence = `no response to inactivity probe after ${probeInterval / 1000} seconds, disconnecting`;
    if (this.#selected === null) this.#reconnect.disconnected(monotonicNow());
    else this.#abort(this.#selected, state === "reconnect" ? this.#forceReconnectReason : silence);
  }

  /** Ends an attempt or its connection as a failure. */
  #abort(attempt: Attempt, reason: string): void {
    const { remote } = attempt.connection ?? attempt;
    const error = new ConnectionError(`${remote}: ${reason}`, { remote, reason });
    if (attempt.connection === null) {
      attempt.cancel();
      this.#onFailure(attempt, error, "connection attempt failed");
    } else attempt.connection.close(error);
  }

  /** Ends pending attempts without reporting them. */
  #cancel(attempts: readonly Attempt[]): void {
    for (const attempt of attempts) {
      this.#pending.delete(attempt);
      attempt.cancel();
    }
  }

  /** Reports a failed attempt or lost connection to the state machine. */
  #onFailure(attempt: Attempt, cause: unknown, what: string): void {
    if (attempt === this.#selected) this.#selected = null;
    else if (!this.#pending.delete(attempt)) return;
    this.#remote = (attempt.connection ?? attempt).remote;
    const error = asConnectionError(cause, this.#remote);
    if (this.#reconnect.state === "void") {
      this.#finish(error);
      return;
    }
    const { reason } = error;
    // These log messages use the same wording as Open vSwitch.
    const text = reason === END_OF_FILE ? "connection closed by peer" : `${what} (${reason})`;
    this.#logAttempt(attempt, "reconnect", text);
    if (!this.#retry) this.#failures.set(attempt.remote, error);
    if (attempt.isLast) this.#exhausted.add(attempt.remote);
    if (this.#exhausted.size === this.#remotes.size) {
      this.#finish(combineFailures([...this.#failures.values()]));
      return;
    }
    this.#reconnect.disconnected(monotonicNow());
    this.#logBackoff();
    this.#handlers.ended(error, false);
    const [other] = this.#pending;
    if (other !== undefined) {
      this.#remote = other.remote;
      this.#handlers.waiting(other.connection === null ? "connecting" : "checking");
    }
    this.#step();
  }

  /** Logs the delay before the next connection attempt. */
  #logBackoff(): void {
    const { backoffMs, isAtMaxBackoff } = this.#reconnect;
    const log = (text: string) => this.#log("info", "reconnect", `${this.#remote}: ${text}`);
    if (isAtMaxBackoff && !this.#isQuiet)
      log("continuing to reconnect in the background but suppressing further logging");
    if (!isAtMaxBackoff && backoffMs > 0 && this.#pending.size === 0)
      log(`waiting ${backoffMs / 1000} seconds before reconnect`);
    this.#isQuiet = isAtMaxBackoff;
  }

  #finish(error: OvsdbError): void {
    this.#closed = true;
    this.#reconnect.disable(monotonicNow());
    this.#cancel([...this.#pending]);
    this.#cancelTimer?.();
    void this.#listener?.close();
    this.#handlers.ended(error, true);
  }
}

function shuffled<T>(values: readonly T[]): T[] {
  const keyed = values.map((value) => ({ value, key: Math.random() }));
  return keyed.sort((left, right) => left.key - right.key).map(({ value }) => value);
}

/** Combines the errors from all remotes into a single error. */
function combineFailures(failures: readonly ConnectionError[]): ConnectionError {
  const last = failures.at(-1) ?? new ConnectionError("not connected");
  if (failures.length < 2) return last;
  const remotes = failures.map((error) => error.remote);
  const remote = remotes.filter((candidate) => candidate !== null).join(",");
  // The standard error of a command can be long, and is often the same for all members of a cluster.
  const isRepeated = failures.every(
    (error) => error.remote?.startsWith("command:") && error.reason === last.reason,
  );
  const message = isRepeated
    ? `${remote}: ${last.reason}`
    : failures.map((error) => error.message).join("; ");
  return new ConnectionError(message, {
    remote,
    reason: last.reason,
    kind: combineErrorKinds(failures.map(({ kind }) => kind)),
    cause: last,
  });
}
