/**
 * Maintains a JSON-RPC connection to one of several remotes. The `Reconnect` state machine decides when to
 * connect, probe and disconnect, and this class performs those actions.
 *
 * Invariant: each call to the `connected` handler is followed by a call to the `ended` handler. After a
 * failed connection attempt, only `ended` is called. Once `ended` has been called with `final` set, no
 * handler is called again.
 */
import { setImmediate } from "node:timers";
import { checkEchoReply } from "../jsonrpc/check-reply.ts";
import { Connection } from "../jsonrpc/connection.ts";
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { stringifyJson } from "../jsonrpc/json.ts";
import { monotonicNow, startTimer } from "../support/clock.ts";
import type { OvsdbError } from "../support/errors.ts";
import { asConnectionError, ConnectionError } from "../support/errors.ts";
import type { ByteStream } from "../transport/byte-stream.ts";
import { connect } from "../transport/connect.ts";
import type { Listener } from "../transport/listen.ts";
import { listen } from "../transport/listen.ts";
import type { ActiveRemote, PassiveRemote, Remote } from "../transport/remote.ts";
import { formatRemote, isPassive, parseRemotes } from "../transport/remote.ts";
import { END_OF_FILE } from "../transport/socket-errors.ts";
import { Reconnect } from "./reconnect.ts";
import type { Log, LogModule, SessionOptions } from "./types.ts";

/** Default inactivity probe interval. Unix sockets need no probe because the kernel detects a dead peer. */
const DEFAULT_PROBE_INTERVAL_MS = 5000;

export interface JsonrpcSessionHandlers {
  /** Called when the session starts a connection attempt or starts listening. */
  attemptStarted(how: "connecting" | "listening"): void;
  /** Called with a new connection before anything is sent on it. */
  connected(connection: Connection): void;
  /** Called in stream order for each notification on the current connection. */
  notification(method: string, params: readonly JsonValue[]): void;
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
  #remotes: readonly Remote[];
  readonly #reconnect: Reconnect;
  readonly #failures: ConnectionError[] = [];
  #retry: boolean;
  #probeInterval: number | null;
  #nextRemote = 0;
  #remote: string | null = null;
  #attempt: AbortController | null = null;
  #listener: Listener | null = null;
  #connection: Connection | null = null;
  #closed = false;
  #forceReconnectReason = "";
  #approved = false;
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
      remotes: this.#remotes.length,
      maxTries: this.#retry ? null : this.#remotes.length,
      connectTimeout: options.connectTimeout,
      passive: this.#remotes.some(isPassive),
    });
  }

  /**
   * The current remote or, while disconnected, the remote of the last connection attempt. For a passive
   * remote, this is the peer that connected.
   */
  get remote(): string | null {
    return this.#remote;
  }

  start(): void {
    this.#reconnect.enable(monotonicNow());
    this.#step();
  }

  /**
   * Marks the connected server as suitable for this session, and clears the errors recorded for earlier
   * connection attempts.
   */
  approve(): void {
    this.#failures.length = 0;
    this.#reconnect.approve();
    if (this.#approved) return;
    if (this.#isLoggingSuppressed) this.#log("info", "reconnect", `${this.#remote}: connected`);
    this.#approved = true;
  }

  /**
   * Marks the connection as "in use". If the client later closes such a connection deliberately, the client
   * reconnects without a backoff delay.
   */
  inUse(): void {
    this.#reconnect.inUse();
  }

  /** True if the backoff has reached its maximum, so connection attempts are logged only at debug level. */
  get #isLoggingSuppressed(): boolean {
    return this.#reconnect.isAtMaxBackoff && !this.#approved;
  }

  /** Logs a message about a connection attempt: at info level, or at debug level after repeated failures. */
  logAttempt(module: LogModule, text: string): void {
    this.#log(this.#isLoggingSuppressed ? "debug" : "info", module, text);
  }

  /** Closes the current connection with an error and moves to the next remote. */
  drop(error: OvsdbError): void {
    this.#reconnect.allowImmediateReconnect(monotonicNow());
    this.#connection?.close(error);
  }

  /** Aborts any current connection or connection attempt, and moves to the next remote. */
  forceReconnect(reason: string): void {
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
    this.#failures.length = 0;
    this.#reconnect.setTries(retry ? null : this.#remotes.length);
  }

  /**
   * Replaces the list of remotes. The session stays connected only if the current remote is in the new list.
   */
  setRemotes(texts: string | readonly string[]): void {
    const remotes = this.#parseAndShuffleRemotes(texts);
    const names = new Set(remotes.map(formatRemote));
    const known = new Set(this.#remotes.map(formatRemote));
    if (names.size === known.size && [...names].every((name) => known.has(name))) return;
    this.#remotes = remotes;
    this.#nextRemote = 0;
    this.#failures.length = 0;
    void this.#listener?.close();
    this.#listener = null;
    if (!this.#retry) this.#reconnect.setTries(remotes.length);
    this.#reconnect.setRemotes(remotes.length, remotes.some(isPassive), monotonicNow());
    if (this.#remote === null || !names.has(this.#remote)) this.forceReconnect("remotes changed");
    else this.#step();
  }

  /**
   * @throws ConnectionError if a remote is invalid, or if a passive remote is combined with other remotes.
   */
  #parseAndShuffleRemotes(texts: string | readonly string[]): readonly Remote[] {
    const remotes = parseRemotes(texts);
    const passive = remotes.find(isPassive);
    if (passive !== undefined && remotes.length > 1) {
      const text = formatRemote(passive);
      throw new ConnectionError(`remote "${text}": a passive remote cannot be combined with other remotes`, {
        remote: text,
      });
    }
    return (this.#options.shuffle ?? true) ? shuffled(remotes) : remotes;
  }

  setProbeInterval(milliseconds: number): void {
    this.#probeInterval = milliseconds;
    this.#reconnect.setProbeInterval(milliseconds);
    this.#step();
  }

  /** Closes the session permanently and calls `ended` once with `error`. */
  async close(error: OvsdbError): Promise<void> {
    if (this.#closed) return;
    this.#reconnect.disable(monotonicNow());
    this.#attempt?.abort();
    if (this.#connection === null) this.#finish(error);
    else this.#connection.close(error);
    await this.#listener?.close();
  }

  /**
   * Performs the actions that the reconnect state machine requests, and sets a timer for the state machine's
   * next deadline.
   */
  #step(): void {
    this.#cancelTimer?.();
    for (;;) {
      const action = this.#reconnect.run(monotonicNow());
      if (action === null) break;
      if (action === "connect") this.#startAttempt();
      else if (action === "probe") this.#probe();
      else this.#disconnect();
    }
    const deadline = this.#reconnect.deadline();
    if (deadline === null) return;
    // If the event loop was blocked, unread input may be waiting. Use setImmediate so that the input is read
    // before the inactivity check runs.
    const onTimer = () => setImmediate(() => this.#step());
    this.#cancelTimer = startTimer(Math.max(0, deadline - monotonicNow()), onTimer);
  }

  #startAttempt(): void {
    const remote = this.#remotes[this.#nextRemote++ % this.#remotes.length];
    if (remote === undefined) return;
    this.#remote = formatRemote(remote);
    const isUnix = remote.method === "unix" || remote.method === "punix";
    this.#reconnect.setProbeInterval(this.#probeInterval ?? (isUnix ? 0 : DEFAULT_PROBE_INTERVAL_MS));
    if (isPassive(remote)) this.#listen(remote, this.#remote);
    else this.#connect(remote, this.#remote);
  }

  #connect(remote: ActiveRemote, name: string): void {
    this.#reconnect.connecting(monotonicNow());
    this.logAttempt("reconnect", `${name}: connecting...`);
    const attempt = new AbortController();
    this.#attempt = attempt;
    const notice = (text: string) => this.#log("info", "stream_ssl", text);
    const { tls, commands } = this.#options;
    connect(remote, { tls, commands, signal: attempt.signal, notice }).then(
      (stream) => {
        if (attempt.signal.aborted) stream.destroy();
        else this.#onConnected(stream, name);
      },
      (error) => {
        if (!attempt.signal.aborted) this.#onFailure(error, "connection attempt failed");
      },
    );
    this.#handlers.attemptStarted("connecting");
  }

  #listen(remote: PassiveRemote, name: string): void {
    this.#reconnect.listening(monotonicNow());
    this.#handlers.attemptStarted("listening");
    if (this.#listener !== null || this.#closed) return;
    this.#log("info", "reconnect", `${name}: listening...`);
    const handlers = {
      accepted: (stream: ByteStream, peer: string) => this.#onAccepted(stream, peer),
      refused: (error: ConnectionError) => this.#log("warn", "stream_ssl", error.message),
    };
    listen(remote, { tls: this.#options.tls }, handlers).then(
      (listener) => {
        if (this.#closed || !this.#remotes.includes(remote)) void listener.close();
        else this.#listener = listener;
      },
      (error) => this.#onFailure(error, "error listening for connections"),
    );
  }

  #onAccepted(stream: ByteStream, peer: string): void {
    if (this.#closed) {
      stream.destroy();
      return;
    }
    if (this.#connection !== null) {
      this.#log("info", "reconnect", `${peer}: new connection replacing active connection`);
      this.#connection.close(new ConnectionError(`${peer}: replaced by a new connection`, { remote: peer }));
    }
    this.#onConnected(stream, peer);
  }

  #onConnected(stream: ByteStream, name: string): void {
    this.#attempt = null;
    this.#remote = name;
    this.#approved = false;
    this.logAttempt("reconnect", `${name}: connected`);
    const handlers = {
      notification: (method: string, params: readonly JsonValue[]) =>
        this.#handlers.notification(method, params),
      received: () => this.#reconnect.activity(monotonicNow()),
      closed: (error: OvsdbError | null) => this.#onConnectionClosed(error),
      ...(this.#log.isEnabled === undefined
        ? {}
        : { message: this.#createMessageLogger(name), isLogging: this.#isLogging }),
    };
    const { maxMessageSize, maxNodes } = this.#options;
    const connection = new Connection(stream, handlers, { remote: name, maxMessageSize, maxNodes });
    this.#connection = connection;
    this.#reconnect.connected(monotonicNow());
    this.#handlers.connected(connection);
    this.#step();
  }

  readonly #isLogging = (): boolean => this.#log.isEnabled?.("debug", "jsonrpc") === true;

  /**
   * Creates a function that logs JSON-RPC messages in Open vSwitch's format. The function logs only while
   * debug logging is enabled.
   */
  #createMessageLogger(name: string): (direction: "send" | "received", message: JsonObject) => void {
    return (direction, message) => {
      if (!this.#isLogging()) return;
      const { method, id, error } = message;
      const isCall = typeof method === "string";
      const kind = isCall ? (id === null ? "notification" : "request") : error === null ? "reply" : "error";
      const members = isCall ? ["method", "params", "id"] : ["result", "error", "id"];
      const parts = members.flatMap((member) => {
        const value = message[member] ?? null;
        return value === null ? [] : [`${member}=${stringifyJson(value)}`];
      });
      this.#log("debug", "jsonrpc", `${name}: ${direction} ${kind}, ${parts.join(", ")}`);
    };
  }

  #probe(): void {
    this.#log("debug", "reconnect", `${this.#remote}: idle, sending inactivity probe`);
    // Errors are ignored here. Even an error reply shows that the server is alive, and a lost connection is
    // handled elsewhere.
    this.#connection?.request("echo", [], { onResult: checkEchoReply }).catch(() => {});
  }

  /** Disconnects after a connection timeout, an unanswered probe or `forceReconnect`. */
  #disconnect(): void {
    const remote = this.#remote;
    const { state, probeInterval } = this.#reconnect;
    const silence = `no response to inactivity probe after ${probeInterval / 1000} seconds, disconnecting`;
    const reason =
      state === "reconnect"
        ? this.#forceReconnectReason
        : state === "idle"
          ? silence
          : "Connection timed out";
    const error = new ConnectionError(`${remote}: ${reason}`, { remote, reason });
    this.#attempt?.abort();
    if (this.#connection !== null) this.#connection.close(error);
    else this.#onFailure(error, "connection attempt failed");
  }

  #onConnectionClosed(error: OvsdbError | null): void {
    this.#connection = null;
    const remote = this.#remote;
    this.#onFailure(
      error ?? new ConnectionError(`${remote}: connection closed`, { remote }),
      "connection dropped",
    );
  }

  /** Reports a failed attempt or lost connection to the state machine. */
  #onFailure(cause: unknown, what: string): void {
    this.#attempt = null;
    if (this.#closed) return;
    const error = asConnectionError(cause, this.#remote);
    if (this.#reconnect.state === "void") {
      this.#finish(error);
      return;
    }
    const { reason } = error;
    // These log messages use the same wording as Open vSwitch.
    const text = reason === END_OF_FILE ? "connection closed by peer" : `${what} (${reason})`;
    this.logAttempt("reconnect", `${this.#remote}: ${text}`);
    if (!this.#retry) this.#failures.push(error);
    const { isAtMaxBackoff } = this.#reconnect;
    if (!this.#reconnect.disconnected(monotonicNow())) {
      this.#finish(combineFailures(this.#failures));
      return;
    }
    this.#approved = false;
    this.#logBackoff(isAtMaxBackoff);
    this.#handlers.ended(error, false);
    this.#step();
  }

  /**
   * Logs the delay before the next connection attempt.
   *
   * @param wasAtMaxBackoff whether the "suppressing further logging" message was already logged
   */
  #logBackoff(wasAtMaxBackoff: boolean): void {
    const { backoffMs: pause, isAtMaxBackoff } = this.#reconnect;
    const what = !isAtMaxBackoff
      ? `waiting ${pause / 1000} seconds before reconnect`
      : "continuing to reconnect in the background but suppressing further logging";
    if (pause > 0 && !(isAtMaxBackoff && wasAtMaxBackoff))
      this.#log("info", "reconnect", `${this.#remote}: ${what}`);
  }

  #finish(error: OvsdbError): void {
    this.#closed = true;
    this.#cancelTimer?.();
    void this.#listener?.close();
    this.#handlers.ended(error, true);
  }
}

function shuffled<T>(values: readonly T[]): T[] {
  const keyed = values.map((value) => ({ value, key: Math.random() }));
  return keyed.sort((a, b) => a.key - b.key).map(({ value }) => value);
}

/** Combines the errors from all remotes into a single error. */
function combineFailures(failures: readonly ConnectionError[]): ConnectionError {
  const last = failures.at(-1) ?? new ConnectionError("not connected");
  if (failures.length < 2) return last;
  const remotes = failures.map((error) => error.remote);
  return new ConnectionError(failures.map((error) => error.message).join("; "), {
    remote: remotes.filter((remote) => remote !== null).join(","),
    reason: last.reason,
    cause: last,
  });
}
