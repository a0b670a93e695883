/**
 * `ovn-ic-tools/core`: the schemas of the four databases, and the controller that keeps one zone in sync with the
 * IC databases. See docs/library.md for examples.
 *
 * Only the exports of this module are public. A type is exported if another export refers to it, or if
 * docs/library.md names it.
 *
 * @packageDocumentation
 */

export type { ServerGroup } from "./connection/cluster-split.ts";
export type { ComponentLiveness, LivenessCause } from "./connection/component-liveness.ts";
export type { ConnectionLimits } from "./connection/connection-pool.ts";
export type { DatabaseLiveness, MemberState } from "./connection/database-liveness.ts";
export type { DatabaseEndpoint, ZoneEndpoints } from "./connection/endpoints.ts";
export type { ConnectOptions, InterconnectClient } from "./connection/interconnect-client.ts";
export { connect } from "./connection/interconnect-client.ts";
export type { DatabaseOptions } from "./connection/resolve-endpoints.ts";
export type {
  CertificateFile,
  CertificateInfo,
  ProbedServer,
  ProbeReport,
  ServerState,
} from "./connection/server-status.ts";
export type { DecidingRow, Diagnostic, RowRef } from "./model/diagnostics/diagnostic.ts";
export type { Fault, FaultId, FaultKind } from "./model/diagnostics/faults.ts";
export type { ReasonCode, RouteReason } from "./model/diagnostics/reason-codes.ts";
export type { GatewayPriority } from "./model/gateways/gateway-ports.ts";
export type { NorthdRelease } from "./model/releases/releases.ts";
export type { DatabaseName, IcNb, IcSb, Nb, RowOf, Sb, Schemas, TableOf } from "./model/tables/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/tables/databases.ts";
export type { Controller, ControllerOptions } from "./sync/controller/index.ts";
export type { ControllerState, ControllerStatus, ZoneOptions } from "./sync/controller/options.ts";
export { createController } from "./sync/create-controller.ts";
export type { ForwardingKind } from "./sync/impact/forwarding-state.ts";
export type { Impact } from "./sync/impact/impact.ts";
export type { SyncResult, SyncStatus } from "./sync/pass/result.ts";
export { SyncError } from "./sync/pass/result.ts";
export type { SimulateZoneOptions, SyncZoneOptions } from "./sync/pass/sync-zone.ts";
export { simulateZone, syncZone } from "./sync/pass/sync-zone.ts";
export type { ColumnChange, JsonColumn } from "./sync/plan/describe-rows.ts";
export type { PlannedTransaction, RowDescription, WorkItemProblem } from "./sync/plan/index.ts";
export { describeProblem, describeRows } from "./sync/plan/index.ts";
export type { CommitOutcome } from "./sync/plan/work-item.ts";
export type { HeldRoute } from "./sync/reconcilers/routes/held-routes.ts";
export type { Environment } from "./util/default-remotes.ts";
export type { ErrorCode } from "./util/error-code.ts";
export { formatHint } from "./util/format-hint.ts";
export type { Fix, Hint, OptionReference, Problem, ProblemErrorOptions } from "./util/problem.ts";
export { ProblemError } from "./util/problem.ts";
export type { Severity } from "./util/severity.ts";
