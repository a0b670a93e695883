/** Turns row changes into differences and events for the `watch` and `snapshot diff` commands. */
export type { ChangeCause } from "./causes.ts";
export { ChangeTracker } from "./change-tracker.ts";
export type { DeploymentComparison, ResourceDiff } from "./compare.ts";
export { compareDeployments } from "./compare.ts";
export { compareOtherColumns } from "./compare-columns.ts";
export type { ChangeEvent, ExplainedChange } from "./events.ts";
export { buildChangeEvents } from "./events.ts";
export { FlapDampener } from "./flap-dampener.ts";
export type { ResourceKindName } from "./resources.ts";
export { CHANGE_TABLES, RESOURCE_KIND_NAMES } from "./resources.ts";
