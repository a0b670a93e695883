/** Adds transactions to a replica. The transactions can read the replica's rows. */

import { ReadReplica } from "../replica/replica.ts";
import type { TableStore } from "../replica/table.ts";
import type { ReplicaHost, ReplicaOptions, TableRequests } from "../replica/types.ts";
import type { Uuid } from "../schema/atom.ts";
import type { OvsSchema } from "../schema/schema.ts";
import { is, requireArguments } from "../support/arguments.ts";
import { monotonicNow } from "../support/clock.ts";
import { ConnectionError, SchemaError, UsageError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { withRemainingTimeout } from "../support/wait.ts";
import type { CommitResult } from "./commit.ts";
import { commit } from "./commit.ts";
import type { CommitHost, CommitOptions, InsertTracker, TransactionPayload } from "./commit-host.ts";
import type { TransactHost, TransactOptions, TransactResult } from "./transact.ts";
import { TRANSACT_OPTIONS, transact } from "./transact.ts";
import type { TransactionHost } from "./transaction.ts";
import { Transaction } from "./transaction.ts";

/** The functions that the client provides to every transaction. */
export type TransactionLink = Pick<TransactionHost, "table" | "rowSchema"> &
  Pick<CommitHost, "database" | "connection" | "closed" | "read" | "ended"> & {
    /**
     * Waits until the replica contains the committed changes. This function is provided only when the client
     * replicates from relays.
     */
    readonly committed?: (
      rows: readonly { table: string; uuid: Uuid }[],
      options: WaitOptions,
    ) => Promise<void>;
    /** Waits until the replica contains all earlier commits. Provided in the same case as `committed`. */
    readonly catchUp?: (options: WaitOptions) => Promise<void>;
    /** Waits until the client is connected. */
    ready(options: WaitOptions): Promise<void>;
  };

/** Options of `Replica.transaction`. */
export interface TransactionOptions {
  /**
   * Makes `commit` close the replica before sending the transaction, even if the commit later fails. The
   * server then sends no update notification for the changes. This saves about 20% of the time for a large
   * transaction.
   */
  readonly closeReplica?: boolean;
  /**
   * Lets the server drop a new weak reference to a nonexistent row (RFC 7047 §3.2), as Open vSwitch's tools
   * do. By default, the commit fails with "row not found".
   */
  readonly allowMissingReferences?: boolean;
}

const TRANSACTION_OPTIONS = is.object<TransactionOptions>({
  closeReplica: is.boolean,
  allowMissingReferences: is.boolean,
});

/**
 * A live in-memory cache of selected tables, with transactions.
 *
 * @typeParam S the client schema
 * @typeParam M the part of the client schema that the replica monitors
 */
export class Replica<S extends OvsSchema = OvsSchema, M extends OvsSchema = S> extends ReadReplica<S, M> {
  readonly #link: TransactionLink;
  readonly #readOnly: boolean;

  /** Do not call this constructor directly. Use `OvsdbClient.replica`. */
  constructor(
    host: ReplicaHost,
    link: TransactionLink,
    requests: TableRequests<S>,
    options: ReplicaOptions = {},
  ) {
    super(host, requests, options);
    this.#link = link;
    this.#readOnly = options.readOnly ?? false;
  }

  /**
   * Builds a transaction, commits it, and throws if it fails. Waits until the replica is in sync before each
   * attempt. If data that the builder has verified changes before the commit, calls the builder again with
   * the new data. A transaction whose outcome is unknown is never repeated.
   *
   * @param build reads and writes through the transaction, and calls `verify` for the data on which its
   * writes depend. The builder must be synchronous, and should have no other effects because it can run
   * several times.
   * @returns the commit result, with the builder's return value as `value`.
   * @throws any error thrown by `build` or `synced`; TransactionError or RequestError if the server rejects
   * the transaction; TransactionConflictError after `maxAttempts`; LockNotHeldError; UnknownOutcomeError if
   * the reply is lost or does not arrive in time.
   * @example
   *   const { value: uuid } = await replica.transact((txn) => txn.insert("Transit_Switch", { name: "ts1" }));
   */
  async transact<R>(
    build: (txn: Transaction<S, M>) => R,
    options: TransactOptions = {},
  ): Promise<TransactResult<R>> {
    requireArguments(arguments, { build: is.required(is.function), options: TRANSACT_OPTIONS });
    const host: TransactHost<S, M> = {
      database: this.database,
      ready: async (wait) => {
        const startedAt = monotonicNow();
        await this.#link.ready(wait);
        await this.synced(withRemainingTimeout(wait, startedAt));
      },
      // A server sends pending updates before its reply, so only a replica of a relay can lag here.
      catchUp: async (wait) => {
        try {
          await this.#link.catchUp?.(wait);
        } catch (error) {
          // The next attempt waits for a new connection.
          if (!(error instanceof ConnectionError)) throw error;
        }
      },
      transaction: () => this.transaction(),
    };
    return transact(host, build, options);
  }

  /**
   * Creates a transaction on this replica. Reads return the replica's rows with the transaction's own writes
   * applied. To avoid acting on stale data, the transaction commits only while the replica is in sync with
   * the server.
   *
   * Unlike `transact`, this method leaves failures and retries to the caller.
   *
   * @throws UsageError if the replica is `readOnly`.
   * @example
   *   const txn = replica.transaction();
   *   txn.insert("Transit_Switch", { name: "ts1" });
   *   const result = await txn.commit();
   */
  transaction({ closeReplica = false, allowMissingReferences }: TransactionOptions = {}): Transaction<S, M> {
    requireArguments(arguments, { options: TRANSACTION_OPTIONS });
    if (this.#readOnly) throw new UsageError(`the replica of database ${this.database} is read-only`);
    const { database, table, rowSchema, ended, committed } = this.#link;
    const host: CommitHost = {
      database,
      connection: () => (this.complete ? this.#link.connection() : null),
      closed: () => this.ended ?? this.#link.closed(),
      isSyncing: () => !this.complete && this.#link.connection() !== null,
      read: async (options, request) => {
        const startedAt = monotonicNow();
        await this.synced({ signal: options.signal, timeout: options.timeout });
        return this.#link.read(withRemainingTimeout(options, startedAt), request);
      },
      trackInserts: () => this.#trackInserts(),
      ended,
    };
    return new Transaction<S, M>({
      table,
      rowSchema,
      commit: async (...work) => {
        if (closeReplica) return this.#closeAndCommit(...work);
        const startedAt = monotonicNow();
        const result = await this.sentRows.keepDuring(work[0].rows, () => commit(host, ...work));
        if (committed === undefined || result.status !== "committed") return result;
        const { signal, timeout } = withRemainingTimeout(work[1], startedAt);
        const rows = work[0].rows.map(({ table, uuid }) => ({
          table: table.name,
          uuid: result.uuids.get(uuid) ?? uuid,
        }));
        // If the wait for the relay fails, the replica is out of sync. The replica will receive the committed
        // changes when it reloads.
        await committed(rows, { signal, timeout }).catch(() => undefined);
        return result;
      },
      row: (table, uuid) => this.store(table)?.get(uuid),
      rows: (table) => this.#getReadableTable(table) ?? [],
      find: (table, column, value) => {
        const store = this.#getReadableTable(table);
        if (store?.exists !== true) return [];
        this.#requireMonitored(table, column, "search");
        return store.index([column]).find(value);
      },
      isMonitored: (table, column) => this.store(table)?.has(column) === true,
      checkReplaceable: (table, column) => this.#requireMonitored(table, column, "replace"),
      allowMissingReferences,
    });
  }

  /**
   * Returns a table for a transaction to search, or undefined if the database has no such table.
   *
   * @throws SchemaError if the table is not replicated, because it would appear to be empty.
   */
  #getReadableTable(name: string): TableStore | undefined {
    const store = this.store(name);
    if (store === undefined && this.tableSchema(name).columns.size > 0)
      throw new SchemaError(`the replica of database ${this.database} does not include table ${name}`);
    return store;
  }

  /** @throws SchemaError if the server has the column but the replica does not, so that it appears to be empty. */
  #requireMonitored(table: string, column: string, action: "search" | "replace"): void {
    if (this.store(table)?.has(column) === true || !this.#link.table(table).columns.has(column)) return;
    throw new SchemaError(
      `table ${table}: cannot ${action} column ${column}: not monitored; add the column to the replica`,
    );
  }

  #closeAndCommit(work: TransactionPayload, options: CommitOptions): Promise<CommitResult> {
    const { complete, ended } = this;
    this.close();
    const host: CommitHost = {
      ...this.#link,
      connection: () => (complete ? this.#link.connection() : null),
      closed: () => ended ?? this.#link.closed(),
      trackInserts: () => this.#trackInserts(),
    };
    return commit(host, work, options);
  }

  #trackInserts(): InsertTracker {
    const inserted: Uuid[] = [];
    const end = this.subscribe((changes) => {
      for (const change of changes) if (change.old === null) inserted.push(change.uuid);
    });
    const rowsBefore = (tables: Iterable<string>) => {
      const arrived = new Set(inserted);
      const before = new Set<Uuid>();
      for (const table of tables) {
        for (const { _uuid } of this.store(table) ?? []) if (!arrived.has(_uuid)) before.add(_uuid);
      }
      return before;
    };
    return { rowsBefore, end };
  }
}
