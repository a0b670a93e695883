/** Which unit is planned when, and with whom. What others may use of it. */
export type { SchedulerOptions } from "./scheduler.ts";
export { Scheduler } from "./scheduler.ts";
export { computeBackoffMs } from "./waiting.ts";
