// The `+ ~ -` diff that all commands use for planned row changes.

import type { Impact } from "#core/sync/impact/impact";
import type { ColumnChange, JsonColumn, RowDescription } from "#core/sync/plan/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import { formatNameList } from "#core/util/summarize-names";
import type { TerminalPalette } from "../colors.ts";
import { shortenList } from "./shorten.ts";

/** The changed rows of one database. */
export interface DatabaseDiff {
  /** Null for an IC database. */
  readonly zone: string | null;
  /** The name of the database in its schema, such as `OVN_Northbound`. */
  readonly database: string;
  /** The server, in OVSDB remote syntax. */
  readonly endpoint: string;
  readonly rows: readonly RowDescription[];
}

const ACTION_SIGNS = { insert: "+", update: "~", delete: "-" } as const;

/** The number of rows up to which a plan is shown in full. */
const MAX_PLAN_ROWS = 40;

/** The total number of lines for the rows of a plan that exceeds `MAX_PLAN_ROWS`. */
const MAX_PLAN_LINES = 18;

/**
 * Formats the changes of each database under a heading, grouped by table and followed by an empty line. A large
 * plan shows the number of rows for each table and action, and as many examples as fit.
 */
export function formatDatabaseDiffs(
  diffs: readonly DatabaseDiff[],
  palette: TerminalPalette,
  verbose = false,
): string[] {
  const isComplete = verbose || diffs.reduce((sum, { rows }) => sum + rows.length, 0) <= MAX_PLAN_ROWS;
  const sections = diffs.map((diff) => ({
    diff,
    groups: [
      ...groupByKeys(diff.rows, ({ table, action }) => [isComplete ? table : `${table} ${action}`]).values(),
    ],
  }));
  const maxLines = MAX_PLAN_LINES / sections.flatMap(({ groups }) => groups).length - 1;
  const formatGroup = (rows: readonly RowDescription[]) => {
    const [first] = rows;
    if (first === undefined) return [];
    const { action, table } = first;
    if (!isComplete && formatRow(first, palette).length > maxLines) {
      const names = formatNameList(rows.map(({ name }) => name || "(unnamed)"));
      return `  ${palette[action](`${ACTION_SIGNS[action]} ${table}`)} ${palette.wrap(toPrintable(names), 6)}`;
    }
    return shortenList(rows, {
      verbose: isComplete,
      maxItems: 1,
      maxLines,
      format: (row) => formatRow(row, palette),
      describeOmitted: ({ length }) =>
        `  ${ACTION_SIGNS[action]} ${formatCountedNoun(length, `more ${table} row`)}`,
    }).flat();
  };
  return [
    ...sections.flatMap(({ diff, groups }) => [
      `${palette.heading(formatDatabaseName(diff))} ${palette.dim(toPrintable(`(${diff.endpoint})`))}`,
      ...groups.flatMap(formatGroup),
      "",
    ]),
    ...(isComplete ? [] : ["Use -v to show all rows and columns."]),
  ];
}

/** Returns a name such as `az1 OVN_Northbound` or `OVN_IC_Northbound`. */
export function formatDatabaseName({ zone, database }: Pick<DatabaseDiff, "zone" | "database">): string {
  return zone === null ? database : `${toPrintable(zone)} ${database}`;
}

/** Formats the totals of a plan, followed by the lines that describe its effects. */
export function formatPlanSummary(rows: readonly RowDescription[], effects: readonly string[]): string[] {
  const count = (action: RowDescription["action"]) => rows.filter((row) => row.action === action).length;
  return [
    `Plan: ${count("insert")} to add, ${count("update")} to change, ${count("delete")} to delete.`,
    effects.length === 0 ? "Impact: no routes, gateways or NAT rules change." : "Impact:",
    ...effects,
  ];
}

export const MAX_IMPACT_ITEMS = 3;

/** Up to `maxItems` effects get one line each. A longer list is grouped, and cut to `maxLines` lines. */
const IMPACT_LIMITS = { maxItems: 20, maxLines: 8 };

/**
 * Formats each effect of a plan as an indented line. The line lists the first few affected prefixes or names. In a
 * long list, one example stands for the effects of the same kind in a zone, and losses come first.
 */
export function formatImpact(impact: readonly Impact[], palette: TerminalPalette, verbose = false): string[] {
  const styles = {
    removed: palette.delete,
    reduced: palette.update,
    changed: palette.update,
    added: palette.insert,
  };
  const format = ({ effect, text, items }: Impact, suffix = "") => {
    const isShortened = !verbose && items.length > MAX_IMPACT_ITEMS;
    const shown = isShortened ? [...items.slice(0, MAX_IMPACT_ITEMS), "..."] : items;
    const list = shown.map((item) => toPrintable(item)).join(", ");
    return `  ${palette.wrap(`${styles[effect](toPrintable(text))}: ${list}${suffix}`, 4)}`;
  };
  if (verbose || impact.length <= IMPACT_LIMITS.maxItems) return impact.map((item) => format(item));
  const sorted = Object.keys(styles).flatMap((effect) => impact.filter((item) => item.effect === effect));
  const groups = groupByKeys(sorted, ({ zone, kind, effect }) => [`${zone} ${kind} ${effect}`]);
  return shortenList([...groups.values()], {
    verbose,
    maxItems: 1,
    maxLines: IMPACT_LIMITS.maxLines,
    format: ([first, ...similar]) =>
      first === undefined
        ? []
        : [format(first, similar.length === 0 ? "" : ` (and ${similar.length} similar)`)],
    describeOmitted: (omitted) =>
      `  ... and ${formatCountedNoun(omitted.flat().length, "more effect")} (use -v)`,
  }).flat();
}

/** Formats a row change as `+ Logical_Switch ts1`. */
function formatRowName({ action, table, name }: RowDescription): string {
  return `${ACTION_SIGNS[action]} ${table} ${toPrintable(name)}`.trimEnd();
}

function formatRow(row: RowDescription, palette: TerminalPalette): string[] {
  const details = Object.entries(row.columns)
    .filter(([column]) => column !== "name" || row.action === "update")
    .map(([column, change]) => `${toPrintable(column)}: ${formatColumnChange(row, change)}`);
  if (row.after !== undefined) details.push(`after ${row.after}`);
  if (row.why !== undefined) details.push(palette.dim(`(${toPrintable(row.why)})`));
  return [`  ${palette[row.action](formatRowName(row))}`, ...details.map((line) => `      ${line}`)];
}

function formatColumnChange({ action }: RowDescription, change: ColumnChange): string {
  const { old, new: now, choice, added, removed } = change;
  if (added !== undefined || removed !== undefined) {
    const list = (sign: string, names: JsonColumn = []) =>
      [names].flat().map((name) => `${sign}${formatValue(name)}`);
    return [...list("+", added), ...list("-", removed)].join(" ");
  }
  if (action === "delete") return formatValue(old);
  const value = choice === undefined ? formatValue(now) : `(${choice}, ${formatValue(now)})`;
  return action === "update" ? `${formatValue(old)} → ${value}` : value;
}

function formatValue(value: JsonColumn | undefined): string {
  if (value === null || value === undefined) return "(none)";
  if (typeof value === "string") return value === "" ? '""' : toPrintable(value);
  return toPrintable(JSON.stringify(value));
}
