/** Adapts the route learning rules to the behavior of a zone's controller. */
import type { ReasonCode, ZoneView } from "#core/model/index";
import { detectController, hasOvnBehavior } from "#core/model/index";
import type { RuleEvaluation } from "#core/sync/reconcilers/index";

/**
 * Maps each rejection reason to the first OVN release that refuses to learn a route for that reason. The
 * value is null if no release does so.
 */
const REJECTION_RELEASES: ReadonlyMap<ReasonCode, string | null> = new Map([
  ["load-balancer-not-allowed", "25.09"],
  ["own-load-balancer-wins", "25.09"],
  ["nexthop-not-on-network", "25.09"],
  ["dynamic-route-wins", "26.03"],
  ["router-disabled", null],
]);

/**
 * The rejection reasons that make a route unusable for forwarding, even if the router has learned the route.
 */
export const UNUSABLE_ROUTE_REASONS: ReadonlySet<string> = new Set<ReasonCode>([
  "nexthop-not-on-network",
  "router-disabled",
  "no-address-on-port",
]);

/** Checks whether the zone's controller is known to reject routes for the given reason. */
export function isRejectionEnforced(view: ZoneView, reason: ReasonCode): boolean {
  const since = REJECTION_RELEASES.get(reason);
  return since === undefined || hasOvnBehavior(detectController(view), since);
}

/**
 * Removes the rejections that have no effect on a route that is already learned. A rejection is kept only if
 * it makes the route unusable or is enforced by the zone's controller.
 */
export function omitIneffectiveRejections(
  view: ZoneView,
  evaluations: readonly RuleEvaluation[],
): RuleEvaluation[] {
  return evaluations.map((evaluation) => {
    const reason = evaluation.rejection?.reason;
    const isKept =
      reason === undefined || UNUSABLE_ROUTE_REASONS.has(reason) || isRejectionEnforced(view, reason);
    return isKept ? evaluation : { ...evaluation, rejection: null };
  });
}
