/** Which unit is planned when, and with whom. What others may use of it. */

export { computeBackoffMs } from "./backoff-queue.ts";
export type { SchedulerOptions } from "./scheduler.ts";
export { Scheduler } from "./scheduler.ts";
