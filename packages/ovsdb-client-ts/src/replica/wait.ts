import type { OvsdbError } from "../support/errors.ts";
import { UsageError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";
import { waitFor } from "../support/wait.ts";

/** The part of the replica API that is needed to wait for changes. */
export interface ObservableReplica<C> {
  readonly complete: boolean;
  /** The error that ended replication, or null. */
  readonly ended: OvsdbError | null;
  /** Whether replication has ended without a call of `close`. */
  readonly hasFailed: boolean;
  /** Database and server name, for messages. */
  readonly source: string;
  subscribe(listener: (changes: C) => void): () => void;
  onStateChange(listener: (complete: boolean) => void): () => void;
}

/** The results of a predicate that continue a wait, apart from empty collections. */
export type Falsy = undefined | null | false | "" | 0 | 0n;

/** Checks whether a predicate's result ends the wait. The value of an empty column never does. */
function isSatisfying<R>(result: R | Falsy): result is R {
  if (result instanceof Promise) throw new UsageError("cannot wait: the predicate must be synchronous");
  if (Array.isArray(result)) return result.length > 0;
  if (result instanceof Map || result instanceof Set) return result.size > 0;
  return Boolean(result);
}

/** Waits until a predicate on the replica succeeds. Implements `Replica.when`. */
export function waitForPredicate<R>(
  replica: ObservableReplica<unknown>,
  predicate: () => R | Falsy,
  options: WaitOptions,
): Promise<R> {
  const { signal, timeout = 0 } = options;
  const { source } = replica;
  // A timeout of zero or less waits indefinitely.
  return waitFor<R>(
    { signal, timeout: Math.max(0, timeout) },
    {
      listen: (resolve, reject) => {
        const attempt = () => {
          try {
            if (replica.ended !== null) throw replica.ended;
            const result = replica.complete ? predicate() : undefined;
            if (isSatisfying<R>(result)) resolve(result);
          } catch (error) {
            reject(error);
          }
        };
        const unsubscribers = [replica.subscribe(attempt), replica.onStateChange(attempt)];
        attempt();
        return () => {
          for (const unsubscribe of unsubscribers) unsubscribe();
        };
      },
      timeoutMessage: (duration) =>
        `${source}: ${replica.complete ? "condition not met" : "replica not in sync"} within ${duration}`,
    },
  );
}

/** Iterates over a replica's batches of changes. Implements `Replica.changes`. */
export async function* iterateBatches<C>(
  replica: ObservableReplica<C>,
  signal: AbortSignal | undefined,
): AsyncGenerator<C, void, void> {
  const queue: C[] = [];
  let wake: () => void = () => undefined;
  const onWake = (listener: () => void) => {
    wake = listener;
    return () => undefined;
  };
  const unsubscribers = [
    replica.subscribe((changes) => {
      queue.push(changes);
      wake();
    }),
    replica.onStateChange(() => wake()),
  ];
  try {
    for (;;) {
      signal?.throwIfAborted();
      const next = queue.shift();
      if (next !== undefined) yield next;
      else if (replica.hasFailed) throw replica.ended;
      else if (replica.ended !== null) return;
      else await waitFor<void>({ signal }, { listen: onWake });
    }
  } finally {
    for (const unsubscribe of unsubscribers) unsubscribe();
  }
}
