// The `+ ~ -` diff that all commands use for planned changes.

import type { Impact } from "#core/sync/impact/impact";
import type { ChangedObject, ColumnChange, JsonColumn, RowDescription } from "#core/sync/plan/index";
import { splitLabel } from "#core/sync/plan/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { escapeControlChars, toPrintable } from "#core/util/printable";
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

/** The changed objects of one database. */
export interface ObjectDiff extends Omit<DatabaseDiff, "rows"> {
  readonly objects: readonly ChangedObject[];
}

const ACTION_SIGNS = { insert: "+", update: "~", delete: "-" } as const;

/** The number of objects up to which a plan is shown in full. */
const MAX_PLAN_OBJECTS = 40;

/** The total number of lines for the objects of a plan that exceeds `MAX_PLAN_OBJECTS`. */
const MAX_PLAN_LINES = 18;

/** Formats every changed row and column. Each database has a heading, and is followed by an empty line. */
export function formatRowDiffs(diffs: readonly DatabaseDiff[], palette: TerminalPalette): string[] {
  return diffs.flatMap((diff) => [
    formatHeading(diff, palette),
    ...[...groupByKeys(diff.rows, ({ table }) => [table]).values()]
      .flat()
      .flatMap((row) => formatRow(row, palette)),
    "",
  ]);
}

/**
 * Like `formatRowDiffs`, but with one line for each object. A large plan shows all essential objects. Of the others, it
 * shows examples of each kind of change, and counts the rest.
 */
export function formatObjectDiffs(diffs: readonly ObjectDiff[], palette: TerminalPalette): string[] {
  const isComplete = diffs.reduce((sum, { objects }) => sum + objects.length, 0) <= MAX_PLAN_OBJECTS;
  const getGroup = ({ kind, action, details, isEssential }: ChangedObject) => {
    if (isComplete) return kind;
    // The columns decide, because map keys such as those of reservations can differ for each object.
    const columns = action === "update" ? new Set(details.map(({ label }) => splitLabel(label)[0])) : [];
    return JSON.stringify([kind, action, isEssential, ...columns]);
  };
  const sections = diffs.map((diff) => ({
    diff,
    groups: [...groupByKeys(diff.objects, (object) => [getGroup(object)]).values()],
  }));
  const maxExamples = Math.max(
    1,
    Math.floor(MAX_PLAN_LINES / sections.flatMap(({ groups }) => groups).length) - 1,
  );
  const countShown = (group: readonly ChangedObject[]) =>
    isComplete || group[0]?.isEssential || group.length <= maxExamples + 1 ? group.length : maxExamples;
  const formatGroup = (group: readonly ChangedObject[]) => {
    const shown = countShown(group);
    const next = group[shown];
    return [
      ...group.slice(0, shown).map((object) => formatObject(object, palette)),
      ...(next ? [`  ${ACTION_SIGNS[next.action]} ${group.length - shown} more ${next.plural}`] : []),
    ];
  };
  const isShortened = sections.some(({ groups }) => groups.some((group) => countShown(group) < group.length));
  return [
    ...sections.flatMap(({ diff, groups }) => [
      formatHeading(diff, palette),
      ...groups.flatMap(formatGroup),
      "",
    ]),
    ...(isShortened ? ["Use -v to show all rows and columns."] : []),
  ];
}

function formatHeading(diff: Omit<DatabaseDiff, "rows">, palette: TerminalPalette): string {
  return `${palette.heading(formatDatabaseName(diff))} ${palette.dim(toPrintable(`(${diff.endpoint})`))}`;
}

/** Returns a name such as `az1 OVN_Northbound` or `OVN_IC_Northbound`. */
export function formatDatabaseName({ zone, database }: Pick<DatabaseDiff, "zone" | "database">): string {
  return zone === null ? database : `${toPrintable(zone)} ${database}`;
}

/** Formats the totals of the objects or rows that a plan shows, followed by the lines that describe its effects. */
export function formatPlanSummary(
  changes: readonly Pick<RowDescription, "action">[],
  effects: readonly string[],
): string[] {
  const count = (action: RowDescription["action"]) =>
    changes.filter((change) => change.action === action).length;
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

/** Formats the start of a line, such as `+ Logical_Switch ts1`. */
function formatSubject(
  kind: string,
  { action, name }: Pick<RowDescription, "action" | "name">,
  palette: TerminalPalette,
): string {
  return palette[action](`${ACTION_SIGNS[action]} ${kind} ${toPrintable(name)}`.trimEnd());
}

/** Formats an object as `~ port p1: address 10.0.0.1/24 → 10.0.0.2/24; owner (none) → red`. */
function formatObject(object: ChangedObject, palette: TerminalPalette): string {
  const { action, kind, details, isEssential, after, why } = object;
  const formatList = (value: JsonColumn | undefined) =>
    Array.isArray(value) ? value.map(formatValue).join(", ") || "(none)" : formatValue(value);
  const format = (value: JsonColumn | undefined) =>
    isEssential ? formatList(value) : toPrintable(formatList(value));
  const texts = details.map(
    ({ label, change }) => `${toPrintable(label)} ${formatColumnChange(action, change, format)}`,
  );
  if (after !== undefined) texts.push(`after ${after}`);
  const settings = texts.length === 0 ? "" : `: ${texts.join("; ")}`;
  const note = why === undefined ? "" : ` ${palette.dim(`(${toPrintable(why)})`)}`;
  return `  ${palette.wrap(formatSubject(kind, object, palette) + settings + note, 6)}`;
}

function formatRow(row: RowDescription, palette: TerminalPalette): string[] {
  const details = Object.entries(row.columns)
    .filter(([column]) => column !== "name" || row.action === "update")
    .map(
      ([column, change]) => `${toPrintable(column)}: ${formatColumnChange(row.action, change, formatValue)}`,
    );
  if (row.after !== undefined) details.push(`after ${row.after}`);
  if (row.why !== undefined) details.push(palette.dim(`(${toPrintable(row.why)})`));
  return [`  ${formatSubject(row.table, row, palette)}`, ...details.map((line) => `      ${line}`)];
}

function formatColumnChange(
  action: RowDescription["action"],
  { old, new: now, choice, added, removed }: ColumnChange,
  format: typeof formatValue,
): string {
  if (added !== undefined || removed !== undefined) {
    const list = (sign: string, names: JsonColumn = []) =>
      [names].flat().map((name) => `${sign}${format(name)}`);
    return [...list("+", added), ...list("-", removed)].join(" ");
  }
  if (action === "delete") return format(old);
  const value = choice === undefined ? format(now) : `(${choice}, ${format(now)})`;
  return action === "update" ? `${format(old)} → ${value}` : value;
}

/** Formats a value without shortening it, because a reviewer must see every entry of a filter. */
function formatValue(value: JsonColumn | undefined): string {
  if (value === null || value === undefined) return "(none)";
  if (typeof value === "string") return value === "" ? '""' : escapeControlChars(value);
  return escapeControlChars(JSON.stringify(value));
}
