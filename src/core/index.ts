/**
 * `ovn-ic-tools/core`: what OVN Interconnection means, for programs of others. It says what controllers would
 * write and why, what keeps a route away, and is a controller itself. docs/library.md has examples.
 *
 * Other modules of the core are the project's own, and change without notice.
 */

export type { ControllerConnectOptions, ControllerOptions, ControllerState } from "./controller/index.ts";
export { Controller } from "./controller/index.ts";
export type { RouteExplanation, RouterSelector } from "./explain/index.ts";
export { explainRoute, listRoutes } from "./explain/index.ts";
export type { DatabaseName, RowOf, Schemas } from "./model/index.ts";
export { DATABASE_NAMES, SCHEMAS } from "./model/index.ts";
export type { RowDescription } from "./reconcile/index.ts";
export { CONTROLLER_RULES, RECONCILERS } from "./reconcilers/index.ts";
export type { Simulation } from "./simulation/index.ts";
export { simulate } from "./simulation/index.ts";
export type { DumpResult } from "./state/database-dump.ts";
export { dumpDatabase, isDatabaseDump } from "./state/database-dump.ts";
export type { FleetDumps, ZoneDumps, ZoneState } from "./state/fleet-state.ts";
export { FleetState } from "./state/fleet-state.ts";
export { readSnapshot } from "./state/snapshot.ts";
export { computeStatus } from "./status/status.ts";
