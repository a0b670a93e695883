/**
 * `ovn-ic-tools/core`: run or simulate an interconnection controller, and inspect the state and the routes of
 * all zones. See docs/library.md for examples.
 *
 * Only the exports of this module are public. Every type that appears in a public signature must also be
 * exported here.
 *
 * @packageDocumentation
 */

export type {
  Controller,
  ControllerConnectOptions,
  ControllerOptions,
  ControllerState,
  ControllerStatus,
} from "./controller/index.ts";
export type { Fix } from "./diagnostics/fixes.ts";
export type { DrainedGateway, GatewayDrainState } from "./doctor/index.ts";
export type { AdvertiseResult } from "./explain/advertise-results.ts";
export type { RelatedAggregate } from "./explain/aggregates.ts";
export type {
  RouteExplanation,
  RoutePath,
  RouteQuery,
  RouterOutcome,
  RouteVerdict,
} from "./explain/explain.ts";
export { explainRoute } from "./explain/explain.ts";
export type { LearnResult, LearnState, RouterSelector } from "./explain/learn-results.ts";
export type { ListedRoute, RouteState } from "./explain/list-routes.ts";
export { listRoutes } from "./explain/list-routes.ts";
export type { NearbyPrefix } from "./explain/prefix-lookup.ts";
export type { Redistribution } from "./explain/redistribution.ts";
export type { RouteFix } from "./explain/route-fixes.ts";
export type { RouteOverride } from "./explain/route-overrides.ts";
export type { RuleResult } from "./explain/rule-results.ts";
export type { StaticPath } from "./explain/static-paths.ts";
export { createController, simulateZone } from "./library.ts";
export type { DatabaseName, IcNb, IcSb, Nb, RowOf, Sb, Schemas, TableOf } from "./model/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/databases.ts";
export type { DecidingRow, Diagnostic, RowRef } from "./model/diagnostic.ts";
export type { ReasonCode } from "./model/reason-codes.ts";
export type {
  ColumnChange,
  CommitOutcome,
  JsonColumn,
  PlannedTransaction,
  RowDescription,
  WorkItemProblem,
} from "./reconcile/index.ts";
export { describeProblem, describeRows } from "./reconcile/index.ts";
export type { BestRouteSelection, CompetingRoute } from "./routing/best-route.ts";
export type { NorthdRelease } from "./routing/northd-release.ts";
export type { Simulation } from "./simulation/index.ts";
export type { DatabaseDump, DumpOptions, DumpResult, UnreachableDatabase } from "./state/database-dump.ts";
export { dumpDatabase, isDatabaseDump } from "./state/database-dump.ts";
export { SnapshotError } from "./state/dump-codec.ts";
export type { FleetDumps, UnavailableDatabase, ZoneDumps, ZoneState } from "./state/fleet-state.ts";
export { FleetState } from "./state/fleet-state.ts";
export type {
  CertificateFile,
  CertificateInfo,
  ProbedServer,
  ProbeReport,
  ServerState,
} from "./state/probe-servers.ts";
export type { Snapshot, SnapshotReports } from "./state/snapshot.ts";
export { readSnapshot } from "./state/snapshot.ts";
export type { DatabaseSelection, RowSelection } from "./state/table-selection.ts";
export type { StatusStage, ZoneMode } from "./status/stages.ts";
export type { FleetStatus, Health, HealthState, IcStatus, StageResult, ZoneStatus } from "./status/status.ts";
export { computeStatus } from "./status/status.ts";
export type { ZoneVersions } from "./status/versions.ts";
