// `ovn-ic sync --dry-run --out FILE` keeps a plan, `ovn-ic sync --plan FILE` does just that.

import type { PlannedTransaction, RowDescription } from "#core/reconcile/index";
import type { SavedPlan } from "#core/simulation/index";
import { comparePlans, PlanAllowlist, PlanFileError, parsePlan, serializePlan } from "#core/simulation/index";
import { readInputFile, writeFileAtomically } from "../shared/files.ts";
import { CommandError } from "../shared/index.ts";
import type { SyncReport } from "./format.ts";
import { formatRowName } from "./format.ts";

/** Keeps what a dry run has found, if it came to its end. @throws CommandError */
export function savePlanFile(file: string, { zone, rows, message }: SyncReport): void {
  if (message !== undefined) return;
  writeFileAtomically(file, serializePlan({ zone, createdAt: new Date().toISOString(), rows }));
}

interface PlanRunner {
  /** Plans, and writes nothing. */
  readonly simulate: () => Promise<SyncReport>;
  /** Writes, as far as it is not forbidden. */
  readonly write: (
    vetoTransaction: (transaction: PlannedTransaction) => string | null,
  ) => Promise<SyncReport>;
}

/** Carries out a plan, if that is still what there is to be done. @throws CommandError */
export async function applySavedPlan(file: string, { simulate, write }: PlanRunner): Promise<SyncReport> {
  const plan = readPlanFile(file);
  const now = await simulate();
  if (now.message !== undefined) return now;
  if (now.zone !== plan.zone)
    throw new CommandError(`${file}: the plan is for zone ${plan.zone}, and this is ${now.zone}`);
  const difference = comparePlans(plan.rows, now.rows);
  if (difference !== null) {
    const message = [
      `${file}: rows have moved since ${plan.createdAt}, and nothing was written: make a new plan`,
      ...formatRowList("no more to be written", difference.gone),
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
  const message = formatRowList("rows have moved meanwhile; not in the plan, and not written", [
    ...unplannedRows.values(),
  ]);
  return { ...report, status: "conflict", message: message.join() };
}

const NOT_IN_PLAN_MESSAGE = "it is not in the plan";

function readPlanFile(file: string): SavedPlan {
  const text = readInputFile(file).toString("utf8");
  try {
    return parsePlan(text);
  } catch (error) {
    throw error instanceof PlanFileError ? new CommandError(`${file}: ${error.message}`) : error;
  }
}

/** Rows that are named one by one. */
const MAX_LISTED_ROWS = 10;

function formatRowList(what: string, rows: readonly RowDescription[]): string[] {
  if (rows.length === 0) return [];
  const more = rows.length > MAX_LISTED_ROWS ? `, and ${rows.length - MAX_LISTED_ROWS} more` : "";
  return [`${what}: ${rows.slice(0, MAX_LISTED_ROWS).map(formatRowName).join(", ")}${more}`];
}
