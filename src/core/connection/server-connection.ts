/** The control connection to one server. It carries the server's status, locks and small requests. */
import type { DatabaseStatus, JsonObject, JsonValue, OvsSchema, SessionOptions } from "ovsdb-client-ts";
import { ConnectionError, OvsdbClient, OvsdbError } from "ovsdb-client-ts";
import type { Connection } from "ovsdb-client-ts/internal";
import { formatRemote, isJsonObject, parseRemotes } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "../model/index.ts";
import { IC_GLOBAL_TABLES } from "../model/index.ts";
import { PROBE_SCHEMAS } from "./probe-schemas.ts";
import type { ProbedServer, ServerState } from "./server-status.ts";

/**
 * The default limit on the size of a message, which is enough for a table of 400,000 routes. It prevents excessive
 * memory use if a server is faulty. After parsing, a message takes up several times its original size.
 */
export const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

/**
 * How long after a response `refresh` assumes that the server is still alive, and sends no request.
 * Successive stages of a command can then share one response.
 */
const MAX_RESPONSE_AGE_MS = 500;
/** The round trips of the TCP, TLS and OVSDB handshakes. */
const HANDSHAKE_ROUND_TRIPS = 3;

interface ServerConnectionOptions extends Omit<SessionOptions, "remotes" | "database"> {
  /** How long to wait for a connection or a reply, in milliseconds. */
  readonly timeout: number;
  /** The service models for which the global row of an IC database is read. */
  readonly identifiedModels: readonly string[];
  /** Whether `refresh` replaces a connection to a cluster member that is not the leader. Default: false. */
  readonly leavesFollower?: boolean;
}

/** Splits a comma-separated list of remotes, and removes duplicates. */
export function listRemotes(remotes: string | readonly string[]): string[] {
  return [...new Set(parseRemotes(remotes).map(formatRemote))];
}

/** Follows the `_Server` row (ovsdb-server(5)) of one database on one server. Only `refresh` connects. */
export class ServerConnection {
  readonly remote: string;
  /** Since when a response is awaited, on the clock of `performance.now`; null if none is. */
  pendingSince: number | null = null;
  /**
   * Whether the program of a `command:` remote is still waiting to be started. The server has then received
   * no request.
   */
  isQueued = false;
  /** An estimate of the round-trip time, in milliseconds; 0 before the first connection. */
  roundTripMs = 0;
  readonly #database: DatabaseName;
  readonly #options: ServerConnectionOptions;
  #client: OvsdbClient | null = null;
  /** null if the server lacks the database; undefined if it has reported nothing. */
  #status: DatabaseStatus | null | undefined;
  #identity: Pick<ServerState, "globalRow"> = {};
  #error: OvsdbError | null = null;
  /**
   * The previous value of `result`, which stays in effect during a refresh. Without it, one caller's pending
   * request would make the server look unreachable to the other callers.
   */
  #lastResult: ProbedServer | null = null;
  #isRejected = false;
  #respondedAt = 0;
  #refreshed: Promise<void> = Promise.resolve();
  #hasSteppedDown = false;
  #isClosed = false;

  constructor(database: DatabaseName, remote: string, options: ServerConnectionOptions) {
    this.remote = remote;
    this.#database = database;
    this.#options = options;
  }

  /** The client, unless the server has failed or its response is awaited. */
  get client(): OvsdbClient | null {
    return this.pendingSince === null && this.#client?.session.state !== "closed" ? this.#client : null;
  }

  get connection(): Connection | null {
    return this.#client?.session.connection ?? null;
  }

  /** Whether the last attempt failed with an error of the socket or of TLS, and not with a timeout. */
  get hasSocketError(): boolean {
    return this.#error?.cause !== undefined;
  }

  /** The error of the last attempt or of the connection; null if there is none, or a response is awaited. */
  get lastError(): OvsdbError | null {
    return this.pendingSince === null ? (this.#error ?? this.#client?.session.lastError ?? null) : null;
  }

  /** Why `client` is null. */
  get failure(): string {
    return this.lastError?.message ?? `${this.remote}: no response`;
  }

  /** The current status. A server that has closed the connection is unreachable. */
  get result(): ProbedServer {
    const { remote } = this;
    if (this.#lastResult !== null) return this.#lastResult;
    if (this.client === null && !this.#isRejected)
      return { remote, state: null, reason: this.failure, certificates: [] };
    const state = this.#status ? { ...toServerState(this.#status), ...this.#identity } : null;
    return { remote, state, reason: null, certificates: [] };
  }

  /** Connects, or checks that the server still responds. Resolves when it has responded or failed. */
  refresh(): Promise<void> {
    const isFresh = this.client !== null && performance.now() - this.#respondedAt < MAX_RESPONSE_AGE_MS;
    if (this.pendingSince === null && !isFresh) this.#refreshed = this.#awaitResponse();
    return this.#refreshed;
  }

  /** Reports the server as unreachable until the awaited response arrives. */
  markSilent(): void {
    this.#lastResult = null;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#client?.close();
  }

  async #awaitResponse(): Promise<void> {
    this.#lastResult = this.result;
    this.pendingSince = performance.now();
    [this.#isRejected, this.#hasSteppedDown] = [false, false];
    try {
      const client = (await this.#ping()) ?? (await this.#connect());
      this.#identity = await this.#readIdentity(client);
      // If the leader stepped down just as it replied, `#updateStatus` has closed the client. Reconnect.
      if (this.#hasSteppedDown) return this.#awaitResponse();
      this.#error = null;
      this.#respondedAt = performance.now();
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
      if (this.#hasSteppedDown) return this.#awaitResponse();
      this.#error = error;
      // A server that lacks the database, or has not joined its cluster, is reachable.
      this.#isRejected = this.#status === null || this.#status?.schema === null;
      await this.#client?.close();
    }
    [this.pendingSince, this.#lastResult] = [null, null];
  }

  /**
   * Sends an echo request, and returns the client, or null if a new connection is needed. For example, the
   * server closes the connection if this process is too busy to answer its inactivity probes.
   */
  async #ping(): Promise<OvsdbClient | null> {
    try {
      await this.#client?.session.request("echo", [], { timeout: this.#options.timeout, wait: true });
      if (!isFollower(this.#status ?? null) || !this.#options.leavesFollower) return this.#client;
      // It is safe to close the connection to the follower. The server replies in order, so the echo reply
      // shows that the earlier requests of other callers have completed.
      void this.#client?.close();
      return null;
    } catch (error) {
      if (this.#client?.session.state === "closed") return null;
      throw error;
    }
  }

  async #connect(): Promise<OvsdbClient> {
    if (this.#isClosed) throw new ConnectionError(`${this.remote}: the connection is closed`);
    const schema: OvsSchema = PROBE_SCHEMAS[this.#database];
    const {
      timeout: _timeout,
      identifiedModels: _models,
      leavesFollower: _leaves,
      ...options
    } = this.#options;
    const client = new OvsdbClient({
      ...options,
      remotes: this.remote,
      schema,
      leaderOnly: false,
      allowDisconnected: true,
      retry: false,
    });
    this.#client = client;
    [this.#status, this.#identity] = [undefined, {}];
    client.session.onStatusChange((status) => this.#updateStatus(status));
    // A standalone server reports a schema conversion only to a client that has a monitor.
    client.replica(
      Object.fromEntries(Object.keys(schema.tables).map((name) => [name, { columns: [], where: false }])),
    );
    client.start();
    if (this.remote.startsWith("command:")) {
      this.isQueued = true;
      await client.session.whenCommandsStarted();
      [this.isQueued, this.pendingSince] = [false, performance.now()];
    }
    const start = performance.now();
    await client.ready({ timeout: this.#options.timeout });
    this.roundTripMs = (performance.now() - start) / HANDSHAKE_ROUND_TRIPS;
    return this.#client;
  }

  /** Replaces the connection to a leader that steps down, so that its locks and pending requests end. */
  #updateStatus(status: DatabaseStatus | null): void {
    const wasLeader = this.#status?.model === "clustered" && isLeader(this.#status);
    this.#status = status;
    if (!wasLeader || (status !== null && isLeader(status))) return;
    this.#lastResult = { ...this.result, state: status && toServerState(status) };
    this.#hasSteppedDown = true;
    void this.#client?.close();
    void this.refresh();
  }

  /** Reads the UUID of an IC database's global row, which identifies its contents. */
  async #readIdentity({ session }: OvsdbClient): Promise<Pick<ServerState, "globalRow">> {
    const database = this.#database;
    const { identifiedModels, timeout } = this.#options;
    if (database === "nb" || database === "sb" || !identifiedModels.includes(this.#status?.model ?? ""))
      return {};
    const table = IC_GLOBAL_TABLES[database];
    const params = [session.database, { op: "select", table, where: [], columns: ["_uuid"] }];
    const reply = await session.request("transact", params, { timeout });
    const row = getFirstRow(reply);
    if (row === undefined) throw new OvsdbError("select", `${this.remote}: cannot read table ${table}`);
    // The cell is `["uuid", UUID]` (RFC 7047 §5.1).
    const cell = row?.["_uuid"];
    return { globalRow: Array.isArray(cell) && typeof cell[1] === "string" ? cell[1] : null };
  }
}

/** Checks whether a server can serve reads. */
export function isConnected(status: DatabaseStatus | null): boolean {
  return status?.connected !== false;
}

/** Checks whether a server has the current rows and the locks. A server without `_Server` is standalone. */
export function isLeader(status: DatabaseStatus | null): boolean {
  return (
    status === null ||
    (status.connected && (status.model === "clustered" ? status.leader : status.model !== "relay"))
  );
}

export function isFollower(status: DatabaseStatus | null): boolean {
  return status?.model === "clustered" && !isLeader(status);
}

/** Returns the first row of a `select` reply, null for an empty reply, or undefined after an error. */
export function getFirstRow(reply: JsonValue | undefined): JsonObject | null | undefined {
  const rows = Array.isArray(reply) && isJsonObject(reply[0]) ? reply[0]["rows"] : undefined;
  return Array.isArray(rows) ? (rows.find(isJsonObject) ?? null) : undefined;
}

/** Extracts the version from the text of a schema. */
export function findSchemaVersion(schema: JsonValue | undefined): string | null {
  return /"version":"([^"]*)"/.exec(typeof schema === "string" ? schema : "")?.[1] ?? null;
}

function toServerState({ model, leader, connected, schema, cid, sid, index }: DatabaseStatus): ServerState {
  const schemaVersion = findSchemaVersion(schema);
  return { model, leader, connected, cid, sid, index: index === null ? null : Number(index), schemaVersion };
}
