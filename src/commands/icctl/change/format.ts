// Text and JSON output for commands that modify databases.

import { findIdentityCode } from "#analysis/doctor/index";
import type { TerminalPalette, TextStyle } from "#commands/shared/colors";
import type { DatabaseDiff } from "#commands/shared/format/plan";
import {
  formatDatabaseName,
  formatImpact,
  formatObjectDiffs,
  formatPlanSummary,
  formatRowDiffs,
} from "#commands/shared/format/plan";
import { createRepeatedErrorFilter } from "#commands/shared/format/repeated-errors";
import { shortenList } from "#commands/shared/format/shorten";
import { formatCommandHint, formatHintLines, toProblemJson } from "#commands/shared/hints";
import { SCHEMAS } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { putDistinctFirst } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { Drift } from "#operations/manifest/drift";
import type { ChangeResult, EditPlan, EditStep, Verification } from "#operations/pipeline/index";
import { redactRow } from "#operations/pipeline/index";
import { summarizePlan } from "#operations/summary/summarize-plan";
import type { CtlTargets } from "../databases/ctl-target.ts";
import { addHintTarget } from "../databases/ctl-target.ts";
import { formatTransaction } from "../format/shell-command.ts";
import { buildCtlCommandLine } from "./ctl-command-line.ts";
import type { WriteOptions } from "./options.ts";
import { formatPlanEffects } from "./plan-effects.ts";
import { formatUsedWaivers } from "./used-waivers.ts";

/** Up to `maxItems` errors or warnings are shown in full. A longer list is cut to `maxLines` lines. */
const PROBLEM_LIMITS = { maxItems: 10, maxLines: 6 };

/** A step of a plan, as it is shown and saved. */
interface StepReport extends DatabaseDiff {
  /** The equivalent ctl command line. */
  readonly argv: readonly string[];
}

function describeDatabase({ zone, database, remote }: EditStep): Omit<DatabaseDiff, "rows"> {
  return { zone, database: SCHEMAS[database].name, endpoint: remote };
}

function describeDiff(step: EditStep): DatabaseDiff {
  return { ...describeDatabase(step), rows: step.rows.map(redactRow) };
}

function describeStep(step: EditStep): StepReport {
  return { ...describeDiff(step), argv: buildCtlCommandLine(step.database, step.simulated) };
}

/** Returns the body of the JSON output, which is also the format of a saved plan. */
export function describeResult(result: ChangeResult & { readonly drift?: readonly Drift[] }): object {
  const { status, plan, steps, verification, drift } = result;
  const { digest, domainJoins, connections, impact, paths, unknownZones, errors, warnings } = plan;
  return {
    status,
    digest,
    steps: steps.map(({ step, written }) => ({ ...describeStep(step), written })),
    domainJoins,
    waivers: plan.waivers.length === 0 ? undefined : plan.waivers,
    connections,
    impact,
    paths,
    predictedFailure: plan.predictedFailure,
    unknownZones,
    storedState: plan.storedState ?? undefined,
    errors: errors.map(toProblemJson),
    warnings: warnings.map(toProblemJson),
    drift: drift?.map(({ kind, manifest, zone, port, router, text }) => ({
      kind,
      manifest,
      zone,
      port,
      router,
      text,
    })),
    verification:
      verification === null
        ? undefined
        : { ...verification, findings: verification.findings.map(toProblemJson) },
  };
}

/** Lists the databases that an unfinished change has and has not modified. */
export function formatWrittenDatabases({ steps }: ChangeResult): string {
  if (steps.every(({ written }) => written === false)) return "Nothing was written.";
  return Object.entries({ Written: true, "Possibly written": null, "Not written": false })
    .flatMap(([label, state]) => {
      const names = steps.flatMap(({ step, written }) =>
        written === state ? formatDatabaseName(describeDatabase(step)) : [],
      );
      return names.length === 0 ? [] : `${label}: ${[...new Set(names)].join(", ")}`;
    })
    .join("\n");
}

interface FormatOptions extends Pick<WriteOptions, "commands" | "verbose"> {
  /** The databases that the suggested commands name. Default: placeholders. */
  readonly ctlTargets?: CtlTargets | undefined;
}

/** Formats the changes, their totals and the impact. */
export function formatPlan(plan: EditPlan, palette: TerminalPalette, options: FormatOptions): string {
  const { lines, changes } = formatChanges(plan, palette, options);
  const effects = formatPlanEffects(plan, palette, options.verbose);
  return `${[...lines, ...formatPlanSummary(changes, effects), ...formatUsedWaivers(plan, palette)].join("\n")}\n`;
}

/** Formats the changed objects. `verbose` shows the rows of each transaction instead, and `commands` its command. */
function formatChanges(
  { steps, annotate }: EditPlan,
  palette: TerminalPalette,
  { commands = false, verbose = false, ctlTargets }: FormatOptions,
) {
  const annotateName = <T extends { readonly name: string }>(item: T) => ({
    ...item,
    name: annotate(item.name),
  });
  if (commands || verbose) {
    const lines = commands
      ? steps.flatMap((step) => [formatTransaction(describeStep(step), ctlTargets), ""])
      : formatRowDiffs(
          steps.map(describeDiff).map((diff) => ({ ...diff, rows: diff.rows.map(annotateName) })),
          palette,
        );
    return { lines, changes: steps.flatMap(({ rows }) => rows) };
  }
  const diffs = summarizePlan(steps).map(({ step, objects }) => ({
    ...describeDatabase(step),
    objects: objects.map(annotateName),
  }));
  return { lines: formatObjectDiffs(diffs, palette), changes: diffs.flatMap(({ objects }) => objects) };
}

/** Formats problems as `error: az1: text (IC0215:az1)`, each followed by its hints. */
export function formatProblems(
  label: "error" | "warning",
  problems: readonly Problem[],
  palette: TerminalPalette,
  options: FormatOptions,
): string {
  const style: TextStyle = label === "error" ? palette.failed : palette.warning;
  return formatProblemList(`${style(`${label}:`)} `, label, problems, palette, options);
}

function formatProblemList(
  prefix: string,
  noun: string,
  problems: readonly Problem[],
  palette: TerminalPalette,
  { verbose, ctlTargets }: FormatOptions,
): string {
  // Problems without a code are alike if they differ only in the words that can be names or numbers.
  const getKind = ({ code, text }: Problem) => code ?? text.replace(/\S*[\d_-]\S*/g, "");
  const isLong = verbose !== true && problems.length > PROBLEM_LIMITS.maxItems;
  const omitRepeated = createRepeatedErrorFilter();
  const ordered = isLong ? putDistinctFirst(problems, getKind) : problems;
  const shortened = ordered.map((problem) => ({ ...problem, text: omitRepeated(problem.text) }));
  return shortenList(shortened, {
    verbose,
    ...PROBLEM_LIMITS,
    format: (problem) => formatProblem(prefix, problem, palette, ctlTargets),
    describeOmitted: ({ length }) => `... and ${formatCountedNoun(length, `more ${noun}`)} (use -v)`,
  })
    .flat()
    .map((line) => `${line}\n`)
    .join("");
}

function formatProblem(
  prefix: string,
  { zone, text, code, waiver, hints = [] }: Problem,
  palette: TerminalPalette,
  ctlTargets: CtlTargets | undefined,
): string[] {
  const label = findIdentityCode(waiver ?? "") === undefined ? code : waiver;
  const line = `${zone === null ? "" : `${zone}: `}${text}${label === undefined ? "" : ` (${label})`}`;
  const printableHints = hints.map((hint) =>
    typeof hint === "object" && "argv" in hint
      ? toPrintable(formatCommandHint(addHintTarget(hint, ctlTargets, zone)), Number.POSITIVE_INFINITY)
      : toPrintable(formatCommandHint(hint)),
  );
  return [
    palette.wrap(prefix + toPrintable(line, Number.POSITIVE_INFINITY), 4),
    ...formatHintLines(printableHints, "    "),
  ];
}

const VERDICTS = {
  verified: "Applied and verified",
  unverified: "Applied, but not fully verified",
  scheduled: "Applied, and waiting for the next sync from cron",
  pending: "Applied, but not in effect yet",
  failed: "Applied, but new errors have appeared",
  incomplete: "Applied, but manual steps remain",
  reverted: "Applied, but another client reverted it",
  "rolled-back": "Rolled back, because the change did not take effect in time",
} as const;

/** The verdicts of an empty plan whose findings need not result from an earlier change. */
const UNCHANGED_VERDICTS: Partial<Record<Verification["result"], string>> = {
  failed: "The configured ports have errors",
  incomplete: "Manual steps remain",
};

/**
 * Formats the verification result. If the change has been verified, the output lists only the effects that
 * were not in the plan.
 */
export function formatVerification(
  { result, impact, findings, peers = [], notes = [] }: Verification,
  { status, plan }: ChangeResult,
  palette: TerminalPalette,
  { verbose = false, ctlTargets }: FormatOptions,
): string {
  // The last plan is also empty if an earlier attempt has written everything.
  const isUnchanged = status === "unchanged";
  if (isUnchanged && findings.length === 0) return "";
  const earlier = `An earlier change is not fully ${result === "unverified" ? "verified" : "in effect"}`;
  const verdict = isUnchanged ? (UNCHANGED_VERDICTS[result] ?? earlier) : VERDICTS[result];
  const isWarning = result === "unverified" || result === "scheduled";
  const style = result === "verified" ? palette.healthy : isWarning ? palette.warning : palette.failed;
  const planned = new Set(plan.impact.map((effect) => JSON.stringify(effect)));
  const isInEffect = result === "verified" || result === "unverified" || result === "incomplete";
  const shown = isInEffect ? impact.filter((effect) => !planned.has(JSON.stringify(effect))) : impact;
  const heading = isInEffect ? "Observed, but not planned:" : "Observed:";
  const observed = shown.length === 0 ? [] : [heading, ...formatImpact(shown, palette, verbose)];
  return [
    `${style(`${verdict}${findings.length === 0 ? "." : ":"}`)}\n`,
    formatProblemList("  ", "finding", findings, palette, { verbose, ctlTargets }),
    ...summarizeNames("peer", peers).map((names) => `Not checked: the NB and SB of ${toPrintable(names)}.\n`),
    ...notes.map((note) => `${toPrintable(note, Number.POSITIVE_INFINITY)}\n`),
    ...observed.map((line) => `${line}\n`),
    ...(result === "pending" || result === "failed" || result === "rolled-back"
      ? [`Next: ${suggestCommand("doctor")}\n`]
      : []),
  ].join("");
}
