// The text and JSON output of `sync`. The version of the JSON format changes when a property is renamed or
// removed, but not when a property is added.

import { writeSync } from "node:fs";
import type { Diagnostic } from "#core/model/index";
import type { JsonColumn, RowCounts, RowDescription, WorkItemProblem } from "#core/reconcile/index";
import { countRows } from "#core/reconcile/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../shared/colours.ts";
import { PLAIN_PALETTE } from "../shared/colours.ts";
import { formatJsonOutput } from "../shared/json-output.ts";

/** The outcome of a run. */
export type SyncStatus = "in-sync" | "changes" | "conflict" | "standby" | "not-converged" | "error";

export interface SyncReport {
  readonly zone: string;
  readonly status: SyncStatus;
  /** The reason why the zone is not in sync. */
  readonly message?: string;
  readonly transactions: number;
  readonly rows: readonly RowDescription[];
  readonly notes: readonly Diagnostic[];
  /** Probable misconfigurations. */
  readonly findings: readonly Diagnostic[];
  readonly problems: readonly WorkItemProblem[];
}

/**
 * Formats the report of a run as one line of JSON. If `withRows` is true, the output lists the individual
 * rows in addition to the row counts.
 */
export function formatSyncJson(report: SyncReport, withRows: boolean): string {
  const { zone, status, message, transactions, rows, notes, findings, problems } = report;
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
    notes: [...notes, ...findings],
    problems: problems.map(({ item, name, text }) => ({
      reconciler: item.reconciler.name,
      item: name,
      text,
    })),
  });
}

/** Formats the number of rows written to each table. */
export function formatSyncSummary(report: SyncReport): string {
  const { rows, transactions } = report;
  const zone = toPrintable(report.zone);
  if (rows.length === 0 && report.status !== "in-sync") return "";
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

/** Formats the changes of a dry run, grouped by database and table. */
export function formatSyncPlan(report: SyncReport, palette: TerminalPalette = PLAIN_PALETTE): string {
  const zone = toPrintable(report.zone);
  if (report.rows.length === 0) return `${zone}: in sync, no changes\n`;
  const lines: string[] = [];
  for (const [database, tables] of groupRowsByTable(report.rows)) {
    lines.push(palette.heading(database));
    for (const row of [...tables.values()].flat())
      for (const line of formatRow(row, palette)) lines.push(line);
  }
  lines.push(`${zone}: planned changes: ${formatCounts(sumRowCounts(report.rows))}`);
  return `${lines.join("\n")}\n`;
}

function groupRowsByTable(rows: readonly RowDescription[]): Map<string, Map<string, RowDescription[]>> {
  const databases = new Map<string, Map<string, RowDescription[]>>();
  for (const row of rows) {
    const tables = databases.get(row.database) ?? new Map<string, RowDescription[]>();
    databases.set(row.database, tables);
    const list = tables.get(row.table) ?? [];
    tables.set(row.table, list);
    list.push(row);
  }
  return databases;
}

/** Formats a row change as `+ Logical_Switch ts1`. */
export function formatRowName({ action, table, name }: RowDescription): string {
  return `${ACTION_SIGNS[action]} ${table} ${toPrintable(name)}`;
}

const ACTION_SIGNS = { insert: "+", update: "~", delete: "-" } as const;

function formatRow(row: RowDescription, palette: TerminalPalette): string[] {
  const columns = Object.entries(row.columns).map(([column, { old, new: now, choice }]) => {
    const before = row.action === "update" ? `${formatValue(old)} → ` : "";
    const after = choice === undefined ? formatValue(now) : `(${choice}, ${formatValue(now)})`;
    return `      ${toPrintable(column)}: ${before}${after}`;
  });
  if (row.after !== undefined) columns.push(`      after ${row.after}`);
  const head = palette[row.action](formatRowName(row));
  return [`  ${head}`, ...columns, palette.dim(`      (${toPrintable(row.why)})`)];
}

function formatValue(value: JsonColumn | undefined): string {
  if (value === null || value === undefined) return "(none)";
  if (typeof value === "string") return value === "" ? '""' : toPrintable(value);
  return toPrintable(JSON.stringify(value));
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

/** Prints a warning to stderr. */
export function printSyncWarning(text: string): void {
  writeSync(2, `ovn-icctl sync: ${toPrintable(text)}\n`);
}
