// Waiting until what was written has had its effect in all zones.

import type { World } from "../../../core/insight/index.ts";
import { CHANGE_NEEDS } from "../../../core/insight/index.ts";
import { printable } from "../../../core/printable.ts";
import { show } from "../../cli/index.ts";
import { EndSignals } from "../end-signals.ts";
import { Clients } from "../insight/clients.ts";
import { EXIT, print } from "../insight/output.ts";
import type { PlaceOptions } from "../insight/places.ts";
import { findPlaces } from "../insight/places.ts";
import { LiveFeed } from "../insight/watch/live.ts";
import { timeoutMs } from "../seconds.ts";
import type { CarryOutOptions } from "./carry-out.ts";

/** How it has ended. */
export interface Ended {
  readonly said: string;
  readonly status: number;
}

export function well(said: string): Ended {
  return { said, status: EXIT.fine };
}

/**
 * Waits until it has ended; what is missing until then is told as it changes.
 *
 * @param judge what is missing, or how it has ended
 * @returns the exit status
 */
export async function settled(
  name: string,
  options: PlaceOptions & CarryOutOptions,
  judge: (world: World) => string | Ended,
): Promise<number> {
  const { timeout, json = false } = options;
  const signals = new EndSignals();
  const clients = new Clients(options);
  const end = Date.now() + timeoutMs(timeout);
  let said: string | null = null;
  try {
    const feed = new LiveFeed(clients.openAll(findPlaces(options, process.env)), CHANGE_NEEDS);
    await feed.ready(signals.aborted);
    while (signals.first === undefined) {
      const world = feed.follower.world();
      const what = world.isKnown("icSb") ? judge(world) : "OVN_IC_Southbound can't be read";
      if (typeof what !== "string") {
        if (!json) print(`${what.said}\n`);
        return what.status;
      }
      if (Date.now() >= end) {
        show(2, `ovn-ic ${name}: after ${timeout} s: ${printable(what)}\n`);
        return EXIT.late;
      }
      if (what !== said) show(2, `ovn-ic ${name}: waiting: ${printable(what)}\n`);
      said = what;
      await feed.next(end, signals.aborted);
    }
    return signals.exitStatus;
  } finally {
    signals.release();
    await clients.close();
  }
}
