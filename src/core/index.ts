/**
 * `ovn-ic-tools/core`: the schemas of the four databases, and the controller that keeps one zone in sync with the
 * IC databases. See docs/library.md for examples.
 *
 * Only the exports of this module are public. A type is exported if an exported function accepts or returns it,
 * or if docs/library.md names it.
 *
 * @packageDocumentation
 */

export { createController, simulateZone } from "./library.ts";
export type { DatabaseName, RowOf } from "./model/databases.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/databases.ts";
export type { Controller, ControllerConnectOptions, ControllerOptions } from "./sync/controller/index.ts";
export type { PlannedTransaction, RowDescription, WorkItemProblem } from "./sync/plan/index.ts";
export { describeProblem, describeRows } from "./sync/plan/index.ts";
export type { Simulation } from "./sync/simulation/index.ts";
export type { ErrorCode } from "./util/error-code.ts";
export type { Hint } from "./util/problem.ts";
export { formatHint, ProblemError } from "./util/problem.ts";
