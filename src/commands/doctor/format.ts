// What `ovn-ic doctor` prints for people.

import type { Severity } from "#core/diagnostics/severity";
import { SEVERITIES } from "#core/diagnostics/severity";
import type { DoctorProblem, DoctorReport, Fix, MuteState, SkippedChecks } from "#core/doctor/index";
import { DOCTOR_CHECKS } from "#core/doctor/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { TerminalPalette } from "../shared/colours.ts";

/** Problems of one kind that are shown unless somebody wants to see all. */
const MAX_PROBLEMS_PER_CHECK = 10;

export function formatDiagnosis(
  diagnosis: DoctorReport,
  mutes: readonly MuteState[],
  palette: TerminalPalette,
  verbose: boolean,
): string {
  const { problems } = diagnosis;
  const byCode = new Map<string, DoctorProblem[]>();
  for (const problem of problems) byCode.set(problem.code, [...(byCode.get(problem.code) ?? []), problem]);
  // What is told in one line counts as one.
  const counted = [...byCode.values()].flatMap((several) => {
    const isBrief = !verbose && several[0] !== undefined && findBriefSummary(several[0]) !== undefined;
    return isBrief ? several.slice(0, 1) : several;
  });
  const parts = [`${formatHeadline({ ...diagnosis, problems: counted })}\n`];
  for (const several of byCode.values()) parts.push(formatProblems(several, palette, verbose));
  parts.push(`${[...formatCheckSummary(diagnosis), ...mutes.map(formatMute)].join("\n")}\n`);
  const [worst] = problems;
  if (hasUnreachableDatabase(diagnosis) && (worst?.severity ?? "info") === "info")
    parts.push(
      `${palette.heading("Next: see whether the servers run that could not be read, and ask again")}\n`,
    );
  else if (worst !== undefined)
    parts.push(`${palette.heading(`Next: ovn-ic doctor --explain ${worst.code}`)}\n`);
  return parts.join("\n");
}

const SEVERITY_LABELS: Readonly<Record<Severity, string>> = {
  error: "error",
  warning: "warning",
  info: "note",
};

/** Whether a database didn't answer: what is wrong may be just that. */
const hasUnreachableDatabase = ({ skipped }: DoctorReport): boolean => skipped.some(({ failed }) => failed);

function formatHeadline(diagnosis: DoctorReport): string {
  const { problems, skipped } = diagnosis;
  const counts = [...SEVERITIES].reverse().flatMap((severity) => {
    const found = problems.filter((problem) => problem.severity === severity).length;
    return found === 0 ? [] : [formatCountedNoun(found, SEVERITY_LABELS[severity])];
  });
  const found = counts.join(", ");
  const isWrong = problems.some(({ severity }) => severity !== "info");
  if (hasUnreachableDatabase(diagnosis))
    return `Not everything could be read. In the rest: ${found === "" ? "nothing found" : found}.`;
  if (isWrong) return `${found}.`;
  const good = found === "" ? "Nothing found" : `Nothing wrong, ${found}`;
  return skipped.length === 0 ? `${good}.` : `${good}, but not everything could be told.`;
}

/** What is said of all that a check has found, where that is enough. */
function findBriefSummary({ code }: DoctorProblem): string | undefined {
  return DOCTOR_CHECKS.find((check) => check.code === code)?.brief;
}

/** What one check has found. */
function formatProblems(
  problems: readonly DoctorProblem[],
  palette: TerminalPalette,
  verbose: boolean,
): string {
  const [first] = problems;
  if (first === undefined) return "";
  const most = verbose ? problems.length : MAX_PROBLEMS_PER_CHECK;
  const colour = { error: palette.delete, warning: palette.update, info: palette.dim }[first.severity];
  const head = `${colour(SEVERITY_LABELS[first.severity])} ${palette.heading(`${first.code} ${first.name}`)}`;
  const brief = verbose ? undefined : findBriefSummary(first);
  if (brief !== undefined) return `${head}: ${brief} (-v tells which)\n`;
  const lines = problems
    .slice(0, most)
    .flatMap(({ text, fix }) => [
      `  ${toPrintable(text)}`,
      ...fix.map((one) => `    ${formatFix(one, palette)}`),
    ]);
  const left = problems.length - most;
  if (left > 0) lines.push(`  and ${left} more, which -v shows`);
  return `${[head, ...lines].join("\n")}\n`;
}

/** A line to be pasted into a shell: where it belongs stands in a comment. */
export function formatFix({ zone, host, argv, condition }: Fix, palette: TerminalPalette): string {
  const where = [
    ...(host === undefined ? [] : [`on ${host}`]),
    ...(zone === null ? [] : [`in ${zone}`]),
    ...(condition === undefined ? [] : [`if ${condition}`]),
  ];
  const comment = where.length === 0 ? "" : palette.dim(`  # ${toPrintable(where.join(", "))}`);
  return `${shellQuote(argv)}${comment}`;
}

/** What was looked at, and what could not be told. */
function formatCheckSummary({ checks, skipped }: DoctorReport): string[] {
  const all = formatCountedNoun(checks.length, "check");
  if (skipped.length === 0) return [`${all} made.`];
  return [`${all} made, except:`, ...skipped.map((one) => `  ${formatSkippedChecks(one, checks.length)}`)];
}

function formatSkippedChecks({ zone, reason, checks }: SkippedChecks, all: number): string {
  const codes = checks.length <= 3 ? checks.join(", ") : `${checks.length} of ${all}`;
  return toPrintable(`${codes}${zone === null ? "" : ` in ${zone}`}: ${reason}`);
}

function formatMute({ mute: { code, row, until, problems: before }, state, problems }: MuteState): string {
  const what = toPrintable(row === null ? code : `${code} of ${row}`);
  if (state === "idle")
    return `${what} is muted, and not found any more: ovn-ic doctor unmute ${code}${row === null ? "" : `=${shellQuote([row])}`}`;
  if (state === "ended")
    return `${what} was muted when there were ${before}: now there are ${problems}, and they are told.`;
  return `${what}: ${formatCountedNoun(problems, "problem")} muted${until === null ? "" : ` until ${until}`}.`;
}
