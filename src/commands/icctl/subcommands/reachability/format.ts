import { describeAllPaths, describeCause } from "#analysis/paths/descriptions";
import type { PathGroup, PathVerdict } from "#analysis/paths/paths";
import { PATH_VERDICTS } from "#analysis/paths/paths";
import type { CausePaths, PathCounts, ReachabilitySummary, ZonePairPaths } from "#analysis/paths/summary";
import { countAllPaths } from "#analysis/paths/summary";
import type { TenantReach } from "#analysis/paths/tenant-reach";
import { formatVerdict, VERDICT_ORDER } from "#analysis/topology/path-verdicts";
import { describePeers, NO_PATHS_REASON, nameVerdict } from "#commands/icctl/format/coverage";
import { UNDERLAY_NOTE } from "#commands/icctl/format/gateways";
import type { PathListOptions } from "#commands/icctl/format/paths";
import { formatPathLines, truncateCauses } from "#commands/icctl/format/paths";
import { formatTruncatedNames } from "#commands/icctl/format/route-explanation";
import type { SelectionOptions } from "#commands/icctl/format/selection";
import { describeSelection } from "#commands/icctl/format/selection";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";
import { formatAllOf, formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { toPrintable } from "#core/util/printable";
import { summarizeNames } from "#core/util/summarize-names";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";
import { formatTenantTable } from "./tenant-table.ts";

/** A set of paths with its verdict. */
export type ListedPaths = Pick<PathGroup, "verdict" | "sources" | "destinations">;

/** The result of the command. See json-schema/reachability.json. */
export interface ReachabilityReport extends ReachabilitySummary {
  readonly verdict: "healthy" | "broken" | "unknown";
  readonly unavailable: readonly UnavailableDatabase[];
  readonly peers: readonly string[];
  /** Whether the paths within one zone are counted. `none`: they were excluded, but no such path exists. */
  readonly localPaths: "included" | "omitted" | "none";
  /** The paths on which requests arrive, but get no reply. */
  readonly oneWay: readonly ListedPaths[];
  /** With `--by-tenant`, one row for each selected tenant. */
  readonly tenants?: readonly TenantReach[];
  /** With `--verbose`, the paths on which any traffic works. */
  readonly working?: readonly ListedPaths[];
}

interface FormatOptions extends PathListOptions, SelectionOptions {
  /** Whether the gateways' records show the state of every tunnel. Default: false. */
  readonly areTunnelsTested?: boolean;
}

const LOCAL_PATHS_NOTE = "Not listed: the paths between routers of the same zone (--no-include-local).";

/** The verdicts in the order of the columns. */
const COLUMNS: readonly PathVerdict[] = [
  "reachable",
  ...PATH_VERDICTS.filter((verdict) => verdict !== "reachable"),
];

/** Formats the verdict, one row for each zone, and the causes. */
export function formatReachability(
  report: ReachabilityReport,
  options: FormatOptions,
  palette: TerminalPalette,
): string {
  const { verdict, counts, causes } = report;
  const style = { healthy: palette.healthy, broken: palette.failed, unknown: palette.warning }[verdict];
  const relevant = causes.filter(
    (cause) => options.verbose === true || cause.verdict === "broken" || cause.verdict === "unknown",
  );
  const notes = [
    ...(relevant.length < causes.length ? ["Use -v to see why paths are blocked or not connected."] : []),
    ...(verdict !== "broken" && counts.reachable + counts.peer > 0 && !options.areTunnelsTested
      ? [UNDERLAY_NOTE]
      : []),
  ];
  return [
    [
      palette.wrap(style(formatHeadline(report))),
      ...describeSelection(options),
      ...describePeers(report.peers),
      ...(report.localPaths === "omitted" ? [palette.wrap(LOCAL_PATHS_NOTE)] : []),
      ...formatUnreadDatabases(report, palette),
    ],
    formatTable(report, palette),
    formatOneWayPaths(report, options, palette),
    ...truncateCauses(relevant, options, (cause) => formatCauseLines(cause, options, palette)),
    ...formatWorkingPaths(report, options, palette),
    notes.map((note) => palette.wrap(note)),
  ]
    .flatMap((lines) => (lines.length === 0 ? [] : `${lines.join("\n")}\n`))
    .join("\n");
}

function formatHeadline({ verdict, counts }: ReachabilityReport): string {
  const total = sumCounts(counts, COLUMNS);
  const details = COLUMNS.filter((column) => counts[column] > 0)
    .map((column) => `${counts[column]} ${nameVerdict(column)}`)
    .join(", ");
  if (verdict === "broken") {
    const broken = sumCounts(counts, ["broken", "partly-broken"]);
    let state = "broken";
    if (counts["partly-broken"] > 0) state = counts.broken > 0 ? "broken or partly broken" : "partly broken";
    return `${broken} of ${formatCountedNoun(total, "path")} ${broken === 1 ? "is" : "are"} ${state}.`;
  }
  if (verdict === "unknown") return `Reachability unknown: ${details || "no path could be evaluated"}.`;
  if (total === 0) return `No paths between zones. ${NO_PATHS_REASON}`;
  if (counts.reachable < total) return `No broken paths: ${details}.`;
  return total === 1 ? "The only path is reachable." : `${formatAllOf(total, "paths")} are reachable.`;
}

function formatUnreadDatabases({ unavailable }: ReachabilityReport, palette: TerminalPalette): string[] {
  const names = [
    ...(unavailable.some(({ zone }) => zone === null) ? ["the IC databases"] : []),
    ...summarizeNames("zone", [...new Set(unavailable.flatMap(({ zone }) => zone ?? []))]),
  ];
  if (names.length === 0) return [];
  return [palette.wrap(toPrintable(`Paths may be missing: cannot read ${names.join(" or ")}.`))];
}

function formatTable(report: ReachabilityReport, palette: TerminalPalette): string[] {
  const { tenants, zonePairs } = report;
  if ((tenants ?? zonePairs).length === 0) return [];
  return [(tenants ? formatTenantTable(tenants, palette) : formatZoneTable(report, palette)).trimEnd()];
}

/** Has one row for each source zone, because a row or a cell for each pair is unreadable with many zones. */
function formatZoneTable({ counts, zonePairs }: ReachabilityReport, palette: TerminalPalette): string {
  const columns = COLUMNS.filter(
    (verdict) => (verdict === "reachable" && counts.peer === 0) || counts[verdict] > 0,
  );
  const rows = [...groupByKeys(zonePairs, ({ from }) => [from])].map(([zone, pairs]) => [
    zone,
    ...columns.map((verdict) => String(pairs.reduce((sum, pair) => sum + pair.counts[verdict], 0))),
    describeDestinations(pairs),
  ]);
  const titles = columns.map((verdict) => formatVerdict(verdict).toUpperCase());
  return formatTextTable(["FROM", ...titles, "TO"], rows, palette);
}

/**
 * Lists the destination zones, grouped by the worst verdict of their paths. Paths that are stopped on purpose
 * decide the verdict only if all paths to the zone are stopped on purpose.
 */
function describeDestinations(pairs: readonly ZonePairPaths[]): string {
  const byVerdict = groupByKeys(pairs, ({ counts }) => [
    VERDICT_ORDER.find((verdict) => counts[verdict] > 0),
  ]);
  return VERDICT_ORDER.flatMap((verdict) => {
    const zones = byVerdict.get(verdict)?.map(({ to }) => to);
    if (zones === undefined) return [];
    return `${verdict === "peer" ? "local part works" : formatVerdict(verdict)}: ${formatTruncatedNames(zones)}`;
  }).join("; ");
}

function formatCauseLines(cause: CausePaths, options: FormatOptions, palette: TerminalPalette): string[] {
  const title = `${formatCountedNoun(cause.pathCount, "path")} ${formatVerdict(cause.verdict)}`;
  const style = cause.verdict === "broken" ? palette.failed : palette.heading;
  return [
    palette.wrap(`${style(title)}: ${toPrintable(options.annotate(describeCause(cause)))}`),
    ...formatPathLines(cause.paths, cause.trace, options),
  ];
}

/** Lists the paths whose requests arrive. Without `-v`, only those that the verdict `blocked` would hide are listed. */
function formatOneWayPaths(
  { oneWay }: ReachabilityReport,
  options: FormatOptions,
  palette: TerminalPalette,
): string[] {
  const sets = oneWay.filter(({ verdict }) => options.verbose === true || verdict === "blocked");
  if (sets.length === 0) return [];
  const title = palette.warning(`${formatCountedNoun(countAllPaths(sets), "path")} open one way`);
  return [
    palette.wrap(`${title}: requests arrive, but get no reply`),
    ...(options.verbose === true ? formatAllPaths(sets, options) : formatPathLines(sets, null, options)),
  ];
}

/**
 * Lists the paths on which all or some traffic works. The list is not shortened, because an audit needs every
 * network.
 */
function formatWorkingPaths(
  { working = [] }: ReachabilityReport,
  options: FormatOptions,
  palette: TerminalPalette,
): string[][] {
  const byTitle = groupByKeys(working, ({ verdict }) => [
    verdict === "reachable" || verdict === "peer" ? nameVerdict(verdict) : "reachable for some traffic",
  ]);
  return [...byTitle].map(([title, sets]) => [
    `${palette.heading(`${formatCountedNoun(countAllPaths(sets), "path")} ${title}`)}:`,
    ...formatAllPaths(sets, options),
  ]);
}

function formatAllPaths(sets: readonly ListedPaths[], { annotate }: FormatOptions): string[] {
  return sets.map((set) => `  ${toPrintable(annotate(describeAllPaths(set)))}`);
}

function sumCounts(counts: PathCounts, verdicts: readonly PathVerdict[]): number {
  return verdicts.reduce((sum, verdict) => sum + counts[verdict], 0);
}
