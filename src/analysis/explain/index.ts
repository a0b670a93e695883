/**
 * Explains where a route is advertised and learned, and which rule rejects it. `explainRoute` does so for one
 * prefix, and `listRoutes` for all routes in IC-SB.
 *
 * Invariants:
 *
 * - The advertising and learning rules are those of the controller. The files in `rules` evaluate the
 *   reconcilers' rules and add their preconditions, so a new rule needs no code in this directory.
 * - An explanation is the same whether all routes were read, or only those that `selectRelatedPrefixes` selects.
 *   `needsAllRoutes`, `assessesFilter` and `isWithinConfiguredAggregate` detect the exceptions.
 */

// The explanation of one prefix.

export type { RelatedAggregate } from "./aggregates.ts";
export { findBlockingOption, isPropagationPending, PARTICIPATION_RULES } from "./blocking-rules.ts";
export type { RouteExplanation, RouteQuery, RouteSummary } from "./explain.ts";
export { explainRoute, explainRouteInTenants, summarizeRoutes } from "./explain.ts";
export type { NearbyPrefix } from "./prefix-lookup.ts";
export type { RouteOverride } from "./route-overrides.ts";
export type { RouterOutcome, RouteVerdict } from "./route-verdict.ts";
export { isFilteredAsIntended } from "./rules/filter-advice.ts";
export type { RoutePath } from "./rules/route-path.ts";
export type { StaticPath } from "./static-paths.ts";
export type { UnattachedLearner } from "./unattached-learner.ts";

// All routes.

export type { ListedRoute, RouteState } from "./list-routes.ts";
export { getRouteState, listRoutes, ROUTE_STATES } from "./list-routes.ts";
export { listRoutePropagations } from "./rules/propagation.ts";

// The rules at one router.

export { createLazyNetworks } from "./prefix-lookup.ts";
export type { AdvertiseResult } from "./rules/advertise-results.ts";
export { evaluateAdvertising } from "./rules/advertise-results.ts";
export type { LearnResult, LearnState } from "./rules/learn-results.ts";
export { evaluateLearning, prefersDynamicRoute } from "./rules/learn-results.ts";
export type { FailedRule, RuleResult } from "./rules/rule-results.ts";
export { findNextFailedRule, listFailedRules, refineReason } from "./rules/rule-results.ts";

// The rows that an explanation needs.

export { isWithinConfiguredAggregate } from "./aggregates.ts";
export {
  assessesFilter,
  collectStoredPrefixes,
  needsAllRoutes,
  PREFIX_TABLES,
  selectRelatedPrefixes,
} from "./tables.ts";
