/**
 * `ovn-ic-tools/core`: inspect and change an OVN Interconnection deployment, and run or simulate its
 * controller. See docs/library.md for examples.
 *
 * Only the exports of this module are public. A type is exported if an exported function accepts or returns it,
 * or if docs/library.md names it.
 *
 * @packageDocumentation
 */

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
export type { DeploymentDumps } from "#deployment/state/deployment-state";
export { DeploymentState } from "#deployment/state/deployment-state";
export { SnapshotError } from "#deployment/state/dump-codec";
export type { Snapshot } from "#deployment/state/snapshot";
export { readSnapshot } from "#deployment/state/snapshot";
export { attachRouter } from "#operations/attach/attach-router";
export { detachRouter } from "#operations/attach/detach-router";
export type { AttachRouterSpec, RouterChangeResult, RouterLink } from "#operations/attach/router-spec";
export { drainGateway, undrainGateway } from "#operations/gateway/drain";
export type { AddressAllocation } from "#operations/ipam/address-pool";
export type { ReservationResult, ReservationSpec } from "#operations/ipam/reservations";
export { listAllocations, releaseAddresses, reserveAddresses } from "#operations/ipam/reservations";
export type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
export { applyManifest } from "#operations/manifest/apply-manifest";
export { exportManifest } from "#operations/manifest/export";
export type { Manifest } from "#operations/manifest/manifest";
export type { SessionOptions } from "#operations/pipeline/open-session";
export { openSession } from "#operations/pipeline/open-session";
export type { PathImpact } from "#operations/pipeline/path-effects";
export type { ChangeOptions, ChangeReporter, ChangeResult } from "#operations/pipeline/run-types";
export { ChangeError } from "#operations/pipeline/run-types";
export type { ChangeSession } from "#operations/pipeline/session";
export type { RbacPlan } from "#operations/rbac/change";
export { disableRbac } from "#operations/rbac/disable";
export type { EnableRbacSpec } from "#operations/rbac/enable";
export { enableRbac } from "#operations/rbac/enable";
export type { RbacStatus } from "#operations/rbac/status";
export { readRbacStatus } from "#operations/rbac/status";
export type { PreparedRestore, RestoreSpec } from "#operations/snapshot/restore-snapshot";
export { prepareRestore, restoreSnapshot } from "#operations/snapshot/restore-snapshot";
export {
  adoptZone,
  decommissionZone,
  drainZone,
  renameZone,
  undrainZone,
} from "#operations/zone/lifecycle";
export type { DeploymentEndpoints } from "./connection/endpoints.ts";
export { createController, diagnoseDeployment, simulateZone } from "./library.ts";
export type { Assertion } from "./model/assertions.ts";
export type { DatabaseName, RowOf } from "./model/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/databases.ts";
export type { Controller, ControllerConnectOptions, ControllerOptions } from "./sync/controller/index.ts";
export type { PlannedTransaction, RowDescription, WorkItemProblem } from "./sync/plan/index.ts";
export { describeProblem, describeRows } from "./sync/plan/index.ts";
export type { Simulation } from "./sync/simulation/index.ts";
export type { Hint } from "./util/problem.ts";
export { formatHint, ProblemError } from "./util/problem.ts";
