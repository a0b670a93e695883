import { portGroupChanged } from "#analysis/doctor/checks/routes/port-group-changed";
import type { DoctorFinding, DoctorReport, MuteState, SkippedChecks } from "#analysis/doctor/index";
import { findIdentityCode, getFindingState, isLossCode, listFixesWithTrace } from "#analysis/doctor/index";
import { listFixEdits } from "#analysis/fixes/automatic-fixes";
import type { BrokenPaths } from "#analysis/fixes/finding";
import type { DeploymentStatus } from "#analysis/status/health";
import { listUnavailableIc } from "#analysis/status/health";
import { findServerHint, isShortCommand } from "#analysis/status/next-steps";
import { summarizeFaults } from "#analysis/status/verdict";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import {
  describeAssertionCounts,
  describeLossCounts,
  describePathCounts,
  describePeers,
  describeUnknownPeers,
  describeUntested,
  summarizeUntested,
} from "#commands/icctl/format/coverage";
import { UNDERLAY_NOTE } from "#commands/icctl/format/gateways";
import type { SelectionOptions } from "#commands/icctl/format/selection";
import { describeSelection, hasSelection } from "#commands/icctl/format/selection";
import { formatContactLines, formatFixLines } from "#commands/icctl/format/shell-command";
import { describeMonitorTimes, describeOnset } from "#commands/icctl/health/monitor-times";
import type { MonitorTimes } from "#commands/icctl/health/results";
import type { TerminalPalette, TextStyle } from "#commands/shared/colors";
import { createRepeatedErrorFilter } from "#commands/shared/format/repeated-errors";
import {
  formatFitting,
  ITEM_LIMITS,
  SCREEN_ROWS,
  shortenLines,
  shortenText,
  splitAtLimit,
  takeFitting,
} from "#commands/shared/format/shorten";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { escapeControlChars, shellQuote, toPrintable } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import { SEVERITIES } from "#core/util/severity";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { formatNameList } from "#core/util/summarize-names";
import { nameZone } from "#core/util/zone-name";
import { areAllTested } from "#deployment/gateways/tunnel-observations";

/** If no layout fits on a screen, a report with at most this many findings shows all of them. */
const MAX_FINDINGS = 10;
/**
 * The total number of lines for the findings of a report that exceeds `MAX_FINDINGS` and fits on no screen.
 */
const MAX_FINDING_LINES = 38;
/** The number of commands of a fix that are shown in any layout. */
const MIN_COMMANDS = 3;

interface FormatOptions {
  /** The status that follows from the report. */
  readonly status: DeploymentStatus;
  /** Default: none. */
  readonly mutes?: readonly MuteState[];
  /** Shows all findings and texts in full. By default, they are shortened until the output fits in `maxRows`. */
  readonly verbose?: boolean | undefined;
  /** Default: `SCREEN_ROWS`. */
  readonly maxRows?: number;
  /** The result of `formatRemoteCheck`, which precedes the other steps. Default: none. */
  readonly remoteCheck?: readonly string[];
  /** Default: the whole deployment. */
  readonly selection?: SelectionOptions;
  /** Whether the state was read from files, so that it may be outdated. Default: false. */
  readonly isSaved?: boolean;
  /** The databases that the suggested commands name. Default: placeholders. */
  readonly ctlTargets?: CtlTargets | undefined;
  /** Set if the results come from a monitor. */
  readonly monitor?: MonitorTimes | undefined;
  /** The result of `explainExitStatus`. Default: none. */
  readonly exitNotes?: readonly string[];
}

/** The amount of detail in a report. */
interface Layout {
  /** The number of findings of each check, and of items in the other lists. */
  readonly maxItems: number;
  /** The number of lines after which the remaining checks are only counted. Default: no limit. */
  readonly maxLines?: number;
  /** Only counts the notes, and the warnings that change no state. */
  readonly omitsMinorFindings?: boolean;
}

/**
 * Formats the `doctor` report: the verdict, the findings (grouped by severity and check), the skipped checks and the
 * suggested next step.
 */
export function formatDiagnosis(
  diagnosis: DoctorReport,
  options: FormatOptions,
  palette: TerminalPalette,
): string {
  const { verbose, maxRows = SCREEN_ROWS } = options;
  const { findings } = diagnosis;
  const format = (layout: Layout) => formatWithLayout(diagnosis, options, layout, palette);
  if (verbose === true) return format({ maxItems: Number.POSITIVE_INFINITY });
  const layouts: Layout[] = ITEM_LIMITS.map((maxItems) => ({ maxItems }));
  // If only one check has found a fault, omit the less important findings where that makes the report fit on
  // the screen. With several faults, a longer report is more useful.
  const faultCodes = new Set(findings.filter((finding) => !isMinor(finding)).map(({ code }) => code));
  if (faultCodes.size === 1) layouts.push({ maxItems: 1, omitsMinorFindings: true });
  return (
    formatFitting(layouts, format, maxRows, palette) ??
    format(
      findings.length <= MAX_FINDINGS
        ? { maxItems: MAX_FINDINGS }
        : { maxItems: 1, maxLines: MAX_FINDING_LINES },
    )
  );
}

const isMinor = (finding: DoctorFinding) =>
  getFindingState(finding) === "healthy" && !isSinceBaseline(finding);
const isSinceBaseline = ({ code }: DoctorFinding) => isLossCode(code) || code === portGroupChanged.code;

/** Checks whether traffic may have been lost since the baseline. Retired paths and muted findings do not count. */
function mayHaveLostTraffic({ findings, losses, checks }: DoctorReport): boolean {
  if (!losses) return false;
  const unreported = checks.some(isLossCode) ? 0 : losses.closed + losses.removed + losses.narrowed;
  return losses.unknown + unreported > 0 || findings.some(isSinceBaseline);
}

function formatWithLayout(
  diagnosis: DoctorReport,
  options: FormatOptions,
  layout: Layout,
  palette: TerminalPalette,
): string {
  const { status, mutes = [], verbose = false, selection = {}, remoteCheck = [] } = options;
  const { maxItems } = layout;
  const wrapLines = (lines: readonly string[]) => lines.map((line) => palette.wrap(line)).join("\n");
  const faults = summarizeFaults(status, hasSelection(selection));
  const isPartial = hasSelection(selection) || options.isSaved === true;
  const paragraphs = [
    wrapLines([
      formatHeadline(diagnosis, faults, palette),
      ...(diagnosis.icImpact === undefined ? [] : [toPrintable(diagnosis.icImpact)]),
      ...describeSelection(selection),
    ]),
    ...formatSections(diagnosis.findings, layout, palette, options.ctlTargets),
    formatCheckSummary(diagnosis, verbose, maxItems, palette),
    wrapLines(
      shortenLines(
        mutes.map((mute) => formatMute(mute, isPartial)),
        { verbose, maxItems, noun: "mutes" },
      ),
    ),
    [
      wrapLines([
        ...describeLossCounts(diagnosis.losses),
        ...describeEvidence(diagnosis, options),
        ...describeMonitorTimes(options.monitor),
        ...(options.exitNotes ?? []),
      ]),
      ...remoteCheck,
      formatNextStep(diagnosis, options, remoteCheck.length > 0 ? "Then" : "Next", palette),
    ]
      .join("\n")
      .trim(),
  ];
  return `${paragraphs.filter((paragraph) => paragraph !== "").join("\n\n")}\n`;
}

/** Returns a paragraph for each check and severity, and one that counts the omitted findings. */
function formatSections(
  findings: readonly DoctorFinding[],
  { maxItems, maxLines = Number.POSITIVE_INFINITY, omitsMinorFindings }: Layout,
  palette: TerminalPalette,
  ctlTargets: CtlTargets | undefined,
): string[] {
  const wanted = omitsMinorFindings === true ? findings.filter((finding) => !isMinor(finding)) : findings;
  const sections = [...groupByKeys(wanted, ({ severity, code }) => [`${severity} ${code}`]).values()].map(
    (group) => ({ group, text: formatFindings(group, maxItems, palette, ctlTargets).join("\n") }),
  );
  const shown = takeFitting(sections, maxLines, ({ text }) => text.split("\n").length);
  const covered = new Set(shown.flatMap(({ group }) => group));
  const omitted = findings.filter((finding) => !covered.has(finding));
  const codes = formatNameList([...new Set(omitted.map(({ code }) => code))]);
  const rest = `... and ${formatCountedNoun(omitted.length, "more finding")} of ${codes} (use -v)`;
  return [...shown.map(({ text }) => text), ...(omitted.length === 0 ? [] : [palette.wrap(rest)])];
}

/** Formats the number of findings that `--fix` cannot fix; returns an empty string if there are none. */
export function formatManualCount({ findings }: DoctorReport): string {
  const count = findings.filter(({ fix }) => listFixEdits(fix).length === 0).length;
  return count === 0 ? "" : `\n--fix left ${formatCountedNoun(count, "finding")} for manual action.\n`;
}

function getSeverityStyle(severity: Severity, palette: TerminalPalette): TextStyle {
  return { error: palette.failed, warning: palette.warning, note: palette.dim }[severity];
}

const hasUnreachableDatabase = ({ skipped }: DoctorReport): boolean => skipped.some(({ failed }) => failed);

/** @param faults the result of `summarizeFaults` */
function formatHeadline(diagnosis: DoctorReport, faults: string, palette: TerminalPalette): string {
  const severity = diagnosis.findings[0]?.severity ?? "note";
  const isHealthy =
    severity === "note" &&
    faults === "" &&
    !hasUnreachableDatabase(diagnosis) &&
    !mayHaveLostTraffic(diagnosis);
  const style = severity === "error" ? palette.failed : isHealthy ? palette.healthy : palette.warning;
  return style(`${faults === "" ? "" : `${toPrintable(faults)}. `}${countFindings(diagnosis)}.`);
}

function countFindings(diagnosis: DoctorReport): string {
  const { findings, skipped } = diagnosis;
  const counts = [...SEVERITIES].reverse().flatMap((severity) => {
    const count = findings.filter((finding) => finding.severity === severity).length;
    return count === 0 ? [] : [formatCountedNoun(count, severity)];
  });
  if (hasUnreachableDatabase(diagnosis))
    return `Results are incomplete: the checks that ran found ${counts.join(", ") || "no errors or warnings"}`;
  if (hasErrorsOrWarnings(diagnosis)) return counts.join(", ");
  if (skipped.length > 0) counts.push(`${formatCountedNoun(countChecks(skipped), "check")} skipped`);
  const verdict = mayHaveLostTraffic(diagnosis) ? "Traffic may have been lost" : "No errors or warnings";
  return `${verdict}${counts.length === 0 ? "" : ` (${counts.join(", ")})`}`;
}

const hasErrorsOrWarnings = ({ findings }: DoctorReport) =>
  findings.some(({ severity }) => severity !== "note");
const countChecks = (skipped: readonly SkippedChecks[]) =>
  new Set(skipped.flatMap(({ checks }) => checks)).size;

function formatFindings(
  findings: readonly DoctorFinding[],
  maxItems: number,
  palette: TerminalPalette,
  ctlTargets: CtlTargets | undefined,
): string[] {
  const [first] = findings;
  if (first === undefined) return [];
  const label = getSeverityStyle(first.severity, palette)(first.severity);
  const shorten = Number.isFinite(maxItems) ? shortenText : (text: string) => text;
  const lines = findings
    .slice(0, maxItems)
    .flatMap((finding) => [
      palette.wrap(shorten(formatFindingText(finding)), 2),
      ...(Number.isFinite(maxItems) ? [] : (finding.otherCauses ?? [])).map((text) =>
        palette.wrap(`other possible cause: ${toPrintable(text)}`, 2),
      ),
      ...describeOccurrences(finding, maxItems).map((line) => palette.wrap(shorten(line), 2)),
      ...(finding.paths === undefined ? [] : [palette.wrap(describeBrokenPaths(finding.paths, finding), 2)]),
      ...(finding.since === undefined ? [] : [describeOnset(finding.since)]),
      ...(Number.isFinite(maxItems) ? [] : [palette.dim(`identity: ${escapeControlChars(finding.id)}`)]),
      ...[
        ...(finding.contact === undefined ? [] : formatContactLines(finding.contact, palette)),
        ...formatCommands(listFixesWithTrace(finding), maxItems, palette, ctlTargets),
      ].map((line) => `  ${line}`),
    ]);
  if (findings.length > maxItems) lines.push(`and ${findings.length - maxItems} more (use -v)`);
  return [
    `${label} ${palette.heading(`${first.code} ${toPrintable(first.name)}`)}`,
    ...lines.map((line) => `  ${line}`),
  ];
}

/** Formats the first commands. A command is never cut, because a part of it could have another effect. */
function formatCommands(
  commands: readonly Fix[],
  maxItems: number,
  palette: TerminalPalette,
  ctlTargets: CtlTargets | undefined,
): string[] {
  const limit = { maxItems: Math.max(maxItems, MIN_COMMANDS), noun: "commands" };
  const [shown, rest] = splitAtLimit(commands, limit);
  const format = (fix: Fix) =>
    Number.isFinite(maxItems) && !isShortCommand(fix)
      ? palette.dim(`# a long ${toPrintable(fix.argv[0] ?? "")} command is not shown (use -v)`)
      : formatFixLines(fix, palette, ctlTargets);
  return [...shown.flatMap(format), ...rest.map((line) => palette.dim(`# ${line}`))];
}

function describeOccurrences({ occurrences }: DoctorFinding, maxItems: number): string[] {
  if (occurrences === undefined) return [];
  const examples = occurrences.examples.slice(0, maxItems).map((text) => `- ${toPrintable(text)}`);
  return [`${occurrences.count} findings have this cause (use -v for all), such as:`, ...examples];
}

function describeBrokenPaths({ count, example, isWaiting }: BrokenPaths, { grade }: DoctorFinding): string {
  const verb = grade === "narrowed" ? "affects" : isWaiting ? "delays" : "breaks";
  return toPrintable(`${verb} ${count === 1 ? "the path" : `${count} paths, such as`} ${example}`);
}

/** Returns a finding's text prefixed with the zone name, unless the text already contains that name. */
function formatFindingText({ zone, text }: DoctorFinding): string {
  const isNamed = zone === null || text.split(/[\s,:;()]+/).includes(zone);
  return toPrintable(isNamed ? text : `${nameZone(zone)}: ${text}`);
}

/** Checks whether the reason for skipped checks calls for action, and is therefore shown without `--verbose`. */
function isGap({ failed, transit, checks }: SkippedChecks, report: DoctorReport): boolean {
  return failed || transit !== undefined || checks.some(isLossCode) || checks.length === report.checks.length;
}

function formatCheckSummary(
  diagnosis: DoctorReport,
  verbose: boolean,
  maxItems: number,
  palette: TerminalPalette,
): string {
  const { checks, skipped } = diagnosis;
  const shown = skipped.filter((group) => verbose || isGap(group, diagnosis));
  if (shown.length === 0) return verbose ? `Ran ${formatCountedNoun(checks.length, "check")}.` : "";
  const omitRepeated = createRepeatedErrorFilter();
  const lines = shortenLines(
    shown.map((group) =>
      formatSkippedChecks({ ...group, reason: omitRepeated(group.reason) }, checks.length),
    ),
    { verbose, maxItems, noun: "reasons" },
  );
  return ["Skipped checks:", ...lines.map((line) => `  ${palette.wrap(line, 2)}`)].join("\n");
}

function formatSkippedChecks({ zone, reason, checks }: SkippedChecks, total: number): string {
  const codes = checks.length <= 3 ? checks.join(", ") : `${checks.length} of ${total}`;
  return toPrintable(`${codes}${zone === null ? "" : ` in ${zone}`}: ${reason}`);
}

/** @param isPartial whether the report covers only some routing domains, or an earlier time */
function formatMute({ mute, findings, skipped }: MuteState, isPartial: boolean): string {
  const { code, row, until } = mute;
  const isIdentity = row !== null && findIdentityCode(row) === code;
  const name = toPrintable(row === null ? code : isIdentity ? row : `${code} for ${row}`);
  const target = row === null ? code : isIdentity ? row : `${code}=${row}`;
  const suggest = (verb: string) => shellQuote(suggestArgv("doctor", verb, target));
  if (findings === 0 && isLossCode(code)) return `${name} is muted for --baseline and the monitor.`;
  if (findings === 0 && (skipped || isPartial)) return `${name} is muted, and was not fully checked.`;
  if (findings === 0) return `${name} is muted but no longer occurs. Remove the mute: ${suggest("unmute")}`;
  return `${name}: ${formatCountedNoun(findings, "finding")} muted${until === null ? "" : ` until ${toPrintable(until)}`}.`;
}

/** Returns the lines about the parts that were verified, and those that were not tested. */
function describeEvidence(diagnosis: DoctorReport, { status, verbose, selection }: FormatOptions): string[] {
  const { assertions, paths, peers, skipped } = diagnosis;
  // Untested components matter only if they could contradict the verdict.
  const isClean = !hasErrorsOrWarnings(diagnosis) && !hasUnreachableDatabase(diagnosis);
  const zones = isClean ? status.zones : [];
  const namesUnderlay = isClean && !areAllTested(status.tunnels);
  // Also show the path counts if an IC database is unreachable, because little else can be verified then.
  // With `--zone`, the line shows that the number in the verdict includes other zones.
  const showsPaths =
    paths !== null && (isClean || selection?.zone !== undefined || listUnavailableIc(status).length > 0);
  const verified = [
    ...(showsPaths
      ? [describePathCounts(diagnosis, selection, status.waitingPaths), ...describeUnknownPeers(status)]
      : []),
    ...(isClean ? describeAssertionCounts(assertions) : []),
  ];
  if (verbose === true)
    return [
      verified,
      describePeers(peers),
      describeUntested(zones) ?? [],
      namesUnderlay ? UNDERLAY_NOTE : [],
    ].flat();
  const inZones = skipped.filter((group) => group.zone !== null && !isGap(group, diagnosis));
  const others = [
    ...(namesUnderlay ? ["the underlay"] : []),
    ...(inZones.length > 0 ? [formatCountedNoun(countChecks(inZones), "check")] : []),
  ];
  return [...verified, ...summarizeUntested({ peers, zones, others })];
}

/**
 * Selects the finding to repair first. Only the findings with the highest severity are considered, in this
 * order of preference:
 * 1. The cause of the first finding that breaks paths.
 * 2. The first finding that breaks paths.
 * 3. The first finding.
 */
function selectMostUrgent(findings: readonly DoctorFinding[]): DoctorFinding | undefined {
  const worst = findings.filter(({ severity }) => severity === findings[0]?.severity);
  const harmful = worst.find(({ paths }) => paths !== undefined);
  const cause = worst.find(({ faults }) => faults?.some((id) => harmful?.causedBy?.includes(id)));
  return cause ?? harmful ?? worst[0];
}

function formatNextStep(
  diagnosis: DoctorReport,
  { status }: FormatOptions,
  next: string,
  palette: TerminalPalette,
): string {
  // No server is at fault if a zone is missing only from the baseline.
  const affectsOnlyComparison = ({ zone, checks }: SkippedChecks) =>
    zone !== null && checks.every(isLossCode);
  const gaps = diagnosis.skipped.filter((gap) => gap.failed && !affectsOnlyComparison(gap));
  const unread = status.unavailable.filter(({ zone }) => gaps.some((gap) => gap.zone === zone));
  // An IC database that is down must be repaired before the faults in the zones.
  const isIcDown = findServerHint(unread.filter(({ zone }) => zone === null)) !== undefined;
  const worst = selectMostUrgent(diagnosis.findings.filter(({ zone }) => !isIcDown || zone === null));
  if (worst?.contact !== undefined && worst.severity !== "note")
    return palette.heading(
      `${next}: send the message above to the operator of ${toPrintable(worst.contact.zone)}`,
    );
  if (worst !== undefined && worst.severity !== "note")
    return palette.heading(`${next}: ${suggestCommand("doctor", "--explain", worst.code)}`);
  const hint = findServerHint(unread);
  return hint === undefined ? "" : palette.heading(palette.wrap(`${next}: ${hint}`));
}
