/**
 * A JSON-RPC 1.0 connection (RFC 7047 §4) over an open byte stream.
 *
 * Invariants:
 * - Handlers and `onResult` callbacks run synchronously, in the order in which the messages arrive. This
 *   order also holds between updates and replies.
 * - The connection replies to `echo` requests (§4.1.11) itself and does not pass them to the handlers.
 * - Closing the connection rejects all pending requests and calls `closed` exactly once.
 * - If the server cancels a `transact` on its own, the connection closes, because the outcome is unknown.
 * - Invalid input from the peer has only one possible effect: the connection closes with a ProtocolError.
 */
import { monotonicNow } from "../support/clock.ts";
import type { OvsdbError } from "../support/errors.ts";
import {
  asConnectionError,
  asOvsdbError,
  ConnectionError,
  ProtocolError,
  RequestError,
} from "../support/errors.ts";
import { onTimeoutOrAbort } from "../support/wait.ts";
import type { ByteStream } from "../transport/byte-stream.ts";
import { closeStream } from "../transport/byte-stream.ts";
import { describeSocketError, END_OF_FILE } from "../transport/socket-errors.ts";
import { Framer } from "./framer.ts";
import type { JsonObject, JsonValue } from "./json.ts";
import { isJsonArray, isJsonObject, stringifyJson } from "./json.ts";
import type { PartialMessage, PartialMessageReader } from "./partial-json-builder.ts";

export interface ConnectionHandlers {
  /** Called for each notification: "update", "update2", "update3", "locked", "stolen", "monitor_canceled". */
  notification?(method: string, params: readonly JsonValue[]): void;
  /** Called when the connection closes. `error` is null after a clean local close. */
  closed?(error: OvsdbError | null): void;
  /** Called whenever bytes arrive, for inactivity detection. */
  received?(): void;
  /** Called for each message sent or received, for logging. */
  message?(direction: "send" | "received", message: JsonObject): void;
  /**
   * Returns true if messages are being logged. While logging is enabled, large messages are not passed to
   * `PartialMessageReader` callbacks.
   */
  isLogging?(): boolean;
}

export interface ConnectionOptions {
  /** The peer's name in ovsdb(7) syntax. The name is used in error messages. */
  remote?: string;
  /** Maximum message size in bytes. Default 1 GiB. */
  maxMessageSize?: number;
  /** Maximum number of JSON values per message, at least 65536. Default `maxMessageSize / 8`. */
  maxNodes?: number;
}

export interface RequestOptions {
  /** Cancels the request; the promise is rejected with `signal.reason`. */
  signal?: AbortSignal;
  /** Milliseconds until the request is cancelled with TimeoutError. 0 or undefined disables the timeout. */
  timeout?: number;
  /**
   * Called synchronously with the result, before later messages are processed and before the promise
   * resolves. If the callback throws, the connection is closed.
   */
  onResult?: (result: JsonValue) => void;
}

/** Maximum total length, in characters, of the outgoing replies that the peer has not read yet. */
const MAX_REPLY_BACKLOG_CHARS = 1024 * 1024;

/** The interval between the echo requests that are sent while a long message arrives. */
const KEEPALIVE_INTERVAL_MS = 2000;

interface PendingRequest {
  readonly method: string;
  readonly onResult: ((result: JsonValue) => void) | undefined;
  readonly resolve: (result: JsonValue) => void;
  readonly reject: (error: unknown) => void;
  readonly dispose: () => void;
}

/**
 * A JSON-RPC peer.
 *
 * @example
 * const connection = new Connection(socket, { notification: (method, params) => console.log(method, params) });
 * const databases = await connection.request("list_dbs", []);
 */
export class Connection {
  readonly remote: string;
  readonly #stream: ByteStream;
  readonly #handlers: ConnectionHandlers;
  readonly #framer: Framer;
  readonly #pending = new Map<number, PendingRequest>();
  /** IDs of cancelled requests that may still get a reply. */
  readonly #cancelled = new Set<number>();
  readonly #partialMessageReaders = new Set<PartialMessageReader>();
  #lastId = 0;
  #bytesReceived = 0;
  #progress = 0;
  /** When the next keepalive is due; null between messages. */
  #keepaliveAt: number | null = null;
  /** Total length of the replies that have been written to the stream but not yet flushed. */
  #replyBacklog = 0;
  #closed = false;
  #receivedValidMessage = false;

  constructor(stream: ByteStream, handlers: ConnectionHandlers = {}, options: ConnectionOptions = {}) {
    this.remote = options.remote ?? "peer";
    this.#stream = stream;
    this.#handlers = handlers;
    const onPart = (part: PartialMessage) =>
      handlers.isLogging?.() !== true && [...this.#partialMessageReaders].some((reader) => reader(part));
    this.#framer = new Framer((message) => this.#onMessage(message), {
      ...options,
      onPartialMessage: onPart,
    });
    stream.on("data", (chunk: Buffer) => this.#onData(chunk));
    stream.on("error", (error: Error) =>
      this.close(this.#connectionError(describeSocketError(error), error)),
    );
    stream.on("end", () =>
      this.close(this.#connectionError("connection closed by peer", undefined, END_OF_FILE)),
    );
    stream.on("close", () => this.close(this.#connectionError("connection closed")));
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** ID of the most recent request, or 0 if no request has been sent yet. */
  get lastId(): number {
    return this.#lastId;
  }

  /** Number of bytes written to the stream but not yet flushed. */
  get backlog(): number {
    return this.#stream.writableLength;
  }

  get bytesReceived(): number {
    return this.#bytesReceived;
  }

  /**
   * A counter that increases when a reply or a part of a long message arrives. Echoes do not count, so it
   * distinguishes a slow transfer from a server that is alive but does not reply.
   */
  get progress(): number {
    return this.#progress;
  }

  /** @internal */
  get stream(): ByteStream {
    return this.#stream;
  }

  /**
   * Sends a request (RFC 7047 §4.1) and resolves with its result.
   *
   * Cancelling a `transact` sends a `cancel` notification (§4.1.4), but the transaction may still commit.
   * Cancelling any other request only discards its reply.
   *
   * @throws RequestError if the server returns an error; ConnectionError if the connection closes first, or if
   *   the server cancels a `transact`; TimeoutError; `signal.reason`.
   */
  request(method: string, params: readonly JsonValue[], options: RequestOptions = {}): Promise<JsonValue> {
    const { signal, onResult } = options;
    if (signal?.aborted) return Promise.reject(signal.reason);
    if (this.#closed)
      return Promise.reject(this.#connectionError(`cannot send ${method}, connection is closed`));
    const id = ++this.#lastId;
    const message = { method, params, id };
    const text = stringifyJson(message);
    this.#handlers.message?.("send", message);
    return new Promise((resolve, reject) => {
      const cancel = (reason: unknown) => this.#cancel(id, reason);
      const timeoutMessage = (duration: string) => `${this.remote}: no reply to ${method} within ${duration}`;
      const dispose = onTimeoutOrAbort(options, cancel, timeoutMessage);
      this.#pending.set(id, { method, onResult, resolve, reject, dispose });
      this.#stream.write(text);
    });
  }

  /**
   * Calls `send` and combines all the resulting requests into a single write. With separate writes, the
   * second write would fail if the peer disconnected after the first write. That failure would discard any
   * data that the peer had already sent.
   */
  sendBatch<R>(send: () => R): R {
    this.#stream.cork();
    try {
      return send();
    } finally {
      this.#stream.uncork();
    }
  }

  /**
   * Registers a reader that receives the parts of large messages as they arrive. Returns a function that
   * removes the reader.
   */
  addPartialMessageReader(reader: PartialMessageReader): () => void {
    this.#partialMessageReaders.add(reader);
    return () => this.#partialMessageReaders.delete(reader);
  }

  /** Sends a notification: a JSON-RPC 1.0 request with a null id, which gets no reply. */
  notify(method: string, params: readonly JsonValue[]): void {
    if (this.#closed) return;
    const message = { method, params, id: null };
    this.#handlers.message?.("send", message);
    this.#stream.write(stringifyJson(message));
  }

  /** Closes the connection and rejects pending requests with `error` (default: a ConnectionError). */
  close(error: OvsdbError | null = null): void {
    if (this.#closed) return;
    this.#closed = true;
    // The input of a peer that violates the protocol is not read any further.
    const expectsReplies = this.#pending.size + this.#cancelled.size > 0 && !(error instanceof ProtocolError);
    closeStream(this.#stream, expectsReplies);
    const named = error === null ? null : this.#withRemote(error);
    const rejection = named ?? this.#connectionError("connection closed locally");
    const pending = [...this.#pending.values()];
    this.#pending.clear();
    this.#cancelled.clear();
    for (const request of pending) {
      request.dispose();
      request.reject(rejection);
    }
    this.#handlers.closed?.(named);
  }

  #onData(chunk: Buffer): void {
    if (this.#closed) return;
    this.#bytesReceived += chunk.length;
    try {
      this.#handlers.received?.();
      this.#framer.push(chunk);
      if (this.#framer.hasPartialMessage) this.#onPartialMessage();
      else this.#keepaliveAt = null;
    } catch (error) {
      // Errors from the message parser (`Framer`) do not include the remote's name, so it is added here.
      const unnamed = error instanceof ProtocolError && error.remote === null;
      this.close(unnamed ? this.#protocolError(error.reason) : asOvsdbError(error));
    }
  }

  /**
   * Sends periodic echo requests while a large message arrives, so that the server keeps the connection open.
   * The server's own inactivity probe is queued behind the message, and would expire on a slow link.
   */
  #onPartialMessage(): void {
    this.#progress++;
    const now = monotonicNow();
    this.#keepaliveAt ??= now + KEEPALIVE_INTERVAL_MS;
    if (now < this.#keepaliveAt) return;
    this.#keepaliveAt = now + KEEPALIVE_INTERVAL_MS;
    this.request("echo", []).catch(() => {});
  }

  #onMessage(message: JsonValue): void {
    try {
      this.#dispatch(message);
      this.#receivedValidMessage = true;
    } catch (error) {
      throw this.#withRemote(asOvsdbError(error));
    }
  }

  #dispatch(message: JsonValue): void {
    // A handler may have closed the connection while processing an earlier message in the same chunk.
    if (this.#closed) return;
    if (!isJsonObject(message)) throw this.#protocolError("message is not an object");
    this.#handlers.message?.("received", message);
    const { method, id } = message;
    if (method === undefined || method === null) this.#handleReply(message);
    else if (typeof method !== "string") throw this.#protocolError('member "method" is not a string');
    else this.#handleRequest(method, message["params"], id ?? null);
  }

  #handleRequest(method: string, params: JsonValue | undefined, id: JsonValue): void {
    if (!isJsonArray(params)) throw this.#protocolError(`member "params" of ${method} is not an array`);
    if (id === null) {
      this.#handlers.notification?.(method, params);
    } else if (method === "echo") {
      this.#sendReply({ result: params, error: null, id });
    } else {
      const error = { error: "unknown method", details: `this client does not implement ${method}` };
      this.#sendReply({ result: null, error, id });
    }
  }

  /**
   * Sends a reply. The amount of queued reply data is limited, so that memory does not run out if the peer
   * never reads the replies.
   */
  #sendReply(reply: JsonObject): void {
    this.#handlers.message?.("send", reply);
    const text = stringifyJson(reply);
    if (this.#replyBacklog > MAX_REPLY_BACKLOG_CHARS)
      throw this.#protocolError("the peer sends requests faster than it reads the replies");
    this.#replyBacklog += text.length;
    this.#stream.write(text, () => {
      this.#replyBacklog -= text.length;
    });
  }

  #handleReply(message: JsonObject): void {
    const { id, result, error } = message;
    if (typeof id !== "number") throw this.#protocolError("reply has an invalid id");
    if (this.#cancelled.delete(id)) return;
    const request = this.#pending.get(id);
    if (request === undefined) throw this.#protocolError(`reply id ${id} does not match any pending request`);
    if (result === undefined && error === undefined) {
      throw this.#protocolError(`the reply to ${request.method} has neither result nor error`);
    }
    const serverError = error === undefined || error === null ? null : parseServerError(error);
    if (request.method === "transact" && serverError?.error === "canceled") {
      // The server has only stopped tracking the transaction, which a cluster or a relay's source can still
      // commit. Closing the connection gives every caller the recovery that follows a lost reply: the session
      // checks the server again, and the replicas are synchronized before the next write.
      this.close(this.#connectionError("transaction canceled by the server"));
      return;
    }
    this.#pending.delete(id);
    request.dispose();
    if (request.method !== "echo") this.#progress++;
    if (serverError !== null) {
      request.reject(new RequestError(request.method, serverError, { remote: this.remote }));
      return;
    }
    try {
      request.onResult?.(result ?? null);
    } catch (thrown) {
      const error = this.#withRemote(asOvsdbError(thrown));
      request.reject(error);
      throw error;
    }
    request.resolve(result ?? null);
  }

  #cancel(id: number, reason: unknown): void {
    const request = this.#pending.get(id);
    if (request === undefined) return;
    this.#pending.delete(id);
    this.#cancelled.add(id);
    request.dispose();
    if (request.method === "transact") this.notify("cancel", [id]);
    request.reject(reason);
  }

  #protocolError(what: string): ProtocolError {
    const problem = this.#receivedValidMessage ? "bad JSON-RPC message" : "the peer does not speak OVSDB";
    return new ProtocolError(`${problem}: ${what}`, { remote: this.remote });
  }

  /** Converts an error to a ConnectionError or ProtocolError that includes the remote's name. */
  #withRemote(error: OvsdbError): ConnectionError | ProtocolError {
    if (!(error instanceof ProtocolError)) return asConnectionError(error, this.remote);
    if (error.remote !== null) return error;
    return new ProtocolError(error.reason, { remote: this.remote, cause: error.cause ?? error });
  }

  #connectionError(what: string, cause?: unknown, reason: string = what): ConnectionError {
    return new ConnectionError(`${this.remote}: ${what}`, { remote: this.remote, reason, cause });
  }
}

/**
 * Parses the "error" member of a response. The member is an `<error>` object or a string (RFC 7047).
 * @example
 *   parseServerError({ error: "unknown database", details: "no such database" }).error; // "unknown database"
 */
export function parseServerError(json: JsonValue): { error: string; details: string | null } {
  if (typeof json === "string") return { error: json, details: null };
  if (isJsonObject(json) && typeof json["error"] === "string") {
    const details = json["details"];
    return { error: json["error"], details: typeof details === "string" ? details : null };
  }
  return { error: "unrecognized error", details: stringifyJson(json) };
}
