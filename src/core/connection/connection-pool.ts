/**
 * Owns the connections of a command. Each server has a control connection for its status, locks and probes. Each
 * database has a data client for dumps, replicas and transactions, on the server that responds first or on a nearby
 * follower. They are separate, so that a probe never waits behind a large reply.
 */

import type { OvsSchema, Session, SessionOptions, WaitOptions } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import type { Schemas } from "../model/index.ts";
import { SCHEMAS } from "../model/index.ts";
import type { Clock } from "../util/clock.ts";
import { REAL_CLOCK } from "../util/clock.ts";
import type { DatabaseName } from "../util/default-remotes.ts";
import { ProblemError } from "../util/problem.ts";
import { checkForSplit } from "./cluster-guard.ts";
import type { ProbeLimits } from "./database-servers.ts";
import { DatabaseServers } from "./database-servers.ts";
import type { DatabaseEndpoint, DeploymentEndpoints } from "./endpoints.ts";
import { listRemotes, MAX_MESSAGE_BYTES, ServerConnection } from "./server-connection.ts";
import { DEFAULT_TIMEOUT_MS, getResponseTimeout, readUntilSilent } from "./timeouts.ts";

/** The limits of the connections to a deployment. */
export interface ConnectionLimits {
  /** The time limit for each server response, in milliseconds. */
  readonly timeout: number;
  /** The size limit for a message from a server, in bytes. Default: 128 MiB. */
  readonly maxMessageSize?: number | undefined;
  /** @internal The connections to use. Default: new ones. */
  readonly pool?: ConnectionPool | undefined;
}

/** The limits of one stage of a command, and the connections that it uses. */
export interface PoolLimits extends ProbeLimits {
  readonly pool: ConnectionPool;
}

interface PoolOptions extends Omit<ConnectionLimits, "pool"> {
  /**
   * Whether the timeout of a read restarts whenever a part of the reply arrives (see `readUntilSilent`).
   * Default: false, so the whole reply must arrive within the timeout.
   */
  readonly measuresSilence?: boolean;
  /** The delay between the connection attempts of a data client. Default: that of the OVSDB client. */
  readonly backoff?: SessionOptions["backoff"];
  /** Default: real time. */
  readonly clock?: Clock | undefined;
}

interface DataClientOptions {
  /** Whether the client reconnects. Default: false, and each remote is tried once. */
  readonly retry?: boolean;
  /** The inactivity probe interval in milliseconds. */
  readonly probeInterval?: number;
  /** The servers to choose from. Default: all. */
  readonly remotes?: readonly string[];
}

/**
 * How long a data client waits for a follower after the cluster's leader has responded. The client prefers a
 * follower, to keep large reads away from the leader.
 */
const LEADER_DELAY_MS = 100;

type Client<D extends DatabaseName> = OvsdbClient<Schemas[D]>;

/** The clients of the two IC databases. */
export interface IcClients {
  readonly icNb: Client<"icNb">;
  readonly icSb: Client<"icSb">;
}

/** The data clients of all databases. A client is null if its database is not configured or not read. */
export interface DeploymentClients {
  readonly icNb: Client<"icNb"> | null;
  readonly icSb: Client<"icSb"> | null;
  readonly zones: readonly {
    readonly name: string | null;
    readonly nb: Client<"nb"> | null;
    readonly sb: Client<"sb"> | null;
  }[];
}

export class ConnectionPool {
  /** The clock of the sessions, waits and probes that use these connections. */
  readonly clock: Clock;
  readonly #options: PoolOptions;
  readonly #servers = new Map<string, DatabaseServers>();
  readonly #dataClients = new Map<DatabaseServers, OvsdbClient>();
  readonly #sessions = new Set<Session>();
  readonly #split = new AbortController();
  readonly #closed = new AbortController();

  constructor(options: PoolOptions) {
    this.#options = options;
    this.clock = options.clock ?? REAL_CLOCK;
  }

  /** Aborted when a data client first finds a split. The reason is a `ProblemError` that names the servers. */
  get splitSignal(): AbortSignal {
    return this.#split.signal;
  }

  /** Aborted by `close`. The reason is a `ProblemError` with the code `closed`. */
  get closedSignal(): AbortSignal {
    return this.#closed.signal;
  }

  /** Creates a pool with the same options and separate connections. The caller must close it. */
  createSibling(): ConnectionPool {
    return new ConnectionPool(this.#options);
  }

  /** Returns the control connections of a database, which are opened on first use. */
  getServers(database: DatabaseName, endpoint: DatabaseEndpoint): DatabaseServers {
    const key = JSON.stringify([database, endpoint.remotes, endpoint.tls]);
    const known = this.#servers.get(key);
    if (known !== undefined) return known;
    // Passive remotes cannot be probed.
    const remotes = listRemotes(endpoint.remotes).filter((remote) => !remote.startsWith("p"));
    const options = {
      ...this.#getSessionOptions(endpoint),
      identifiedModels: remotes.length > 1 ? ["standalone"] : [],
      // A single remote may be a load balancer, whose next connection reaches the leader.
      leavesFollower: remotes.length === 1,
    };
    const servers = new DatabaseServers(
      database,
      endpoint,
      remotes.map((remote) => new ServerConnection(database, remote, options)),
    );
    this.#servers.set(key, servers);
    if (this.closedSignal.aborted) void this.close();
    return servers;
  }

  /** Returns the data client of a database. `options` apply if the client has to be created. */
  open<D extends DatabaseName>(
    database: D,
    endpoint: DatabaseEndpoint,
    options: DataClientOptions = {},
  ): Client<D> {
    const servers = this.getServers(database, endpoint);
    let client = this.#dataClients.get(servers);
    if (client === undefined || client.session.state === "closed") {
      client = this.createClient(servers, SCHEMAS[database], options);
      this.#dataClients.set(servers, client);
    }
    // The cast is safe because the client was created from this database's schema.
    return client as unknown as Client<D>;
  }

  openIc({ icNb, icSb }: DeploymentEndpoints, options?: DataClientOptions): IcClients {
    return { icNb: this.open("icNb", icNb, options), icSb: this.open("icSb", icSb, options) };
  }

  openAll(endpoints: DeploymentEndpoints, options?: DataClientOptions): DeploymentClients {
    const zones = endpoints.zones.map(({ name, nb, sb }) => ({
      name,
      nb: nb && this.open("nb", nb, options),
      sb: sb && this.open("sb", sb, options),
    }));
    return { ...this.openIc(endpoints, options), zones };
  }

  /** Opens all connections at once, for a command whose later stages need them. */
  connect(endpoints: DeploymentEndpoints): DeploymentClients {
    const clients = this.openAll(endpoints);
    for (const servers of this.#servers.values()) servers.refresh();
    return clients;
  }

  /** Starts a data client that is not shared. It does not connect to an IC database that is split. */
  createClient(
    servers: DatabaseServers,
    schema: OvsSchema,
    { retry = false, probeInterval, remotes }: DataClientOptions = {},
  ): OvsdbClient {
    const hasSeveral = servers.connections.length > 1;
    const { timeout: _timeout, ...options } = this.#getSessionOptions(servers.endpoint);
    const client = new OvsdbClient({
      ...options,
      schema,
      leaderOnly: false,
      remotes: remotes ?? options.remotes,
      attemptDelay: 0,
      leaderDelay: hasSeveral ? LEADER_DELAY_MS : 0,
      retry,
      backoff: this.#options.backoff,
      // A server answers no probe while it builds a large reply, and there is no other server to fail over to.
      probeInterval: probeInterval ?? (retry || hasSeveral ? options.probeInterval : 0),
      checkServer: async (remote) => {
        const error = await checkForSplit(servers, this.#options.timeout, remote);
        if (error !== null) this.#split.abort(error);
        return error?.message ?? null;
      },
    });
    const { session } = client;
    this.#sessions.add(session);
    void session.closed.then(() => this.#sessions.delete(session));
    if (hasSeveral) servers.refresh();
    if (this.closedSignal.aborted) void client.close();
    else client.start();
    return client;
  }

  /** Runs a read whose reply may be large. `timeout` is in milliseconds. */
  async read<R>(session: Session, timeout: number, read: (limits: WaitOptions) => Promise<R>): Promise<R> {
    await session.whenCommandsStarted();
    return this.#options.measuresSilence ? readUntilSilent(session, timeout, read) : read({ timeout });
  }

  /** Extends a short wait, in milliseconds, by the time that a few requests to the most distant server take. */
  allowForDistance(milliseconds: number): number {
    return [...this.#servers.values()].reduce(
      (max, servers) => Math.max(max, servers.allowForDistance(milliseconds)),
      milliseconds,
    );
  }

  /** Closes all connections. Later requests fail. */
  async close(): Promise<void> {
    this.#closed.abort(new ProblemError("the session is closed", { code: "closed" }));
    const controls = [...this.#servers.values()].flatMap(({ connections }) => connections);
    await Promise.all([...this.#sessions, ...controls].map((connection) => connection.close()));
  }

  #getSessionOptions({ remotes, tls, commands }: DatabaseEndpoint) {
    const { timeout, maxMessageSize = MAX_MESSAGE_BYTES } = this.#options;
    // A server is dropped after two silent intervals, so a longer timeout needs longer intervals.
    const probeInterval = timeout > DEFAULT_TIMEOUT_MS ? getResponseTimeout(timeout) / 2 : undefined;
    return {
      remotes,
      tls,
      commands,
      timeout,
      maxMessageSize,
      probeInterval,
      connectTimeout: getResponseTimeout(timeout),
    };
  }
}

/** Runs `work` with the pool of `limits`, or else with a temporary one. */
export async function withPool<R>(
  limits: ConnectionLimits,
  work: (pool: ConnectionPool) => Promise<R>,
): Promise<R> {
  const pool = limits.pool ?? new ConnectionPool(limits);
  try {
    return await work(pool);
  } finally {
    if (pool !== limits.pool) await pool.close();
  }
}
