/** What committing needs of the client, and what the program can ask of it. */

import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { Uuid } from "../schema/atom.ts";
import type { OvsdbError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import type { PendingRow } from "./pending-row.ts";

export interface CommitHost {
  readonly database: string;
  /** The connection to commit on; null while there is none that can be used. */
  connection(): Connection | null;
  /** Why there will be none any more; null while there may. */
  closed(): OvsdbError | null;
  /** Whether all that is missing is what the replica has not read yet. */
  isSyncing?(): boolean;
  /**
   * Reads once there is a connection, and a replica that has caught up on it; again when the connection is
   * lost meanwhile.
   */
  read<R>(
    options: WaitOptions,
    request: (connection: Connection, remaining: WaitOptions) => Promise<R>,
  ): Promise<R>;
  /** Begins to note which rows come, since one of them may be an inserted one. */
  trackInserts(): InsertTracker;
  /** A transaction was sent, and has ended. */
  ended(transaction: SentTransaction): void;
}

/** What a transaction sends. */
export interface TransactionPayload {
  /** What becomes of rows. */
  readonly rows: readonly PendingRow[];
  /** How many operations, the last ones, the program gave as they are. */
  readonly rawOperationCount: number;
  /**
   * The operations (RFC 7047 §5.2); none if nothing is to be done.
   *
   * @param uuids whether inserted rows carry their uuids, which servers take since Open vSwitch 3.1
   */
  operations(uuids: boolean): readonly JsonValue[];
}

/** How a commit ended: see `CommitResult`. */
export type CommitStatus = "unchanged" | "committed" | "tryAgain" | "notLocked" | "error" | "unknown";

/** A transaction that was sent to a server. */
export interface SentTransaction {
  /** Of the JSON-RPC request: servers log it with `-vjsonrpc:dbg`. */
  readonly id: number;
  /** RFC 7047 §5.2. */
  readonly operations: readonly JsonValue[];
  readonly status: CommitStatus;
  /** From sending it to the answer. */
  readonly milliseconds: number;
}

/** The rows that come while a commit is on its way. */
export interface InsertTracker {
  /**
   * The rows of these tables that were there before, as far as the replica can tell while it is as it was
   * when the answer was lost.
   */
  rowsBefore(tables: Iterable<string>): ReadonlySet<Uuid>;
  /** Ends the noting. */
  end(): void;
}

export interface CommitOptions {
  /**
   * Gives up waiting. The outcome is then unknown to the caller, and the promise rejects with
   * `signal.reason`.
   */
  readonly signal?: AbortSignal;
  /**
   * Milliseconds to wait for the answer; 0 or absent: for ever. When they are over the result is "unknown".
   */
  readonly timeout?: number;
  /** Has the server check and execute the transaction, then abort it (`abort`, RFC 7047 §5.2.8). */
  readonly dryRun?: boolean;
}
