/** Adapts the route learning rules to the behavior of a zone's controller. */

import type { ReasonCode } from "#core/model/index";
import type { ControllerBehavior } from "#core/model/releases/releases";
import type { RuleEvaluation } from "#core/sync/reconcilers/index";
import { hasControllerBehavior } from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

/** The rejection reasons that apply only if the zone's controller has a certain behavior. */
const BEHAVIOR_BY_REJECTION: ReadonlyMap<ReasonCode, ControllerBehavior> = new Map([
  ["load-balancer-not-allowed", "load-balancer-routes"],
  ["own-load-balancer-wins", "load-balancer-routes"],
  ["nexthop-not-on-network", "checks-nexthop-network"],
  ["dynamic-route-wins", "prefers-dynamic-routes"],
  ["router-disabled", "disabled-router-learns-nothing"],
]);

/**
 * The rejection reasons that make a route unusable for forwarding, even if the router has learned the route.
 */
export const UNUSABLE_ROUTE_REASONS: ReadonlySet<string> = new Set<ReasonCode>([
  "nexthop-not-on-network",
  "router-disabled",
  "transit-port-disabled",
  "no-address-on-port",
  "learned-route-bfd-down",
]);

/** Checks whether the zone's controller is known to reject routes for the given reason. */
export function isRejectionEnforced(zone: LoadedZone, reason: ReasonCode): boolean {
  const behavior = BEHAVIOR_BY_REJECTION.get(reason);
  return behavior === undefined || hasControllerBehavior(zone, behavior);
}

/**
 * Removes the rejections that have no effect on a route that is already learned. A rejection is kept only if
 * it makes the route unusable or is enforced by the zone's controller.
 */
export function omitIneffectiveRejections(
  zone: LoadedZone,
  evaluations: readonly RuleEvaluation[],
): RuleEvaluation[] {
  return evaluations.map((evaluation) => {
    const reason = evaluation.rejection?.reason;
    const isKept =
      reason === undefined || UNUSABLE_ROUTE_REASONS.has(reason) || isRejectionEnforced(zone, reason);
    return isKept ? evaluation : { ...evaluation, rejection: null };
  });
}
