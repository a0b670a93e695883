/**
 * All that zones have to offer each other, each with what becomes of it at every router that could learn it.
 */
import type { Route } from "../schema/ic-sb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { AdvertiseResult } from "./advertise-results.ts";
import { evaluateAdvertising } from "./advertise-results.ts";
import type { LearnResult } from "./learn-results.ts";
import { evaluateLearning } from "./learn-results.ts";

/** A route of a router, on one transit switch that this has a port on, or should have. */
export interface RoutePropagation {
  readonly advertisement: AdvertiseResult;
  readonly transitSwitch: string;
  /** Its row, or the one that it would have; null if it can have none. */
  readonly route: Route | null;
  /** In zones whose own databases were read. */
  readonly learnResults: readonly LearnResult[];
}

/** To be used up within `settled`: there are many, and they have much in common. */
export function* listRoutePropagations(fleet: FleetState): Generator<RoutePropagation> {
  const zones = [...fleet.zones.values()];
  const read = zones.filter(({ view }) => view !== null);
  for (const owner of zones) {
    for (const { advertisement, route } of evaluateAdvertising(fleet, owner, null)) {
      const { transitSwitch, advertised } = advertisement;
      // A router without a port on any has nothing to do with other zones.
      if (transitSwitch === null) continue;
      const isOffered = advertised !== null && route !== null;
      const learnResults = isOffered
        ? read.flatMap((zone) => evaluateLearning(fleet, zone, route, true, null))
        : [];
      yield { advertisement, transitSwitch, route, learnResults };
    }
  }
}
