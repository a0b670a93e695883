// Typed access to the tables of the four databases, for programs that use the library.

import type { ColumnName, Condition, OvsdbClient, Transaction } from "ovsdb-client-ts";
import type { DatabaseName, IcNb, RowOf, Schemas, TableOf } from "../model/tables/databases.ts";
import { DATABASE_LABELS, DATABASE_NAMES, IC_DATABASES, SCHEMAS } from "../model/tables/databases.ts";
import { is, requireArguments } from "../util/arguments.ts";
import { createUnknownNameError } from "../util/known-names.ts";
import { toPrintable } from "../util/printable.ts";
import { ProblemError } from "../util/problem.ts";
import { wrapClientError } from "./client-errors.ts";
import { ConnectionPool } from "./connection-pool.ts";
import type { DatabaseEndpoint } from "./endpoints.ts";
import { requireUnambiguousDatabases } from "./overridden-variables.ts";
import { requireValidRemotes } from "./remotes.ts";
import type { DatabaseOptions } from "./resolve-endpoints.ts";
import { DATABASE_OPTIONS, EndpointResolver } from "./resolve-endpoints.ts";
import { listRemotes } from "./server-connection.ts";
import { DEFAULT_TIMEOUT_MS, RECONNECT_BACKOFF, requireValidTimeout } from "./timeouts.ts";
import { getTransactionComment } from "./transaction-comment.ts";
import { requireSelectedZone } from "./zone-name.ts";

/** Options of `connect`. */
export interface ConnectOptions extends DatabaseOptions {
  /** The time limit for each request, in milliseconds. Default: 30,000. */
  readonly timeout?: number;
}

const CONNECT_OPTIONS = is.object<ConnectOptions>({ ...DATABASE_OPTIONS.shape, timeout: is.number });

/**
 * Connects to the IC databases. The databases and the TLS settings are found in the same way as by `ovn-icctl`.
 * A zone's NB and SB are needed only if the caller reads them. The caller must close the client.
 *
 * @throws ProblemError with the code `invalid-config`, or `unreachable` or `timeout` if an IC database does not respond
 * @see ovn-ic-config(5)
 * @example
 * await using ic = await connect();
 * await ic.addTransitSwitch("ts1");
 */
export async function connect(options: ConnectOptions = {}): Promise<InterconnectClient> {
  requireArguments(arguments, { options: CONNECT_OPTIONS });
  const client = new InterconnectClient(options);
  try {
    await Promise.all(IC_DATABASES.map((database) => client.connectTo(database)));
    return client;
  } catch (error) {
    await client.close();
    throw error;
  }
}

/**
 * A client for the IC databases and for one zone's NB and SB. If a connection is lost, the next call reconnects.
 * All methods throw a `ProblemError` that names the database: `unreachable` or `timeout` if it does not respond,
 * and `closed` after `close()`.
 *
 * @example for (const { name } of await ic.select("icSb", "Gateway")) console.log(name);
 */
export class InterconnectClient {
  readonly #resolver: EndpointResolver;
  readonly #pool: ConnectionPool;
  readonly #timeout: number;
  /** The databases in use. They are not resolved again, because a local server removes its socket when it stops. */
  readonly #endpoints = new Map<DatabaseName, DatabaseEndpoint>();
  /** The results of `getOvsdbClient`. The other methods do not use them, so that they fail at once in an outage. */
  readonly #reconnectingClients = new Map<DatabaseName, OvsdbClient>();

  /** @internal */
  constructor(options: ConnectOptions) {
    const { timeout = DEFAULT_TIMEOUT_MS, maxMessageSize } = options;
    requireValidTimeout(timeout);
    this.#resolver = new EndpointResolver(options);
    this.#timeout = timeout;
    this.#pool = new ConnectionPool({ timeout, maxMessageSize, backoff: RECONNECT_BACKOFF });
  }

  /**
   * Reads the rows of a table. A table that the server's schema lacks has no rows.
   *
   * @param where conditions that each row must satisfy (RFC 7047 §5.1). Default: all rows.
   * @example const routes = await ic.select("icSb", "Route", [["transit_switch", "==", "ts1"]]);
   */
  async select<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    where: readonly Condition<ColumnName<Schemas[D], T>>[] = [],
  ): Promise<RowOf<D, T>[]> {
    requireArguments(arguments, { database: is.name, table: is.name, where: is.array(is.list) });
    return this.#use(database, "read", async (client) => {
      if (!Object.hasOwn(SCHEMAS[database].tables, table))
        throw createUnknownNameError("table", table, Object.keys(SCHEMAS[database].tables));
      // The cast is safe because all columns are selected.
      return (await client.select(table, { where, timeout: this.#timeout })) as RowOf<D, T>[];
    });
  }

  /**
   * Creates a transit switch, like `ovn-ic-nbctl ts-add`.
   *
   * @param options with `mayExist`, an existing switch is not an error
   * @throws ProblemError with the code `already-exists`, or `outcome-unknown` if the reply was lost
   * @example await ic.addTransitSwitch("ts1", { mayExist: true });
   */
  async addTransitSwitch(name: string, options: { readonly mayExist?: boolean } = {}): Promise<void> {
    requireArguments(arguments, {
      name: is.name,
      options: is.object<typeof options>({ mayExist: is.boolean }),
    });
    return this.#editTransitSwitch(name, (txn, existing) => {
      if (existing === undefined) txn.insert("Transit_Switch", { name });
      else if (options.mayExist !== true)
        throw new ProblemError(`transit switch "${toPrintable(name)}" already exists`, {
          code: "already-exists",
        });
    });
  }

  /**
   * Deletes a transit switch, like `ovn-ic-nbctl ts-del`. The zones then lose its ports and routes; this method does
   * not check whether they are in use.
   *
   * @param options with `ifExists`, a missing switch is not an error
   * @throws ProblemError with the code `unknown-transit-switch`, or `outcome-unknown` if the reply was lost
   * @example await ic.deleteTransitSwitch("ts1", { ifExists: true });
   */
  async deleteTransitSwitch(name: string, options: { readonly ifExists?: boolean } = {}): Promise<void> {
    requireArguments(arguments, {
      name: is.name,
      options: is.object<typeof options>({ ifExists: is.boolean }),
    });
    return this.#editTransitSwitch(name, (txn, existing) => {
      if (existing !== undefined) txn.delete("Transit_Switch", existing._uuid);
      else if (options.ifExists !== true)
        throw new ProblemError(`unknown transit switch "${toPrintable(name)}"`, {
          code: "unknown-transit-switch",
        });
    });
  }

  /**
   * Returns a connected, typed client of `ovsdb-client-ts`, for replicas and other transactions. It throws that
   * package's errors. It reconnects after an outage: its replicas then catch up, and its requests wait until their
   * own `timeout`. `replica.onStateChange` reports the outage. Do not close the client.
   *
   * @example const replica = (await ic.getOvsdbClient("icNb")).replica({ Transit_Switch: {} });
   */
  getOvsdbClient<D extends DatabaseName>(database: D): Promise<OvsdbClient<Schemas[D]>> {
    return this.#use(database, "connect to", async (_, endpoint) => {
      let client = this.#reconnectingClients.get(database);
      if (client === undefined || client.session.state === "closed") {
        const servers = this.#pool.getServers(database, endpoint);
        client = this.#pool.createClient(servers, SCHEMAS[database], { retry: true });
        this.#reconnectingClients.set(database, client);
      }
      await client.ready({ timeout: this.#timeout });
      // The cast is safe because the client was created from this database's schema.
      return client as unknown as OvsdbClient<Schemas[D]>;
    });
  }

  /** @internal Returns the connected client that the table methods use. It does not reconnect. */
  connectTo<D extends DatabaseName>(database: D): Promise<OvsdbClient<Schemas[D]>> {
    return this.#use(database, "connect to", async (client) => client);
  }

  /** Closes all connections. Pending and later calls reject. */
  close(): Promise<void> {
    return this.#pool.close();
  }

  /** Closes the client at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #editTransitSwitch(
    name: string,
    edit: (
      txn: Transaction<IcNb>,
      existing: Pick<RowOf<"icNb", "Transit_Switch">, "_uuid"> | undefined,
    ) => void,
  ): Promise<void> {
    if (name === "")
      throw new ProblemError("the name of a transit switch must not be empty", { code: "invalid-argument" });
    await this.#use("icNb", "change", async (client, endpoint) => {
      const limits = { timeout: this.#timeout };
      await requireUnambiguousDatabases({ icNb: endpoint }, limits);
      const where = [["name", "==", name]] as const;
      const replica = client.replica({ Transit_Switch: { columns: ["name"], where } });
      try {
        await replica.transact((txn) => {
          const [existing] = txn.find("Transit_Switch", "name", name);
          // A concurrent change then causes a retry instead of a constraint violation.
          txn.waitFor("Transit_Switch", where, ["name"], "==", existing === undefined ? [] : [{ name }]);
          edit(txn, existing);
          txn.comment(getTransactionComment());
        }, limits);
      } finally {
        replica.close();
      }
    });
  }

  async #use<D extends DatabaseName, R>(
    database: D,
    verb: string,
    work: (client: OvsdbClient<Schemas[D]>, endpoint: DatabaseEndpoint) => Promise<R>,
  ): Promise<R> {
    const pool = this.#pool;
    try {
      pool.closedSignal.throwIfAborted();
      const endpoint = this.#endpoints.get(database) ?? (await this.#findEndpoint(database));
      // By default, the pool does not probe a single remote, so all calls would time out on a half-open connection.
      const hasSeveral = listRemotes(endpoint.remotes).length > 1;
      const client = pool.open(database, endpoint, hasSeveral ? {} : { probeInterval: this.#timeout });
      await client.session.whenCommandsStarted();
      await client.ready({ timeout: this.#timeout });
      return await work(client, endpoint);
    } catch (error) {
      const wrapped = wrapClientError(error, `cannot ${verb} ${DATABASE_LABELS[database]}`);
      const isInterrupted = wrapped instanceof ProblemError && wrapped.code === "unreachable";
      throw isInterrupted && pool.closedSignal.aborted ? pool.closedSignal.reason : wrapped;
    }
  }

  async #findEndpoint(database: DatabaseName): Promise<DatabaseEndpoint> {
    if (!DATABASE_NAMES.includes(database))
      throw new ProblemError(`unknown database "${database}": expected ${DATABASE_NAMES.join(", ")}`, {
        code: "invalid-argument",
      });
    const endpoint = this.#resolver.resolveDatabase(database);
    requireValidRemotes([endpoint.remotes], endpoint.tls);
    if (database === "nb" || database === "sb")
      await requireSelectedZone(this.#resolver, { pool: this.#pool, timeout: this.#timeout });
    this.#endpoints.set(database, endpoint);
    return endpoint;
  }
}
