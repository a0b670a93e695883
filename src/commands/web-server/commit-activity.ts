// Summarizes a committed transaction. The summary has one entry for each combination of operation kind, table
// and reason.

import type { ActivityEntry } from "#core/analysis/topology/model";
import { SCHEMAS } from "#core/model/index";
import type { PlannedTransaction } from "#core/sync/plan/index";
import { getRowName } from "#core/sync/plan/index";
import { MAX_LISTED_NAMES } from "#core/util/summarize-names";
import { formatTruncatedNames } from "../shared/format/route-explanation.ts";

const OPERATION_LABELS = { insert: "added", update: "changed", delete: "removed" } as const;

interface OperationGroup {
  readonly description: string;
  readonly why: string;
  readonly names: string[];
  count: number;
}

/**
 * Builds the event log entries. Each entry lists only the first few rows, to limit the work done in the
 * controller process.
 */
export function summarizeCommit({ database, parts }: PlannedTransaction, zone: string): ActivityEntry[] {
  const groups = new Map<string, OperationGroup>();
  for (const { operations } of parts)
    for (const operation of operations) {
      if (operation.kind === "absent") continue;
      const { kind, table, why } = operation;
      const key = `${kind} ${table} ${why}`;
      const group = groups.get(key) ?? {
        description: `${OPERATION_LABELS[kind]} ${table}`,
        why,
        names: [],
        count: 0,
      };
      groups.set(key, group);
      group.count++;
      if (group.names.length < MAX_LISTED_NAMES)
        group.names.push(getRowName(kind === "insert" ? operation.columns : operation.old));
    }
  const at = new Date().toISOString();
  return [...groups.values()].map(({ description, why, names, count }) => ({
    at,
    kind: "committed",
    text: `${zone}: ${description} ${formatTruncatedNames(names, count)} in ${SCHEMAS[database].name}`,
    why,
  }));
}
