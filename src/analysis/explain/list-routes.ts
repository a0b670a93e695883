import type { DecidingRow } from "#core/model/index";
import { networkKey } from "#core/net/prefix";
import { requireArguments } from "#core/util/arguments";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DEPLOYMENT, withMemoization } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { AdvertiseResult } from "./rules/advertise-results.ts";
import type { LearnResult } from "./rules/learn-results.ts";
import type { RoutePropagation } from "./rules/propagation.ts";
import { listRoutePropagations } from "./rules/propagation.ts";
import { listFailedRules } from "./rules/rule-results.ts";

/** All values of `RouteState`. */
export const ROUTE_STATES = ["advertised", "learned", "aggregated", "filtered", "pending"] as const;
/**
 * The state of a `ListedRoute`. An `aggregated` route is suppressed by an aggregate. A `pending` route passes
 * all rules but is not yet written.
 */
export type RouteState = (typeof ROUTE_STATES)[number];

/** A route that one router advertises, learns or filters. */
export interface ListedRoute {
  readonly zone: string;
  /** null if the zone's databases are unavailable. */
  readonly router: string | null;
  readonly state: RouteState;
  /** The prefix as it is stored, including host bits, such as `10.0.1.1/24`. */
  readonly prefix: string;
  /** The canonical prefix without host bits, such as `10.0.1.0/24`. Equal to `prefix` if that is invalid. */
  readonly network: string;
  /**
   * The route's next hop in IC-SB; null if unknown. For a route that is not advertised, this is the next hop
   * that would be advertised.
   */
  readonly nexthop: string | null;
  readonly origin: string | null;
  readonly transitSwitch: string;
  /** The zone that advertises the route. */
  readonly from: string;
  /** Why the route is filtered, pending or about to be removed. */
  readonly reason?: string;
  readonly decidedBy?: DecidingRow;
  /** Present if the route is an aggregate. */
  readonly isAggregate?: true;
  /** The aggregate that is advertised instead of an `aggregated` route. */
  readonly suppressedBy?: string;
}

/**
 * Lists the advertised, learned, filtered and pending routes of all zones, like `ovn-icctl route list`.
 * @example const filtered = listRoutes(deployment).filter(({ state }) => state === "filtered");
 */
export function listRoutes(rawDeployment: DeploymentState): ListedRoute[] {
  requireArguments(arguments, { deployment: DEPLOYMENT });
  const deployment = omitIgnoredOptions(rawDeployment);
  return withMemoization(deployment, () => {
    const routes: ListedRoute[] = [];
    for (const propagation of listRoutePropagations(deployment))
      for (const step of [propagation.advertisement, ...propagation.learnResults])
        routes.push(toListedRoute(propagation, step));
    return routes;
  });
}

/** Derives the state of a route from its rule results. */
export function getRouteState(step: AdvertiseResult | LearnResult): RouteState {
  if ("learned" in step) {
    if (step.learned !== null) return "learned";
  } else if (step.advertised !== null) return "advertised";
  else if (step.suppressedBy !== undefined) return "aggregated";
  const [stop] = listFailedRules(step.checks);
  return stop === undefined || stop.rule === "controller" ? "pending" : "filtered";
}

function toListedRoute(
  {
    advertisement: { zone: from, prefix, origin, isAggregate, suppressedBy },
    transitSwitch,
    route,
  }: RoutePropagation,
  step: AdvertiseResult | LearnResult,
): ListedRoute {
  const { zone, router, checks } = step;
  const { reason, decidedBy } = listFailedRules(checks)[0] ?? {};
  return {
    zone,
    router,
    state: getRouteState(step),
    prefix,
    network: networkKey(prefix),
    nexthop: route?.nexthop || null,
    origin,
    transitSwitch,
    from,
    ...(reason === undefined ? {} : { reason }),
    ...(decidedBy === undefined ? {} : { decidedBy }),
    ...(isAggregate === undefined ? {} : { isAggregate }),
    ...(suppressedBy === undefined ? {} : { suppressedBy }),
  };
}
