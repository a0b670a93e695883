/**
 * `ovn-ic-tools/deployment`: read, diagnose and change all zones of a deployment. See docs/library.md for examples.
 *
 * This entry point is experimental until version 1.0, so any release may change its exports.
 *
 * This module also exports parts of `src/deployment` and `src/analysis`. It is in the highest of the three layers,
 * because imports point downward. The rules in `src/core/index.ts` determine which types are exported.
 *
 * @packageDocumentation
 */

export type { CheckCode, CheckGroup, StatusStage } from "#analysis/doctor/model/check";
export type {
  DoctorFinding,
  Occurrences,
  PeerContact,
} from "#analysis/doctor/model/doctor-finding";
export type { BaselineOptions, DoctorReport } from "#analysis/doctor/run/run-checks";
export type { SkippedChecks } from "#analysis/doctor/run/skipped-checks";
export type { BrokenPaths, Degradation, FindingSubject } from "#analysis/fixes/finding";
export type { BestRouteSelection, CompetingRoute } from "#analysis/routing/best-route";
export type { TraceService } from "#analysis/routing/packet";
export type { ChosenRoute } from "#analysis/routing/route-lookup";
export type { DeploymentDiagnosis } from "#analysis/status/diagnose-deployment";
export { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
export type { GatewayList, ListedGateway, ListedTransitPort } from "#analysis/status/gateways";
export { listGateways } from "#analysis/status/gateways";
export type {
  DeploymentStatus,
  Health,
  HealthState,
  IcStatus,
  StageResult,
  StatusReport,
  TenantStatus,
  ZoneStatus,
} from "#analysis/status/health";
export type { ZoneMode } from "#analysis/status/stages";
export { computeStatus } from "#analysis/status/status";
export type { ZoneVersions } from "#analysis/status/versions";
export type { DeploymentEndpoints } from "#core/connection/endpoints";
export type { CronJob } from "#core/model/liveness/cron-job";
export type { Assertion } from "#core/model/transit/assertions";
export type { ReadFailureKind } from "#core/util/connection-failures";
export type { DomainDatapath, RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
export { findRoutingDomain, listRoutingDomains } from "#deployment/domains/routing-domains";
export type { DrainedGateway, GatewayDrainState } from "#deployment/gateways/gateway-drains";
export type { ActiveController, DeploymentLiveness, ZoneLiveness } from "#deployment/liveness/liveness";
export type { ZoneComponent } from "#deployment/liveness/zone-components";
export type { ControllerDemands } from "#deployment/probes/probe-controller";
export type { LivenessOptions } from "#deployment/probes/probe-liveness";
export { probeLiveness } from "#deployment/probes/probe-liveness";
export type { DatabaseFileSet, DumpOptions } from "#deployment/reader/index";
export { dumpDatabase, readDatabaseFiles } from "#deployment/reader/index";
export { selectDomains } from "#deployment/scope/select-domains";
export type { DatabaseDump, DumpFailure, DumpResult } from "#deployment/state/database-dump";
export { isDatabaseDump } from "#deployment/state/database-dump";
export type { DeploymentScope, DomainSelector } from "#deployment/state/deployment-scope";
export type {
  ConfiguredZoneProperties,
  DeploymentDumps,
  IgnoredZone,
  IgnoredZoneReason,
  LoadedZone,
  PeerZone,
  UnavailableDatabase,
  UnreadZone,
  ZoneDumps,
  ZoneProperties,
  ZoneState,
  ZonesByName,
} from "#deployment/state/deployment-state";
export { DeploymentState } from "#deployment/state/deployment-state";
export { SnapshotError } from "#deployment/state/dump-codec";
export type { Snapshot, SnapshotReports } from "#deployment/state/snapshot";
export { readSnapshot } from "#deployment/state/snapshot";
export type { DatabaseSelection, RowSelection } from "#deployment/state/table-selection";
export type {
  AdvertiseResult,
  LearnResult,
  LearnState,
  ListedRoute,
  NearbyPrefix,
  RelatedAggregate,
  RouteExplanation,
  RouteOverride,
  RoutePath,
  RouteQuery,
  RouterOutcome,
  RouteState,
  RouteVerdict,
  RuleResult,
  StaticPath,
  UnattachedLearner,
} from "../analysis/explain/index.ts";
export { explainRoute, listRoutes } from "../analysis/explain/index.ts";
export type { RouteFix } from "../analysis/fixes/route-fixes.ts";
export type { ReachabilityChangeSummary } from "../analysis/paths/descriptions.ts";
export { summarizeReachabilityChanges } from "../analysis/paths/descriptions.ts";
export type {
  CrossingEnd,
  LossGrade,
  PathCause,
  PathCrossing,
  PathGroup,
  PathNetwork,
  PathSet,
  PathVerdict,
  Reachability,
  ReachabilityChange,
  ReachabilityEffect,
} from "../analysis/paths/paths.ts";
export type {
  CausePaths,
  LossCounts,
  PathCounts,
  ReachabilitySummary,
  ZonePairPaths,
} from "../analysis/paths/summary.ts";
export { summarizeReachability } from "../analysis/paths/summary.ts";
export type {
  AssertionCounts,
  AssertionState,
  OtherFamilyTrace,
  TrafficResult,
} from "../analysis/reachability/index.ts";
export {
  analyzeReachability,
  compareReachability,
  traceTraffic,
} from "../analysis/reachability/index.ts";
export type { Redistribution } from "../analysis/routing/redistribution.ts";
export type {
  PacketPath,
  TraceDirection,
  TraceLeak,
  TraceObstacle,
  TraceQuery,
  TraceResult,
  TraceStep,
  TraceStepDetails,
  TraceStepKind,
  TraceVerdict,
  TunnelEnd,
} from "../analysis/trace/index.ts";
export type { RouterSelector } from "../deployment/names/router-selector.ts";
export { attachRouter } from "./attach/attach-router.ts";
export { detachRouter } from "./attach/detach-router.ts";
export type { AttachRouterSpec, RouterChangeResult, RouterLink } from "./attach/router-spec.ts";
export { drainGateway, undrainGateway } from "./gateway/drain.ts";
export type { AddressAllocation } from "./ipam/address-pool.ts";
export type { ReservationResult, ReservationSpec } from "./ipam/reservations.ts";
export { listAllocations, releaseAddresses, reserveAddresses } from "./ipam/reservations.ts";
export type { ApplyManifestOptions, ApplyManifestResult } from "./manifest/apply-manifest.ts";
export { applyManifest } from "./manifest/apply-manifest.ts";
export type { Drift } from "./manifest/drift.ts";
export { exportManifest } from "./manifest/export.ts";
export { exportManifests } from "./manifest/export-manifests.ts";
export type {
  AttachmentManifest,
  ChassisPriorities,
  KeyValue,
  KeyValues,
  Manifest,
  ManifestSection,
  TransitRouterManifest,
  TransitSwitchManifest,
  WaiverManifest,
  ZoneManifest,
} from "./manifest/manifest.ts";
export type { DomainJoin, JoinedDomain } from "./pipeline/plan/domain-joins.ts";
export type { PathImpact, RouterConnection } from "./pipeline/plan/path-effects.ts";
export type {
  ChangeOptions,
  ChangeReporter,
  ChangeResult,
  EditPlan,
  EditStep,
  LockEvent,
  PreparedPlan,
  Verification,
} from "./pipeline/plan/run-types.ts";
export { ChangeError } from "./pipeline/plan/run-types.ts";
export type { Waiver } from "./pipeline/plan/waivers.ts";
export type { SessionOptions } from "./pipeline/session/open-session.ts";
export { openSession } from "./pipeline/session/open-session.ts";
export type { ChangeSession, ReadOptions } from "./pipeline/session/session.ts";
export type { StoredState } from "./pipeline/session/stored-source.ts";
export type { RbacPlan, RbacStep } from "./rbac/change.ts";
export { disableRbac } from "./rbac/disable.ts";
export type { RbacVerdict } from "./rbac/drift.ts";
export type { EnableRbacSpec, SchemaStore } from "./rbac/enable.ts";
export { enableRbac } from "./rbac/enable.ts";
export type { RbacStatus } from "./rbac/status.ts";
export { readRbacStatus } from "./rbac/status.ts";
export type { ZoneAccess } from "./rbac/zones.ts";
export type { PreparedRestore, RestoreSpec } from "./snapshot/restore-snapshot.ts";
export { prepareRestore, restoreSnapshot } from "./snapshot/restore-snapshot.ts";
export {
  adoptZone,
  decommissionZone,
  drainZone,
  renameZone,
  undrainZone,
} from "./zone/lifecycle.ts";
