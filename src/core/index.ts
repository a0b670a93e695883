/**
 * `ovn-ic-tools/core`: what OVN Interconnection means, for programs of others. It says what controllers would
 * write and why, what keeps a route away, and is a controller itself. docs/library.md has examples.
 *
 * Other modules of the core are the project's own, and change without notice.
 */
export type {
  DumpResult,
  FleetDumps,
  RouteExplanation,
  RouterSelector,
  ZoneDumps,
  ZoneState,
} from "./insight/index.ts";
export {
  computeStatus,
  dumpDatabase,
  explainRoute,
  FleetState,
  isDatabaseDump,
  listRoutes,
  readSnapshot,
} from "./insight/index.ts";
export type { DatabaseName, RowOf, Schemas } from "./model/index.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/index.ts";
export { CONTROLLER_RULES, RECONCILERS } from "./planners/index.ts";
export type { RowDescription } from "./planning/index.ts";
export type { Simulation } from "./rehearsal/index.ts";
export { simulate } from "./rehearsal/index.ts";
export type { ControllerConnectOptions, ControllerOptions, ControllerState } from "./sync/run/index.ts";
export { Controller } from "./sync/run/index.ts";
