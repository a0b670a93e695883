/**
 * Keeps a JSON-RPC connection to one of several remotes: the driver of `Reconnect`, which says when to try,
 * probe and give up, with `connect` and `listen`, which say how. What a connection is good for is the
 * business of the owner.
 *
 * States: those of `Reconnect`. Invariant: `connected` and `ended` are told in turn, `ended` also for tries
 * that led to no connection; after `ended` with `final` nothing follows.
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

/**
 * Default interval of probes in milliseconds; a unix socket needs none, because the kernel tells when its
 * peer dies.
 */
const DEFAULT_PROBE_INTERVAL_MS = 5000;

export interface JsonrpcSessionHandlers {
  /** A stream is being opened, or waited for. */
  attemptStarted(how: "connecting" | "listening"): void;
  /** A connection was made. Nothing was sent on it yet. */
  connected(connection: Connection): void;
  /** See Connection: in stream order, for the connection last told of. */
  notification(method: string, params: readonly JsonValue[]): void;
  /** The connection or try ended. `final`: there will be no other. */
  ended(error: OvsdbError, final: boolean): void;
}

export type JsonrpcSessionOptions = Omit<SessionOptions, "database" | "leaderOnly" | "clusterId">;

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

  /** @throws ConnectionError when a remote cannot be read. */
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

  /** The remote that is connected, or tried last. With a passive one: the server that connected. */
  get remote(): string | null {
    return this.#remote;
  }

  start(): void {
    this.#reconnect.enable(monotonicNow());
    this.#step();
  }

  /** The connection is good: failures so far are no reason any more for anything that may come. */
  approve(): void {
    this.#failures.length = 0;
    this.#reconnect.approve();
    if (this.#approved) return;
    if (this.#isLoggingSuppressed) this.#log("info", "reconnect", `${this.#remote}: connected`);
    this.#approved = true;
  }

  /** The connection does what it is there for: if it must be dropped, no pause follows. */
  inUse(): void {
    this.#reconnect.inUse();
  }

  /** Whether what is tried without success is of no interest any more, for it is what was tried before. */
  get #isLoggingSuppressed(): boolean {
    return this.#reconnect.isAtMaxBackoff && !this.#approved;
  }

  /**
   * Says something about a try, unless that was said often enough; then only who looks for faults hears of
   * it.
   */
  logAttempt(module: LogModule, text: string): void {
    this.#log(this.#isLoggingSuppressed ? "debug" : "info", module, text);
  }

  /** Ends the current connection for a reason, and goes on to the next remote. */
  drop(error: OvsdbError): void {
    this.#reconnect.allowImmediateReconnect(monotonicNow());
    this.#connection?.close(error);
  }

  /** Ends the current connection or try, if any, and goes on to the next remote. */
  forceReconnect(reason: string): void {
    this.#forceReconnectReason = reason;
    this.#reconnect.forceReconnect(monotonicNow());
    this.#step();
  }

  /** Whether the remotes are tried again for as long as it takes, or each once more. */
  setRetry(retry: boolean): void {
    this.#retry = retry;
    this.#failures.length = 0;
    this.#reconnect.setTries(retry ? null : this.#remotes.length);
  }

  /** Changes the remotes. A connection to one that is still among them stays, any other is dropped. */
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

  /** @throws ConnectionError when a remote cannot be read, or is passive and not the only one. */
  #parseAndShuffleRemotes(texts: string | readonly string[]): readonly Remote[] {
    const remotes = parseRemotes(texts);
    const passive = remotes.find(isPassive);
    if (passive !== undefined && remotes.length > 1) {
      const text = formatRemote(passive);
      throw new ConnectionError(`remote "${text}": a passive remote must be the only one`, { remote: text });
    }
    return (this.#options.shuffle ?? true) ? shuffled(remotes) : remotes;
  }

  setProbeInterval(milliseconds: number): void {
    this.#probeInterval = milliseconds;
    this.#reconnect.setProbeInterval(milliseconds);
    this.#step();
  }

  /** Ends it all; `ended` is told once, with this error. */
  async close(error: OvsdbError): Promise<void> {
    if (this.#closed) return;
    this.#reconnect.disable(monotonicNow());
    this.#attempt?.abort();
    if (this.#connection === null) this.#finish(error);
    else this.#connection.close(error);
    await this.#listener?.close();
  }

  /** Does what the state machine says, and waits for its next deadline. */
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
    // setImmediate: after a long computation, what the peer has sent meanwhile is read before its silence is
    // judged.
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
    connect(remote, { tls: this.#options.tls, signal: attempt.signal, notice }).then(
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

  /** Has messages logged while somebody wants to read them, in C's form. */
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
    // The reply counts as activity like everything that is received, an error too; a loss is seen elsewhere.
    this.#connection?.request("echo", [], { onResult: checkEchoReply }).catch(() => {});
  }

  /** A try took too long, a probe was not answered, or somebody forced it. */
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

  /** A try or a connection is over; what follows is up to the state machine. */
  #onFailure(cause: unknown, what: string): void {
    this.#attempt = null;
    if (this.#closed) return;
    const error = asConnectionError(cause, this.#remote);
    if (this.#reconnect.state === "void") {
      this.#finish(error);
      return;
    }
    const { reason } = error;
    // Two lines of C's.
    const text = reason === END_OF_FILE ? "connection closed by peer" : `${what} (${reason})`;
    this.logAttempt("reconnect", `${this.#remote}: ${text}`);
    if (!this.#retry) this.#failures.push(error);
    const { isAtMaxBackoff: weary } = this.#reconnect;
    if (!this.#reconnect.disconnected(monotonicNow())) {
      this.#finish(combineFailures(this.#failures));
      return;
    }
    this.#approved = false;
    this.#logBackoff(weary);
    this.#handlers.ended(error, false);
    this.#step();
  }

  /** @param wasAtMaxBackoff whether it was said already that no more will be said */
  #logBackoff(wasAtMaxBackoff: boolean): void {
    const { backoffMs: pause, isAtMaxBackoff: weary } = this.#reconnect;
    const what = !weary
      ? `waiting ${pause / 1000} seconds before reconnect`
      : "continuing to reconnect in the background but suppressing further logging";
    if (pause > 0 && !(weary && wasAtMaxBackoff)) this.#log("info", "reconnect", `${this.#remote}: ${what}`);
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

/** What became of the remotes, one after the other, as one error. */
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
