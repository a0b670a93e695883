/** Builds and commits a transaction, and builds it again after a conflict. Implements `Replica.transact`. */

import type { OvsSchema } from "../schema/schema.ts";
import { is } from "../support/arguments.ts";
import { monotonicNow } from "../support/clock.ts";
import {
  LockNotHeldError,
  TransactionConflictError,
  UnknownOutcomeError,
  UsageError,
} from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { WAIT_OPTIONS, withRemainingTimeout } from "../support/wait.ts";
import type { CommitResult } from "./commit.ts";
import type { Transaction } from "./transaction.ts";

/**
 * The default limit on the attempts to commit. When several writers conflict, one of them succeeds in each
 * round of attempts, so this many writers can compete without a failure.
 */
const DEFAULT_MAX_ATTEMPTS = 100;

/** Options of `Replica.transact`. */
export interface TransactOptions {
  /**
   * Stops waiting and makes `transact` reject with `signal.reason`. The server may still commit a transaction
   * that has been sent.
   */
  readonly signal?: AbortSignal;
  /** Milliseconds for all attempts together. 0 or undefined waits indefinitely. */
  readonly timeout?: number;
  /**
   * The maximum number of times that the transaction is built. 1 disables retries.
   *
   * @default 100
   */
  readonly maxAttempts?: number;
}

export const TRANSACT_OPTIONS = is.object<TransactOptions>({ ...WAIT_OPTIONS.shape, maxAttempts: is.number });

/**
 * The result of `Replica.transact`. `value` is the return value of the last call of the builder. `status` is
 * "unchanged" if there was nothing to write. See `CommitResult` for the other properties.
 */
export type TransactResult<R> = Extract<CommitResult, { readonly status: "committed" | "unchanged" }> & {
  readonly value: R;
};

/** The replica on which the attempts run. */
export interface TransactHost<S extends OvsSchema, M extends OvsSchema> {
  readonly database: string;
  /** Waits until the client is connected and the replica is in sync. */
  ready(options: WaitOptions): Promise<unknown>;
  /** Waits until the replica contains the change that caused a conflict. */
  catchUp(options: WaitOptions): Promise<void>;
  transaction(): Transaction<S, M>;
}

export async function transact<S extends OvsSchema, M extends OvsSchema, R>(
  host: TransactHost<S, M>,
  build: (txn: Transaction<S, M>) => R,
  { maxAttempts = DEFAULT_MAX_ATTEMPTS, signal, timeout }: TransactOptions,
): Promise<TransactResult<R>> {
  if (!Number.isInteger(maxAttempts) || maxAttempts < 1)
    throw new UsageError(`invalid maxAttempts ${maxAttempts}: expected a positive integer`);
  const startedAt = monotonicNow();
  const remaining = () => withRemainingTimeout({ signal, timeout }, startedAt);
  for (let attempt = 1; ; attempt++) {
    await host.ready(remaining());
    const txn = host.transaction();
    const value = build(txn);
    // The replica changes during an `await`, so `verify` would check newer values than the builder has read.
    if (value instanceof Promise)
      throw new UsageError("cannot build the transaction: the builder must be synchronous");
    txn.verifySkippedWrites();
    const result = await txn.commit(remaining());
    switch (result.status) {
      case "committed":
      case "unchanged":
        return { ...result, value };
      case "error":
        throw result.error;
      case "notLocked":
        throw new LockNotHeldError(host.database);
      case "unknown":
        throw new UnknownOutcomeError(host.database, result);
      case "tryAgain":
        if (attempt === maxAttempts)
          throw new TransactionConflictError(host.database, attempt, result.reason);
        await host.catchUp(remaining());
    }
  }
}
