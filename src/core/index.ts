/**
 * `ovn-ic-tools/core`: run or simulate an interconnection controller, and inspect the state and the routes of
 * all zones. See docs/library.md for examples.
 *
 * Only the exports of this module are public. Every type that appears in a public signature must also be
 * exported here.
 *
 * @packageDocumentation
 */

export type { AdvertiseResult } from "./analysis/explain/advertise-results.ts";
export type { RelatedAggregate } from "./analysis/explain/aggregates.ts";
export type {
  RouteExplanation,
  RoutePath,
  RouteQuery,
  RouterOutcome,
  RouteVerdict,
} from "./analysis/explain/explain.ts";
export { explainRoute } from "./analysis/explain/explain.ts";
export type { LearnResult, LearnState, RouterSelector } from "./analysis/explain/learn-results.ts";
export type { ListedRoute, RouteState } from "./analysis/explain/list-routes.ts";
export { listRoutes } from "./analysis/explain/list-routes.ts";
export type { NearbyPrefix } from "./analysis/explain/prefix-lookup.ts";
export type { Redistribution } from "./analysis/explain/redistribution.ts";
export type { RouteFix } from "./analysis/explain/route-fixes.ts";
export type { RouteOverride } from "./analysis/explain/route-overrides.ts";
export type { RuleResult } from "./analysis/explain/rule-results.ts";
export type { StaticPath } from "./analysis/explain/static-paths.ts";
export type { BestRouteSelection, CompetingRoute } from "./analysis/routing/best-route.ts";
export type { StatusStage, ZoneMode } from "./analysis/status/stages.ts";
export type {
  FleetStatus,
  Health,
  HealthState,
  IcStatus,
  StageResult,
  ZoneStatus,
} from "./analysis/status/status.ts";
export { computeStatus } from "./analysis/status/status.ts";
export type { ZoneVersions } from "./analysis/status/versions.ts";
export type { DrainedGateway, GatewayDrainState } from "./deployment/gateway-drains.ts";
export type { NorthdRelease } from "./deployment/releases.ts";
export type { DomainDatapath, RoutingDomain, RoutingDomainMember } from "./deployment/routing-domains.ts";
export { findRoutingDomain, listRoutingDomains } from "./deployment/routing-domains.ts";
export type {
  DatabaseDump,
  DumpOptions,
  DumpResult,
  UnreachableDatabase,
} from "./deployment/state/database-dump.ts";
export { dumpDatabase, isDatabaseDump } from "./deployment/state/database-dump.ts";
export { SnapshotError } from "./deployment/state/dump-codec.ts";
export type {
  FleetDumps,
  UnavailableDatabase,
  ZoneDumps,
  ZoneState,
} from "./deployment/state/fleet-state.ts";
export { FleetState } from "./deployment/state/fleet-state.ts";
export type {
  CertificateFile,
  CertificateInfo,
  ProbedServer,
  ProbeReport,
  ServerState,
} from "./deployment/state/probe-servers.ts";
export type { Snapshot, SnapshotReports } from "./deployment/state/snapshot.ts";
export { readSnapshot } from "./deployment/state/snapshot.ts";
export type { DatabaseSelection, RowSelection } from "./deployment/state/table-selection.ts";
export { createController, simulateZone } from "./library.ts";
export type { DatabaseName, IcNb, IcSb, Nb, RowOf, Sb, Schemas, TableOf } from "./model/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/databases.ts";
export type { DecidingRow, Diagnostic, RowRef } from "./model/diagnostic.ts";
export type { ReasonCode } from "./model/reason-codes.ts";
export type {
  Controller,
  ControllerConnectOptions,
  ControllerOptions,
  ControllerState,
  ControllerStatus,
} from "./sync/controller/index.ts";
export type {
  ColumnChange,
  CommitOutcome,
  JsonColumn,
  PlannedTransaction,
  RowDescription,
  WorkItemProblem,
} from "./sync/plan/index.ts";
export { describeProblem, describeRows } from "./sync/plan/index.ts";
export type { Simulation } from "./sync/simulation/index.ts";
export type { Fix } from "./util/problem.ts";
