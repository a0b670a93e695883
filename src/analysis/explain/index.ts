/** Explains where a route is advertised and learned, and which rule rejects it. */

export { selectBestRoute } from "../routing/best-route.ts";
export type { AdvertiseResult } from "./advertise-results.ts";
export { evaluateAdvertising } from "./advertise-results.ts";
export { leadsToAggregator } from "./aggregate-paths.ts";
export { isWithinConfiguredAggregate } from "./aggregates.ts";
export { findBlockingOption, isPropagationPending, PARTICIPATION_RULES } from "./blocking-rules.ts";
export { isRejectionEnforced, UNUSABLE_ROUTE_REASONS } from "./controller-rules.ts";
export type { RouteExplanation, RoutePath, RouteQuery, RouterOutcome, RouteSummary } from "./explain.ts";
export { explainRoute, summarizeRoutes } from "./explain.ts";
export { listIgnoredOptions, omitIgnoredOptions } from "./ignored-options.ts";
export type { LearnResult, RouterSelector } from "./learn-results.ts";
export { evaluateLearning, prefersDynamicRoute } from "./learn-results.ts";
export type { ListedRoute, RouteState } from "./list-routes.ts";
export { getRouteState, listRoutes, ROUTE_STATES } from "./list-routes.ts";
export { listRoutePropagations } from "./propagation.ts";
export { isRedistributed, redistributesOrigin } from "./redistribution.ts";
export { ROUTE_REJECTIONS } from "./route-fixes.ts";
export { requireRouterSelector, resolveRouterSelector } from "./router-selector.ts";
export type { FailedRule, RuleResult } from "./rule-results.ts";
export { findNextFailedRule, listFailedRules } from "./rule-results.ts";
export {
  collectStoredPrefixes,
  needsAllRoutes,
  PREFIX_TABLES,
  selectRelatedPrefixes,
} from "./tables.ts";
export type { UnattachedLearner } from "./unattached-learner.ts";
