/** What people know a unit by. */
import type { ZoneView } from "../model/index.ts";
import { splitKey } from "../model/index.ts";
import type { WorkItem, WorkItemProblem } from "./transactions.ts";

/**
 * @example formatWorkItemName({ planner: advertisedRoutes, key: "ts1\u000010.66.2.1/24" }, view); // "ts1 10.66.2.1/24"
 */
export function formatWorkItemName({ reconciler, key }: WorkItem, view: ZoneView): string {
  return reconciler.formatKey?.(key, view) ?? splitKey(key).join(" ");
}

/** A line for people. The only unit of a planner has no name. */
export function describeProblem({ item, name, text }: WorkItemProblem): string {
  return [item.reconciler.name, name, text].filter((part) => part !== "").join(": ");
}
