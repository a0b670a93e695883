/** What should exist, kind by kind, and the rows that this needs. What others may use of it. */
export { CONTROLLER_RULES, RECONCILERS } from "./all.ts";
export type { Rejection } from "./drops.ts";
export {
  describeFormerZone,
  describeUnnamedZone,
  FORMER_ZONE_REASON,
  findFormerZone,
  suggestFormerZoneFix,
  UNNAMED_ZONE_REASON,
} from "./former-zone.ts";
export { findGatewayMisconfiguration } from "./ports/port-mistakes.ts";
export { listAdvertisablePrefixes } from "./routes/advertised-routes.ts";
export type { EvaluatedCandidate } from "./routes/judgements.ts";
export { evaluateCandidates, evaluateOffers } from "./routes/judgements.ts";
export { ROUTE_QUOTA } from "./routes/route-guards.ts";
export type { RuleEvaluation } from "./rules.ts";
