/** Explains where a route is advertised and learned, and which rule rejects it. */

export { listIgnoredOptions, omitIgnoredOptions } from "#deployment/state/ignored-options";
export { ROUTE_REJECTIONS } from "../fixes/route-fixes.ts";
export { leadsToAggregator } from "../routing/aggregate-paths.ts";
export { selectBestRoute } from "../routing/best-route.ts";
export { isRejectionEnforced, UNUSABLE_ROUTE_REASONS } from "../routing/controller-rules.ts";
export { isRedistributed, redistributesOrigin } from "../routing/redistribution.ts";
export { isWithinConfiguredAggregate } from "./aggregates.ts";
export { findBlockingOption, isPropagationPending, PARTICIPATION_RULES } from "./blocking-rules.ts";
export type { RouteExplanation, RoutePath, RouteQuery, RouterOutcome, RouteSummary } from "./explain.ts";
export { explainRoute, summarizeRoutes } from "./explain.ts";
export type { ListedRoute, RouteState } from "./list-routes.ts";
export { getRouteState, listRoutes, ROUTE_STATES } from "./list-routes.ts";
export { requireRouterSelector, resolveRouterSelector } from "./router-selector.ts";
export type { AdvertiseResult } from "./rules/advertise-results.ts";
export { evaluateAdvertising } from "./rules/advertise-results.ts";
export type { LearnResult, RouterSelector } from "./rules/learn-results.ts";
export { evaluateLearning, prefersDynamicRoute } from "./rules/learn-results.ts";
export { listRoutePropagations } from "./rules/propagation.ts";
export type { FailedRule, RuleResult } from "./rules/rule-results.ts";
export { findNextFailedRule, listFailedRules } from "./rules/rule-results.ts";
export {
  collectStoredPrefixes,
  needsAllRoutes,
  PREFIX_TABLES,
  selectRelatedPrefixes,
} from "./tables.ts";
export type { UnattachedLearner } from "./unattached-learner.ts";
