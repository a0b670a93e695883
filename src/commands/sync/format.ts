// The text and JSON output of `sync`. The version of the JSON format changes when a property is renamed or
// removed, but not when a property is added.

import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/index";
import type { SyncResult } from "#core/sync/pass/result";
import type { RowCounts, RowDescription } from "#core/sync/plan/index";
import { countRows, toChangedObject } from "#core/sync/plan/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../shared/colors.ts";
import { formatImpact, formatObjectDiffs, formatPlanSummary, formatRowDiffs } from "../shared/format/plan.ts";
import { formatJsonOutput } from "../shared/json-output.ts";
import { printError } from "../shared/output.ts";

/** The result of a run that has neither read nor written anything. */
export const EMPTY_RESULT: Omit<SyncResult, "status"> = {
  zone: "",
  transactions: 0,
  rows: [],
  notes: [],
  findings: [],
  problems: [],
};

/**
 * Formats the result of a run as one line of JSON. If `withRows` is true, the output lists the individual
 * rows in addition to the row counts.
 */
export function formatSyncJson(result: SyncResult, withRows: boolean): string {
  const { zone, status, message, transactions, rows, impact, notes, findings, problems } = result;
  const counts = Object.fromEntries(
    [...countRows(rows)].map(([database, tables]) => [database, Object.fromEntries(tables)]),
  );
  return formatJsonOutput("sync", {
    zone,
    status,
    ...(message === undefined ? {} : { message }),
    ...sumRowCounts(rows),
    transactions,
    tables: counts,
    ...(withRows ? { rows } : {}),
    impact,
    notes: [...notes, ...findings],
    problems: problems.map(({ item, name, text }) => ({
      reconciler: item.reconciler.name,
      item: name,
      text,
    })),
  });
}

/** Formats the number of rows written to each table. */
export function formatSyncSummary(result: SyncResult): string {
  const { rows, transactions } = result;
  const zone = toPrintable(result.zone);
  if (rows.length === 0 && result.status !== "in-sync") return "";
  if (rows.length === 0) return `${zone}: in sync, no changes\n`;
  const { inserted, updated, deleted } = sumRowCounts(rows);
  const lines = [
    `${zone}: ${formatCounts({ inserted, updated, deleted })} in ${formatCountedNoun(transactions, "transaction")}`,
  ];
  for (const [database, tables] of countRows(rows)) {
    for (const [table, counts] of tables) lines.push(`  ${database} ${table}: ${formatCounts(counts)}`);
  }
  return `${lines.join("\n")}\n`;
}

/** Formats the changes of a dry run, grouped by database. */
export function formatSyncPlan(
  { zone, rows, impact }: SyncResult,
  remotes: Readonly<Record<DatabaseName, string>>,
  palette: TerminalPalette,
  verbose = false,
): string {
  if (rows.length === 0) return `${toPrintable(zone)}: in sync, no changes\n`;
  const diffs = DATABASE_NAMES.flatMap((name) => {
    const database = SCHEMAS[name].name;
    const diff = {
      zone: name === "nb" || name === "sb" ? zone : null,
      database,
      endpoint: remotes[name],
      rows: rows.filter((row) => row.database === database),
    };
    return diff.rows.length === 0 ? [] : diff;
  });
  const effects = impact ? formatImpact(impact, palette, verbose) : ["  unknown: the plan is incomplete"];
  // Each row that a controller writes, such as a route, is an object of its own.
  const changes = verbose
    ? formatRowDiffs(diffs, palette)
    : formatObjectDiffs(
        diffs.map((diff) => ({ ...diff, objects: diff.rows.map(toChangedObject) })),
        palette,
      );
  return `${[...changes, ...formatPlanSummary(rows, effects)].join("\n")}\n`;
}

function sumRowCounts(rows: readonly RowDescription[]): RowCounts {
  const counts: RowCounts = { inserted: 0, updated: 0, deleted: 0 };
  for (const tables of countRows(rows).values()) {
    for (const tableCounts of tables.values()) {
      counts.inserted += tableCounts.inserted;
      counts.updated += tableCounts.updated;
      counts.deleted += tableCounts.deleted;
    }
  }
  return counts;
}

function formatCounts({ inserted, updated, deleted }: RowCounts): string {
  const parts = [
    [inserted, "inserted"],
    [updated, "changed"],
    [deleted, "deleted"],
  ] as const;
  return parts.flatMap(([n, word]) => (n === 0 ? [] : [`${n} ${word}`])).join(", ");
}

export function printSyncWarning(text: string): void {
  printError(`ovn-icctl sync: ${toPrintable(text)}\n`);
}
