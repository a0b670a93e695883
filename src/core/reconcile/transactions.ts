/** What the engine hands out, and what it is told in return. */
import type { DatabaseName } from "../model/index.ts";
import type { PlannedOperation } from "./operations.ts";
import type { Reconciler } from "./reconciler.ts";

/** One object of a planner. */
export interface WorkItem {
  readonly reconciler: Reconciler;
  readonly key: string;
}

/** What one unit wants of one database. */
export interface WorkItemOperations {
  readonly item: WorkItem;
  readonly operations: readonly PlannedOperation[];
}

/** To be committed as one. */
export interface PlannedTransaction {
  readonly database: DatabaseName;
  readonly parts: readonly WorkItemOperations[];
}

/**
 * How a commit ended: see `CommitResult` of the client. "unavailable": the server can write nothing now,
 * whatever it is. `text` is for people.
 */
export interface CommitOutcome {
  readonly status: "unchanged" | "committed" | "tryAgain" | "notLocked" | "unknown" | "unavailable" | "error";
  readonly text?: string;
  /** Whether a server stays unavailable until somebody does something about it. */
  readonly persistent?: boolean;
}

/** A unit that the server refuses, or that can't be planned. */
export interface WorkItemProblem {
  readonly item: WorkItem;
  /** What people know the unit by. */
  readonly name: string;
  readonly text: string;
}
