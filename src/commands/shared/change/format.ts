// Text and JSON output for commands that modify databases.

import { SCHEMAS } from "#core/model/index";
import { isOwnershipKey } from "#core/operations/manifest/index";
import type { ChangePlan, PlanStep } from "#core/operations/pipeline/index";
import type { RowDescription } from "#core/sync/plan/index";
import { toPrintable } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { formatHint, formatHintLines } from "#core/util/problem";
import type { TerminalPalette, TextStyle } from "../colours.ts";
import type { DatabaseDiff } from "../format/plan.ts";
import { formatDatabaseDiff, formatImpact, formatPlanSummary } from "../format/plan.ts";
import { formatTransaction } from "../format/shell-command.ts";
import { buildCtlCommandLine } from "./ctl-command-line.ts";
import type { ChangeSession } from "./session.ts";
import type { Verification } from "./wait-for-outcome.ts";

/**
 * The maximum number of rows to show per table. The limit keeps the impact summary visible when a plan
 * deletes or restores thousands of routes.
 */
const MAX_ROWS_PER_TABLE = 50;

/** A step of a plan, as it is shown and saved. */
export interface StepReport extends DatabaseDiff {
  /** The equivalent ctl command line. */
  readonly argv: readonly string[];
}

/** @throws CommandError if the step's zone is configured under another name */
export function describeStep(session: ChangeSession, { edit, rows, simulated }: PlanStep): StepReport {
  const { database, zone } = edit;
  const endpoint = session.openTarget(edit).remote;
  return {
    zone,
    database: SCHEMAS[database].name,
    endpoint,
    rows,
    argv: buildCtlCommandLine(database, simulated),
  };
}

/** Formats the changed rows, their totals and the impact. With `asCommands`, shows commands instead of rows. */
export function formatPlan(
  { impact, unknownZones }: ChangePlan,
  steps: readonly StepReport[],
  palette: TerminalPalette,
  asCommands: boolean,
): string {
  const lines = [
    ...steps.flatMap((step) => [
      ...(asCommands
        ? [formatTransaction(step)]
        : formatDatabaseDiff(
            { ...step, rows: step.rows.map(hideOwnershipRecords) },
            palette,
            MAX_ROWS_PER_TABLE,
          )),
      "",
    ]),
    ...formatPlanSummary(
      steps.flatMap(({ rows }) => rows),
      impact,
      unknownZones,
      palette,
    ),
  ];
  return `${lines.join("\n")}\n`;
}

/**
 * Hides the ownership keys that `apply` writes, and shows a note instead. The keys are still shown with
 * `--json` and `--commands`.
 */
function hideOwnershipRecords(row: RowDescription): RowDescription {
  const all = Object.entries(row.columns);
  const visible = all.filter(([column]) => !isOwnershipKey(column.slice(column.indexOf(":") + 1)));
  if (visible.length === all.length) return row;
  return {
    ...row,
    columns: Object.fromEntries(visible),
    why: "the manifest's ownership records also change",
  };
}

/** Formats problems as `error: az1: text (IC0408)`, each followed by its hints. */
export function formatProblems(
  label: "error" | "warning",
  problems: readonly Problem[],
  palette: TerminalPalette,
): string {
  const style: TextStyle = label === "error" ? palette.failed : palette.warning;
  return problems.map((problem) => formatProblem(`${style(`${label}:`)} `, problem, palette)).join("");
}

function formatProblem(
  prefix: string,
  { zone, text, code, hints = [] }: Problem,
  palette: TerminalPalette,
): string {
  const line = `${zone === null ? "" : `${zone}: `}${text}${code === undefined ? "" : ` (${code})`}`;
  const printableHints = hints.map((hint) => toPrintable(formatHint(hint)));
  const lines = [
    palette.wrap(prefix + toPrintable(line, Number.POSITIVE_INFINITY), 4),
    ...formatHintLines(printableHints, "    "),
  ];
  return `${lines.join("\n")}\n`;
}

const VERDICTS = {
  verified: "Applied and verified",
  unverified: "Applied, but not fully verified",
  pending: "Applied, but not in effect yet",
  failed: "Applied, but new errors have appeared",
  incomplete: "Applied, but manual steps remain",
  reverted: "Applied, but another client reverted it",
} as const;

/**
 * Formats the verification result. If the change has been verified, the output lists only the effects that
 * were not in the plan.
 */
export function formatVerification(
  { result, impact, problems }: Verification,
  plan: ChangePlan,
  palette: TerminalPalette,
): string {
  if (plan.steps.length === 0 && problems.length === 0) return "";
  const verdict = plan.steps.length === 0 ? "An earlier change is not fully in effect" : VERDICTS[result];
  const style =
    result === "verified" ? palette.healthy : result === "unverified" ? palette.warning : palette.failed;
  const planned = new Set(plan.impact.map((effect) => JSON.stringify(effect)));
  const isInEffect = result === "verified" || result === "unverified" || result === "incomplete";
  const shown = isInEffect ? impact.filter((effect) => !planned.has(JSON.stringify(effect))) : impact;
  const heading = isInEffect ? "Observed, but not planned:" : "Observed:";
  const observed = shown.length === 0 ? [] : [heading, ...formatImpact(shown, palette)];
  return [
    `${style(`${verdict}${problems.length === 0 ? "." : ":"}`)}\n`,
    ...problems.map((problem) => formatProblem("  ", problem, palette)),
    ...observed.map((line) => `${line}\n`),
    ...(result === "pending" || result === "failed" ? ["Next: ovn-icctl doctor\n"] : []),
  ].join("");
}
