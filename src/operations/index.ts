/**
 * `ovn-ic-tools/deployment`: read, diagnose and change all zones of a deployment. See docs/library.md for examples.
 *
 * This module also exports parts of `src/deployment` and `src/analysis`. It is in the highest of the three layers,
 * because imports point downward. The rules in `src/core/index.ts` determine which types are exported.
 *
 * @packageDocumentation
 */

export { diagnoseDeployment } from "#analysis/doctor/diagnose-deployment";
export type { DoctorReport } from "#analysis/doctor/run-checks";
export type { RouteExplanation, RouteQuery } from "#analysis/explain/explain";
export { explainRoute } from "#analysis/explain/explain";
export type { ListedRoute } from "#analysis/explain/list-routes";
export { listRoutes } from "#analysis/explain/list-routes";
export type { ReachabilityChangeSummary } from "#analysis/reachability/descriptions";
export { summarizeReachabilityChanges } from "#analysis/reachability/descriptions";
export type { Reachability, ReachabilityChange } from "#analysis/reachability/paths";
export { analyzeReachability, compareReachability } from "#analysis/reachability/reachability";
export type { ReachabilitySummary } from "#analysis/reachability/summary";
export { summarizeReachability } from "#analysis/reachability/summary";
export type { GatewayList } from "#analysis/status/gateways";
export { listGateways } from "#analysis/status/gateways";
export type { DeploymentStatus } from "#analysis/status/status";
export { computeStatus } from "#analysis/status/status";
export type { TraceResult } from "#analysis/trace/trace";
export type { TraceQuery } from "#analysis/trace/trace-traffic";
export { traceTraffic } from "#analysis/trace/trace-traffic";
export type { DeploymentEndpoints } from "#core/connection/endpoints";
export type { Assertion } from "#core/model/assertions";
export type { CronJob } from "#core/model/cron-job";
export type { DumpOptions } from "#deployment/databases/dump-database";
export { dumpDatabase } from "#deployment/databases/dump-database";
export type { DeploymentLiveness } from "#deployment/liveness/liveness";
export type { LivenessOptions } from "#deployment/probes/probe-liveness";
export { probeLiveness } from "#deployment/probes/probe-liveness";
export type { RoutingDomain, RoutingDomainMember } from "#deployment/routing-domains";
export { findRoutingDomain, listRoutingDomains } from "#deployment/routing-domains";
export { selectDomains } from "#deployment/scope/select-domains";
export type { DatabaseDump, DumpResult } from "#deployment/state/database-dump";
export { isDatabaseDump } from "#deployment/state/database-dump";
export type { DomainSelector } from "#deployment/state/deployment-scope";
export type { DeploymentDumps, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
export { DeploymentState } from "#deployment/state/deployment-state";
export { SnapshotError } from "#deployment/state/dump-codec";
export type { Snapshot } from "#deployment/state/snapshot";
export { readSnapshot } from "#deployment/state/snapshot";
export { attachRouter } from "./attach/attach-router.ts";
export { detachRouter } from "./attach/detach-router.ts";
export type { AttachRouterSpec, RouterChangeResult, RouterLink } from "./attach/router-spec.ts";
export { drainGateway, undrainGateway } from "./gateway/drain.ts";
export type { AddressAllocation } from "./ipam/address-pool.ts";
export type { ReservationResult, ReservationSpec } from "./ipam/reservations.ts";
export { listAllocations, releaseAddresses, reserveAddresses } from "./ipam/reservations.ts";
export type { ApplyManifestOptions } from "./manifest/apply-manifest.ts";
export { applyManifest } from "./manifest/apply-manifest.ts";
export { exportManifest } from "./manifest/export.ts";
export type { Manifest } from "./manifest/manifest.ts";
export type { SessionOptions } from "./pipeline/open-session.ts";
export { openSession } from "./pipeline/open-session.ts";
export type { PathImpact } from "./pipeline/path-effects.ts";
export type { ChangeOptions, ChangeReporter, ChangeResult } from "./pipeline/run-types.ts";
export { ChangeError } from "./pipeline/run-types.ts";
export type { ChangeSession } from "./pipeline/session.ts";
export type { RbacPlan } from "./rbac/change.ts";
export { disableRbac } from "./rbac/disable.ts";
export type { EnableRbacSpec } from "./rbac/enable.ts";
export { enableRbac } from "./rbac/enable.ts";
export type { RbacStatus } from "./rbac/status.ts";
export { readRbacStatus } from "./rbac/status.ts";
export type { PreparedRestore, RestoreSpec } from "./snapshot/restore-snapshot.ts";
export { prepareRestore, restoreSnapshot } from "./snapshot/restore-snapshot.ts";
export {
  adoptZone,
  decommissionZone,
  drainZone,
  renameZone,
  undrainZone,
} from "./zone/lifecycle.ts";
