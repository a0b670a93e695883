/**
 * Error classes. Each class extends `OvsdbError` and has a `code` property that identifies the kind of error.
 * Unlike `instanceof`, the `code` property also works across bundles. An aborted operation rejects with
 * `signal.reason` instead of an `OvsdbError`, as in the Node.js APIs.
 *
 * Each class sets `name` to a literal, because a minifier renames classes.
 */

export interface OvsdbErrorOptions {
  cause?: unknown;
}

/**
 * Base class of the errors in this package.
 * @example
 *   try { await session.whenUp(); } catch (error) { if (error instanceof OvsdbError) console.error(error.code); }
 */
export class OvsdbError extends Error {
  override readonly name: string = "OvsdbError";
  /** The kind of failure. Programs should test this value instead of the message. */
  readonly code: string;

  constructor(code: string, message: string, options: OvsdbErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
  }
}

/**
 * The cause of a `ConnectionError`. A retry can help only with `other`.
 *
 * - `socket-denied`: the permissions of a Unix socket or its directory do not allow the connection
 * - `wrong-database`: the server has other databases, but not the requested one
 * - `relay`: the server is a relay, and the client does not allow relays
 * - `other`: any other cause
 */
export type ConnectionErrorKind = "socket-denied" | "wrong-database" | "relay" | "other";

export interface ConnectionErrorOptions extends OvsdbErrorOptions {
  /** Default: the kind of `cause` if that is a `ConnectionError`, and otherwise `other`. */
  kind?: ConnectionErrorKind;
  remote?: string | null;
  reason?: string;
}

const MAX_MESSAGE_LENGTH = 2000;

/**
 * Truncates text and escapes control characters, so that peer-supplied text is safe for logs and terminals.
 */
function sanitizeMessage(text: string): string {
  const short = text.length > MAX_MESSAGE_LENGTH ? `${text.slice(0, MAX_MESSAGE_LENGTH / 2)}…` : text;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the purpose is to escape control characters
  const line = short.replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g, escapeControlCharacter);
  return line.length > MAX_MESSAGE_LENGTH ? `${line.slice(0, MAX_MESSAGE_LENGTH - 1)}…` : line;
}

function escapeControlCharacter(character: string): string {
  return character === "\n" ? "\\n" : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/**
 * A connection failed, was lost or is unavailable. The `remote` property uses ovsdb(7) syntax. The `reason`
 * property is the short text that Open vSwitch tools print in parentheses, e.g. "Connection refused".
 */
export class ConnectionError extends OvsdbError {
  override readonly name: string = "ConnectionError";
  /** The cause. Programs should test this value instead of `reason`. */
  readonly kind: ConnectionErrorKind;
  readonly remote: string | null;
  readonly reason: string;

  constructor(message: string, options: ConnectionErrorOptions = {}) {
    super("connection", sanitizeMessage(message), options);
    this.remote = options.remote ?? null;
    this.reason = sanitizeMessage(options.reason ?? message);
    this.kind = options.kind ?? (options.cause instanceof ConnectionError ? options.cause.kind : "other");
  }
}

/**
 * Returns the kind of a failure to use any of several servers. A denied socket takes precedence, because that server
 * may be working. Any other kind must apply to all servers.
 * @example combineErrorKinds(["wrong-database", "other"]); // "other"
 */
export function combineErrorKinds(kinds: readonly ConnectionErrorKind[]): ConnectionErrorKind {
  if (kinds.includes("socket-denied")) return "socket-denied";
  const [first = "other"] = kinds;
  return kinds.every((kind) => kind === first) ? first : "other";
}

export interface ProtocolErrorOptions extends OvsdbErrorOptions {
  remote?: string;
}

/**
 * The peer violated RFC 7047 or sent invalid JSON, and the connection was closed. The `reason` property is
 * the error message without the remote's name.
 */
export class ProtocolError extends OvsdbError {
  override readonly name: string = "ProtocolError";
  readonly remote: string | null;
  readonly reason: string;

  constructor(reason: string, options: ProtocolErrorOptions = {}) {
    super(
      "protocol",
      sanitizeMessage(options.remote === undefined ? reason : `${options.remote}: ${reason}`),
      options,
    );
    this.remote = options.remote ?? null;
    this.reason = sanitizeMessage(reason);
  }
}

/** A schema is malformed, or data does not fit the schema. */
export class SchemaError extends OvsdbError {
  override readonly name: string = "SchemaError";

  constructor(message: string, options: OvsdbErrorOptions = {}) {
    super("schema", message, options);
  }
}

/**
 * The client connected but rejected the server, for example because the server lacks the database or is not
 * the leader. Open vSwitch tools print no reason in this case, so the text in `reason` is specific to this
 * package. The `code` is "connection", as for every `ConnectionError`.
 *
 * @example if (error instanceof UnsuitableServerError) console.error(`skipped ${error.remote}: ${error.reason}`);
 */
export class UnsuitableServerError extends ConnectionError {
  override readonly name: string = "UnsuitableServerError";
}

/** A database file is damaged or holds no database. */
export class DatabaseFileError extends OvsdbError {
  override readonly name: string = "DatabaseFileError";
  readonly path: string;
  /** The position in the file at which the invalid record starts, in bytes. */
  readonly offset: number;

  constructor(path: string, offset: number, reason: string, options: OvsdbErrorOptions = {}) {
    super("database-file", sanitizeMessage(`cannot read ${path} at offset ${offset}: ${reason}`), options);
    this.path = path;
    this.offset = offset;
  }
}

/** An operation exceeded the caller's timeout. */
export class TimeoutError extends OvsdbError {
  override readonly name: string = "TimeoutError";

  constructor(message: string, options: OvsdbErrorOptions = {}) {
    super("timeout", sanitizeMessage(message), options);
  }
}

/** The standard members of a server's `<error>` object (RFC 7047 §3.1). */
export interface ServerError {
  readonly error: string;
  readonly details: string | null;
}

/**
 * The server returned a JSON-RPC error (RFC 7047 §4.1), such as "unknown database". The error "canceled" for a
 * transaction (§4.1.4) is a `ConnectionError` instead, because the transaction may still be committed.
 */
export class RequestError extends OvsdbError implements ServerError {
  override readonly name: string = "RequestError";
  readonly method: string;
  readonly error: string;
  readonly details: string | null;

  constructor(
    method: string,
    serverError: ServerError,
    options: OvsdbErrorOptions & { remote?: string } = {},
  ) {
    const remote = options.remote === undefined ? "" : `${options.remote}: `;
    super("request", sanitizeMessage(`${remote}${method}: ${formatServerError(serverError)}`), options);
    this.method = method;
    this.error = serverError.error;
    this.details = serverError.details;
  }
}

/**
 * Checks whether the server rejected a request because it does not support the method.
 * @internal
 */
export function isUnknownMethod(error: unknown): boolean {
  return error instanceof RequestError && error.error === "unknown method";
}

/**
 * The server rejected a transaction (RFC 7047 §4.1.3, §5.2). The `index` and `operation` properties identify
 * the failed operation. Both are null if the commit itself failed, e.g. because of a referential integrity
 * violation. `error` is "row not found" if the transaction writes to a nonexistent row or adds a weak
 * reference to one.
 */
export class TransactionError extends OvsdbError implements ServerError {
  override readonly name: string = "TransactionError";
  readonly error: string;
  readonly details: string | null;
  readonly index: number | null;
  readonly operation: unknown;
  /** The complete `<error>` object, including optional members such as "syntax". */
  readonly rawError: unknown;

  constructor(
    answer: ServerError,
    at: { index: number; operation: unknown } | null,
    options: OvsdbErrorOptions & { answer?: unknown } = {},
  ) {
    const where = at === null ? "at commit" : `in operation ${at.index}`;
    super(
      "transaction",
      sanitizeMessage(`transaction failed ${where}: ${formatServerError(answer)}`),
      options,
    );
    this.error = answer.error;
    this.details = answer.details;
    this.index = at?.index ?? null;
    this.operation = at?.operation ?? null;
    this.rawError = options.answer ?? answer;
  }
}

/** The caller used the API incorrectly, for example by writing to a transaction after its commit. */
export class UsageError extends OvsdbError {
  override readonly name: string = "UsageError";

  constructor(message: string, code: "usage" | "invalid-argument" = "usage") {
    super(code, message);
  }
}

/** Every attempt of `Replica.transact` conflicted with another write. Nothing was committed. */
export class TransactionConflictError extends OvsdbError {
  override readonly name: string = "TransactionConflictError";
  /** The number of times that the transaction was built. */
  readonly attempts: number;

  constructor(database: string, attempts: number, reason: string) {
    super(
      "conflict",
      `database ${database}: transaction failed in attempt ${attempts} of ${attempts}: ${reason}`,
    );
    this.attempts = attempts;
  }
}

/** The session does not hold a lock that a transaction asserts. Nothing was committed. */
export class LockNotHeldError extends OvsdbError {
  override readonly name: string = "LockNotHeldError";

  constructor(database: string) {
    super("not-locked", `database ${database}: transaction failed: an asserted lock is not held`);
  }
}

/**
 * The outcome of a transaction whose reply was lost, based on the server's current contents. During a leader
 * change, a "notApplied" transaction may still be applied later.
 */
export type CommitOutcome = "applied" | "notApplied" | "undetermined";

/**
 * A transaction was sent, but the connection was lost or the timeout expired before the reply. The server may
 * have committed the transaction, or may still commit it.
 *
 * @example if (error instanceof UnknownOutcomeError) console.log(await error.resolve({ timeout: 5000 }));
 */
export class UnknownOutcomeError extends OvsdbError {
  override readonly name: string = "UnknownOutcomeError";
  /** Waits for a connection and queries the server to determine the outcome. `timeout` is in milliseconds. */
  readonly resolve: (options?: {
    readonly signal?: AbortSignal;
    readonly timeout?: number;
  }) => Promise<CommitOutcome>;

  constructor(
    database: string,
    { cause, resolve }: Pick<UnknownOutcomeError, "resolve"> & { cause: OvsdbError },
  ) {
    super(
      "unknown-outcome",
      `database ${database}: transaction may or may not be committed: ${cause.message}`,
      { cause },
    );
    this.resolve = resolve;
  }
}

/**
 * Formats a server error. Any details follow in parentheses.
 * @example
 *   formatServerError({ error: "unknown database", details: null }); // "unknown database"
 */
export function formatServerError(serverError: ServerError): string {
  return serverError.details === null ? serverError.error : `${serverError.error} (${serverError.details})`;
}

/**
 * Returns an OvsdbError for an exception that was thrown during message processing. An exception that is not
 * already an OvsdbError is wrapped in a ProtocolError.
 * @example
 *   promise.catch((error) => connection.close(asOvsdbError(error)));
 */
export function asOvsdbError(error: unknown): OvsdbError {
  if (error instanceof OvsdbError) return error;
  const text = error instanceof Error ? error.message : String(error);
  return new ProtocolError(`message could not be processed: ${text}`, { cause: error });
}

/**
 * Converts any error to a ConnectionError for the given remote.
 * @internal
 * @example session.lastError = asConnectionError(error, "tcp:10.0.0.1:6641");
 */
export function asConnectionError(error: unknown, remote: string | null): ConnectionError {
  if (error instanceof ConnectionError) return error;
  const { message, cause } =
    error instanceof Error
      ? { message: error.message, cause: error }
      : { message: String(error), cause: error };
  const bare =
    remote !== null && message.startsWith(`${remote}: `) ? message.slice(remote.length + 2) : message;
  const where = remote === null ? "" : `${remote}: `;
  return new ConnectionError(`${where}${bare}`, { remote, reason: bare, cause });
}
