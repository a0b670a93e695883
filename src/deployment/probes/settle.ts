/** Repeats an observation until its result is final, so that a short delay is not reported as a fault. */
import { setTimeout as delay } from "node:timers/promises";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { PoolLimits } from "#core/connection/connection-pool";
import type { ProbeLimits } from "#core/connection/database-servers";
import { LeaderError } from "#core/connection/leader-error";
import type { DatabaseName } from "#core/util/default-remotes";
import type { LeaderClient } from "./leader-client.ts";

/** The state of a component at one moment. */
export interface LivenessObservation {
  readonly liveness: ComponentLiveness;
  /** Whether waiting may change the result. A pending result becomes final at the deadline. */
  readonly isPending?: boolean;
}

const FIRST_POLL_INTERVAL_MS = 5;
const MAX_POLL_INTERVAL_MS = 200;

/**
 * Calls `observe` until its result is not pending, or until the timeout expires.
 *
 * A leader change disconnects the component too, so the timeout then starts again, but only once. After
 * another change, the component's silence proves nothing and the result is `unknown`.
 *
 * @param name the component, such as `northd az1`
 * @param databases the connections that `observe` uses
 */
export async function settle(
  name: string,
  databases: readonly Pick<LeaderClient<DatabaseName>, "label" | "changedAt">[],
  { pool, timeout, signal }: PoolLimits,
  observe: () => Promise<LivenessObservation>,
): Promise<ComponentLiveness> {
  let pending: string[] = [];
  const readTime = pool.clock.startWait({ name, timeout, listPending: () => pending });
  const start = readTime();
  for (let interval = FIRST_POLL_INTERVAL_MS; ; interval = Math.min(2 * interval, MAX_POLL_INTERVAL_MS)) {
    // Read the clock first: after a pause of this process, the last observation must follow the deadline.
    const now = readTime();
    const { liveness, isPending = false } = await observe().catch(observeLeaderError);
    if (!isPending) return liveness;
    pending = [liveness.text];
    if (signal?.aborted) return unknown("was not tested: the probe was cancelled", "run the command again");
    const changed = databases.find(({ changedAt }) => now < changedAt + timeout);
    if (changed === undefined && now >= start + timeout) return liveness;
    if (changed !== undefined && now >= start + 2 * timeout)
      return unknown(
        `was not tested: the leader of ${changed.label} keeps changing`,
        "run the command again",
      );
    await delay(interval);
  }
}

/** Converts a `LeaderError` to an `unknown` result, and throws any other error. */
export function observeLeaderError(error: unknown): LivenessObservation {
  if (!(error instanceof LeaderError)) throw error;
  return { liveness: unknown(`was not tested: ${error.message}`, error.hint), isPending: error.isTransient };
}

/**
 * Calls `read` until it succeeds, for as long as `settle` would.
 *
 * @returns the result, or the last error if the database has no usable leader
 */
export async function readFromLeader<R>(
  options: ProbeLimits,
  read: () => Promise<R>,
): Promise<R | LeaderError> {
  const deadline = performance.now() + options.timeout;
  for (;;) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof LeaderError)) throw error;
      if (!error.isTransient || options.signal?.aborted || performance.now() >= deadline) return error;
    }
    await delay(MAX_POLL_INTERVAL_MS);
  }
}

function unknown(text: string, hint: string): ComponentLiveness {
  return { state: "unknown", text, hint };
}
