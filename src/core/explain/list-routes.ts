import type { DecidingRow } from "../model/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { withMemoization } from "../state/fleet-state.ts";
import type { AdvertiseResult } from "./advertise-results.ts";
import type { LearnResult } from "./learn-results.ts";
import { listRoutePropagations } from "./propagation.ts";
import { listFailedRules } from "./rule-results.ts";

/** All values of `RouteState`. */
export const ROUTE_STATES = ["advertised", "learned", "filtered", "pending"] as const;
/** The state of a `ListedRoute`. A `pending` route passes all rules but is not yet written. */
export type RouteState = (typeof ROUTE_STATES)[number];

/** A route that one router advertises, learns or filters. */
export interface ListedRoute {
  readonly zone: string;
  /** null if the zone's databases are unavailable. */
  readonly router: string | null;
  readonly state: RouteState;
  readonly prefix: string;
  readonly origin: string | null;
  readonly transitSwitch: string;
  /** The zone that advertises it. */
  readonly from: string;
  /** Why the route is filtered, pending or about to be removed. */
  readonly reason?: string;
  readonly decidedBy?: DecidingRow;
}

/**
 * Lists the advertised, learned, filtered and pending routes of all zones, like `ovn-icctl route list`.
 * @example const filtered = listRoutes(fleet).filter(({ state }) => state === "filtered");
 */
export function listRoutes(fleet: FleetState): ListedRoute[] {
  return withMemoization(fleet, () => {
    const routes: ListedRoute[] = [];
    for (const { advertisement, transitSwitch, learnResults } of listRoutePropagations(fleet))
      for (const step of [advertisement, ...learnResults])
        routes.push(toListedRoute(advertisement, transitSwitch, step));
    return routes;
  });
}

/** Derives the state of a route from its rule results. */
export function getRouteState(step: AdvertiseResult | LearnResult): RouteState {
  if ("learned" in step) {
    if (step.learned !== null) return "learned";
  } else if (step.advertised !== null) return "advertised";
  const [stop] = listFailedRules(step.checks);
  return stop === undefined || stop.rule === "controller" ? "pending" : "filtered";
}

function toListedRoute(
  { zone: from, prefix, origin }: AdvertiseResult,
  transitSwitch: string,
  step: AdvertiseResult | LearnResult,
): ListedRoute {
  const { zone, router, checks } = step;
  const { reason, decidedBy } = listFailedRules(checks)[0] ?? {};
  return {
    zone,
    router,
    state: getRouteState(step),
    prefix,
    origin,
    transitSwitch,
    from,
    ...(reason === undefined ? {} : { reason }),
    ...(decidedBy === undefined ? {} : { decidedBy }),
  };
}
