import type { BrokenPaths } from "#analysis/doctor/framework/problem";
import type { DoctorProblem, DoctorReport, MuteState, SkippedChecks } from "#analysis/doctor/index";
import { listFixEdits } from "#analysis/fixes/automatic-fixes";
import type { TerminalPalette, TextStyle } from "#commands/shared/colours";
import { shortenList } from "#commands/shared/format/shorten";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import { SEVERITIES } from "#core/util/severity";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { formatNameList } from "#core/util/summarize-names";
import { describeAssertionCounts, describePathCounts, describePeers } from "../shared/format/coverage.ts";
import { UNDERLAY_NOTE } from "../shared/format/gateways.ts";
import type { SelectionOptions } from "../shared/format/selection.ts";
import { describeSelection } from "../shared/format/selection.ts";
import { formatContactLines, formatFixLines } from "../shared/format/shell-command.ts";

/** The number of problems up to which all are shown without `--verbose`. */
const MAX_PROBLEMS = 10;
/** The number of lines that the checks of a longer report share. */
const MAX_PROBLEM_LINES = 38;

/**
 * Formats the `doctor` report: the verdict, the problems (grouped by severity and check), the skipped checks and the
 * suggested next step.
 *
 * @param untested the result of `describeUntested`
 */
export function formatDiagnosis(
  diagnosis: DoctorReport,
  mutes: readonly MuteState[],
  palette: TerminalPalette,
  verbose: boolean,
  untested: string | null,
  selection: SelectionOptions = {},
): string {
  const groups = [
    ...groupByKeys(diagnosis.problems, ({ severity, code }) => [`${severity} ${code}`]).values(),
  ];
  const isComplete = verbose || diagnosis.problems.length <= MAX_PROBLEMS;
  // A group also has a heading and the number of its omitted problems.
  const linesPerGroup = MAX_PROBLEM_LINES / groups.length - 2;
  const sections = shortenList(groups, {
    verbose: isComplete,
    maxItems: 1,
    maxLines: MAX_PROBLEM_LINES,
    format: (problems) => formatProblems(problems, palette, isComplete, linesPerGroup),
    describeOmitted: (omitted) => {
      const codes = formatNameList([...new Set(omitted.flat().map(({ code }) => code))]);
      return palette.wrap(
        `... and ${formatCountedNoun(omitted.flat().length, "more finding")} of ${codes} (use -v)`,
      );
    },
  });
  const paragraphs = [
    [
      formatHeadline(diagnosis, palette),
      ...(diagnosis.icImpact === undefined ? [] : [diagnosis.icImpact]),
      ...describeSelection(selection),
      ...describePeers(diagnosis.peers),
    ]
      .map((line) => palette.wrap(line))
      .join("\n"),
    ...sections.map((lines) => lines.join("\n")),
    formatCheckSummary(diagnosis, palette, verbose),
    mutes.map((mute) => palette.wrap(formatMute(mute))).join("\n"),
    formatNextStep(diagnosis, untested, selection, palette),
  ];
  return `${paragraphs.filter((paragraph) => paragraph !== "").join("\n\n")}\n`;
}

/** Formats the number of findings that `--fix` cannot fix; returns an empty string if there are none. */
export function formatManualCount({ problems }: DoctorReport): string {
  const count = problems.filter(({ fix }) => listFixEdits(fix).length === 0).length;
  return count === 0 ? "" : `\n--fix left ${formatCountedNoun(count, "finding")} for manual action.\n`;
}

export const SEVERITY_LABELS: Readonly<Record<Severity, string>> = {
  error: "error",
  warning: "warning",
  info: "note",
};

function getSeverityStyle(severity: Severity, palette: TerminalPalette): TextStyle {
  return { error: palette.failed, warning: palette.warning, info: palette.dim }[severity];
}

const hasUnreachableDatabase = ({ skipped }: DoctorReport): boolean => skipped.some(({ failed }) => failed);

function formatHeadline(diagnosis: DoctorReport, palette: TerminalPalette): string {
  const { problems, skipped } = diagnosis;
  const counts = [...SEVERITIES].reverse().flatMap((severity) => {
    const count = problems.filter((problem) => problem.severity === severity).length;
    return count === 0 ? [] : [formatCountedNoun(count, SEVERITY_LABELS[severity])];
  });
  const severity = problems[0]?.severity ?? "info";
  const style = severity === "error" ? palette.failed : palette.warning;
  if (hasUnreachableDatabase(diagnosis))
    return style(`Results are incomplete: the checks that ran found ${counts.join(", ") || "no problems"}.`);
  if (severity !== "info") return style(`${counts.join(", ")}.`);
  const skippedCount = new Set(skipped.flatMap(({ checks }) => checks)).size;
  if (skippedCount > 0) counts.push(`${formatCountedNoun(skippedCount, "check")} skipped`);
  return palette.healthy(`No problems found${counts.length === 0 ? "" : ` (${counts.join(", ")})`}.`);
}

function formatProblems(
  problems: readonly DoctorProblem[],
  palette: TerminalPalette,
  verbose: boolean,
  maxLines: number,
): string[] {
  const [first] = problems;
  if (first === undefined) return [];
  const label = getSeverityStyle(first.severity, palette)(SEVERITY_LABELS[first.severity]);
  const lines = shortenList(problems, {
    verbose,
    maxItems: 1,
    maxLines,
    format: (problem) => [
      `  ${palette.wrap(formatProblemText(problem), 2)}`,
      ...describeOccurrences(problem).map((line) => `  ${palette.wrap(line, 2)}`),
      ...(problem.paths === undefined ? [] : [`  ${palette.wrap(describeBrokenPaths(problem.paths), 2)}`]),
      ...[
        ...(problem.contact === undefined ? [] : formatContactLines(problem.contact, palette)),
        ...listNextSteps(problem).flatMap((fix) => formatFixLines(fix, palette)),
      ].map((line) => `    ${line}`),
    ],
    describeOmitted: ({ length }) => `  and ${length} more (use -v)`,
  });
  return [`${label} ${palette.heading(`${first.code} ${first.name}`)}`, ...lines.flat()];
}

function describeOccurrences({ occurrences }: DoctorProblem): string[] {
  if (occurrences === undefined) return [];
  const examples = occurrences.examples.map((text) => `- ${toPrintable(text)}`);
  return [`${occurrences.count} findings have this cause (use -v for all), such as:`, ...examples];
}

function describeBrokenPaths({ count, example }: BrokenPaths): string {
  return toPrintable(`breaks ${count === 1 ? "the path" : `${count} paths, such as`} ${example}`);
}

function listNextSteps({ fix, paths }: DoctorProblem): readonly Fix[] {
  const hasTrace = fix.some(({ argv }) => argv[1] === "trace");
  return paths === undefined || hasTrace
    ? fix
    : [{ zone: null, argv: suggestArgv("trace", ...paths.trace) }, ...fix];
}

/** Returns a problem's text prefixed with the zone name, unless the text already contains that name. */
function formatProblemText({ zone, text }: DoctorProblem): string {
  const isNamed = zone === null || text.split(/[\s,:;()]+/).includes(zone);
  return toPrintable(isNamed ? text : `${zone}: ${text}`);
}

function formatCheckSummary(
  { checks, skipped }: DoctorReport,
  palette: TerminalPalette,
  verbose: boolean,
): string {
  // If the OVN release does not support a check, the check is skipped on every run. List such checks only
  // with --verbose. The summary line still counts them.
  const shown = skipped.filter(
    (group) => verbose || group.failed || group.zone !== null || group.checks.length === checks.length,
  );
  if (shown.length === 0) return verbose ? `Ran ${formatCountedNoun(checks.length, "check")}.` : "";
  const lines = shown.map((group) => `  ${palette.wrap(formatSkippedChecks(group, checks.length), 2)}`);
  return ["Skipped checks:", ...lines].join("\n");
}

function formatSkippedChecks({ zone, reason, checks }: SkippedChecks, total: number): string {
  const codes = checks.length <= 3 ? checks.join(", ") : `${checks.length} of ${total}`;
  return toPrintable(`${codes}${zone === null ? "" : ` in ${zone}`}: ${reason}`);
}

function formatMute({ mute: { code, row, until }, problems }: MuteState): string {
  const name = toPrintable(row === null ? code : `${code} for ${row}`);
  if (problems === 0) {
    const argv = suggestArgv("doctor", "unmute", row === null ? code : `${code}=${row}`);
    return `${name} is muted but no longer occurs. Remove the mute: ${shellQuote(argv)}`;
  }
  return `${name}: ${formatCountedNoun(problems, "problem")} muted${until === null ? "" : ` until ${until}`}.`;
}

function formatNextStep(
  diagnosis: DoctorReport,
  untested: string | null,
  selection: SelectionOptions,
  palette: TerminalPalette,
): string {
  const [worst] = diagnosis.problems;
  if (worst?.contact !== undefined && worst.severity !== "info")
    return palette.heading(
      `Next: send the message above to the operator of ${toPrintable(worst.contact.zone)}`,
    );
  if (worst !== undefined && worst.severity !== "info")
    return palette.heading(`Next: ${suggestCommand("doctor", "--explain", worst.code)}`);
  if (hasUnreachableDatabase(diagnosis))
    return palette.heading("Next: check that the database servers are running, then retry");
  const { assertions, paths } = diagnosis;
  return [
    paths && describePathCounts(paths, selection),
    ...describeAssertionCounts(assertions),
    untested,
    UNDERLAY_NOTE,
  ]
    .flatMap((note) => (note === null ? [] : palette.wrap(note)))
    .join("\n");
}
