/** Whoever follows what is planned: to tell which unit notes are about, or what planning takes. */
import type { WorkItem } from "./transactions.ts";

export interface PlanObserver {
  /** A unit is about to be planned: what was noted of it before is noted anew, if it is still so. */
  readonly beforePlan?: (item: WorkItem) => void;
  /** It has been planned, or its planner has thrown. */
  readonly afterPlan?: (item: WorkItem) => void;
}

/** Plans a unit under the eyes of some. */
export function runWithObservers(observers: readonly PlanObserver[], item: WorkItem, plan: () => void): void {
  for (const { beforePlan } of observers) beforePlan?.(item);
  try {
    plan();
  } finally {
    for (const { afterPlan } of observers) afterPlan?.(item);
  }
}
