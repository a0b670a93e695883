// `sync --dry-run --out FILE` saves a plan, and `sync --plan FILE` applies it.

import type { PlannedTransaction, RowDescription } from "#core/sync/plan/index";
import type { SavedPlan } from "#core/sync/simulation/index";
import {
  comparePlans,
  PlanAllowlist,
  PlanFileError,
  parsePlan,
  serializePlan,
} from "#core/sync/simulation/index";
import { readInputFile, writeFileAtomically } from "../shared/files.ts";
import { formatRowName } from "../shared/format/plan.ts";
import { CommandError } from "../shared/index.ts";
import type { SyncReport } from "./format.ts";

/**
 * Saves the plan of a dry run, unless the run failed.
 *
 * @throws CommandError if the file cannot be written
 */
export function savePlanFile(file: string, { zone, rows, message }: SyncReport): void {
  if (message !== undefined) return;
  writeFileAtomically(file, serializePlan({ zone, createdAt: new Date().toISOString(), rows }));
}

interface PlanRunner {
  /** Performs a dry run. */
  readonly simulate: () => Promise<SyncReport>;
  /** Commits every transaction for which `vetoTransaction` returns null. */
  readonly write: (
    vetoTransaction: (transaction: PlannedTransaction) => string | null,
  ) => Promise<SyncReport>;
}

/**
 * Applies a saved plan if it still matches the pending changes.
 *
 * @throws CommandError if the plan file is invalid or was saved for another zone
 */
export async function applySavedPlan(file: string, { simulate, write }: PlanRunner): Promise<SyncReport> {
  const plan = readPlanFile(file);
  const now = await simulate();
  if (now.message !== undefined) return now;
  if (now.zone !== plan.zone)
    throw new CommandError(`${file}: the plan is for zone ${plan.zone}, not ${now.zone}`);
  const difference = comparePlans(plan.rows, now.rows);
  if (difference !== null) {
    const message = [
      `${file}: the databases have changed since ${plan.createdAt}, so nothing was written; create a new plan`,
      ...formatRowList("no longer needed", difference.gone),
      ...formatRowList("not in the plan", difference.added),
    ].join("; ");
    return { ...now, status: "conflict", message, transactions: 0, rows: [] };
  }
  const permit = new PlanAllowlist(plan.rows);
  const unplannedRows = new Map<string, RowDescription>();
  const report = await write((transaction) => {
    const found = permit.findUnplannedRows(transaction);
    for (const row of found) unplannedRows.set(formatRowName(row), row);
    return found.length === 0 ? null : NOT_IN_PLAN_MESSAGE;
  });
  if (unplannedRows.size === 0) return report;
  const message = formatRowList(
    "the databases were modified during the run, so these unplanned changes were skipped",
    [...unplannedRows.values()],
  );
  return { ...report, status: "conflict", message: message.join() };
}

const NOT_IN_PLAN_MESSAGE = "not in the plan";

function readPlanFile(file: string): SavedPlan {
  const text = readInputFile(file).toString("utf8");
  try {
    return parsePlan(text);
  } catch (error) {
    throw error instanceof PlanFileError ? new CommandError(`${file}: ${error.message}`) : error;
  }
}

const MAX_LISTED_ROWS = 10;

function formatRowList(what: string, rows: readonly RowDescription[]): string[] {
  if (rows.length === 0) return [];
  const more = rows.length > MAX_LISTED_ROWS ? `, and ${rows.length - MAX_LISTED_ROWS} more` : "";
  return [`${what}: ${rows.slice(0, MAX_LISTED_ROWS).map(formatRowName).join(", ")}${more}`];
}
