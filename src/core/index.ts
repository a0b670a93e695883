/**
 * `ovn-ic-tools/core`: what OVN Interconnection means, for programs of others. It says what controllers would
 * write and why, what keeps a route away, and is a controller itself. docs/library.md has examples.
 *
 * Other modules of the core are the project's own, and change without notice.
 */

export type { ControllerConnectOptions, ControllerOptions, ControllerState } from "./controller/index.ts";
export { Controller } from "./controller/index.ts";
export type {
  DumpResult,
  FleetDumps,
  RouteExplanation,
  RouterSelector,
  ZoneDumps,
  ZoneState,
} from "./insight.ts";
export {
  computeStatus,
  dumpDatabase,
  explainRoute,
  FleetState,
  isDatabaseDump,
  listRoutes,
  readSnapshot,
} from "./insight.ts";
export type { DatabaseName, RowOf, Schemas } from "./model/index.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/index.ts";
export type { RowDescription } from "./reconcile/index.ts";
export { CONTROLLER_RULES, RECONCILERS } from "./reconcilers/index.ts";
export type { Simulation } from "./simulation/index.ts";
export { simulate } from "./simulation/index.ts";
