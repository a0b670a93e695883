// The `+ ~ -` diff that all commands use for planned row changes.

import { countAllPaths } from "#core/analysis/reachability/index";
import type { Impact, PathImpact } from "#core/operations/pipeline/index";
import type { ColumnChange, JsonColumn, RowDescription } from "#core/sync/plan/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import type { TerminalPalette } from "../colours.ts";
import { formatPathLines } from "./paths.ts";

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

/**
 * Formats the changes of one database under a heading, grouped by table.
 *
 * @param maxRowsPerTable the number of rows to show for each table; the remaining rows are only counted
 */
export function formatDatabaseDiff(
  diff: DatabaseDiff,
  palette: TerminalPalette,
  maxRowsPerTable = Number.POSITIVE_INFINITY,
): string[] {
  const lines = [...groupByKeys(diff.rows, ({ table }) => [table])].flatMap(([table, rows]) => [
    ...rows.slice(0, maxRowsPerTable).flatMap((row) => formatRow(row, palette)),
    ...(rows.length > maxRowsPerTable
      ? [`  ... and ${rows.length - maxRowsPerTable} more ${table} rows (see --json)`]
      : []),
  ]);
  return [
    `${palette.heading(formatDatabaseName(diff))} ${palette.dim(toPrintable(`(${diff.endpoint})`))}`,
    ...lines,
  ];
}

/** Returns a name such as `az1 OVN_Northbound` or `OVN_IC_Northbound`. */
export function formatDatabaseName({ zone, database }: Pick<DatabaseDiff, "zone" | "database">): string {
  return zone === null ? database : `${toPrintable(zone)} ${database}`;
}

/** The predicted effects of a plan. */
interface PlanEffects {
  readonly impact: readonly Impact[];
  /** Omitted if only one zone was simulated, so that no paths were traced. */
  readonly paths?: readonly PathImpact[];
  /** The zones whose impact could not be determined. */
  readonly unknownZones?: readonly string[];
  /** The reasons to refuse the plan, which include a failed simulation. */
  readonly errors?: readonly Problem[];
}

/** Formats the totals and the impact of a plan. */
export function formatPlanSummary(
  rows: readonly RowDescription[],
  { impact, paths, unknownZones = [], errors = [] }: PlanEffects,
  palette: TerminalPalette,
): string[] {
  const count = (action: RowDescription["action"]) => rows.filter((row) => row.action === action).length;
  // Routes that an aggregate replaces would otherwise look like an outage.
  const isHarmlessLoss =
    unknownZones.length + errors.length === 0 &&
    impact.some(({ kind, effect }) => kind === "learned-route" && effect === "removed") &&
    paths?.every(({ effect }) => effect !== "lost" && effect !== "unknown") === true;
  const effects = [
    ...formatImpact(impact, palette),
    ...formatPathImpacts(paths ?? [], palette),
    ...(isHarmlessLoss ? ["  no reachable path is lost"] : []),
    ...unknownZones.map((zone) => `  ${palette.warning(`unknown in ${toPrintable(zone)}`)}`),
  ];
  return [
    `Plan: ${count("insert")} to add, ${count("update")} to change, ${count("delete")} to delete.`,
    effects.length === 0 ? "Impact: no routes, gateways or NAT rules change." : "Impact:",
    ...effects,
  ];
}

const MAX_IMPACT_ITEMS = 3;

/** The maximum number of effects on paths that a plan shows. A drain has a separate cause in every zone. */
const MAX_PATH_IMPACTS = 10;

/**
 * Formats each effect of a plan as an indented line. The line lists the first few affected prefixes or names.
 */
export function formatImpact(impact: readonly Impact[], palette: TerminalPalette): string[] {
  return impact.map(({ effect, text, items }) => {
    const shown = items.length > MAX_IMPACT_ITEMS ? [...items.slice(0, MAX_IMPACT_ITEMS), "..."] : items;
    const style = {
      removed: palette.delete,
      changed: palette.update,
      reduced: palette.update,
      added: palette.insert,
    }[effect];
    return `  ${palette.wrap(`${style(toPrintable(text))}: ${toPrintable(shown.join(", "))}`, 4)}`;
  });
}

/** Formats the most severe effects on paths. A loss is followed by its first few paths. */
function formatPathImpacts(paths: readonly PathImpact[], palette: TerminalPalette): string[] {
  const lines = paths.slice(0, MAX_PATH_IMPACTS).flatMap(({ effect, text, sets }) => {
    const style = effect === "lost" ? palette.delete : effect === "gained" ? palette.insert : palette.update;
    const examples = effect === "lost" ? formatPathLines(sets, null, {}) : [];
    return [palette.wrap(style(toPrintable(text)), 4), ...examples];
  });
  const omitted = countAllPaths(paths.slice(MAX_PATH_IMPACTS).flatMap(({ sets }) => sets));
  if (omitted > 0)
    lines.push(`${formatCountedNoun(omitted, "more path")} affected (use --json to list them)`);
  return lines.map((line) => `  ${line}`);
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
