/** Decides when each work item is planned and which items share a transaction. */

export { computeBackoffMs } from "./backoff-queue.ts";
export { Scheduler } from "./scheduler.ts";
