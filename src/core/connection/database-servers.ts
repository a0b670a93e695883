/** The control connections to all servers of one database. */
import type { DatabaseStatus, OvsdbClient } from "ovsdb-client-ts";
import { ConnectionError } from "ovsdb-client-ts";
import { combineErrorKinds } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "../util/default-remotes.ts";
import { groupServers } from "./cluster-split.ts";
import type { DatabaseEndpoint } from "./endpoints.ts";
import type { ServerConnection } from "./server-connection.ts";
import type { ProbedServer, ServerState } from "./server-status.ts";

/**
 * How long to wait for a slow server. The limit applies to a server that is silent although a majority has
 * responded, and to a member whose Raft log is behind.
 */
const GRACE_PERIOD_MS = 1000;
/** How often the local copies of the servers' status are evaluated while waiting. This sends no request. */
const POLL_INTERVAL_MS = 10;

/** The limits of a probe. */
export interface ProbeLimits {
  /** How long a server or component may take to respond, in milliseconds. */
  readonly timeout: number;
  /** Ends all waiting early. */
  readonly signal?: AbortSignal | undefined;
}

interface IdentifyOptions extends ProbeLimits {
  /** A remote that gets the full timeout in any case. */
  readonly required?: string | undefined;
  /** Whether to wait for a leader. By default, a member that can serve reads is enough. */
  readonly needsLeader?: boolean;
  /**
   * Whether to give a silent server half of the timeout instead of `GRACE_PERIOD_MS`. Set it if the caller
   * reports unreachable members, so that a distant member is not reported as unreachable.
   */
  readonly needsAll?: boolean;
}

export class DatabaseServers {
  readonly database: DatabaseName;
  readonly endpoint: DatabaseEndpoint;
  readonly connections: readonly ServerConnection[];

  constructor(database: DatabaseName, endpoint: DatabaseEndpoint, connections: readonly ServerConnection[]) {
    this.database = database;
    this.endpoint = endpoint;
    this.connections = connections;
  }

  get servers(): ProbedServer[] {
    return this.connections.map(({ result }) => result);
  }

  /** Contacts all servers in parallel. */
  refresh(): void {
    for (const connection of this.connections) void connection.refresh();
  }

  /**
   * Returns the status of all servers, after an election in progress has ended.
   *
   * The wait for a silent server is measured from its unanswered request, not from this call. A command that
   * calls this method several times therefore does not repeat the wait.
   */
  async identify(options: IdentifyOptions): Promise<ProbedServer[]> {
    const awaited = new Set(this.connections);
    for (const connection of awaited) void connection.refresh().then(() => awaited.delete(connection));
    await this.#waitForResponses((connection) => awaited.has(connection), options);
    for (const connection of awaited) connection.markSilent();
    await this.#waitForElection(options.needsLeader === true, options);
    if (options.needsAll) await this.waitForSilentServers(options);
    return this.servers;
  }

  /**
   * Waits for the servers that count as unreachable but still have a request pending, with the longer limit
   * of `needsAll`. Another caller may have given up on such a server too early, for example on a former
   * leader whose connection is being replaced.
   */
  waitForSilentServers(limits: ProbeLimits): Promise<void> {
    return this.#waitForResponses(({ result }) => result.reason !== null, { ...limits, needsAll: true });
  }

  #waitForResponses(
    isAwaited: (connection: ServerConnection) => boolean,
    { required, needsAll, ...limits }: IdentifyOptions,
  ): Promise<void> {
    const isSettled = ({ remote, pendingSince, isQueued }: ServerConnection, now: number) => {
      if (pendingSince === null) return true;
      const responding = this.connections.filter(({ client }) => client !== null);
      const isNeeded = remote === required || 2 * responding.length <= this.connections.length;
      const gracePeriod = this.allowForDistance(needsAll ? limits.timeout / 2 : GRACE_PERIOD_MS);
      return !isQueued && now >= pendingSince + (isNeeded ? limits.timeout : gracePeriod);
    };
    return this.#waitUntil(
      (now) => this.connections.filter(isAwaited).every((connection) => isSettled(connection, now)),
      limits,
    );
  }

  /**
   * Waits until the programs of all `command:` remotes have started. The OVSDB client limits how many of them
   * start at once.
   */
  waitForCommands(limits: ProbeLimits): Promise<void> {
    return this.#waitUntil(() => !this.#isQueued, limits);
  }

  /**
   * Waits briefly until all responding members have reached a target index in the Raft log. The target is the
   * highest index that any member reports, but at least `minIndex`.
   *
   * @returns the target, even if a member has not reached it; null if the database is split or no member
   * reports an index
   */
  async waitForLog(minIndex = 0): Promise<number | null> {
    const indexes = this.#isSplit ? [] : this.#members.flatMap(({ index }) => index ?? []);
    if (indexes.length === 0) return null;
    const index = indexes.reduce((a, b) => Math.max(a, b), minIndex);
    const isCurrent = (state: ServerState) => state.connected && (state.index ?? 0) >= index;
    await this.#waitUntil(
      () => this.#members.every(isCurrent) || !this.#members.some(({ connected }) => connected),
      { timeout: this.allowForDistance(GRACE_PERIOD_MS) },
    );
    return index;
  }

  /**
   * Waits briefly for the followers to catch up (see `waitForLog`), and returns the remotes of the connected
   * followers that are up to date.
   *
   * @param seen a status from another connection. The followers must also reach its log index.
   */
  async waitForFollowers(seen: DatabaseStatus | null): Promise<string[]> {
    const index = (await this.waitForLog(Number(seen?.index ?? 0))) ?? Number.POSITIVE_INFINITY;
    return this.servers.flatMap(({ remote, state }) =>
      state?.connected && !state.leader && (state.index ?? 0) >= index ? remote : [],
    );
  }

  /** Returns the client of the first server that responds and is suitable, or null. */
  async findClient(
    isSuitable: (status: DatabaseStatus | null) => boolean,
    limits: ProbeLimits,
  ): Promise<OvsdbClient | null> {
    const find = () =>
      this.connections.find(({ client }) => client?.connected && isSuitable(client.session.status))?.client ??
      null;
    // A client is briefly unusable after a schema conversion.
    const isSettled = ({ pendingSince, isQueued, client }: ServerConnection, now: number) =>
      pendingSince === null ? client?.connected !== false : !isQueued && now >= pendingSince + limits.timeout;
    this.refresh();
    // Save the client as soon as it is found. A second search after the wait could miss it, because another
    // caller may have started a refresh by then.
    let found: OvsdbClient | null = null;
    await this.#waitUntil((now) => {
      found = find();
      return found !== null || this.connections.every((connection) => isSettled(connection, now));
    }, limits);
    return found;
  }

  /** Returns an error that describes why `findClient` has rejected each server. */
  createFailure(): ConnectionError {
    const describe = ({ remote, client, failure }: ServerConnection) => {
      const status = client?.session.status;
      if (!status) return failure;
      if (status.model === "relay") return `${remote}: relay database server cannot be a leader`;
      return `${remote}: ${status.model} database server is ${status.connected ? "not cluster leader" : "disconnected from cluster"}`;
    };
    const kinds = this.connections.map(({ lastError }) =>
      lastError instanceof ConnectionError ? lastError.kind : "other",
    );
    return new ConnectionError(this.connections.map(describe).join("; "), { kind: combineErrorKinds(kinds) });
  }

  /** Extends a short wait, in milliseconds, by the time that a few requests to the most distant server take. */
  allowForDistance(milliseconds: number): number {
    return (
      milliseconds +
      Math.round(4 * this.connections.reduce((max, connection) => Math.max(max, connection.roundTripMs), 0))
    );
  }

  /** The states of the responding cluster members. */
  get #members(): ServerState[] {
    return this.servers.flatMap(({ state }) => (state?.model === "clustered" ? state : []));
  }

  get #isQueued(): boolean {
    return this.connections.some(({ isQueued }) => isQueued);
  }

  get #hasMajority(): boolean {
    return 2 * this.servers.filter(({ state }) => state !== null).length > this.connections.length;
  }

  get #isSplit(): boolean {
    return groupServers(this.servers).length > 1;
  }

  /**
   * Waits until the state of a cluster is meaningful. A member reports that it is disconnected after a split vote,
   * and that it is connected for up to two election timers after its peers have failed (ovsdb-server(5)).
   *
   * @param needsLeader whether to wait for a leader. This does not apply to a single remote, which may be a follower.
   */
  #waitForElection(needsLeader: boolean, limits: ProbeLimits): Promise<void> {
    const isUsable = ({ connected, leader }: ServerState) =>
      connected && (leader || !needsLeader || this.connections.length === 1);
    return this.#waitUntil(() => {
      const members = this.#members;
      if (members.length === 0 || this.#isSplit) return true;
      return this.#hasMajority ? members.some(isUsable) : members.every(({ connected }) => !connected);
    }, limits);
  }

  /**
   * Polls until `isDone` returns true, the timeout expires or the signal aborts. The timeout does not start
   * while the program of a `command:` remote is waiting to be started.
   */
  async #waitUntil(isDone: (now: number) => boolean, { timeout, signal }: ProbeLimits): Promise<void> {
    let start = performance.now();
    for (let now = start; !isDone(now) && now < start + timeout && signal?.aborted !== true; ) {
      // Read the clock first: after a pause of this process, pending replies are read before giving up.
      now = performance.now();
      if (this.#isQueued) start = now;
      const pending = this.connections.filter(({ pendingSince }) => pendingSince !== null);
      let timer: NodeJS.Timeout | undefined;
      const interval = new Promise((resolve) => {
        timer = setTimeout(resolve, POLL_INTERVAL_MS);
      });
      await Promise.race([interval, ...pending.map((connection) => connection.refresh())]);
      clearTimeout(timer);
    }
  }
}
