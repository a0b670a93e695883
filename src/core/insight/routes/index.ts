/** Where routes come from, where they get to, and what stops them. What others may use of it. */
export type { LearnResult, RouterSelector } from "./arrivals.ts";
export { evaluateLearning } from "./arrivals.ts";
export { isInAllRouteTables, selectBestRoute } from "./choice.ts";
export type { AdvertiseResult } from "./departures.ts";
export { evaluateAdvertising } from "./departures.ts";
export type { RouteExplanation, RoutePath, RouterOutcome, RouteSummary } from "./explain.ts";
export { explainRoute, summarizeRoutes } from "./explain.ts";
export { findBlockingOption, isPropagationPending, PARTICIPATION_RULES } from "./forbidden.ts";
export type { FailedRule, RuleResult } from "./ladder.ts";
export { findNextFailedRule, listFailedRules } from "./ladder.ts";
export type { ListedRoute, RouteState } from "./list.ts";
export { getRouteState, listRoutes, ROUTE_STATES } from "./list.ts";
export { suggestRouteFix } from "./mends.ts";
export {
  collectStoredPrefixes,
  hasRouteLimit,
  PREFIX_TABLES,
  ROUTE_TABLES,
  selectTablesForNetwork,
} from "./needs.ts";
export { detectNorthdRelease } from "./northd.ts";
export { findOutputPort } from "./outputs.ts";
export type { ParsedPolicy } from "./policies.ts";
export { describePolicyAction, findOverridingPolicy, parseRouterPolicies } from "./policies.ts";
export { withMemoization } from "./settled.ts";
export { listUnreadDatabases } from "./unread.ts";
export { listRoutePropagations } from "./ways.ts";
