/**
 * `ovn-ic-tools/core`: the schemas of the four databases, and the controller that keeps one zone in sync with the
 * IC databases. See docs/library.md for examples.
 *
 * Only the exports of this module are public. A type is exported if an exported function accepts or returns it,
 * or if docs/library.md names it.
 *
 * @packageDocumentation
 */

export type { ConnectOptions, InterconnectClient } from "./connection/interconnect-client.ts";
export { connect } from "./connection/interconnect-client.ts";
export type { DatabaseOptions } from "./connection/resolve-endpoints.ts";
export { createController } from "./library.ts";
export type { DatabaseName, RowOf } from "./model/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/databases.ts";
export type { Controller, ControllerOptions } from "./sync/controller/index.ts";
export type { ZoneOptions } from "./sync/controller/options.ts";
export type { SyncResult, SyncStatus } from "./sync/pass/result.ts";
export { SyncError } from "./sync/pass/result.ts";
export type { SimulateZoneOptions, SyncZoneOptions } from "./sync/pass/sync-zone.ts";
export { simulateZone, syncZone } from "./sync/pass/sync-zone.ts";
export type { PlannedTransaction, RowDescription, WorkItemProblem } from "./sync/plan/index.ts";
export { describeProblem, describeRows } from "./sync/plan/index.ts";
export type { ErrorCode } from "./util/error-code.ts";
export type { Hint } from "./util/problem.ts";
export { formatHint, ProblemError } from "./util/problem.ts";
