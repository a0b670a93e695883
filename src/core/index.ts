/**
 * `ovn-ic-tools/core`: inspect and change an OVN Interconnection deployment, and run or simulate its
 * controller. See docs/library.md for examples.
 *
 * Only the exports of this module are public. A type is exported if an exported function accepts or returns it,
 * or if docs/library.md names it.
 *
 * @packageDocumentation
 */

export type { DoctorReport } from "./analysis/doctor/run-checks.ts";
export type { RouteExplanation, RouteQuery } from "./analysis/explain/explain.ts";
export { explainRoute } from "./analysis/explain/explain.ts";
export type { ListedRoute } from "./analysis/explain/list-routes.ts";
export { listRoutes } from "./analysis/explain/list-routes.ts";
export type { ReachabilityChangeSummary } from "./analysis/reachability/descriptions.ts";
export { summarizeReachabilityChanges } from "./analysis/reachability/descriptions.ts";
export type { Reachability, ReachabilityChange } from "./analysis/reachability/paths.ts";
export { analyzeReachability, compareReachability } from "./analysis/reachability/reachability.ts";
export type { ReachabilitySummary } from "./analysis/reachability/summary.ts";
export { summarizeReachability } from "./analysis/reachability/summary.ts";
export type { GatewayList } from "./analysis/status/gateways.ts";
export { listGateways } from "./analysis/status/gateways.ts";
export type { DeploymentStatus } from "./analysis/status/status.ts";
export { computeStatus } from "./analysis/status/status.ts";
export type { TraceResult } from "./analysis/trace/trace.ts";
export type { TraceQuery } from "./analysis/trace/trace-traffic.ts";
export { traceTraffic } from "./analysis/trace/trace-traffic.ts";
export type { DumpOptions } from "./connection/databases/dump-database.ts";
export { dumpDatabase } from "./connection/databases/dump-database.ts";
export type { LivenessOptions } from "./connection/probes/probe-liveness.ts";
export { probeLiveness } from "./connection/probes/probe-liveness.ts";
export type { DeploymentEndpoints } from "./deployment/endpoints.ts";
export type { DeploymentLiveness } from "./deployment/liveness/liveness.ts";
export type { RoutingDomain, RoutingDomainMember } from "./deployment/routing-domains.ts";
export { findRoutingDomain, listRoutingDomains } from "./deployment/routing-domains.ts";
export { selectDomains } from "./deployment/scope/select-domains.ts";
export type { DatabaseDump, DumpResult } from "./deployment/state/database-dump.ts";
export { isDatabaseDump } from "./deployment/state/database-dump.ts";
export type { DomainSelector } from "./deployment/state/deployment-scope.ts";
export type { DeploymentDumps } from "./deployment/state/deployment-state.ts";
export { DeploymentState } from "./deployment/state/deployment-state.ts";
export { SnapshotError } from "./deployment/state/dump-codec.ts";
export type { Snapshot } from "./deployment/state/snapshot.ts";
export { readSnapshot } from "./deployment/state/snapshot.ts";
export { createController, diagnoseDeployment, simulateZone } from "./library.ts";
export type { Assertion } from "./model/assertions.ts";
export type { DatabaseName, RowOf } from "./model/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/databases.ts";
export { attachRouter } from "./operations/attach/attach-router.ts";
export { detachRouter } from "./operations/attach/detach-router.ts";
export type { AttachRouterSpec, RouterChangeResult, RouterLink } from "./operations/attach/router-spec.ts";
export { drainGateway, undrainGateway } from "./operations/gateway/drain.ts";
export type { AddressAllocation } from "./operations/ipam/address-pool.ts";
export type { ReservationResult, ReservationSpec } from "./operations/ipam/reservations.ts";
export { listAllocations, releaseAddresses, reserveAddresses } from "./operations/ipam/reservations.ts";
export type { ApplyManifestOptions } from "./operations/manifest/apply-manifest.ts";
export { applyManifest } from "./operations/manifest/apply-manifest.ts";
export { exportManifest } from "./operations/manifest/export.ts";
export type { Manifest } from "./operations/manifest/manifest.ts";
export type { SessionOptions } from "./operations/pipeline/open-session.ts";
export { openSession } from "./operations/pipeline/open-session.ts";
export type { PathImpact } from "./operations/pipeline/path-effects.ts";
export type { ChangeOptions, ChangeReporter, ChangeResult } from "./operations/pipeline/run-types.ts";
export { ChangeError } from "./operations/pipeline/run-types.ts";
export type { ChangeSession } from "./operations/pipeline/session.ts";
export type { RbacPlan } from "./operations/rbac/change.ts";
export { disableRbac } from "./operations/rbac/disable.ts";
export type { EnableRbacSpec } from "./operations/rbac/enable.ts";
export { enableRbac } from "./operations/rbac/enable.ts";
export type { RbacStatus } from "./operations/rbac/status.ts";
export { readRbacStatus } from "./operations/rbac/status.ts";
export type { PreparedRestore, RestoreSpec } from "./operations/snapshot/restore-snapshot.ts";
export { prepareRestore, restoreSnapshot } from "./operations/snapshot/restore-snapshot.ts";
export {
  adoptZone,
  decommissionZone,
  drainZone,
  renameZone,
  undrainZone,
} from "./operations/zone/lifecycle.ts";
export type { Controller, ControllerConnectOptions, ControllerOptions } from "./sync/controller/index.ts";
export type { PlannedTransaction, RowDescription, WorkItemProblem } from "./sync/plan/index.ts";
export { describeProblem, describeRows } from "./sync/plan/index.ts";
export type { Simulation } from "./sync/simulation/index.ts";
export type { Hint } from "./util/problem.ts";
export { formatHint, ProblemError } from "./util/problem.ts";
