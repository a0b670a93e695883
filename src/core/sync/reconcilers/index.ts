/**
 * The reconcilers, with one directory per feature. Also exports the rules for use by the `doctor` and `route
 * explain` commands.
 */

export { ADDRESS_SETS_FEATURE } from "./address-sets/tables.ts";
export {
  describeFormerZone,
  describeUnnamedZone,
  FORMER_ZONE_REASON,
  findFormerZone,
  suggestFormerZoneFix,
  UNNAMED_ZONE_REASON,
} from "./availability-zone/former-zone.ts";
export { listPortsAwaitingKey } from "./ports/flow-refresh.ts";
export { findRegistrationObstacle } from "./ports/registration-obstacles.ts";
export { CONTROLLER_RULES, RECONCILERS, ROUTE_RECONCILERS } from "./registry.ts";
export { advertisedRouteReconciler, listAdvertisablePrefixes } from "./routes/advertised-routes.ts";
export type { HeldRoute } from "./routes/held-routes.ts";
export { listHeldRoutes } from "./routes/held-routes.ts";
export { describeUnlearnedRoute, listLearningPorts } from "./routes/learned-routes.ts";
export { findLearnRejection, isLearningEnabled } from "./routes/learning-rules.ts";
export { listContributors } from "./routes/route-candidates.ts";
export type { EvaluatedCandidate } from "./routes/route-evaluation.ts";
export { evaluateCandidates, evaluateOffers } from "./routes/route-evaluation.ts";
export { getDenyListOption, listPrefixRejections, passesPrefixRules } from "./routes/route-filters.ts";
export { ROUTE_QUOTA } from "./routes/route-guards.ts";
export { usesUsableOnly } from "./routes/tables.ts";
export { countSkippedOffers } from "./routes/tag-index.ts";
export { acceptsTag, checkTag, getTagRules } from "./routes/tag-rules.ts";
export { isBackendStopped } from "./service-monitors/stopped-backends.ts";
export { backendKey, getMonitorIndexes, SERVICE_MONITORS_FEATURE } from "./service-monitors/tables.ts";
export type { RouteRejection } from "./shared/rejection.ts";
export { DISCARD_WARNINGS, describeRejection } from "./shared/rejection.ts";
export type { RuleEvaluation } from "./shared/rules.ts";
export {
  countLocalDatapaths,
  HIGH_KEY_USAGE,
  isNearVxlanKeyLimit,
  MAX_VXLAN_DATAPATH_KEYS,
} from "./transit-switches/vxlan-mode.ts";
