/** What has changed, in the words of those who run zones. What others may use of it. */
export type { ChangeCause } from "./causes.ts";
export type { ChangedRowIds, DatabaseId } from "./chronicle.ts";
export { ChangeTracker } from "./chronicle.ts";
export type { FleetComparison, ResourceDiff } from "./compare.ts";
export { compareFleets } from "./compare.ts";
export type { ChangeEvent, ExplainedChange } from "./events.ts";
export { buildChangeEvents } from "./events.ts";
export { FlapDampener } from "./flaps.ts";
export type { ResourceKindName } from "./things.ts";
export { CHANGE_TABLES, RESOURCE_KIND_NAMES } from "./things.ts";
