import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { Uuid } from "../schema/atom.ts";
import { is } from "../support/arguments.ts";
import type { OvsdbError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { WAIT_OPTIONS } from "../support/wait.ts";
import type { PendingRow } from "./pending-row.ts";
import type { RequiredRow } from "./required-rows.ts";

export interface CommitHost {
  readonly database: string;
  /** Returns the connection to use for the commit, or null if no connection is usable. */
  connection(): Connection | null;
  /**
   * Returns the error that closed the client or replica. Returns null if the client or replica is still open.
   */
  closed(): OvsdbError | null;
  /** Checks whether the client is connected but the replica is still loading. */
  isSyncing?(): boolean;
  /**
   * Runs a read request once the client is connected and the replica is in sync. Retries after a lost
   * connection.
   */
  read<R>(
    options: WaitOptions,
    request: (connection: Connection, remaining: WaitOptions) => Promise<R>,
  ): Promise<R>;
  /**
   * Starts recording the rows that are added to the replica, because the in-flight transaction may have
   * inserted those rows.
   */
  trackInserts(): InsertTracker;
  /** Called when a transaction that was sent to the server completes. */
  ended(transaction: SentTransaction): void;
}

/** The contents of a transaction. */
export interface TransactionPayload {
  /** The modified rows. */
  readonly rows: readonly PendingRow[];
  /** The operations that check whether a row exists. Unlike other failed waits, theirs is not a conflict. */
  readonly existenceChecks: ReadonlyMap<unknown, RequiredRow>;
  /** Number of trailing operations added with `Transaction.operation`. */
  readonly rawOperationCount: number;
  /**
   * Builds the operations (RFC 7047 §5.2). Returns an empty list if there is nothing to write.
   *
   * @param uuids whether `insert` operations specify row UUIDs. This feature requires Open vSwitch 3.1 or
   * later.
   */
  operations(uuids: boolean): readonly JsonValue[];
}

/** The status of a `CommitResult`. */
export type CommitStatus = "unchanged" | "committed" | "tryAgain" | "notLocked" | "error" | "unknown";

/** A transaction that was sent to a server. */
export interface SentTransaction {
  /** JSON-RPC request ID, which the server logs with `-vjsonrpc:dbg`. */
  readonly id: number;
  /** The transaction's operations (RFC 7047 §5.2). */
  readonly operations: readonly JsonValue[];
  readonly status: CommitStatus;
  /** Time from sending the request to its completion. */
  readonly milliseconds: number;
}

/** Records the rows that arrive while a commit is in flight. */
export interface InsertTracker {
  /**
   * Returns the UUIDs of the rows that were in the replica before the commit. Only the given tables are
   * included. Call this method as soon as the reply to the commit is lost, before the replica reloads.
   */
  rowsBefore(tables: Iterable<string>): ReadonlySet<Uuid>;
  /** Stops recording. */
  end(): void;
}

export interface CommitOptions {
  /**
   * Stops waiting for the reply and makes `commit` reject with `signal.reason`. The server may still commit
   * the transaction.
   */
  readonly signal?: AbortSignal;
  /**
   * Milliseconds to wait for the reply before resolving with "unknown". 0 or undefined waits indefinitely.
   */
  readonly timeout?: number;
  /** Makes the server execute the transaction and then roll it back (`abort`, RFC 7047 §5.2.8). */
  readonly dryRun?: boolean;
}

export const COMMIT_OPTIONS = is.object<CommitOptions>({
  ...WAIT_OPTIONS.shape,
  dryRun: is.defined(is.boolean),
});
