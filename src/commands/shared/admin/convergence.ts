// Waiting until what was written has had its effect in all zones.

import { CHANGE_TABLES } from "#core/events/index";
import type { FleetState } from "#core/state/fleet-state";
import { toPrintable } from "#core/util/printable";
import { ClientPool } from "../databases/client-pool.ts";
import type { EndpointOptions } from "../databases/endpoints.ts";
import { resolveFleetEndpoints } from "../databases/endpoints.ts";
import { FleetWatcher } from "../databases/fleet-watcher.ts";
import { writeEscaped } from "../index.ts";
import { EXIT_STATUS, print } from "../output.ts";
import { toTimeoutMs } from "../seconds.ts";
import { TerminationSignals } from "../termination-signals.ts";
import type { ConfirmAndApplyOptions } from "./confirm-and-apply.ts";

/** How it has ended. */
export interface Ended {
  readonly said: string;
  readonly status: number;
}

export function well(said: string): Ended {
  return { said, status: EXIT_STATUS.ok };
}

/**
 * Waits until it has ended; what is missing until then is told as it changes.
 *
 * @param judge what is missing, or how it has ended
 * @returns the exit status
 */
export async function settled(
  name: string,
  options: EndpointOptions & ConfirmAndApplyOptions,
  judge: (world: FleetState) => string | Ended,
): Promise<number> {
  const { timeout, json = false } = options;
  const signals = new TerminationSignals();
  const clients = new ClientPool(options);
  const end = Date.now() + toTimeoutMs(timeout);
  let said: string | null = null;
  try {
    const feed = new FleetWatcher(
      clients.openAll(resolveFleetEndpoints(options, process.env)),
      CHANGE_TABLES,
    );
    await feed.ready(signals.abortSignal);
    while (signals.firstSignal === undefined) {
      const world = feed.follower.fleet();
      const what = world.isAvailable("icSb") ? judge(world) : "OVN_IC_Southbound can't be read";
      if (typeof what !== "string") {
        if (!json) print(`${what.said}\n`);
        return what.status;
      }
      if (Date.now() >= end) {
        writeEscaped(2, `ovn-ic ${name}: after ${timeout} s: ${toPrintable(what)}\n`);
        return EXIT_STATUS.timeout;
      }
      if (what !== said) writeEscaped(2, `ovn-ic ${name}: waiting: ${toPrintable(what)}\n`);
      said = what;
      await feed.next(end, signals.abortSignal);
    }
    return signals.exitStatus;
  } finally {
    signals.release();
    await clients.close();
  }
}
