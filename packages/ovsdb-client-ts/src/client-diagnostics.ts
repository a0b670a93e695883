/**
 * Client counters and `node:diagnostics_channel` channels, for logs, metrics and traces. A channel without
 * subscribers costs only the `hasSubscribers` check.
 */
import { channel } from "node:diagnostics_channel";
import type { ChangeSet } from "./replica/changes.ts";
import type { SessionState } from "./session/types.ts";
import type { OvsdbError } from "./support/errors.ts";
import type { CommitStatus, SentTransaction } from "./txn/commit-host.ts";

interface MessageOrigin {
  readonly database: string;
  /** The client's current server. While disconnected, this is the server of the last connection attempt. */
  readonly remote: string | null;
}

/** The message published on `ovsdb:transact` when a transaction that was sent to the server completes. */
export type TransactMessage = MessageOrigin & SentTransaction;

/** Message published on `ovsdb:update` when a replica applies a batch of row changes. */
export type UpdateMessage = MessageOrigin & { readonly changes: ChangeSet };

/**
 * Message published on `ovsdb:state`. It contains the session's new state and, if the session is not
 * connected, the last error.
 */
export type StateMessage = MessageOrigin & {
  readonly state: SessionState;
  readonly error: OvsdbError | null;
};

/**
 * Message published on `ovsdb:schema-mismatch` when the client schema has tables or columns that the server
 * lacks. The message is published once per connection. See `OvsdbClient.missingFromServer`.
 */
export type SchemaMismatchMessage = MessageOrigin & { readonly missing: readonly string[] };

/** A client's cumulative counters and current row counts. */
export interface ClientStats extends MessageOrigin {
  readonly state: SessionState;
  /** Number of successful connections. */
  readonly connections: number;
  /** Number of transactions sent, by status. */
  readonly transactions: Readonly<Record<CommitStatus, number>>;
  /**
   * Number of update batches applied to replicas. The `changes` field is the number of row changes in those
   * batches.
   */
  readonly batches: number;
  readonly changes: number;
  /** Number of rows in all replicas, by table. */
  readonly rows: Readonly<Record<string, number>>;
}

const transactChannel = channel("ovsdb:transact");
const updateChannel = channel("ovsdb:update");
const stateChannel = channel("ovsdb:state");
const schemaMismatchChannel = channel("ovsdb:schema-mismatch");

export class ClientDiagnostics {
  readonly #origin: () => MessageOrigin;
  readonly #transactions = { unchanged: 0, committed: 0, tryAgain: 0, notLocked: 0, error: 0, unknown: 0 };
  #connections = 0;
  #batches = 0;
  #changes = 0;

  constructor(origin: () => MessageOrigin) {
    this.#origin = origin;
  }

  recordConnection(): void {
    this.#connections++;
  }

  recordTransaction(transaction: SentTransaction): void {
    this.#transactions[transaction.status]++;
    if (transactChannel.hasSubscribers) transactChannel.publish({ ...this.#origin(), ...transaction });
  }

  recordUpdate(changes: ChangeSet): void {
    this.#batches++;
    this.#changes += changes.length;
    if (updateChannel.hasSubscribers) updateChannel.publish({ ...this.#origin(), changes });
  }

  recordStateChange(state: SessionState, error: OvsdbError | null): void {
    if (stateChannel.hasSubscribers) stateChannel.publish({ ...this.#origin(), state, error });
  }

  recordSchemaMismatch(missing: readonly string[]): void {
    if (schemaMismatchChannel.hasSubscribers) schemaMismatchChannel.publish({ ...this.#origin(), missing });
  }

  /**
   * Returns the counters and the current row counts.
   * @param tables the tables of all replicas
   */
  stats(
    state: SessionState,
    tables: Iterable<{ readonly name: string; readonly size: number }>,
  ): ClientStats {
    const rows: Record<string, number> = {};
    for (const { name, size } of tables) rows[name] = (rows[name] ?? 0) + size;
    return {
      ...this.#origin(),
      state,
      connections: this.#connections,
      transactions: { ...this.#transactions },
      batches: this.#batches,
      changes: this.#changes,
      rows,
    };
  }
}
