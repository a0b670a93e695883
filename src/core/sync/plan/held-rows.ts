/** The rule by which the scheduler and dry runs hold deletions during the grace period of IC-SB. */
import type { DatabaseName } from "#core/model/index";
import type { PlannedOperation } from "./operations.ts";
import { getRowName } from "./operations.ts";

/**
 * Returns the display names of the zone's rows that a work item deletes from a database. If there are any, all of
 * these operations wait for the end of the grace period, because an insertion may replace a deleted row.
 */
export function listRowsToHold(database: DatabaseName, operations: readonly PlannedOperation[]): string[] {
  if (database !== "nb" && database !== "sb") return [];
  return operations.flatMap((operation) =>
    operation.kind === "delete" ? `${operation.table} ${getRowName(operation.old)}` : [],
  );
}
