import type {
  FailedRule,
  LearnResult,
  RouteExplanation,
  RoutePath,
  RouterOutcome,
  RuleResult,
} from "#analysis/explain/index";
import { findNextFailedRule, listFailedRules } from "#analysis/explain/index";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { formatFailedComponents, formatNextSteps } from "#commands/icctl/format/failed-components";
import {
  formatCause,
  formatRouterName,
  formatRouteVerdict,
  formatTruncatedNames,
  suggestRouteCommands,
  UNSPECIFIED_ROUTE_NOTE,
} from "#commands/icctl/format/route-explanation";
import type { SelectionOptions } from "#commands/icctl/format/selection";
import type { TerminalPalette } from "#commands/shared/colors";
import { takeFitting } from "#commands/shared/format/shorten";
import { formatShortTable, formatTextTable } from "#commands/shared/format/table";
import { networkKey, normalizeRouteName } from "#core/model/index";
import { formatRouteTarget } from "#core/model/routing/next-hops";
import { formatCountedNoun } from "#core/util/counted-noun";
import { MAX_LISTED_NAMES } from "#core/util/summarize-names";
import type { NameAnnotator } from "#deployment/names/neutron-names";

/** Formats the explanation of each prefix that is the longest match for an address in a tenant. */
export function formatRouteMatches(
  matches: readonly [RouteExplanation, ...RouteExplanation[]],
  verbose: boolean,
  palette: TerminalPalette,
  annotate: NameAnnotator,
  selection: SelectionOptions,
  ctlTargets: CtlTargets | undefined,
): string {
  const format = (found: RouteExplanation) =>
    formatRouteExplanation(found, verbose, palette, annotate, selection, ctlTargets);
  const [first] = matches;
  if (matches.length === 1) return format(first);
  const summary = `${first.query} has ${matches.length} longest matches, in different tenants. To select a tenant, name one of its routers with --source or --to.`;
  const shown = verbose ? matches : matches.slice(0, MAX_DISPLAYED_MATCHES);
  const rest = matches
    .slice(shown.length)
    .map((found) => `${palette.wrap(annotate(formatRouteVerdict(found)))}\n`);
  return [`${palette.wrap(summary)}\n`, ...shown.map(format), ...rest].join("\n");
}

/** Number of matches that are explained without `--verbose`. The others have only their verdict. */
const MAX_DISPLAYED_MATCHES = 3;

/**
 * Formats a route explanation: the verdict, the rule results for each path, the competing routes and the next
 * steps.
 */
export function formatRouteExplanation(
  found: RouteExplanation,
  verbose: boolean,
  palette: TerminalPalette,
  annotate: NameAnnotator = (text) => text,
  selection: SelectionOptions = {},
  ctlTargets?: CtlTargets,
): string {
  const style = {
    learned: palette.healthy,
    static: palette.healthy,
    connected: palette.healthy,
    advertised: palette.healthy,
    rejected: palette.failed,
    "not-found": palette.failed,
    unknown: palette.warning,
  }[found.verdict];
  const warnings = formatFailedComponents(found.failedComponents, palette);
  const parts = [`${palette.wrap(style(annotate(formatRouteVerdict(found))))}\n${warnings}`];
  // Rejected routes are not a problem if static routes or a transit router replace route exchange.
  const paths = (found.verdict === "static" || found.verdict === "connected") && !verbose ? [] : found.paths;
  const shown = verbose ? paths : selectRelevantPaths(paths);
  const rows = shown.flatMap((path) => formatPathRows(path, verbose)).map((row) => row.map(annotate));
  const more = paths.length - shown.length;
  const styles = new Map([
    [RULE_STATE_LABELS.rejected, palette.failed],
    ["advertised", palette.healthy],
    ["learned", palette.healthy],
  ]);
  if (rows.length > 0) parts.push(formatTextTable(["PATH", "STATE", "DETAILS"], rows, palette, styles));
  if (more > 0) parts.push(`${formatCountedNoun(more, "more path")} (use -v).\n`);
  const choices = [
    ...found.routers.flatMap(formatRouterRows),
    ...found.staticPaths.flatMap(formatStaticRows),
  ].map((row) => row.map(annotate));
  if (choices.length > 0)
    parts.push(
      formatShortTable(
        ["ROUTER", "STATE", "ROUTE"],
        choices,
        { verbose, maxItems: MAX_ROUTER_ROWS, noun: "rows" },
        palette,
      ),
    );
  const contributors = found.aggregate?.contributors ?? [];
  const listed = verbose ? contributors : contributors.slice(0, MAX_DISPLAYED_CONTRIBUTORS);
  const near = [
    ...found.nearby.map(({ prefix, relation }) => [prefix, relation.replace("-", " ")]),
    ...listed.map((prefix) => [prefix, "contributor"]),
  ];
  if (near.length > 0) parts.push(formatTextTable(["RELATED PREFIX", "RELATION"], near, palette));
  if (listed.length < contributors.length)
    parts.push(`${formatCountedNoun(contributors.length - listed.length, "more contributor")} (use -v).\n`);
  const commands = suggestRouteCommands(found, selection, ctlTargets);
  const next = formatNextSteps(commands, found.failedComponents, palette);
  return [...parts, ...next].join("\n");
}

/** Number of paths shown without `--verbose`. */
const MAX_DISPLAYED_PATHS = 8;

/** Number of table rows for the paths, if there are more than `MAX_DISPLAYED_PATHS`. */
const MAX_PATH_ROWS = 24;

/** Number of table rows for the routers' competing routes without `--verbose`. */
const MAX_ROUTER_ROWS = 16;

/** Number of an aggregate's contributors shown without `--verbose`. */
const MAX_DISPLAYED_CONTRIBUTORS = 10;

/** Selects the paths to display. Paths on which the route is rejected are preferred. */
function selectRelevantPaths(paths: readonly RoutePath[]): readonly RoutePath[] {
  const stops = (path: RoutePath) =>
    [path, ...path.learnResults].some(({ checks }) =>
      checks.some((result) => formatRuleState(result) === RULE_STATE_LABELS.rejected),
    );
  if (paths.length <= MAX_DISPLAYED_PATHS) return paths;
  const sorted = [...paths].sort((a, b) => Number(stops(b)) - Number(stops(a))).slice(0, MAX_DISPLAYED_PATHS);
  return takeFitting(sorted, MAX_PATH_ROWS, (path) => formatPathRows(path, false).length);
}

function formatPathRows(path: RoutePath, verbose: boolean): string[][] {
  const { prefix, source, transitSwitch, advertised, checks } = path;
  const where =
    transitSwitch === null ? formatRouterName(path) : `${formatRouterName(path)} to ${transitSwitch}`;
  const origin = path.isAggregate ? "aggregate" : path.origin;
  const from = `${networkKey(prefix)}, ${origin ? `${origin} ` : ""}${source.table} ${source.name || source.uuid}`;
  const end = advertised === null ? [] : [["", "advertised", normalizeRouteName(advertised.name)]];
  const [first] = listFailedRules(checks);
  const rows = [[where, "from", from], ...formatRuleRows(checks, first, verbose), ...end];
  return [
    ...rows,
    ...path.learnResults.flatMap((learnResult) => formatLearnRows(path, learnResult, verbose)),
  ];
}

function formatLearnRows(path: RoutePath, learnResult: LearnResult, verbose: boolean): string[][] {
  const { transitSwitch, checks } = path;
  const where = `${transitSwitch ?? ""} to ${formatRouterName(learnResult)}`;
  if (learnResult.state === "unknown") return [[where, "?", "the zone's databases were not read"]];
  const end =
    learnResult.learned === null
      ? []
      : [["", "learned", `${learnResult.learned.table} ${normalizeRouteName(learnResult.learned.name)}`]];
  const [stop] = listFailedRules(learnResult.state === "not-reached" ? checks : learnResult.checks);
  const [top = ["", "", ""], ...rest] = [...formatRuleRows(learnResult.checks, stop, verbose), ...end];
  return [[where, ...top.slice(1)], ...rest];
}

function formatStaticRows(path: RouteExplanation["staticPaths"][number]): string[][] {
  return [
    [formatRouterName(path), "selected", `static ${path.row.name} via ${path.nexthop}`],
    ...path.overrides.slice(0, MAX_LISTED_NAMES).map(({ text }) => ["", "override", text]),
  ];
}

/** Formats a router's competing routes, overrides and redistribution. */
function formatRouterRows(router: RouterOutcome): string[][] {
  const { bestRoute, overrides, redistribution } = router;
  const candidates = bestRoute?.candidates ?? [];
  const { release, certain } = bestRoute?.northd ?? { release: "", certain: true };
  const northd = release === "" ? "" : ` (northd ${release}${certain ? "" : ", inferred from the schema"})`;
  const rows = candidates.map(({ kind, row, nexthop, port, best, tie }) => [
    tie === "unspecified" ? "tied" : best ? "selected" : "not selected",
    `${kind} ${normalizeRouteName(row.name)}${nexthop === null ? "" : ` via ${formatRouteTarget(nexthop, port)}`}`,
  ]);
  const allRows = [
    ...(candidates.length > 1 ? rows : []),
    ...(candidates.some(({ tie }) => tie === "unspecified") ? [["", UNSPECIFIED_ROUTE_NOTE]] : []),
    ...overrides.slice(0, MAX_LISTED_NAMES).map(({ text }) => ["override", text]),
    ...(overrides.length > MAX_LISTED_NAMES
      ? [["override", `${overrides.length - MAX_LISTED_NAMES} more (see --json)`]]
      : []),
    ...(redistribution === null ? [] : [["", describeRedistribution(redistribution)]]),
  ];
  return allRows.map((row, i) => [i === 0 ? `${formatRouterName(router)}${northd}` : "", ...row]);
}

function describeRedistribution({ token, ports }: NonNullable<RouterOutcome["redistribution"]>): string {
  return ports.length === 0
    ? `not redistributed: dynamic-routing-redistribute lacks "${token}" at the transit port`
    : `redistributed as "${token}" from ${ports.join(", ")}`;
}

const RULE_STATE_LABELS: Readonly<Record<RuleResult["state"], string>> = {
  passed: "passed",
  rejected: "REJECTED",
  "not-reached": "not reached",
};

function formatRuleState({ state, reason }: RuleResult): string {
  return state === "rejected" && reason === "aggregated" ? "suppressed" : RULE_STATE_LABELS[state];
}

/**
 * @param first the first rule that rejects the route. This rule may be in `results`, or it may belong to an
 * earlier step of the route's path.
 */
function formatRuleRows(
  results: readonly RuleResult[],
  first: FailedRule | undefined,
  verbose: boolean,
): string[][] {
  const formatRule = (result: RuleResult) => {
    if (result.reason === undefined) return result.rule;
    const near =
      result.moreSpecific === undefined
        ? ""
        : `: only ${formatTruncatedNames(result.moreSpecific)} is allowed`;
    const reason = `${formatCause(result)}${near}`;
    const isComplete = result.reason === "zone-drained" || reason.startsWith(result.rule);
    return isComplete ? reason : `${result.rule}: ${reason}`;
  };
  if (verbose) return results.map((result) => ["", formatRuleState(result), formatRule(result)]);
  const passed = results.filter(({ state }) => state === "passed").length;
  const rejected = results.filter(({ state }) => state === "rejected");
  const next = first === undefined ? undefined : findNextFailedRule(results, first);
  // A suppressed route, the backup for a dynamic route and a filter between tenants work as intended.
  const isBackup = first?.reason === "dynamic-route-wins" && next === undefined;
  const needsFix =
    first !== undefined && first.reason !== "aggregated" && !isBackup && first.fixWithheld !== "intended";
  return [
    ...(passed === 0 ? [] : [["", RULE_STATE_LABELS.passed, formatCountedNoun(passed, "rule")]]),
    ...rejected.map((result) => ["", formatRuleState(result), formatRule(result)]),
    ...(needsFix
      ? [["", "after fix", next === undefined ? "all other rules pass" : `rejected by ${formatRule(next)}`]]
      : []),
  ];
}
